//! Tests of `deploy::update`.

use stormglass_protocol::deploy::update::*;

#[test]
fn canaries_are_a_share_rounded_up() {
    assert_eq!(canaries(5, 0.25), 2);
    assert_eq!(canaries(30, 0.1), 3);
    assert_eq!(canaries(3, 0.01), 1);
}

const fn progress(old: u32, old_available: u32, new: u32, new_available: u32) -> Progress {
    Progress {
        old,
        old_available,
        new,
        new_available,
    }
}

/// The cases in the comments of `reconcileOldReplicaSets` in Kubernetes' `rolling.go`.
#[test]
fn bounds_hold_as_in_kubernetes() {
    let update = RollingUpdate::new(10, 3, 2);
    assert_eq!(update.starts(&progress(10, 10, 0, 0)), 3);
    assert_eq!(update.stops(&progress(10, 10, 3, 0)), 2);
    assert_eq!(update.starts(&progress(8, 8, 3, 0)), 2);
    // The new ones never serve, and an old one fails: nothing more stops.
    assert_eq!(update.stops(&progress(8, 7, 5, 0)), 0);
    assert_eq!(update.starts(&progress(8, 7, 5, 0)), 0);
}

#[test]
fn instances_that_do_not_serve_stop_first() {
    let update = RollingUpdate::new(4, 1, 0);
    assert_eq!(update.stops(&progress(4, 3, 1, 0)), 0);
    assert_eq!(update.stops(&progress(4, 3, 1, 1)), 1);
}

#[test]
fn something_may_always_move() {
    // `TestResolveFenceposts` and `TestMaxUnavailable` of Kubernetes.
    assert_eq!(RollingUpdate::new(10, 0, 0).max_unavailable, 1);
    assert_eq!(RollingUpdate::new(5, 1, 10).max_unavailable, 5);
    for (surge, unavailable) in [(0, 0), (1, 0), (0, 1), (3, 2), (9, 9)] {
        let update = RollingUpdate::new(4, surge, unavailable);
        let mut at = progress(4, 4, 0, 0);
        for _ in 0..20 {
            at.new += update.starts(&at);
            let stops = update.stops(&at);
            at.old -= stops;
            at.old_available = at.old_available.min(at.old);
            assert!(at.old + at.new <= 4 + surge);
            assert!(at.old_available + at.new_available + update.max_unavailable >= 4);
            if update.starts(&at) == 0 {
                at.new_available = at.new;
            }
        }
        assert!(
            at.old == 0 && at.new_available >= update.desired,
            "{surge} {unavailable}: {at:?}"
        );
    }
}
