//! Tests of `media::html::shell`.

use maud::html;
use media::html::plot::Plots;
use media::html::shell::*;

#[test]
fn the_script_and_the_style_stay_inside_their_elements() {
    let script = script();
    assert!(!script.contains("</") && !script.contains("<!--"));
    assert!(!STYLE.contains("</"));
    // Names can appear on the page only as text.
    for way in [
        "innerHTML",
        "outerHTML",
        "insertAdjacentHTML",
        "document.write",
        "eval(",
    ] {
        assert!(!script.contains(way), "{way}");
    }
}

#[test]
fn a_page_names_no_place_outside_of_itself() {
    let page = page("a < b", &html! {}, &[], &Plots::default());
    assert!(page.contains("<title>a &lt; b</title>"), "{page}");
    assert!(
        !page.contains("http://") && !page.contains("https://"),
        "{page}"
    );
    assert!(!page.contains("url(") && !page.contains("src="), "{page}");
}
