//! The search for the cheapest point that holds.
//!
//! 1. A run with ample instances shows how many each service keeps busy while it waits for no other.
//! 2. From the numbers of the utilization law, [the bottleneck grows](super::ascent) until the objectives hold. If they do not,
//!    all numbers rise together. They rise from below, as more can be worse.
//! 3. Each number is lowered as far as it goes. Then one is traded for another, as long as that is cheaper, or leaves
//!    a wider margin at the same cost: services share their objectives. Nodes have [steps of their own](super::nodes).
//! 4. The result, and one fewer of each number, are tested on fresh replications. A surprise sends the search back.

use super::Demand;
use super::knobs::{Kind, Point, SizedKnob, sets, valid};
use super::supply::QUICK_MOVE;
use super::tester::{Rigor, Tested, Tester};
use crate::with;
use clock::Duration;
use measure::exhausted::{NEARLY_ALL, QUEUEING};
use measure::objectives::Verdict;
use model::{Model, Set};
use record::error::StudyError;
use sorted::{Order, SortedMap, SortedSet};

/// Ample instances are at least this many, and at most half busy. While more of them help, they are raised to the second
/// number.
const AMPLE: u32 = 8;
const MOST_AMPLE: u32 = 128;
/// The ratio of two rungs of the ladder, and how many times their demand services get at its top.
const RUNG: f64 = 1.4;
const TOP: f64 = 16.0;
/// A shortfall is smaller if it falls to this share; a margin is wider by this much.
pub(super) const SMALLER: f64 = 0.9;
const WIDER: f64 = 0.01;
/// A number with which a margin is below this is too low, whatever the others are.
const HOPELESS: f64 = -20.0;
/// The number of knobs that give in trades, and of those that take.
const TRADERS: usize = 4;
/// An expense is large beside another if it is so many times as high.
const WORTH_A_TRADE: f64 = 4.0;
/// After so many surprises, no quick test that holds is believed.
const MISLED: usize = 3;

pub(super) type Found<T> = Result<T, StudyError>;

pub(crate) struct Search<'a> {
    pub(super) tester: &'a Tester<'a>,
    pub(super) knobs: &'a [SizedKnob],
    /// Other changes of the model.
    changes: Vec<Set>,
    /// The test of each point; `None` if the model is not valid there.
    tried: SortedMap<Point, Option<Tested>>,
    confirmed: SortedSet<Point>,
    /// The points that held by a quick test, and not by a thorough one. Quick tests of lower ones would mislead, too.
    surprises: Vec<Point>,
    /// By knob: lower counts were hopeless, and only the last step tries them again.
    floors: Point,
    /// What the work needs with ample instances.
    pub(super) demand: Demand,
    /// Whether the progress hears of its best point.
    pub(super) is_told: bool,
    /// It counts on the lost instances that move to other nodes within this time.
    pub(super) awaits_moves: Duration,
}

impl<'a> Search<'a> {
    pub(super) fn new(tester: &'a Tester<'a>, knobs: &'a [SizedKnob], changes: Vec<Set>) -> Self {
        Self {
            tester,
            knobs,
            changes,
            tried: SortedMap::new(),
            confirmed: SortedSet::new(),
            surprises: Vec::new(),
            floors: knobs.iter().map(|knob| knob.low).collect(),
            demand: Demand::default(),
            is_told: false,
            awaits_moves: QUICK_MOVE,
        }
    }

    /// A search for a model whose demand has been measured.
    pub(crate) fn knowing(tester: &'a Tester<'a>, knobs: &'a [SizedKnob], demand: Demand) -> Self {
        Self {
            demand,
            ..Self::new(tester, knobs, Vec::new())
        }
    }

