//! Tests of `config::compose::paths`.

use config::compose::paths::*;

#[test]
fn paths_lead_to_files_and_folders() {
    let is = |path, file| is_path(path, file, "./shop/compose.yaml");
    assert!(is("./nginx.conf", "shop/nginx.conf"));
    assert!(is("nginx.conf", "elsewhere/nginx.conf"));
    assert!(is("./proxy/conf.d", "shop/proxy/conf.d/default.conf"));
    assert!(is("../edge/", "edge/nginx.conf"));
    assert!(!is(".", "shop/nginx.conf"));
    assert!(!is("./pro", "shop/proxy/nginx.conf"));
}
