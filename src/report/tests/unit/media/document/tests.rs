use media::document::{Cell, Document, Media, Role, Table};
use media::html::About;
use media::style::{Style, Tone};
use media::units::percent;

/// Has the name in every kind of block that all writers show.
fn sample(name: &str) -> Document {
    Document::write(|doc| {
        doc.title(name);
        doc.verdict((Tone::Good, name.to_owned()), &[name.to_owned()]);
        doc.section("all", name);
        Table::of([0.5, 0.25])
            .id("shares")
            .column("", |_| name.to_owned())
            .about("name")
            .column("of\nall", |share| Cell::number(percent, share))
            .detail("secret", |_| "only in HTML".to_owned())
            .notes(|_| ["a note".to_owned()])
            .summary_rows(|at, _| at == 0)
            .write(doc);
        doc.command(name);
        doc.facts("2 runs · seed 1");
        doc.warnings(&[name.to_owned()]);
    })
}

#[test]
fn the_terminal_has_the_summary() {
    let expected = "\
shop
  ✓ shop
    shop

shop
          of
         all
  shop  50 %
    a note
  shop

2 runs · seed 1

! shop
";
    assert_eq!(sample("shop").page(&Style::default()), expected);
}

#[test]
fn markdown_has_headings_lists_and_tables() {
    let expected = "\
# shop

**✓ shop**

- shop

## shop

| name | of all | notes |
| --- | ---: | --- |
| shop | 50 % | a note |

```sh
shop
```

2 runs · seed 1

> **Warning:** shop
";
    assert_eq!(sample("shop").markdown(), expected);
}

#[test]
fn html_has_all_rows_and_columns_and_the_warnings_in_its_head() {
    let page = sample("shop").html(&About::default());
    let (head, sections) = page.split_once("<nav").unwrap();
    let expected = "<h1>shop</h1><div class=\"facts\"><span>2 runs</span><span>seed 1</span></div>\
        <div class=\"verdict good\"><strong>Shop</strong><ul><li>shop</li></ul></div><p class=\"note\">shop</p>";
    assert!(head.contains(expected), "{head}");
    for part in [
        "<section id=\"all\">",
        "id=\"shares\"",
        "data-v=\"0.25\"",
        "only in HTML",
    ] {
        assert!(sections.contains(part), "{part}");
    }
}

#[test]
fn html_folds_the_rest_of_a_verdict_and_no_more() {
    let document = Document::write(|doc| {
        doc.verdict((Tone::Bad, "worse".to_owned()), &["shown".to_owned()]);
        doc.fold(1);
        doc.item(Tone::Plain, 4, "folded");
        doc.note("outside");
        doc.only(Media::SUMMARY, |doc| doc.note("printed"));
    });
    let end = "<li>shown</li></ul><details><summary>1 more</summary><ul><li>folded</li></ul></details></div>\
        <p class=\"about\">outside</p>";
    let markup = document.markup().into_string();
    assert!(markup.ends_with(end), "{markup}");
}

#[test]
fn a_name_does_not_become_html() {
    let page = sample("<img src=x>`<img>`").html(&About::default());
    assert!(!page.contains("<img"), "{page}");
}

#[test]
fn markup_in_a_name_is_escaped() {
    for (name, expected) in [
        (
            "add_to_cart _a_ |[x](y) <b>",
            r"add_to_cart \_a\_ \|\[x\](y) \<b\>",
        ),
        ("`<b>` *a* a->b", r"`<b>` \*a\* a->b"),
        ("`<b>", r"\`\<b\>"),
        ("``<b>``", r"\`\`\<b\>\`\`"),
        ("1. a\n# b", r"1\. a?\# b"),
        ("- a", r"\- a"),
        ("1.5 s", "1.5 s"),
    ] {
        let document = Document::write(|doc| doc.paragraph(Tone::Plain, 0, name));
        assert_eq!(document.markdown().trim_end(), expected);
    }
}

#[test]
fn a_name_ends_neither_a_cell_nor_a_block_of_code() {
    let markdown = sample("`a|b`").markdown();
    assert!(markdown.contains(r"| \`a\|b\` | 50 % |"), "{markdown}");
    let markdown = sample("```").markdown();
    assert!(markdown.contains("````sh\n```\n````\n"), "{markdown}");
}

#[test]
fn items_nest_in_markdown_as_they_are_indented() {
    let document = Document::write(|doc| {
        doc.text(Role::Numbered(1), Tone::Good, 2, "Retry");
        doc.entry("result", Tone::Plain, "holds");
        doc.entry("", Tone::Plain, "p99 falls");
        doc.entry("price", Tone::Plain, "none");
        doc.item(Tone::Plain, 2, "· other");
    });
    let expected =
        "1. Retry\n    - **result:** holds\n        - p99 falls\n    - **price:** none\n- other\n";
    assert_eq!(document.markdown(), expected);
}

#[test]
fn a_cell_has_a_sort_value_unless_it_is_empty() {
    let estimate = study::record::Estimate {
        mean: Some(1500.0),
        low: Some(1400.0),
        high: Some(1600.0),
    };
    let kind = study::Unit::Milliseconds.into();
    let table = Table::of([("a<b", estimate), ("b", Default::default())])
        .column("name", |(name, _)| name)
        .column("p99", |(_, value)| Cell::beside(kind, value, None));
    let text = table.markup().into_string();
    assert!(text.contains("<th scope=\"row\">a&lt;b</th>"), "{text}");
    assert!(text.contains("data-v=\"1500\""), "{text}");
    assert_eq!(text.matches("data-v").count(), 1, "{text}");
    assert!(text.contains("1.5 s<small> ± 100 ms</small>"), "{text}");
}
