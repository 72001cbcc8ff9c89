//! The dashes and markers that tell lines apart in grey.

use std::f64::consts::TAU;

/// The look of the line with this index. The first eight all differ in their markers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Pattern(pub usize);

impl Pattern {
    /// The lengths of a dash and of a gap, in widths of the line; `None` for a solid line.
    pub fn dashes(self) -> Option<[f64; 2]> {
        [None, Some([4.0, 3.0]), Some([1.0, 2.5]), Some([9.0, 3.0])][self.0 % 4]
    }

    /// The first markers are hollow, so that all are seen where lines coincide.
    pub fn is_filled(self) -> bool {
        self.0 >= 4
    }

    /// The corners of the marker at a point: a circle, a square, a triangle or a diamond, of about the same area.
    pub fn marker(self, (x, y): (f64, f64), radius: f64) -> Vec<(f64, f64)> {
        let shapes = [(16, 1.0, 0.0), (4, 1.25, 0.5), (3, 1.4, 0.0), (4, 1.3, 0.0)];
        let (corners, scale, turn) = shapes[(self.0 + self.0 / 4) % 4];
        let corner = |index: u8| {
            let (sin, cos) = (TAU * (f64::from(index) + turn) / f64::from(corners)).sin_cos();
            (x + scale * radius * sin, y - scale * radius * cos)
        };
        (0..corners).map(corner).collect()
    }
}
