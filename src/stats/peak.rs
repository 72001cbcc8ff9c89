//! The peak of a ratio over time.

/// The highest ratio of the sums of numerators and denominators, over any `length` neighbouring pairs. `None` if no such
/// denominator is above 0.
pub fn peak_ratio(pairs: &[(u128, u128)], length: usize) -> Option<f64> {
    let (mut used, mut room, mut most) = (0, 0, None);
    for (at, newest) in pairs.iter().enumerate() {
        (used, room) = (used + newest.0, room + newest.1);
        if let Some(first) = (at + 1).checked_sub(length) {
            let mean = used as f64 / room as f64;
            if room > 0 && most < Some(mean) {
                most = Some(mean);
            }
            (used, room) = (used - pairs[first].0, room - pairs[first].1);
        }
    }
    most
}
