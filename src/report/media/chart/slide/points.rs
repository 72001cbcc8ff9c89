//! Selects the points of a series to draw: gaps are kept, dense parts are thinned.

/// The largest number of steps across a frame.
const MAX_STEPS: usize = 1200;

/// The sequences of neighbouring points that have a value: `(place, value)`. A missing value ends a sequence.
pub(crate) fn runs(values: &[f64], place: impl Fn(usize) -> f64) -> Vec<Vec<(f64, f64)>> {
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
pub(crate) fn thin(run: &[(f64, f64)], most: usize) -> Vec<(f64, f64)> {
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
pub(crate) fn steps(values: &[f64], window: f64) -> Vec<(f64, f64)> {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_gap_splits_a_line() {
        let middle = |at: usize| (at as f64 + 0.5) * 10.0;
        let runs = runs(&[f64::NAN, 1.0, 2.0, f64::NAN, 3.0], middle);
        assert_eq!(runs, [vec![(15.0, 1.0), (25.0, 2.0)], vec![(45.0, 3.0)]]);
    }

    #[test]
    fn a_level_line_has_two_corners() {
        let corners = [(0.0, 1.0), (10.0, 1.0), (10.0, 0.0), (15.0, 0.0)];
        assert_eq!(steps(&[1.0, 1.0, f64::NAN], 5.0), corners);
    }

    #[test]
    fn thinning_keeps_order_and_peaks() {
        let mut run: Vec<(f64, f64)> = (0..10_000)
            .map(|i| (f64::from(i), f64::from(i % 7)))
            .collect();
        run[5_123].1 = 99.0;
        let kept = thin(&run, 500);
        assert!(kept.len() <= 500);
        assert!(kept.contains(&(5_123.0, 99.0)));
        assert!(kept.windows(2).all(|pair| pair[0].0 < pair[1].0));
        assert_eq!(thin(&run[..3], 500), run[..3]);
    }
}
