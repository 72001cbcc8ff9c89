//! Tests of `traces::handler`.

use recordings::spans::CLOCK_ERROR_NS;
use traces::handler::*;
use traces::requests::{Call, Target};
use traces::variant::Group;

fn steps(text: &str) -> Vec<Group> {
    let call = |letter: u8| vec![(Target::Endpoint(u32::from(letter)), 1)];
    text.bytes().map(call).collect()
}

fn shown((shape, positions): &(Vec<Group>, Vec<usize>)) -> String {
    let part = |(at, group): (usize, &Group)| {
        let Target::Endpoint(letter) = group[0].0 else {
            panic!("a call")
        };
        let times = positions.iter().filter(|position| **position == at).count();
        format!("{}{times}", char::from(letter as u8))
    };
    shape.iter().enumerate().map(part).collect()
}

#[test]
fn loops_are_folded() {
    assert_eq!(shown(&folded(&steps("abbbbbc"))), "a1b5c1");
    assert_eq!(shown(&folded(&steps("xababab"))), "x1a3b3");
    assert_eq!(shown(&folded(&steps("babab"))), "b1a2b2");
    assert_eq!(shown(&folded(&steps("abc"))), "a1b1c1");
    assert_eq!(shown(&folded(&[])), "");
}

fn call(target: u32, start: u64, end: u64, failed: bool) -> Call {
    Call {
        target: Target::Endpoint(target),
        start: start * CLOCK_ERROR_NS,
        end: end * CLOCK_ERROR_NS,
        failed,
        answered: false,
        subject: 0,
        role: Default::default(),
        transit: None,
        callee: None,
        connect: None,
        queued: 0,
        in_background: false,
    }
}

#[test]
fn calls_that_overlap_in_one_request_are_made_at_once_in_all() {
    let merged = vec![
        call(1, 0, 10, false),
        call(2, 1, 9, false),
        call(3, 12, 20, false),
    ];
    let split = vec![
        call(2, 0, 3, false),
        call(1, 4, 8, false),
        call(3, 12, 20, false),
    ];
    let overlaps = Overlaps::new(&[merged.clone(), split.clone()]);
    let sizes = |calls| {
        overlaps
            .groups(calls)
            .iter()
            .map(|group| group.len())
            .collect::<Vec<_>>()
    };
    assert_eq!([sizes(&merged), sizes(&split)], [[2, 1], [2, 1]]);
}
