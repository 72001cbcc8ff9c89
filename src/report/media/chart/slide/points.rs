//! Selects the points of a series to draw: gaps are kept, dense parts are thinned.

/// The largest number of steps across a frame.
const MAX_STEPS: usize = 1200;

/// The sequences of neighbouring points that have a value: `(place, value)`. A missing value ends a sequence.
pub fn runs(values: &[f64], place: impl Fn(usize) -> f64) -> Vec<Vec<(f64, f64)>> {
    let points = Vec::from_iter(
        values
            .iter()
            .enumerate()
            .map(|(at, value)| (place(at), *value)),
    );
    let runs = points.split(|(place, value)| !place.is_finite() || !value.is_finite());
    Vec::from_iter(runs.filter(|run| !run.is_empty()).map(<[_]>::to_vec))
}

/// Thins a sequence to about `most` points: the lowest and highest of each group of neighbours are kept, so
/// that no peak is lost.
pub fn thin(run: &[(f64, f64)], most: usize) -> Vec<(f64, f64)> {
    if run.len() <= most.max(4) {
        return run.to_vec();
    }
    let groups = (most / 2).max(2);
    let mut kept = Vec::with_capacity(groups * 2);
    for group in 0..groups {
        let members = &run[group * run.len() / groups..(group + 1) * run.len() / groups];
        let by_value = |a: &&(f64, f64), b: &&(f64, f64)| a.1.total_cmp(&b.1);
        let lowest = members.iter().min_by(by_value);
        let highest = members.iter().max_by(by_value);
        if let (Some(&a), Some(&b)) = (lowest, highest) {
            kept.push(if a.0 <= b.0 { a } else { b });
            if a.0 != b.0 {
                kept.push(if a.0 <= b.0 { b } else { a });
            }
        }
    }
    kept
}

/// The corners of steps that are each one window wide, so that a burst within a single window is visible. Windows that
/// share a step have their highest value; NaN counts as 0.
pub fn steps(values: &[f64], window: f64) -> Vec<(f64, f64)> {
    let group = values.len().div_ceil(MAX_STEPS).max(1);
    let mut corners: Vec<(f64, f64)> = Vec::new();
    for (at, chunk) in values.chunks(group).enumerate() {
        let value = chunk.iter().copied().fold(0.0, f64::max);
        let from = (at * group) as f64 * window;
        let to = from + chunk.len() as f64 * window;
        match corners.last_mut() {
            Some(last) if last.1 == value => last.0 = to,
            _ => corners.extend([(from, value), (to, value)]),
        }
    }
    corners
}
