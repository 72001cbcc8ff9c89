//! Tests of `media::html::topology`.

use media::html::topology::*;
use study::record::NodeKind;

fn node_box(name: &str) -> NodeBox {
    NodeBox {
        name: name.into(),
        kind: NodeKind::Service,
        note: "40 % busy".into(),
        detail: String::new(),
        busy: Some(0.4),
        zones: vec!["a".into(), "b".into()],
    }
}

fn link(from: usize, to: usize, ended: u64, failed: u64) -> Edge {
    Edge {
        from,
        to,
        label: "e".into(),
        is_call: true,
        ended,
        failed,
    }
}

#[test]
fn edges_with_the_same_ends_are_one_and_a_share_has_its_colour() {
    let links = [link(0, 1, 900, 0), link(0, 1, 100, 20), link(1, 0, 10, 0)];
    let arrows = merged(&links);
    assert_eq!(arrows.len(), 2);
    assert_eq!((arrows[0].share(), arrows[0].class()), (0.02, "e3"));
    assert_eq!(arrows[1].class(), "e0");
    let rare = [link(0, 1, 1_000_000, 1)];
    assert_eq!(merged(&rare)[0].class(), "e1");
}

#[test]
fn a_service_names_its_zones() {
    let text = draw(&[node_box("pay")], &[]).into_string();
    assert!(text.contains(">zones a b</text>"), "{text}");
}

#[test]
fn hostile_names_stay_names() {
    let name = "\"><script>alert(1)</script>";
    let text = draw(&[node_box(name), node_box("b")], &[link(0, 1, 1, 1)]).into_string();
    assert!(!text.contains("<script"), "{text}");
    assert!(text.contains("<title>&quot;&gt;&lt;script"), "{text}");
}

#[test]
fn a_name_is_whole_where_a_box_has_room() {
    let page = |name: &str| draw(&[node_box(name)], &[]).into_string();
    assert!(page("ts-consign-price-service").contains(">ts-consign-price-service</text>"));
    let long = "customers-of-the-region-number-one-who-come-by-mobile-phone";
    assert!(
        page(long).contains(&format!(">{long}</text>")),
        "it is alone"
    );
    assert!(page(&long.repeat(3)).contains("…"), "longer than any box");
}