    /// The cheapest point that holds; if none does, the one that comes closest.
    pub(super) fn solve(&mut self) -> Found<Point> {
        let mut best = self.descend()?;
        'search: loop {
            let held = self.holds(&best)?;
            if self.confirm(&best)? != held {
                self.surprises.extend(held.then(|| best.clone()));
                best = self.descend()?;
                continue;
            }
            for at in (0..best.len()).filter(|_| held) {
                if let Some(fewer) = self.fewer(&best, at)
                    && self.confirm(&fewer)?
                {
                    self.floors[at] = self.knobs[at].low;
                    best = self.improve(fewer)?;
                    continue 'search;
                }
            }
            return Ok(valid(self.knobs, &best));
        }
    }

    pub(super) fn result(&self, point: &Point) -> Option<&Tested> {
        self.tried.get(&valid(self.knobs, point))?.as_ref()
    }

    pub(super) fn fewer(&self, point: &Point, at: usize) -> Option<Point> {
        (point[at] > self.knobs[at].low).then(|| with(point, at, point[at] - 1))
    }

    /// The cheapest point that has held so far.
    pub(super) fn cheapest(&self) -> Option<Point> {
        let held = self
            .valid_points()
            .filter(|(point, it)| it.trial.holds && !self.misleads(point));
        let cheapest = held.min_by(|a, b| self.cost(a.0).total_cmp(&self.cost(b.0)));
        cheapest.map(|(point, _)| point.clone())
    }

    /// The point that comes closest to the objectives; of several, the highest.
    pub(crate) fn closest(&self) -> Option<(&Point, &Tested)> {
        self.valid_points()
            .filter(|(point, it)| !(it.trial.holds && self.misleads(point)))
            .max_by(|a, b| b.1.shortfall.total_cmp(&a.1.shortfall))
    }

    pub(super) fn highest(&self, at: usize) -> Option<u32> {
        self.valid_points().map(|(point, _)| point[at]).max()
    }

    /// The points that were tested, and at which the model is valid.
    pub(crate) fn valid_points(&self) -> impl Iterator<Item = (&Point, &Tested)> {
        (self.tried.iter()).filter_map(|(point, tested)| Some((point, tested.as_ref()?)))
    }

    fn descend(&mut self) -> Found<Point> {
        let ample = self.ample()?;
        // The utilization law says nothing about other numbers.
        let has_others = self.knobs.iter().any(|knob| knob.kind == Kind::Other);
        let found = if has_others {
            None
        } else {
            self.ascend(self.by_utilization(NEARLY_ALL, self.tester.survive))?
        };
        let start = found.map_or_else(|| self.climb(ample), Ok)?;
        if self.holds(&start)? {
            self.improve(start)
        } else {
            Ok(start)
        }
    }

    /// A point with more instances than are of any use. Other numbers are at their highest.
    pub(super) fn ample(&mut self) -> Found<Point> {
        let first = |knob: &SizedKnob| match knob.kind {
            Kind::Instances(_) => (2 * knob.today().unwrap_or(1.0) as u32).max(AMPLE),
            Kind::Nodes(_) => 2 * knob.today().unwrap_or(1.0) as u32,
            _ => knob.high,
        };
        let mut point = self.roomy(self.point(|_, knob| first(knob)));
        if (self.knobs.iter()).all(|knob| knob.kind == Kind::Other) {
            return Ok(point);
        }
        let mut before = f64::INFINITY;
        loop {
            let holds = self.holds(&point)?;
            let Some(tested) = self.result(&point).cloned() else {
                return Ok(point);
            };
            let helps =
                !holds && tested.shortfall < SMALLER * before && !tested.trial.would_dilute();
            let more = self.point(|at, knob| match knob.kind {
                _ if busy(&tested.demand, &knob.kind)
                    .is_some_and(|it| 2.0 * it > point[at].into()) =>
                {
                    4 * point[at]
                }
                Kind::Instances(_) | Kind::Nodes(_) if helps => {
                    (4 * point[at]).min(MOST_AMPLE).max(point[at])
                }
                _ => point[at],
            });
            let more = self.roomy(more);
            (before, self.demand) = (tested.shortfall, tested.demand);
            if more == point {
                return Ok(point);
            }
            point = more;
        }
    }

    /// The first point of the ladder that holds, or the closest one.
    fn climb(&mut self, ample: Point) -> Found<Point> {
        let top = |knob: &SizedKnob| match knob.kind {
            Kind::Other => f64::from(knob.high),
            _ => TOP,
        };
        let top = self.knobs.iter().map(top).fold(0.0, f64::max);
        let factors = std::iter::successors(Some(1.0), |factor| Some(factor * RUNG));
        let rungs = factors.take_while(|factor| *factor < top);
        let rungs = rungs.map(|factor| self.point(|at, _| self.rung(at, factor).min(ample[at])));
        let today = self.point(|at, knob| match (&knob.kind, knob.today()) {
            (Kind::Minimum { .. }, _) | (_, None) => ample[at],
            (_, Some(today)) => today.round() as u32,
        });
        let points = rungs.chain([today, ample.clone()]);
        let points = Vec::from_iter(points.map(|point| self.roomy(point)));
        let mut missed = Vec::new();
        for point in points {
            if self.holds(&point)? {
                return Ok(point);
            }
            missed.push((self.shortfall(&point)?, point));
        }
        // The lowest that comes about as close as any.
        let least = missed.iter().map(|it| it.0).fold(f64::INFINITY, f64::min);
        let closest = missed
            .into_iter()
            .find(|(shortfall, _)| SMALLER * shortfall <= least);
        let closest = closest.map_or(ample, |(_, point)| point);
        self.approach(closest)
    }

    /// The count of a knob at a factor of its demand.
    fn rung(&self, at: usize, factor: f64) -> u32 {
        let knob = &self.knobs[at];
        let needed = (busy(&self.demand, &knob.kind).unwrap_or(1.0) * factor) as u32 + 1;
        match knob.kind {
            Kind::Instances(service) => {
                needed
                    + u32::from(
                        self.tester.survive.is_some() && !self.tester.spared.contains(&service),
                    )
            }
            Kind::Nodes(_) => needed,
            Kind::Size(_) => knob.low,
            Kind::Minimum { .. } => knob.high,
            Kind::Other => (f64::from(knob.low.max(1)) * factor).round() as u32,
        }
    }

    /// Moves the numbers that are not instances towards the objectives, which may hold only between two rungs.
    fn approach(&mut self, mut best: Point) -> Found<Point> {
        let others = (0..best.len()).filter(|at| self.knobs[*at].kind == Kind::Other);
        let others = Vec::from_iter(others);
        for share in [0.5, 0.2, 0.1, 0.04, 0.01] {
            for (at, sign) in others.iter().flat_map(|at| [(*at, 1.0), (*at, -1.0)]) {
                while !self.holds(&best)? {
                    let count = f64::from(best[at]);
                    let count = (count + sign * (count * share).ceil()) as u32;
                    let next = self.point(|of, _| if of == at { count } else { best[of] });
                    if self.shortfall(&next)? >= self.shortfall(&best)? {
                        break;
                    }
                    best = next;
                }
            }
        }
        Ok(best)
    }

    /// Makes a point that holds cheaper. The minimums of autoscalers come last: until then they equal their maximums.
    pub(crate) fn improve(&mut self, mut best: Point) -> Found<Point> {
        let nodes = self.node_knobs();
        let mut order = Vec::from_iter((0..best.len()).filter(|at| !nodes.contains(at)));
        order.order_by(|a, b| self.knobs[*b].weight.total_cmp(&self.knobs[*a].weight));
        let (priced, minimums): (Vec<usize>, Vec<usize>) =
            order.iter().partition(|at| self.knobs[**at].weight > 0.0);
        best = self.shed_nodes(best)?;
        loop {
            best = self.lower(best, &priced)?;
            // A node is the large expense that instances can put off.
            let groups = if self.tester.depth.has_details {
                vec![priced.clone(), nodes.clone()]
            } else {
                vec![[&priced[..], &nodes].concat()]
            };
            for knobs in &groups {
                while let Some(better) = self.trade(&best, knobs)? {
                    best = better;
                }
            }
            let shed = self.shed_nodes(best.clone())?;
            if shed == best {
                break;
            }
            best = shed;
        }
        self.lower(valid(self.knobs, &best), &minimums)
    }

    /// Lowers these knobs one after the other, in steps that grow while the objectives hold.
    fn lower(&mut self, mut point: Point, knobs: &[usize]) -> Found<Point> {
        for &at in knobs {
            let (mut step, mut lowest) = (1, self.floors[at]);
            while point[at] > lowest {
                let count = point[at] - step.min((point[at] - lowest).div_ceil(2));
                let mut lower = with(&point, at, count);
                // An instance that the worst loss takes away again only helps at the very edge of an SLO.
                if !self.tester.depth.has_details {
                    lower[at] = self.trimmed(&lower, at);
                }
                if self.holds(&lower)?
                    && (self.tester.depth.has_details || !self.is_overloaded(&lower, at))
                {
                    (point[at], step) = (lower[at], step.saturating_mul(4));
                } else {
                    lowest = count + 1;
                    if self.result(&lower).is_some_and(|it| it.margin < HOPELESS) {
                        self.floors[at] = lowest;
                    }
                }
            }
        }
        Ok(point)
    }

    /// A better point with fewer of one number and more of another.
    fn trade(&mut self, best: &Point, knobs: &[usize]) -> Found<Option<Point>> {
        let spare =
            |at: &usize| best[*at].saturating_sub(self.rung(*at, 1.0).max(self.floors[*at]));
        let mut givers = Vec::from_iter(knobs.iter().copied().filter(|at| spare(at) > 0));
        givers.order_by_key(|at| std::cmp::Reverse(spare(at)));
        givers.truncate(TRADERS);
        let Some(model) = self.model(best) else {
            return Ok(None);
        };
        let busy = Vec::from_iter(self.knobs.iter().map(|knob| {
            self.utilization(&model, knob, self.tester.survive)
                .unwrap_or(f64::from(!matches!(knob.kind, Kind::Size(_))))
        }));
        let mut takers = knobs.to_vec();
        takers.order_by(|a, b| busy[*b].total_cmp(&busy[*a]));
        takers.truncate(TRADERS);
        for &taker in &takers {
            for &giver in givers.iter().filter(|giver| **giver != taker) {
                // What one and two steps of the giver pay for.
                let ratio = self.knobs[giver].weight / self.knobs[taker].weight;
                // Without details, a trade must put off a large expense, and relieve something at which requests queue.
                if !self.tester.depth.has_details
                    && (ratio < WORTH_A_TRADE || busy[taker] < QUEUEING)
                {
                    continue;
                }
                let twice = if ratio == 1.0 { 1.0 } else { 2.0 * ratio };
                let most = if self.tester.depth.has_details {
                    u32::MAX
                } else {
                    best[taker].div_ceil(2).min(ratio as u32)
                };
                for more in
                    SortedSet::from([ratio, twice].map(|steps| (steps as u32).min(most).max(1)))
                {
                    let traded = self.point(|at, _| match at {
                        _ if at == taker => best[at].saturating_add(more),
                        _ if at == giver => best[at] - 1,
                        _ => best[at],
                    });
                    if !self.fits(&traded) || !self.holds(&traded)? {
                        continue;
                    }
                    let traded = self.lower(traded, &[&[giver], &givers[..], &[taker]].concat())?;
                    if self.is_better(&traded, best) {
                        return Ok(Some(traded));
                    }
                }
            }
        }
        Ok(None)
    }

    fn is_better(&self, a: &Point, b: &Point) -> bool {
        let margin = |point| self.result(point).map_or(0.0, |tested| tested.margin);
        let saved = 1.0 - self.cost(a) / self.cost(b);
        saved > 1e-9 || saved > -1e-9 && margin(a) > margin(b) + WIDER
    }

    pub(super) fn cost(&self, point: &Point) -> f64 {
        let each = self.knobs.iter().zip(point);
        each.map(|(knob, count)| knob.weight * f64::from(*count))
            .sum()
    }

    /// The point with these counts, within the ranges.
    pub(super) fn point(&self, count: impl Fn(usize, &SizedKnob) -> u32) -> Point {
        let within = |(at, knob): (usize, &SizedKnob)| count(at, knob).clamp(knob.low, knob.high);
        self.knobs.iter().enumerate().map(within).collect()
    }

    pub(super) fn holds(&mut self, point: &Point) -> Found<bool> {
        let point = &valid(self.knobs, point);
        if !self.tried.contains_key(point) {
            self.test(point, Rigor::Quick)?;
        }
        let holds = !self.misleads(point) && self.result(point).is_some_and(|it| it.trial.holds);
        if holds
            && self.surprises.len() >= MISLED
            && !self.confirmed.contains(point)
            && !self.confirm(point)?
        {
            self.surprises.push(point.clone());
            return Ok(false);
        }
        Ok(holds)
    }

    /// Whether a point has only had a quick test, and is at or below a surprise.
    fn misleads(&self, point: &Point) -> bool {
        let is_above = |other: &Point| other.iter().zip(point).all(|(other, own)| other >= own);
        !self.confirmed.contains(point) && self.surprises.iter().any(is_above)
    }

    fn shortfall(&mut self, point: &Point) -> Found<f64> {
        self.holds(point)?;
        Ok((self.result(point)).map_or(f64::INFINITY, |tested| tested.shortfall))
    }

    /// Whether a point holds by a thorough test, which replaces the quick one. If it stays unclear, what the quick one
    /// has seen counts, too: a rare burst of failures may be in either.
    pub(super) fn confirm(&mut self, point: &Point) -> Found<bool> {
        if self.confirmed.insert(valid(self.knobs, point)) {
            let missed = self.result(point).filter(|it| !it.trial.holds).cloned();
            self.test(point, Rigor::Long)?;
            if let (Some(quick), Some(thorough)) = (missed, self.result(point))
                && thorough.trial.holds
                && thorough.trial.verdict == Verdict::Unclear
                && quick.margin * quick.seconds + thorough.margin * thorough.seconds < 0.0
            {
                self.tried.insert(valid(self.knobs, point), Some(quick));
            }
        }
        self.holds(point)
    }

    pub(crate) fn sets(&self, point: &Point) -> Vec<Set> {
        [self.changes.clone(), sets(self.knobs, point)].concat()
    }

    /// The model at a point; `None` if it is not valid.
    pub(super) fn model(&self, point: &Point) -> Option<Model> {
        self.tester.model(&self.sets(point))
    }

    /// Numbers with which an instance has no room do not hold.
    fn test(&mut self, point: &Point, rigor: Rigor) -> Found<()> {
        let mut tested = self
            .tester
            .test(&self.sets(point), rigor, &self.demand.instances)?;
        if let Some(it) = tested.as_mut().filter(|it| !it.trial.no_room.is_empty()) {
            (it.trial.holds, it.trial.verdict) = (false, Verdict::Missed);
        }

        self.tried.insert(valid(self.knobs, point), tested);
        if let Some(best) = self.cheapest().filter(|_| self.is_told) {
            let values = self
                .knobs
                .iter()
                .zip(best)
                .map(|(knob, count)| (knob, knob.text(count)));
            let changed = values.filter(|(knob, value)| knob.today.as_ref() != Some(value));
            let sets =
                Vec::from_iter(changed.map(|(knob, value)| format!("{}={value}", knob.path)));
            let text = if sets.is_empty() {
                "the baseline".to_owned()
            } else {
                sets.join(" ")
            };
            self.tester.bench.progress.tell("cheapest so far", text);
        }
        Ok(())
    }
}

/// The instances or nodes that the work keeps busy; `None` for other knobs, and while that is not known.
fn busy(demand: &Demand, kind: &Kind) -> Option<f64> {
    match *kind {
        Kind::Instances(service) => demand.instances.get(service).copied(),
        Kind::Nodes(zone) => demand.nodes.get(zone).copied(),
        Kind::Minimum { .. } | Kind::Size(_) | Kind::Other => None,
    }
}
