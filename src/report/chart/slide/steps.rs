//! Values over time as filled steps, each one window wide, so that a burst within a single window is visible.

use super::frame::Frame;
use paint::canvas::Canvas;
use paint::color::Rgb;

/// The largest number of steps across a frame; if several windows share a step, the highest value is drawn.
const MOST: usize = 1200;

/// Fills from the frame's bottom, or from `floor`, up to `edge`. NaN counts as 0.
pub(crate) fn fill(
    canvas: &mut Canvas,
    frame: &Frame,
    (floor, edge): (Option<&[f64]>, &[f64]),
    window: f64,
    (color, alpha): (Rgb, f64),
) {
    let group = edge.len().div_ceil(MOST).max(1);
    let steps = |values: &[f64]| -> Vec<(f64, f64)> {
        let chunks = values.chunks(group).enumerate();
        let corners = chunks.flat_map(|(at, chunk)| {
            let value = chunk.iter().copied().fold(0.0, f64::max);
            let from = (at * group) as f64 * window;
            let to = from + chunk.len() as f64 * window;
            [from, to].map(|t| (frame.x.place(t), frame.y.place(value)))
        });
        straightened(corners)
    };
    let mut corners = steps(edge);
    match floor {
        Some(floor) => corners.extend(steps(floor).into_iter().rev()),
        None => {
            let ends = [corners.last(), corners.first()];
            let ends = ends.map(|end| end.map(|(x, _)| (*x, frame.place.bottom)));
            corners.extend(ends.into_iter().flatten());
        }
    }
    if corners.len() > 2 {
        canvas.area(&corners, color, alpha);
    }
}

/// Removes corners within a horizontal line.
fn straightened(corners: impl Iterator<Item = (f64, f64)>) -> Vec<(f64, f64)> {
    let mut kept: Vec<(f64, f64)> = Vec::new();
    for corner in corners {
        if let [.., (_, a), (_, b)] = kept.as_slice()
            && *a == corner.1
            && *b == corner.1
        {
            kept.pop();
        }
        kept.push(corner);
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_level_line_has_two_corners() {
        let corners = [(0.0, 1.0), (1.0, 1.0), (1.0, 1.0), (2.0, 1.0), (2.0, 3.0)];
        assert_eq!(
            straightened(corners.into_iter()),
            [(0.0, 1.0), (2.0, 1.0), (2.0, 3.0)]
        );
    }
}
