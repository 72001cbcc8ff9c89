//! For which of its steps a traced handler holds a connection to a store.

use system::Step;

/// The step at which a handler gets a connection to a store; [`closed`] finds out how long it keeps it.
pub(super) fn opened(store: &str) -> Step {
    Step::Hold(store.to_owned(), Vec::new())
}

/// Lets each connection that was [`opened`] be held up to the last call to its store before the next one is.
pub(super) fn closed(mut steps: Vec<Step>) -> Vec<Step> {
    for at in (0..steps.len()).rev() {
        let Step::Hold(store, inner) = &steps[at] else {
            continue;
        };
        if !inner.is_empty() {
            continue;
        }
        let mut rest = steps[at + 1..]
            .iter()
            .take_while(|step| !step.holds(store))
            .map(|step| step.calls_service(store));
        let count = rest
            .by_ref()
            .zip(1..)
            .filter(|(calls, _)| *calls)
            .last()
            .map_or(0, |(_, count)| count);
        let store = store.clone();
        let held: Vec<Step> = steps.drain(at + 1..at + 1 + count).collect();
        if held.is_empty() {
            steps.remove(at);
        } else {
            steps[at] = Step::Hold(store, held);
        }
    }
    steps
}
