//! Divides a total among kinds of request, by how it follows their numbers from window to window.

/// With more kinds, the guess is kept.
const MAX_KINDS: usize = 64;

/// What each request of each kind adds to a total.
pub struct Shares {
    pub each: Vec<f64>,
    /// The standard error of each; infinite if it is only the guess.
    pub errors: Vec<f64>,
}

fn sum(values: &[f64]) -> f64 {
    values.iter().sum()
}

fn dot(a: &[f64], b: &[f64]) -> f64 {
    a.iter().zip(b).map(|(a, b)| a * b).sum()
}

/// Scales what each request adds, so that all together give the total.
pub(super) fn scale(each: &mut [f64], kinds: &[&[f64]], total: f64) {
    let given: f64 = each
        .iter()
        .zip(kinds)
        .map(|(each, counts)| each * sum(counts))
        .sum();
    each.iter_mut()
        .for_each(|each| *each *= if given > 0.0 { total / given } else { 0.0 });
}

/// Least squares without negative values, drawn towards the proportions of `guess` as far as the windows leave them open.
/// The guess may be off by the share `doubt`.
/// Only changes of the mix count: where all kinds rise together, slopes would also hold what is idle, or waiting.
pub fn divide(totals: &[f64], kinds: &[&[f64]], guess: &[f64], doubt: f64) -> Shares {
    let (mut guess, total, count) = (guess.to_vec(), sum(totals), kinds.len());
    scale(&mut guess, kinds, total);
    let all = Vec::from_iter(
        (0..totals.len()).map(|at| kinds.iter().map(|counts| counts[at]).sum::<f64>()),
    );
    let mean = total / sum(&all);
    if !(2..=MAX_KINDS).contains(&count) || totals.len() < count + 4 || !mean.is_normal() {
        let error = if count == 1 { 0.0 } else { f64::INFINITY };
        return Shares {
            each: guess,
            errors: vec![error; count],
        };
    }
    let without_load = |values: &[f64]| {
        let share = sum(values) / sum(&all);
        Vec::from_iter(
            values
                .iter()
                .zip(&all)
                .map(|(value, all)| value - share * all),
        )
    };
    let (changes, mixes) = (
        without_load(totals),
        Vec::from_iter(kinds.iter().map(|counts| without_load(counts))),
    );
    // One further equation keeps the total.
    let shares = Vec::from_iter(kinds.iter().map(|counts| sum(counts) / sum(&all)));
    let weight = count as f64 * mixes.iter().map(|mix| dot(mix, mix)).sum::<f64>() + 1.0;
    let row = |at: usize| {
        Vec::from_iter(
            (0..count).map(|to| dot(&mixes[at], &mixes[to]) + weight * shares[at] * shares[to]),
        )
    };
    let matrix = Vec::from_iter((0..count).map(row));
    let wanted =
        Vec::from_iter((0..count).map(|at| dot(&mixes[at], &changes) + weight * shares[at] * mean));
    let solve = |noise: f64| {
        let mut each = guess.clone();
        for _ in 0..300 {
            for at in 0..count {
                let range = doubt * guess[at].max(mean);
                let pull = noise / (range * range) + 1e-6;
                let slope = wanted[at] - dot(&matrix[at], &each) + pull * (guess[at] - each[at]);
                each[at] = (each[at] + slope / (matrix[at][at] + pull)).max(0.0);
            }
        }
        each
    };
    let best = solve(0.0);
    let left =
        |at: usize| changes[at] - dot(&Vec::from_iter(mixes.iter().map(|mix| mix[at])), &best);
    let noise = (0..totals.len()).map(|at| left(at) * left(at)).sum::<f64>()
        / (totals.len() - count) as f64;
    let mut each = solve(noise);
    scale(&mut each, kinds, total);
    // A request at the end of a window may be counted in the next, so that there is always some noise.
    let error = |mix: &Vec<f64>| ((noise + 0.1 * mean * mean) / dot(mix, mix)).sqrt();
    Shares {
        each,
        errors: mixes.iter().map(error).collect(),
    }
}
