//! Tests of `traces::quota`.

use traces::quota::*;

#[test]
fn work_of_minutes_shows_no_limit() {
    let call = Call {
        after: LONGEST,
        overlaps: false,
        work: 60_000_000_000,
        waits: LONGEST,
    };
    let calls = Calls {
        handlers: vec![(1000 * LONGEST, vec![call; ENOUGH])],
        measured: vec![1; ENOUGH],
        instances: 1,
    };
    assert_eq!(calls.quota(&[80_000_000; 10], None), None);
    // The largest times that there can be.
    let short = Call { work: 1, ..call };
    let handlers = vec![(1000 * LONGEST, vec![short; ENOUGH])];
    let calls = Calls { handlers, ..calls };
    assert_eq!(calls.quota(&[80_000_000; 10], None), None);
}
