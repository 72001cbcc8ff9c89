//! Tests of `core::instance::processor_sharing`.

use clock::{Duration, Instant};
use stormglass_cluster::core::TaskId;
use stormglass_cluster::core::id::ShareId;
use stormglass_cluster::core::instance::processor_sharing::*;

fn at(ns: u64) -> Instant {
    Instant::from_nanos(ns)
}

/// A job of 100 ns starts.
fn add(sharing: &mut ProcessorSharing, ns: u64, task: u32) -> ShareId {
    sharing.add(at(ns), task.into(), Duration::from_nanos(100))
}

/// The task whose job ends, and how much core time it used.
fn finish(sharing: &mut ProcessorSharing, ns: u64) -> Option<(u32, u64)> {
    let ended = sharing.finish(at(ns))?;
    Some((ended.task.into(), ended.used.as_nanos()))
}

#[test]
fn the_time_of_cores_counts_whatever_their_speed() {
    let mut sharing = ProcessorSharing::new(1.0);
    add(&mut sharing, 0, 1);
    add(&mut sharing, 0, 2);
    sharing.set_speed(at(160), 0.5);
    // 80 each by 160; 20 each at a quarter of the speed: 80 more. Half a core all the time.
    assert_eq!(sharing.due(), Some(at(240)));
    assert_eq!(finish(&mut sharing, 240), Some((1, 120)));
    assert_eq!(finish(&mut sharing, 240), Some((2, 120)));
}

#[test]
fn two_jobs_on_one_core_run_at_half_speed() {
    let mut sharing = ProcessorSharing::new(1.0);
    add(&mut sharing, 0, 1);
    add(&mut sharing, 50, 2);
    // Job 1 has 50 left, at half speed: done at 150; job 2 then has 50 left: done at 200.
    assert_eq!(sharing.due(), Some(at(150)));
    assert_eq!(finish(&mut sharing, 150), Some((1, 100)));
    assert_eq!(sharing.due(), Some(at(200)));
    assert_eq!(finish(&mut sharing, 200), Some((2, 100)));
    assert_eq!(sharing.due(), None);
}

#[test]
fn jobs_beyond_the_cores_share_them_and_a_pause_adds_its_length() {
    let mut sharing = ProcessorSharing::new(2.0);
    for task in 0..4 {
        add(&mut sharing, 0, task);
    }
    assert_eq!(sharing.busy(), 2);
    assert_eq!(sharing.due(), Some(at(200)));
    sharing.set_speed(at(100), 0.0);
    assert_eq!(sharing.due(), None);
    sharing.set_speed(at(1000), 1.0);
    assert_eq!(sharing.due(), Some(at(1100)));
}

#[test]
fn a_cancelled_job_leaves_its_share_to_the_others() {
    let mut sharing = ProcessorSharing::new(1.0);
    let jobs = [1, 2, 3].map(|task| add(&mut sharing, 0, task));
    // 20 each by 60. Then two share the core: 80 more each take 160.
    let used = Duration::from_nanos(20);
    let left = sharing.remove(at(60), TaskId::new(1), jobs[0]);
    assert_eq!(
        left,
        Some(EndedWork {
            task: TaskId::new(1),
            used,
        })
    );
    assert_eq!(sharing.remove(at(60), TaskId::new(1), jobs[0]), None);
    assert_eq!((sharing.len(), sharing.due()), (2, Some(at(220))));
    assert_eq!(finish(&mut sharing, 220), Some((2, 100)));
    assert_eq!(finish(&mut sharing, 220), Some((3, 100)));
}

#[test]
fn jobs_that_leave_early_leave_nothing_behind() {
    let mut sharing = ProcessorSharing::new(1.0);
    add(&mut sharing, 0, 0);
    for task in 1..1000 {
        let job = add(&mut sharing, 0, task);
        sharing.remove(at(0), task.into(), job);
        assert!(sharing.ends.len() <= 2);
    }
    assert_eq!(finish(&mut sharing, 100), Some((0, 100)));
    assert_eq!(sharing.due(), None);
}

/// In an overload whose callers give up, nearly every job leaves early.
#[test]
fn removing_a_job_seldom_looks_at_the_others() {
    // So many that a sweep for each removal is far above the logarithmic bound.
    const CONCURRENT_JOBS: u32 = 1 << 12;
    let mut sharing = ProcessorSharing::new(1.0);
    let jobs = Vec::from_iter((0..CONCURRENT_JOBS).map(|task| (task, add(&mut sharing, 0, task))));
    let mut sweeps = 0;
    for (task, job) in jobs.into_iter().rev() {
        let before = sharing.ends.len();
        sharing.remove(at(0), task.into(), job);
        sweeps += u32::from(sharing.ends.len() != before);
    }
    // A sweep at least halves the heap, so the sweeps together visit each job at most twice.
    assert!(sweeps <= CONCURRENT_JOBS.ilog2() + 1, "{sweeps}");
    assert!(sharing.ends.is_empty());
}
