//! Tests of `media::html::source`.

use media::html::source::*;

#[test]
fn a_file_is_shown_line_by_line_and_not_read_as_a_page() {
    let text = file("model.yaml", "name: <img src=x>\n\nrun: {}\n").into_string();
    assert!(
        text.contains("(3 lines)") && text.contains("&lt;img src=x&gt;"),
        "{text}"
    );
    assert_eq!(text.matches("<span>").count(), 3, "{text}");
    let button = copied("a \"b\" <c>").into_string();
    assert!(
        button.contains("data-text=\"a &quot;b&quot; &lt;c&gt;\""),
        "{button}"
    );
}
