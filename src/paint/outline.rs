//! Shapes made of lines and curves, and their conversion for SVG and for pixels. The SVG form is short, as most
//! of a chart's size is text drawn as outlines.

use tiny_skia::{Path, PathBuilder};

/// x and y, from the top left.
pub(crate) type Point = (f32, f32);

/// One or several shapes.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Outline {
    steps: Vec<Step>,
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Step {
    Go(Point),
    Line(Point),
    Quad([Point; 2]),
    Cubic([Point; 3]),
    Close,
}

impl Outline {
    /// Lines that connect the points in their order.
    pub(crate) fn through(points: impl IntoIterator<Item = Point>) -> Self {
        let mut outline = Self::default();
        for point in points {
            if outline.steps.is_empty() {
                outline.go(point);
            } else {
                outline.line(point);
            }
        }
        outline
    }

    pub(crate) fn circle((x, y): Point, radius: f32) -> Self {
        // Approximates a circle by four curves, with an error below 0.03 % of the radius.
        let bend = radius * 0.552_284_8;
        let mut outline = Self::default();
        outline.go((x + radius, y));
        let quarters = [(1.0, 0.0), (0.0, 1.0), (-1.0, 0.0), (0.0, -1.0), (1.0, 0.0)];
        for pair in quarters.windows(2) {
            let (from, to) = (pair[0], pair[1]);
            let point = |a: f32, b: f32| (x + from.0 * a + to.0 * b, y + from.1 * a + to.1 * b);
            outline.cubic(point(radius, bend), point(bend, radius), point(0.0, radius));
        }
        outline.close();
        outline
    }

    pub(crate) fn go(&mut self, to: Point) {
        self.steps.push(Step::Go(to));
    }

    pub(crate) fn line(&mut self, to: Point) {
        self.steps.push(Step::Line(to));
    }

    pub(crate) fn quad(&mut self, by: Point, to: Point) {
        self.steps.push(Step::Quad([by, to]));
    }

    pub(crate) fn cubic(&mut self, first: Point, second: Point, to: Point) {
        self.steps.push(Step::Cubic([first, second, to]));
    }

    pub(crate) fn close(&mut self) {
        self.steps.push(Step::Close);
    }

    /// The path for a painter of pixels; `None` if there is nothing to paint.
    pub(crate) fn path(&self) -> Option<Path> {
        let mut path = PathBuilder::new();
        for step in &self.steps {
            match *step {
                Step::Go(to) => path.move_to(to.0, to.1),
                Step::Line(to) => path.line_to(to.0, to.1),
                Step::Quad([by, to]) => path.quad_to(by.0, by.1, to.0, to.1),
                Step::Cubic([a, b, to]) => path.cubic_to(a.0, a.1, b.0, b.1, to.0, to.1),
                Step::Close => path.close(),
            }
        }
        path.finish()
    }

    /// The `d` of an SVG path, in whole numbers: `M10 20h5v-2z`.
    pub(crate) fn svg(&self) -> String {
        let mut pen = Pen::default();
        for step in &self.steps {
            match *step {
                Step::Go(to) => pen.go(whole(to)),
                Step::Line(to) => pen.line(whole(to)),
                Step::Quad(points) => pen.curve('q', &points.map(whole)),
                Step::Cubic(points) => pen.curve('c', &points.map(whole)),
                Step::Close => pen.close(),
            }
        }
        pen.text
    }

    /// All points, including the control points of curves.
    #[cfg(test)]
    pub(crate) fn points(&self) -> impl Iterator<Item = Point> {
        self.steps.iter().flat_map(|step| match *step {
            Step::Go(to) | Step::Line(to) => vec![to],
            Step::Quad(points) => points.to_vec(),
            Step::Cubic(points) => points.to_vec(),
            Step::Close => Vec::new(),
        })
    }
}

type Whole = (i64, i64);

fn whole((x, y): Point) -> Whole {
    (x.round() as i64, y.round() as i64)
}

/// Writes a path with relative coordinates, which are shorter.
#[derive(Default)]
struct Pen {
    text: String,
    /// The last command; SVG allows to leave out a repeated one.
    last: char,
    at: Whole,
    /// The start of the current shape.
    start: Whole,
}

impl Pen {
    fn go(&mut self, to: Whole) {
        if self.text.is_empty() {
            self.text = format!("M{} {}", to.0, to.1);
            self.last = 'M';
        } else {
            self.command('m');
            self.number(to.0 - self.at.0);
            self.number(to.1 - self.at.1);
        }
        (self.at, self.start) = (to, to);
    }

    fn line(&mut self, to: Whole) {
        let (dx, dy) = (to.0 - self.at.0, to.1 - self.at.1);
        if dy == 0 {
            self.command('h');
            self.number(dx);
        } else if dx == 0 {
            self.command('v');
            self.number(dy);
        } else {
            self.command('l');
            self.number(dx);
            self.number(dy);
        }
        self.at = to;
    }

    fn curve(&mut self, letter: char, points: &[Whole]) {
        self.command(letter);
        for point in points {
            self.number(point.0 - self.at.0);
            self.number(point.1 - self.at.1);
        }
        self.at = points.last().copied().unwrap_or(self.at);
    }

    fn close(&mut self) {
        self.command('z');
        self.at = self.start;
    }

