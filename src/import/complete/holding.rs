//! How long a request keeps its connection to the database: as the pool's usage shows, or else as an assumption.
//!
//! Calm latencies are the same whether a remote call is made with the connection in hand or not. The capacity is not.

use super::flow::{Flow, weighted};
use sorted::Order;
use system::notation::names;
use system::{GapKind, Holding, Service, Step};

/// Two explanations of a pool's usage are equally good if their errors differ by less than this share of it.
const NOISE: f64 = 0.05;
/// Alternatives that change the time with a connection by less than this share are not worth a question.
const NEGLIGIBLE: f64 = 0.1;
/// These bound the search: the calls of a handler that may be on either side of the connection, and the combinations.
const MAX_CALLS: usize = 6;
const MAX_COMBINATIONS: usize = 4_096;

/// The handlers of one service, and the store whose connections they hold.
pub(super) struct Holder<'a> {
    pub(super) flow: &'a Flow,
    pub(super) name: &'a str,
    pub(super) store: &'a str,
}

/// Steps that some requests take one after the other, with the share of these among all requests of the service.
type Sequence<'a> = (f64, &'a mut Vec<Step>);

/// One way in which all sequences so far may hold their connections.
#[derive(Clone, Default)]
struct Combination {
    /// Nanoseconds per request.
    held: f64,
    /// For each sequence: the number of its alternative, and the part of `held` that it spends in remote calls.
    choices: Vec<(usize, f64)>,
}

