//! Tests of `replication::disk`.

use stormglass_protocol::replication::disk::*;

#[derive(Clone, Default)]
struct Numbers(Vec<u32>);

impl Stored for Numbers {
    type Write = u32;
    fn apply(&mut self, write: u32) {
        self.0.push(write);
    }
}

#[test]
fn a_force_covers_what_was_written_before_it_was_asked_for() {
    let mut disk = Disk::new(Numbers::default());
    disk.write(1);
    let first = disk.force();
    disk.write(2);
    let second = disk.force();
    disk.write(3);
    assert!(disk.forced(first));
    assert_eq!(disk.stable().0, [1]);
    assert!(disk.forced(second));
    assert_eq!(disk.stable().0, [1, 2]);
    disk.crash();
    disk.write(4);
    let third = disk.force();
    assert!(disk.forced(third));
    assert_eq!(disk.stable().0, [1, 2, 4]);
}

#[test]
fn a_force_of_before_a_crash_does_nothing() {
    let mut disk = Disk::new(Numbers::default());
    disk.write(1);
    let lost = disk.force();
    disk.crash();
    disk.write(2);
    let token = disk.force();
    assert!(!disk.forced(lost));
    assert_eq!(disk.stable().0, Vec::<u32>::new());
    assert!(disk.forced(token));
    assert_eq!(disk.stable().0, [2]);
}