    fn command(&mut self, letter: char) {
        // SVG reads further numbers after an `m` as lines.
        if self.last != letter || letter == 'm' {
            self.text.push(letter);
        }
        self.last = letter;
    }

    /// Digit by digit: most of an SVG is short numbers, for which `to_string` takes several times as long.
    fn number(&mut self, number: i64) {
        if number < 0 {
            self.text.push('-');
        } else if self.text.as_bytes().last().is_some_and(u8::is_ascii_digit) {
            self.text.push(' ');
        }
        self.digits(number.unsigned_abs());
    }

    fn digits(&mut self, number: u64) {
        if number > 9 {
            self.digits(number / 10);
        }
        self.text.push(char::from(b'0' + (number % 10) as u8));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn steps_are_shorter_than_points() {
        let mut outline = Outline::through([(10.0, 20.0), (15.0, 20.0), (15.2, 17.8)]);
        outline.line((17.0, 19.0));
        outline.line((18.0, 21.0));
        outline.close();
        outline.go((10.0, 20.0));
        outline.quad((1.0, 2.0), (3.0, 4.0));
        assert_eq!(outline.svg(), "M10 20h5v-2l2 1 1 2zm0 0q-9-18-7-16");
    }

    #[test]
    fn a_circle_is_round() {
        let path = Outline::circle((50.0, 50.0), 40.0).path().unwrap();
        let bounds = path.bounds();
        let sides = [bounds.left(), bounds.top(), bounds.right(), bounds.bottom()];
        assert_eq!(sides, [10.0, 10.0, 90.0, 90.0]);
        assert_eq!(
            Outline::circle((50.0, 50.0), 40.0).svg(),
            "M90 50c0 22-18 40-40 40-22 0-40-18-40-40 0-22 18-40 40-40 22 0 40 18 40 40z"
        );
    }

    /// Reads a path by the grammar of SVG, for the commands that are written here: each command with its points
    /// in absolute coordinates.
    fn read(path: &str) -> Vec<Step> {
        let mut steps = Vec::new();
        let (mut at, mut start) = ((0.0, 0.0), (0.0, 0.0));
        for command in split(path) {
            let letter = command.chars().next().unwrap();
            let numbers = numbers(&command[1..]);
            if letter == 'z' {
                steps.push(Step::Close);
                at = start;
                continue;
            }
            let pairs: Vec<Point> = match letter {
                'h' => numbers.iter().map(|&dx| (dx, 0.0)).collect(),
                'v' => numbers.iter().map(|&dy| (0.0, dy)).collect(),
                _ => numbers.chunks(2).map(|pair| (pair[0], pair[1])).collect(),
            };
            let points_each = match letter {
                'q' => 2,
                'c' => 3,
                _ => 1,
            };
            for points in pairs.chunks(points_each) {
                let from = if letter == 'M' { (0.0, 0.0) } else { at };
                let points: Vec<Point> = points
                    .iter()
                    .map(|(dx, dy)| (from.0 + dx, from.1 + dy))
                    .collect();
                at = *points.last().unwrap();
                steps.push(match *points {
                    [to] if "Mm".contains(letter) => Step::Go(to),
                    [to] => Step::Line(to),
                    [by, to] => Step::Quad([by, to]),
                    [a, b, to] => Step::Cubic([a, b, to]),
                    _ => panic!("{path}"),
                });
            }
            if "Mm".contains(letter) {
                start = at;
            }
        }
        steps
    }

    /// `M1 2l3-4` as `M1 2`, `l3-4`.
    fn split(path: &str) -> Vec<&str> {
        let starts = path
            .char_indices()
            .filter(|(_, letter)| letter.is_alphabetic())
            .map(|(at, _)| at);
        let ends = starts.clone().skip(1).chain([path.len()]);
        starts
            .zip(ends)
            .map(|(start, end)| &path[start..end])
            .collect()
    }

    fn numbers(text: &str) -> Vec<f32> {
        let apart = text.replace('-', " -");
        let words = apart.split_ascii_whitespace();
        words.map(|word| word.parse().unwrap()).collect()
    }

    proptest! {
        #[test]
        fn a_path_as_svg_is_the_same_shape(
            steps in proptest::collection::vec((0..5u8, proptest::array::uniform6(-90..900i16)), 1..20),
        ) {
            let mut outline = Outline::through([(5.0, 5.0)]);
            for (kind, n) in steps {
                let [a, b, c, d, e, f] = n.map(f32::from);
                match kind {
                    0 => outline.go((a, b)),
                    1 => outline.quad((a, b), (c, d)),
                    2 => outline.cubic((a, b), (c, d), (e, f)),
                    3 => {
                        outline.line((a, b));
                        outline.line((a, c));
                        outline.line((d, c));
                    }
                    _ => outline.close(),
                }
            }
            // After a shape's end, SVG continues at its start; a second end has no effect.
            prop_assert_eq!(read(&outline.svg()), without_repeated_ends(&outline.steps));
        }
    }

    fn without_repeated_ends(steps: &[Step]) -> Vec<Step> {
        let mut steps = steps.to_vec();
        steps.dedup_by(|a, b| (*a, *b) == (Step::Close, Step::Close));
        steps
    }
}
