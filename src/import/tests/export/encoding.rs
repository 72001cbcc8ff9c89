//! A diff is in UTF-8, and must apply to a properties file with any bytes.

use super::applied;
use crate::common::imported_bytes;
use stormglass_import::{Exported, Exporter};

const NAME: &str = "application.properties";

fn export(bytes: &[u8], set: &str) -> Exported {
    let model = imported_bytes(NAME, bytes);
    let loaded = model::read(&model, "m.yaml", &(), &[set.parse().unwrap()]).unwrap();
    let read = |name: &str| Ok((name.to_owned(), bytes.to_vec()));
    Exporter::of(&model).unwrap().export(&loaded.sources, &read)
}

#[test]
fn lines_outside_of_ascii_stay_out_of_the_diff() {
    for comment in [&b"# Gr\xf6\xdfe\n"[..], "# Größe\n".as_bytes()] {
        let setting = b"server.tomcat.threads.max=8\n";
        let bytes = [
            b"spring.application.name=order\n",
            comment,
            setting,
            comment,
        ]
        .concat();
        let exported = export(&bytes, "services.order.workers=16");
        assert!(
            exported.diff.is_ascii() && exported.lacks_context,
            "{exported:?}"
        );
        let text = String::from_utf8_lossy(&bytes);
        assert_eq!(
            applied((NAME, &text), &exported.diff),
            text.replace("=8", "=16")
        );
    }
}

#[test]
fn a_change_to_such_a_line_is_left_to_the_user() {
    let bytes = b"spring.application.name=order\nserver.tomcat.threads.max=${GR\xd6SSE:8}\n";
    let exported = export(bytes, "services.order.workers=16");
    assert_eq!((&*exported.diff, exported.by_hand.len()), ("", 1));
}
