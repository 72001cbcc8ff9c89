//! Tests of `core::data::read_replicas`.

use clock::{Duration, Instant};
use stormglass_cluster::core::data::read_replicas::*;

const LAG: Duration = Duration::from_nanos(10);

fn at(nanos: u64) -> Instant {
    Instant::from_nanos(nanos)
}

fn found(version: u64, overwritten: Option<u64>) -> Found {
    Found {
        version,
        overwritten: overwritten.map(at),
    }
}

#[test]
fn a_replica_has_a_write_after_its_lag() {
    let mut record = ReplicaRecord::default();
    record.ship(1, at(100), at(100));
    record.ship(2, at(104), at(104));
    assert_eq!(record.read(at(105), LAG), found(0, Some(100)));
    assert_eq!(record.read(at(110), LAG), found(1, Some(104)));
    assert_eq!(record.read(at(114), LAG), found(2, None));
}

#[test]
fn writes_behind_a_cut_take_no_room_and_arrive_together() {
    let mut record = ReplicaRecord::default();
    for version in 1..=100 {
        record.ship(version, at(version), Instant::NEVER);
    }
    assert_eq!(record.writes.len(), 1);
    record.arrive_by(at(500));
    assert_eq!(record.read(at(509), LAG), found(0, Some(1)));
    assert_eq!(record.read(at(510), LAG), found(100, None));
}