impl Holder<'_> {
    /// Widens the holds until they explain `measured` nanoseconds per request. Metrics do not show the order of calls,
    /// so any of them may then be inside. Returns a gap if the usage leaves open which calls are.
    pub(super) fn fit(
        &self,
        service: &mut Service,
        measured: f64,
        is_ordered: bool,
    ) -> Option<(GapKind, String)> {
        let mut sequences = self.sequences(service);
        let alternatives = Vec::from_iter(
            sequences
                .iter()
                .map(|(_, steps)| self.alternatives(steps, is_ordered)),
        );
        let mut all = vec![Combination::default()];
        for ((share, _), own) in sequences.iter().zip(&alternatives) {
            let times = own
                .iter()
                .map(|steps| (share * self.held(steps), share * self.held_in_calls(steps)));
            let times = Vec::from_iter(times.enumerate());
            let longer = all.iter().flat_map(|before| {
                times.iter().map(|&(number, (held, in_calls))| Combination {
                    held: before.held + held,
                    choices: [&before.choices[..], &[(number, in_calls)]].concat(),
                })
            });
            let mut longer = Vec::from_iter(longer);
            longer.order_by(|a, b| a.held.total_cmp(&b.held));
            let every = longer.len().div_ceil(MAX_COMBINATIONS);
            all = longer.into_iter().step_by(every).collect();
        }
        let error = |one: &Combination| (one.held - measured).abs();
        let least = all.iter().map(error).fold(f64::MAX, f64::min);
        all.retain(|one| error(one) <= least + NOISE * measured);
        // The simplest explanation has the fewest sequences with a remote call inside.
        let calling =
            |one: &Combination| one.choices.iter().filter(|(_, time)| *time > 0.0).count();
        let best = all.iter().min_by(|a, b| {
            calling(a)
                .cmp(&calling(b))
                .then(error(a).total_cmp(&error(b)))
        })?;
        let mut callees = Vec::new();
        for (((_, steps), own), (number, _)) in
            sequences.iter_mut().zip(&alternatives).zip(&best.choices)
        {
            steps.clone_from(&own[*number]);
            callees.extend(
                self.held_calls(steps)
                    .into_iter()
                    .map(|(callee, _)| callee.to_owned()),
            );
        }
        let differs = |other: &Combination| {
            let pairs = other.choices.iter().zip(&best.choices);
            pairs.map(|(a, b)| (a.1 - b.1).abs()).sum::<f64>() > 2.0 * NEGLIGIBLE * measured
        };
        callees.order();
        callees.dedup();
        let chosen = if callees.is_empty() {
            "no service".to_owned()
        } else {
            names::listed(&callees)
        };
        let text = format!(
            "it is assumed to call {chosen} while it holds a connection, but other calls explain the usage of its pool \
             as well. Compare the `hold` steps with the transactions in its code"
        );
        all.iter()
            .any(differs)
            .then_some((GapKind::Uncertain, text))
    }

    /// The value of `held_per` for a pool whose usage nothing shows; `None` if it makes no difference.
    pub(super) fn assume(&self, service: &mut Service) -> Option<String> {
        let holding = service.runtime.holding;
        let (mut held, mut whole) = (0.0, 0.0);
        for (share, steps) in self.sequences(service) {
            if holding == Holding::UntilResponse {
                let first = steps.iter().position(|step| step.holds(self.store))?;
                *steps = self.enclosed(steps, &Vec::from_iter(first..steps.len()));
            }
            held += share * self.held(steps);
            whole += share * self.flow.time(self.name, steps);
        }
        let (values, see) = match holding {
            Holding::Query => (
                "query, or: [transaction, request]",
                "the transactions in its code, or import the metric db.client.connection.use_time",
            ),
            Holding::Transaction => (
                "transaction, or: [query, request]",
                "@Transactional in its code, or import the metric hikaricp_connections_usage_seconds",
            ),
            Holding::UntilResponse => (
                "transaction, or: [request]",
                "@Transactional in its code, or import the metric hikaricp_connections_usage_seconds",
            ),
        };
        (whole > (1.0 + NEGLIGIBLE) * held)
            .then(|| format!("{{assumed: {values}, see: \"{see}\"}}"))
    }

    fn sequences<'s>(&self, service: &'s mut Service) -> Vec<Sequence<'s>> {
        let rates = Vec::from_iter(
            service
                .endpoints
                .iter()
                .map(|own| self.flow.rate(self.name, &own.name)),
        );
        let all = rates.iter().sum::<f64>().max(f64::MIN_POSITIVE);
        let mut found = Vec::new();
        for (endpoint, rate) in service.endpoints.iter_mut().zip(rates) {
            self.add_sequences((rate / all, &mut endpoint.steps), &mut found);
        }
        found
    }

    /// A handler that is one choice between paths has a sequence for each.
    fn add_sequences<'s>(&self, (share, steps): Sequence<'s>, found: &mut Vec<Sequence<'s>>) {
        if let [Step::Choose(_)] = **steps {
            let shares = Vec::from_iter(weighted(&steps[0]).into_iter().map(|(share, _)| share));
            for (own, inner) in shares.into_iter().zip(steps[0].step_lists_mut()) {
                self.add_sequences((share * own, inner), found);
            }
        } else if steps.iter().any(|step| step.holds(self.store)) {
            found.push((share, steps));
        }
    }

    /// The steps as they are, and with one hold around their statements and some of their calls.
    fn alternatives(&self, steps: &[Step], is_ordered: bool) -> Vec<Vec<Step>> {
        let positions = |is: &dyn Fn(&Step) -> bool| {
            Vec::from_iter((0..steps.len()).filter(|at| is(&steps[*at])))
        };
        let holds = positions(&|step| step.holds(self.store));
        let mut calls = positions(&|step| !step.holds(self.store) && step.calls_any(|_| true));
        calls.order_by(|a, b| {
            self.flow
                .time(self.name, &steps[*b..=*b])
                .total_cmp(&self.flow.time(self.name, &steps[*a..=*a]))
        });
        calls.truncate(MAX_CALLS);
        let is_own = |at: &usize| matches!(steps[*at], Step::Compute(_) | Step::Wait(_));
        let mut all = Vec::new();
        for subset in 0..1_u32 << calls.len() {
            let chosen = (0..calls.len())
                .filter(|bit| subset >> bit & 1 == 1)
                .map(|bit| calls[bit]);
            let mut inside = Vec::from_iter(chosen.chain(holds.iter().copied()));
            inside.order();
            let (first, last) = (inside[0], inside[inside.len() - 1]);
            // Self time beside the statements may be a `COMMIT` that has no span.
            let mut with_own = inside.clone();
            if is_ordered {
                inside = Vec::from_iter(first..=last);
                let before = (0..first).rev().take_while(is_own).count();
                let after = (last + 1..steps.len()).take_while(is_own).count();
                with_own = Vec::from_iter(first - before..=last + after);
            } else {
                with_own.extend((0..steps.len()).filter(is_own));
                with_own.order();
            }
            all.extend([inside, with_own]);
        }
        all.order();
        all.dedup();
        let wider = all.iter().map(|inside| self.enclosed(steps, inside));
        [steps.to_vec()].into_iter().chain(wider).collect()
    }

    /// The steps with one hold around those at these ascending positions, in the place of the last of them.
    fn enclosed(&self, steps: &[Step], inside: &[usize]) -> Vec<Step> {
        let (mut all, mut held) = (Vec::new(), Vec::new());
        for (at, step) in steps.iter().enumerate() {
            if inside.contains(&at) {
                &mut held
            } else {
                &mut all
            }
            .push(step.clone());
            if inside.last() == Some(&at) {
                self.remove_holds(&mut held);
                all.push(Step::Hold(self.store.to_owned(), std::mem::take(&mut held)));
            }
        }
        all
    }

    fn remove_holds(&self, steps: &mut Vec<Step>) {
        for mut step in std::mem::take(steps) {
            step.step_lists_mut()
                .into_iter()
                .for_each(|inner| self.remove_holds(inner));
            match step {
                Step::Hold(store, inner) if store == self.store => steps.extend(inner),
                other => steps.push(other),
            }
        }
    }

    fn held(&self, steps: &[Step]) -> f64 {
        self.flow.held(self.name, steps, self.store)
    }

    /// The calls to other services than the store that are made with a connection in hand.
    fn held_calls<'s>(&self, steps: &'s [Step]) -> Vec<(&'s str, &'s str)> {
        let holds = steps
            .iter()
            .filter(|step| matches!(step, Step::Hold(store, _) if store == self.store));
        let calls = holds.flat_map(|hold| Step::calls(std::slice::from_ref(hold), |_| true));
        calls.filter(|(callee, _)| *callee != self.store).collect()
    }

    fn held_in_calls(&self, steps: &[Step]) -> f64 {
        let calls = self
            .held_calls(steps)
            .into_iter()
            .map(|(callee, endpoint)| Step::call(callee, endpoint));
        self.flow.time(self.name, &Vec::from_iter(calls))
    }
}
