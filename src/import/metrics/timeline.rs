//! Divides a recording into windows, and finds those that were calm, those that were busy, and its levels of load.

use super::series::{Period, Series, extent, in_each, seconds};
use super::tally::Tally;
use sorted::Order;

/// The most windows that the estimation looks at.
const MAX_WINDOWS: usize = 720;
/// A mean duration of so many requests is steady.
const BLOCK: f64 = 300.0;
/// Durations above this multiple of the low ones are largely waiting; where the load varies, they are so sooner.
const CROWDED: f64 = 1.5;
const CROWDED_BY_LOAD: f64 = 1.3;
const OVERLOADED: f64 = 5.0;
/// A load varies if its highest is this multiple of its lowest.
const VARIED: f64 = 1.5;
const LEVELS: f64 = 5.0;

/// The windows between the points of some series. Those at the ends, which only some scrapes cover, are left out.
pub(super) fn windows(all: &[&Series]) -> Vec<Period> {
    let Some(longest) = all.iter().max_by_key(|series| series.points.len()) else {
        return Vec::new();
    };
    let spans = || all.iter().map(|series| series.span());
    let (first, last) = extent(spans());
    let reach = (0.99 * longest.spacing).min((last - first) / 3.0);
    let start = spans()
        .map(|(start, _)| start)
        .filter(|start| *start < first + reach)
        .fold(first, f64::max);
    let end = spans()
        .map(|(_, end)| end)
        .filter(|end| *end > last - reach)
        .fold(last, f64::min);
    let spacing = longest.spacing.max((end - start) / 20_000.0);
    let inside = longest.points.iter().map(|(at, _)| *at);
    let inside = inside.filter(|at| (start + reach / 2.0..end - reach / 2.0).contains(at));
    let (mut windows, mut from) = (Vec::new(), start);
    for to in inside.chain([end]).filter(|_| end > start) {
        // Other series may have points where that one has none.
        let count = ((to - from) / spacing).round().max(1.0);
        let at = |part: u32| from + (to - from) * f64::from(part) / count;
        windows.extend((0..count as u32).map(|part| (at(part), at(part + 1))));
        from = to;
    }
    windows
}

/// Windows in a row that have enough requests for a mean.
#[derive(Default)]
struct Block {
    windows: Vec<Period>,
    requests: f64,
    nanoseconds: f64,
}

impl Block {
    fn rate(&self) -> f64 {
        self.requests / seconds(&self.windows)
    }

    fn mean(&self) -> f64 {
        self.nanoseconds / self.requests
    }
}

pub(super) struct Timeline {
    /// From the first requests to the last.
    pub(super) all: Vec<Period>,
    /// Where requests hardly waited.
    pub(super) calm: Vec<Period>,
    /// The busier half, short of an overload.
    pub(super) busy: Vec<Period>,
    /// Times with a similar load, the lowest first; one if the load is steady.
    pub(super) levels: Vec<Vec<Period>>,
}

impl Timeline {
    pub(super) fn new(tallies: &[&Tally<'_>]) -> Self {
        let counters = Vec::from_iter(tallies.iter().flat_map(|tally| tally.counters()));
        let mut all = windows(&counters);
        let fewer = all.chunks(all.len().div_ceil(MAX_WINDOWS).max(1));
        let fewer = Vec::from_iter(fewer.map(|row| (row[0].0, row[row.len() - 1].1)));
        let mut blocks = blocks(&fewer, &in_each(&counters, &fewer), tallies);
        blocks.order_by(|a, b| a.mean().total_cmp(&b.mean()));
        let [tenth, quarter] =
            [10, 4].map(|part| blocks.get(blocks.len() / part).map_or(0.0, Block::mean));
        blocks.order_by(|a, b| a.rate().total_cmp(&b.rate()));
        let below = |mean: f64| Vec::from_iter(blocks.iter().filter(|block| block.mean() <= mean));
        let [lowest, highest] =
            [blocks.first(), blocks.last()].map(|block| block.map_or(1.0, Block::rate));
        let used = joined(&below(f64::INFINITY));
        if let Some(((start, _), (_, end))) = used.first().zip(used.last()) {
            all.retain(|(from, _)| (*start..*end).contains(from));
        }
        if highest < VARIED * lowest {
            let calm = joined(&below(CROWDED * quarter));
            return Self {
                all,
                busy: calm.clone(),
                levels: vec![calm.clone()],
                calm,
            };
        }
        let (calm, served) = (
            joined(&below(CROWDED_BY_LOAD * tenth)),
            below(OVERLOADED * tenth),
        );
        let level = |block: &Block| {
            ((block.rate() - lowest) / (highest - lowest) * LEVELS).min(LEVELS - 1.0) as u32
        };
        let levels = blocks
            .chunk_by(|a, b| level(a) == level(b))
            .map(|level| joined(&Vec::from_iter(level)));
        Self {
            all,
            calm,
            busy: joined(&served[served.len() / 2..]),
            levels: levels.collect(),
        }
    }
}

/// The blocks of the windows that have requests.
fn blocks(windows: &[Period], requests: &[f64], tallies: &[&Tally<'_>]) -> Vec<Block> {
    let mut nanoseconds = vec![0.0; windows.len()];
    for tally in tallies {
        let sums = in_each(&tally.sums(), windows);
        nanoseconds
            .iter_mut()
            .zip(sums)
            .for_each(|(all, sum)| *all += sum * tally.unit);
    }
    let mut left: f64 = requests.iter().sum();
    let mut blocks: Vec<Block> = Vec::new();
    for at in (0..windows.len()).filter(|at| requests[*at] > 0.0) {
        if blocks
            .last()
            .is_none_or(|last| last.requests >= BLOCK && left >= BLOCK / 2.0)
        {
            blocks.push(Block::default());
        }
        let last = blocks.len() - 1;
        blocks[last].windows.push(windows[at]);
        blocks[last].requests += requests[at];
        blocks[last].nanoseconds += nanoseconds[at];
        left -= requests[at];
    }
    blocks
}

fn joined(blocks: &[&Block]) -> Vec<Period> {
    let mut all = Vec::from_iter(
        blocks
            .iter()
            .flat_map(|block| block.windows.iter().copied()),
    );
    all.order_by(|a, b| a.0.total_cmp(&b.0));
    all
}

/// The same time in as few periods as possible.
pub(super) fn merged(windows: &[Period]) -> Vec<Period> {
    let rows = windows.chunk_by(|a, b| b.0 - a.1 < 1e-6);
    rows.map(|row| (row[0].0, row[row.len() - 1].1)).collect()
}
