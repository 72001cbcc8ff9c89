//! Bars on a common axis of time, with one character for each column.

use super::rows::Activity;
use media::style::Style;

/// A span of time, divided into columns.
#[derive(Clone, Copy, Debug)]
pub struct TimeAxis {
    pub from: u64,
    pub to: u64,
    pub columns: usize,
}

impl TimeAxis {
    /// The time at which a column begins.
    fn at(&self, column: usize) -> u64 {
        let length = u128::from(self.to - self.from);
        self.from + (length * column as u128 / self.columns as u128) as u64
    }

    /// The bar of a row that lasted from `from` to `to`, and whose work was wasted until `until`. Every column
    /// shows what took most of its time. A row that is too short for a column still gets one.
    pub fn bar(
        &self,
        (from, to, until): (u64, u64, u64),
        activities: &[(u64, u64, Activity)],
        style: &Style,
    ) -> String {
        if from > self.to {
            return self.later(from);
        }
        let first = self.column(from).min(self.columns - 1);
        let waited_for = self.column(to).max(first + 1);
        let end = self.column(until).max(first + 1);
        let mut bar = " ".repeat(first);
        for column in first..end.min(self.columns) {
            let within = (self.at(column), self.at(column + 1));
            let activity = if column < waited_for {
                most(within, (from, to), activities)
            } else {
                Activity::Wasted
            };
            bar.push(letter(activity, style));
        }
        if until > self.to {
            bar.pop();
            bar.push(if style.unicode { '→' } else { '>' });
        }
        bar
    }

    /// The border between two columns that is nearest to a time.
    fn column(&self, time: u64) -> usize {
        let length = u128::from(self.to - self.from).max(1);
        let time = u128::from(time.min(self.to) - self.from);
        ((2 * time * self.columns as u128 + length) / (2 * length)) as usize
    }

    /// A note at the end of the axis for a row that begins later: by how much.
    fn later(&self, from: u64) -> String {
        let text = format!("+{}", super::summary::ms(from - self.to));
        format!("{text:>width$}", width = self.columns)
    }

    /// The labels of the axis: its beginning, its end, and as many between as fit.
    pub(super) fn labels(&self) -> String {
        let text = |column: usize| super::summary::ms(self.at(column) - self.from);
        let mut line = "0".to_owned();
        let last = text(self.columns);
        for quarter in 1..4 {
            let column = self.columns * quarter / 4;
            let mark = text(column);
            // Each label is to the left of its time, like the last one.
            let ends = column;
            let starts = ends.saturating_sub(mark.chars().count());
            let used = line.chars().count();
            if starts > used && ends + 2 + last.chars().count() <= self.columns {
                line.push_str(&" ".repeat(starts - used));
                line.push_str(&mark);
            }
        }
        let used = line.chars().count();
        let gap = self.columns.saturating_sub(used + last.chars().count());
        line + &" ".repeat(gap) + &last
    }
}

/// What took most of the time of a column, for a row that lasts as long as `row`.
fn most(column: (u64, u64), row: (u64, u64), activities: &[(u64, u64, Activity)]) -> Activity {
    use Activity::{Below, Network, Queue, Rest, Wait, Work};
    let within = (column.0.max(row.0), column.1.min(row.1));
    let spent = |kind: Activity| {
        let own = activities.iter().filter(|(.., it)| *it == kind);
        let times = own.map(|&(from, to, _)| overlap(within, (from, to)));
        (kind, times.sum::<u64>())
    };
    // The later one wins a tie.
    let times = [Rest, Network, Wait, Queue, Work].map(spent);
    let covered: u64 = times.iter().map(|(_, time)| time).sum();
    let below = (Below, overlap(column, row).saturating_sub(covered));
    let best = times.iter().chain([&below]).max_by_key(|(_, time)| *time);
    best.map_or(Below, |(activity, _)| *activity)
}

fn overlap(a: (u64, u64), b: (u64, u64)) -> u64 {
    a.1.min(b.1).saturating_sub(a.0.max(b.0))
}

/// The character for an activity.
pub fn letter(activity: Activity, style: &Style) -> char {
    let (unicode, ascii) = match activity {
        Activity::Work => ('█', '#'),
        Activity::Queue => ('░', '.'),
        Activity::Wait => ('▒', '='),
        Activity::Below => ('─', '-'),
        Activity::Network => ('·', '~'),
        Activity::Rest => ('╌', ':'),
        Activity::Wasted => ('▚', 'x'),
    };
    if style.unicode { unicode } else { ascii }
}
