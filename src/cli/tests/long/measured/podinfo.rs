//! An import of podinfo against the failures that four settings of nginx really had (`benches/prediction/podinfo`).

use super::pairs::Pairs;
use crate::support::{files_below, folder, stormglass};
use std::fs;
use std::path::Path;

const IMPORT: &str = "import calm.json.gz docker-compose.yml nginx/default.conf --rate 9.92/s \
    --out default.yaml";
const COMPARE: &str = "compare default.yaml --setting retry --setting breaker --setting bulkhead \
    --scenario errors --scenario pause --scenario crash --scenario slow --scenario surge \
    --set run.duration=30s --set run.warmup=2s --set policies.user=[{\"timeout\":\"2s\"}] \
    --set workloads.POST_echo.policy=user --set workloads.POST_echo.arrivals.poisson.rate=10/s \
    --replications 10 --as-assumed --out out";

#[test]
fn the_plain_import_orders_the_settings_as_they_were_measured() {
    let from = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../benches/prediction/podinfo");
    let (files, dir) = (files_below(&from), folder(&[]));
    fs::create_dir(dir.path().join("nginx")).unwrap();
    for name in ["calm.json.gz", "docker-compose.yml", "nginx/default.conf"] {
        fs::write(dir.path().join(name), &files[name]).unwrap();
    }
    stormglass(dir.path(), IMPORT, 0);
    let model = dir.path().join("default.yaml");
    let text = [fs::read(&model).unwrap(), files["experiment.yaml"].clone()];
    fs::write(model, text.concat()).unwrap();
    stormglass(dir.path(), COMPARE, 0);

    let pairs = Pairs::of(&dir, &files["measured.json"]);
    assert_eq!((pairs.right.len(), pairs.wrong.len()), (16, 0), "{pairs:?}");
    assert!(pairs.unreal.is_empty(), "{pairs:?}");
    assert_eq!(pairs.first, ["retry"]);
}
