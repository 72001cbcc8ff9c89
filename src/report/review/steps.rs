//! The plan by month: what changes from the month before, why, and what that does to the bill.

use super::costs;
use super::plan::Plan;
use super::words::{self, load};
use itertools::{Itertools, chain};
use media::units::{amount, joined, only_if, plural};
use media::words::{by_key, capital};
use sorted::Order;
use study::{Purchase, PurchaseReason, PurchasedAmount, PurchasedUnit};

/// The changes of one month.
pub struct Step {
    pub month: usize,
    pub amounts: Vec<PurchasedAmount>,
    fixes: Vec<String>,
    /// `None` if something without a price grows.
    pub cost: Option<f64>,
}

/// A step in words, or several that there is no room for.
pub struct PlanRow {
    pub(super) when: String,
    pub(super) what: String,
    pub(super) why: String,
    /// It is empty in a model without prices.
    pub cost: String,
}

impl Plan<'_> {
    /// Those of the months that are budgeted.
    pub fn steps(&self) -> Vec<Step> {
        self.months().filter_map(|month| self.step(month)).collect()
    }

    fn step(&self, month: usize) -> Option<Step> {
        let steps = &self.timeline.steps;
        let step = if steps
            .iter()
            .all(|step| step.amounts.is_empty() && step.fixes.is_empty())
        {
            Step::of_purchases(month, &self.timeline.purchases)
        } else {
            let stored = steps.iter().find(|step| step.first == month)?;
            Step {
                month,
                amounts: stored.amounts.clone(),
                fixes: stored.fixes.clone(),
                cost: stored.cost,
            }
        };
        (step.count() > 0).then_some(step)
    }

    /// At most so many rows, each of which names at most so many changes. If there are more months, the first and the costliest
    /// stay, and the last row sums up the others.
    pub fn rows(&self, most: usize, named: usize) -> Vec<PlanRow> {
        let (mut own, mut rest) = (self.steps(), Vec::new());
        if own.len() > most {
            let size = |step: &Step| step.cost.map_or(0.0, f64::abs);
            own[1..].order_by(|a, b| size(b).total_cmp(&size(a)));
            rest = own.split_off(most - 1);
            own.order_by_key(|step| step.month);
        }
        let own = own.iter().map(|step| PlanRow {
            when: capital(&self.date(step.month)),
            what: step.what(named),
            why: self.why(step),
            cost: self.cost(step.cost),
        });
        let rest = rest.first().map(|_| PlanRow {
            when: if most > 1 { "Other months" } else { "In all" }.to_owned(),
            what: plural(rest.iter().map(Step::count).sum::<usize>() as u64, "change"),
            why: String::new(),
            cost: self.cost(rest.iter().map(|step| step.cost).sum()),
        });
        chain(own, rest).collect()
    }

    /// What `model.patch` has beyond the months that are budgeted.
    pub(super) fn next_year(&self) -> Option<String> {
        let month = self.months().end;
        self.timeline
            .purchases
            .iter()
            .find(|purchase| purchase.first == month)?;
        Some(format!(
            "`model.patch` also has the purchases of {}.",
            self.date(month)
        ))
    }

    /// The reason, and the resource that would be fullest without the step.
    fn why(&self, step: &Step) -> String {
        let bought = self
            .timeline
            .purchases
            .iter()
            .filter(|it| it.first == step.month);
        let is_more = |bought: &PurchasedAmount| {
            step.amounts
                .iter()
                .any(|it| it.name == bought.name && it.to > it.from)
        };
        let each = bought.filter_map(|it| {
            Some((
                it.amount.as_ref().filter(|it| is_more(it))?,
                it.utilization?,
            ))
        });
        let fullest = each
            .max_by(|a, b| a.1.total_cmp(&b.1))
            .map(|(amount, share)| {
                let pool = only_if(amount.unit == PurchasedUnit::Connections, "pool ");
                format!(
                    "{pool}`{}` would reach {}",
                    amount.name,
                    words::whole_percent(share)
                )
            });
        joined(&[self.reason(step), fullest.unwrap_or_default()], ": ")
    }

    fn reason(&self, step: &Step) -> String {
        let rate = self.timeline.months[step.month].load;
        if step.month > 0 {
            let before = self.timeline.months[step.month - 1].load;
            let adds = !step.fixes.is_empty() || step.amounts.iter().any(|it| it.to > it.from);
            if adds && rate <= before && super::bottlenecks::is_mixed(self.record) {
                return "the mix of requests changes".to_owned();
            } else if !adds && rate >= before {
                return "no later month needs more".to_owned();
            }
            return format!(
                "demand {} to {}",
                if rate < before { "falls" } else { "rises" },
                load(rate)
            );
        }
        let misses_loss = self
            .record
            .peak()
            .into_iter()
            .flat_map(|row| &row.cells)
            .any(|cell| {
                !cell.trial.holds
                    && self
                        .ends
                        .survives
                        .is_some_and(|loss| loss.name() == cell.case.name())
            });
        let is_higher = self
            .record
            .peak()
            .is_some_and(|row| row.load.map(load) != Some(load(rate)) && row.load < Some(rate));
        let bought = self.active(0).into_iter().map(|purchase| {
            match (purchase.reason, self.ends.survives) {
                (PurchaseReason::Ramp, _) => "to keep up with the daily ramp".to_owned(),
                (PurchaseReason::Loss, Some(loss)) if misses_loss => {
                    format!("to survive a lost {}", loss.name())
                }
                (PurchaseReason::Loss, _) if !is_higher => "to keep the reserve".to_owned(),
                _ => format!("to carry {}", load(rate)),
            }
        });
        let gives_back = step.amounts.iter().any(|amount| amount.to < amount.from);
        chain(
            bought.unique(),
            gives_back.then(|| "no month needs more".to_owned()),
        )
        .join("; ")
    }

    fn cost(&self, cost: Option<f64>) -> String {
        let text = match cost {
            None => "no price".to_owned(),
            Some(0.0) => "none".to_owned(),
            Some(cost) => costs::difference(self.record, cost),
        };
        only_if(self.ends.cost_today.is_some(), text)
    }
}

