//! Tests of `config::files::variables`.

use config::document::variables::read;
use config::files::Files;

#[test]
fn variables_come_from_files_or_have_a_default() {
    let mut files = Files::default();
    let set = "# shop\nHOST=stock   # in the cluster\nURL=\"http://${HOST}:80\"\nEMPTY=\n";
    files
        .variables
        .push(("shop/.env".into(), read(set, &|_| None)));
    files
        .variables
        .push(("shop/web.env".into(), read("A=1", &|_| None)));
    let shown = [
        "${URL}/x",
        "${EMPTY:-9}",
        "${NONE:5}",
        "${NONE:?it is needed}",
        "plain",
    ];
    let right = ["http://stock:80/x", "9", "5", "", "plain"];
    assert_eq!(shown.map(|text| files.expanded(text)), right);
    assert_eq!(files.variable("A"), None);
}
