//! Tests of `deployments::replica_sets`.

use stormglass_cluster::deployments::replica_sets::*;

fn scaled(wanted: &[u32], replicas: u32, before: u32, after: u32) -> Vec<u32> {
    let all = (0..).zip(wanted);
    let all = all.map(|(version, &wanted)| ReplicaSet { version, wanted });
    let mut sets = ReplicaSets {
        all: all.collect(),
        target: wanted.len() - 1,
    };
    sets.scale(replicas, before, after);
    sets.all.iter().map(|set| set.wanted).collect()
}

/// The example under "Proportional scaling" in Kubernetes' page on Deployments: from 10 to 15, with a surge of 3.
#[test]
fn sets_grow_in_proportion() {
    assert_eq!(scaled(&[8, 5], 15, 13, 18), [11, 7]);
}

#[test]
fn the_sum_is_right_whatever_is_rounded() {
    for after in 0..20 {
        let sets = scaled(&[1, 1, 1, 2], after, 5, after);
        assert_eq!(sets.iter().sum::<u32>(), after, "{sets:?}");
    }
}
