//! Tests of `trials::evaluate`.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use stormglass_study::StudyError;
use trials::evaluate::*;
use trials::progress::Progress;

#[test]
fn a_point_is_measured_once_and_an_error_outranks_a_stop() {
    let (mut cache, calls) = (BTreeMap::from([(1, 0)]), AtomicUsize::new(0));
    let measure = |point: &u32| {
        calls.fetch_add(1, Relaxed);
        match point {
            3 => Err(StudyError::Stopped),
            4 => Err(StudyError::NoObjective),
            _ => Ok(10 * point),
        }
    };
    let result = fill(&mut cache, &[1, 2, 3, 2, 4, 5], &Progress::new(), measure);
    assert!(matches!(result, Err(StudyError::NoObjective)));
    assert_eq!(cache, BTreeMap::from([(1, 0), (2, 20), (5, 50)]));
    assert_eq!(calls.into_inner(), 4);
}