impl Step {
    /// Folders of older versions have only the purchases, each with its first and its last month.
    fn of_purchases(month: usize, purchases: &[Purchase]) -> Self {
        let started = purchases.iter().filter(|purchase| purchase.first == month);
        let ended = purchases
            .iter()
            .rev()
            .filter(|purchase| purchase.last.is_some_and(|last| last + 1 == month));
        let undone = ended
            .clone()
            .flat_map(|purchase| &purchase.amount)
            .map(|amount| PurchasedAmount {
                from: amount.to,
                to: amount.from,
                ..amount.clone()
            });
        let all = chain(
            undone,
            started
                .clone()
                .filter_map(|purchase| purchase.amount.clone()),
        );
        let by_resource = by_key(all.map(|amount| ((amount.name.clone(), amount.unit), amount)));
        let merged = by_resource.into_iter().map(|(_, all)| PurchasedAmount {
            to: all[all.len() - 1].to,
            ..all[0].clone()
        });
        let fixes = started.clone().filter(|purchase| purchase.amount.is_none());
        Self {
            month,
            amounts: merged.filter(|amount| amount.from != amount.to).collect(),
            fixes: fixes.map(|purchase| purchase.change.clone()).collect(),
            cost: chain(
                started.map(|purchase| purchase.cost),
                ended.map(|purchase| purchase.cost.map(|cost| -cost)),
            )
            .sum(),
        }
    }

    fn count(&self) -> usize {
        self.amounts.len() + self.fixes.len()
    }

    /// It names at most so many changes.
    fn what(&self, most: usize) -> String {
        let amounts = self.amounts.iter().map(|amount| {
            let [change, unit] = resized(amount);
            (unit, change)
        });
        let fixes = self.fixes.iter().map(|fix| (String::new(), fix.clone()));
        let by_unit = by_key(chain(amounts, fixes).take(most)).into_iter();
        let named = by_unit.map(|(unit, changes)| match &*unit {
            "" => changes.join("; "),
            unit => format!("{} {unit}", changes.join(", ")),
        });
        let others = self.count().saturating_sub(most) as u64;
        chain(named, (others > 0).then(|| plural(others, "more change"))).join("; ")
    }
}

/// `` `web` 4 → 6 `` and `instances`.
pub(super) fn resized(
    PurchasedAmount {
        name,
        unit,
        from,
        to,
    }: &PurchasedAmount,
) -> [String; 2] {
    let own = words::names([name]);
    let (subject, noun) = match unit {
        PurchasedUnit::Instances => (own, "instances"),
        PurchasedUnit::AutoscaledInstances => (own, "autoscaled instances"),
        PurchasedUnit::AutoscalerMinimum => (own, "as autoscaler minimum"),
        PurchasedUnit::AutoscalerMaximum => (own, "as autoscaler maximum"),
        PurchasedUnit::Cores => (own, "cores"),
        PurchasedUnit::Workers => (own, "workers"),
        PurchasedUnit::Connections => (format!("pool {own}"), "connections"),
        PurchasedUnit::Nodes => (only_if(!name.is_empty(), format!("zone {own}:")), "nodes"),
        PurchasedUnit::NodeCores => (format!("zone {own}:"), "cores per node"),
    };
    [
        joined(
            &[subject, format!("{} → {}", amount(*from), amount(*to))],
            " ",
        ),
        noun.to_owned(),
    ]
}
