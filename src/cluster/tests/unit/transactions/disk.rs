//! Tests of `transactions::disk`.

use clock::Duration;
use protocol::two_phase_commit as two_phase;
use protocol::two_phase_commit::Txn;
use stormglass_cluster::transactions::disk::*;

fn aborted(txn: u64) -> Record {
    Record::TwoPhase(two_phase::Record::Aborted { txn: Txn(txn) })
}

fn committed(txn: u64) -> Forced {
    let record = two_phase::Record::Committed { txn: Txn(txn) };
    // Tokens come from state machines: this one commits a transaction without participants.
    let mut out = Vec::new();
    let config = two_phase::ParticipantConfig {
        work_timeout: Duration::MAX,
        inquiry_interval: Duration::MAX,
        cooperative: false,
    };
    let mut machine = two_phase::Participant::new(two_phase::Site(0), config).unwrap();
    let now = clock::Instant::ZERO;
    machine
        .enlist(now, Txn(txn), two_phase::Site(1), &mut out)
        .unwrap();
    machine.on_prepare_decided(now, Txn(txn), two_phase::Vote::Yes, &mut out);
    match out.pop() {
        Some(two_phase::Action::Force(_, token)) => Forced::TwoPhase(record, token),
        other => panic!("{other:?}"),
    }
}

#[test]
fn forced_writes_are_serial_and_make_earlier_records_stable() {
    let mut disk = Disk::default();
    let ms = Duration::from_millis;
    disk.append(Txn(1), aborted(1));
    assert_eq!(disk.force(Txn(2), committed(2), ms(5)), Some(ms(5)));
    disk.append(Txn(3), aborted(3));
    assert_eq!(disk.force(Txn(4), committed(4), ms(7)), None);
    let (_, next) = disk.done().unwrap();
    assert_eq!(next, Some(ms(7)));
    let stable: Vec<_> = disk.stable().iter().map(|(txn, _)| txn.0).collect();
    assert_eq!(stable, [1, 2]);
    disk.crash();
    assert_eq!(disk.transactions().collect::<Vec<_>>(), [Txn(1), Txn(2)]);
    assert!(disk.done().is_none());
    // It becomes stable together with the next forced write, and not before.
    disk.append(Txn(5), aborted(5));
    assert_eq!(disk.stable_of(Txn(5)).count(), 0);
    disk.discard(Txn(1));
    assert_eq!(disk.transactions().collect::<Vec<_>>(), [Txn(2), Txn(5)]);
}
