//! The shapes of the arrows of a call graph, as SVG paths.

use super::{HEIGHT, corner};

pub(super) struct Shape {
    pub(super) line: String,
    pub(super) tip: String,
    pub(super) middle: (f64, f64),
}

/// A curve from the side of the first box to that of the last, horizontal at each point between them.
pub(super) fn curve(path: &[(f64, f64)], wide: f64) -> Shape {
    let last = path.len() - 1;
    let right = path[last].0 > path[0].0;
    let direction = if right { 1.0 } else { -1.0 };
    // An arrow that leads back is lower, so that both halves of a cycle are seen.
    let level = HEIGHT / 2.0 + if right { 0.0 } else { 12.0 };
    let middle = |at: usize| {
        let (x, y) = corner(path[at]);
        (x + wide / 2.0, y + level)
    };
    let start = (middle(0).0 + direction * wide / 2.0, middle(0).1);
    let end = (
        middle(last).0 - direction * (wide / 2.0 + 6.0),
        middle(last).1,
    );
    let mut line = format!("M{:.0} {:.1}", start.0, start.1);
    let mut from = start;
    let mut longest = (start, end);
    for at in 1..=last {
        // If an edge passes through a layer, it is straight for the width of its boxes.
        let (into, out) = match at {
            _ if at == last => (end, end),
            _ => {
                let (x, y) = middle(at);
                (
                    (x - direction * wide / 2.0, y),
                    (x + direction * wide / 2.0, y),
                )
            }
        };
        let half = (from.0 + into.0) / 2.0;
        line.push_str(&format!(
            "C{half:.0} {:.1} {half:.0} {:.1} {:.0} {:.1}",
            from.1, into.1, into.0, into.1
        ));
        if at != last {
            line.push_str(&format!("H{:.0}", out.0));
        }
        if at == 1 {
            longest = (from, into);
        }
        from = out;
    }
    let (x, y) = end;
    Shape {
        line,
        tip: format!(
            "M{:.0} {y:.1}L{x:.0} {:.1}V{:.1}Z",
            x + direction * 6.0,
            y - 4.0,
            y + 4.0
        ),
        middle: (
            (longest.0.0 + longest.1.0) / 2.0,
            (longest.0.1 + longest.1.1) / 2.0,
        ),
    }
}

/// The loop of a node that calls itself.
pub(super) fn circle((x, y): (f64, f64), wide: f64) -> Shape {
    let (a, b) = (x + wide - 34.0, x + wide - 14.0);
    Shape {
        line: format!(
            "M{a:.0} {y:.1}C{a:.0} {:.1} {b:.0} {:.1} {b:.0} {:.1}",
            y - 16.0,
            y - 16.0,
            y - 5.0
        ),
        tip: format!(
            "M{b:.0} {y:.1}L{:.0} {:.1}H{:.0}Z",
            b - 4.0,
            y - 6.0,
            b + 4.0
        ),
        middle: ((a + b) / 2.0, y - 12.0),
    }
}
