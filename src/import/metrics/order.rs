//! The order of the calls of an operation, which metrics do not show: one after the other, if there is time for that.

use super::moments::Moments;
use system::Step;

/// The most calls that are written side by side.
const MAX_BRANCHES: f64 = 32.0;

/// A call, how often a request makes it, and how long it takes.
pub(super) struct Timed {
    pub(super) step: Step,
    pub(super) each: f64,
    pub(super) time: Moments,
    /// The statements of a request share a connection to their database, and so follow each other.
    pub(super) is_statement: bool,
}

/// The calls of a request that takes `whole` nanoseconds, with the time that they take together.
pub(super) fn arranged(calls: &[Timed], whole: f64) -> (Vec<Step>, Moments) {
    let in_a_row =
        |call: &Timed, each: f64| (repeated(call.step.clone(), each), call.time.repeated(each));
    let joined = |calls: &mut dyn Iterator<Item = &Timed>| {
        let all = calls.map(|call| in_a_row(call, call.each));
        all.reduce(|(steps, time), (more, next)| ([steps, more].concat(), time.then(next)))
    };
    let (steps, time) = joined(&mut calls.iter()).unwrap_or_default();
    let statements = joined(&mut calls.iter().filter(|call| call.is_statement));
    let others = || calls.iter().filter(|call| !call.is_statement);
    // Means of different services are not exactly of the same requests.
    let fits = |time: Moments| time.mean <= 1.05 * whole;
    let at_once = others().map(|call| call.each).sum::<f64>() + f64::from(statements.is_some());
    if fits(time) || at_once < 1.5 {
        return (steps, time);
    }
    let side_by_side = |mut branches: Vec<(Vec<Step>, Moments)>| {
        branches.extend(statements.clone());
        let time = branches
            .iter()
            .map(|(_, time)| *time)
            .reduce(Moments::beside)
            .unwrap_or_default();
        (
            vec![Step::Parallel(
                branches.into_iter().map(|(steps, _)| steps).collect(),
            )],
            time,
        )
    };
    let by_callee = side_by_side(others().map(|call| in_a_row(call, call.each)).collect());
    if fits(by_callee.1) {
        return by_callee;
    }
    let apart = |call: &Timed| {
        let count = call.each.round().clamp(1.0, MAX_BRANCHES);
        vec![in_a_row(call, call.each / count); count as usize]
    };
    side_by_side(others().flat_map(apart).collect())
}

/// A step so many times. A fraction is the chance of one more.
pub(super) fn repeated(step: Step, times: f64) -> Vec<Step> {
    let is_whole = (times / times.round() - 1.0).abs() < 0.03;
    let times = if is_whole { times.round() } else { times }.min(10_000.0);
    let mut steps = match times as u32 {
        0 => Vec::new(),
        1 => vec![step.clone()],
        times => vec![Step::Repeat(times, vec![step.clone()])],
    };
    if times.fract() > 0.0 {
        let whole = if times < 0.1 { 10_000 } else { 100 };
        let weight = ((times.fract() * f64::from(whole)).round() as u32).clamp(1, whole - 1);
        steps.push(Step::Choose(vec![
            (weight, vec![step]),
            (whole - weight, Vec::new()),
        ]));
    }
    steps
}
