//! Answers within a time, by a clock that moves on by a second whenever it is read.

use crate::common::{CRASH, MODEL};
use serde_json::{Value, json};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use stormglass_api::{Progress, Project};

/// The answer, what was known before it, and the readings of the clock.
fn timed(question: &str, keys: &Value, time: &str) -> (Value, Vec<String>, u32) {
    let readings = Arc::new(AtomicU32::new(0));
    let clock = Arc::clone(&readings);
    let progress = Progress::new().with_clock(move || clock.fetch_add(1, Relaxed).into());
    let sets = ["slo={availability: 99%, latency: {p95: 100ms}}", CRASH];
    let mut message =
        json!({"request": {question: keys}, "set": sets[..1 + usize::from(question == "explain")]});
    message["request"][question]["time"] = time.into();
    let reply = Project::new("model.yaml", MODEL).ask_json(&message.to_string(), &progress);
    let reply: Value = serde_json::from_str(&reply).unwrap();
    assert!(
        reply["answer"].is_object() && !progress.is_stopped(),
        "{message}: {reply}"
    );
    (
        reply["answer"].clone(),
        progress.so_far(),
        readings.load(Relaxed),
    )
}

#[test]
fn a_search_ends_in_time_and_its_steps_repeat_its_answer() {
    for (question, keys) in [
        ("weakest", json!({"max_faults": 1})),
        ("review", json!({"effort": 0.02})),
        ("size", json!({})),
        ("explain", json!({})),
        ("capacity", json!({})),
    ] {
        let (whole, known, all) = timed(question, &keys, "100d");
        assert_eq!(whole["stopped"], false);
        assert_eq!(known.is_empty(), question == "capacity", "{question}");
        for seconds in [all * 2 / 3, all * 9 / 10] {
            let (cut, _, taken) = timed(question, &keys, &format!("{seconds}s"));
            // Each thread reads the clock a few more times while its run ends.
            let threads = std::thread::available_parallelism().unwrap().get() as u32;
            assert!(
                taken <= seconds + 10 * threads,
                "{question}: {taken} of {seconds}"
            );
            assert_eq!([&cut["stopped"], &cut["precise"]], [true, false]);
            let text = cut.to_string();
            let steps = text
                .split("`--time ")
                .nth(1)
                .expect(question)
                .split('`')
                .next();
            assert_eq!(timed(question, &keys, steps.unwrap()).0, cut, "{question}");
        }
    }
}
