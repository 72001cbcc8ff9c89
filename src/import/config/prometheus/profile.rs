//! A recorded rate as few steps, which keep its peaks and its number of requests.

use crate::system::Rate;

/// The most steps of a profile.
const MAX: usize = 100;

/// The steps of two or more points in the order of time. Each value holds until the next, and the last as long as most
/// others. If they begin after the `start` of the file, the first value holds until then.
pub(super) fn steps(points: &[(f64, f64)], start: f64) -> Rate {
    let mut gaps: Vec<f64> = points
        .windows(2)
        .map(|pair| pair[1].0 - pair[0].0)
        .collect();
    gaps.sort_by(f64::total_cmp);
    let end = points[points.len() - 1].0 + gaps[(gaps.len() - 1) / 2];
    let peak = points.iter().map(|(_, rate)| *rate).fold(0.0, f64::max);
    // Noise is smoothed before any change that is large beside the peak.
    let mut noise = 0.0;
    let parts = loop {
        let parts = alike(points, noise);
        if parts.len() <= MAX {
            break parts;
        }
        noise = (noise * 1.25).max(peak / 1000.0).max(f64::MIN_POSITIVE);
    };
    let ends = parts.iter().skip(1).map(|part| part[0].0).chain([end]);
    let step = |(part, end): (&&[(f64, f64)], f64)| {
        let ends = part.iter().skip(1).map(|(at, _)| *at).chain([end]);
        let requests = part
            .iter()
            .zip(ends)
            .map(|((at, rate), end)| rate * (end - at));
        (part[0].0 - start, requests.sum::<f64>() / (end - part[0].0))
    };
    let mut steps: Vec<(f64, f64)> = parts.iter().zip(ends).map(step).collect();
    steps[0].0 = 0.0;
    Rate::Profile(steps, end - start)
}

/// Runs of points whose values differ by at most a twentieth, or by `noise`.
fn alike(points: &[(f64, f64)], noise: f64) -> Vec<&[(f64, f64)]> {
    let (mut parts, mut rest) = (Vec::new(), points);
    while let Some((_, first)) = rest.first() {
        let (mut low, mut high) = (*first, *first);
        let length = rest.iter().position(|(_, rate)| {
            (low, high) = (low.min(*rate), high.max(*rate));
            high - low > noise.max(high / 20.0)
        });
        let part;
        (part, rest) = rest.split_at(length.unwrap_or(rest.len()));
        parts.push(part);
    }
    parts
}
