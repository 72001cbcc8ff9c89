//! Widens the `hold` steps of a handler to what [`HeldPer`] says.

use super::{HoldUsage, Pool, Step};

/// For how long a request keeps a connection of a pool.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum HeldPer {
    /// For each `hold` step.
    #[default]
    Query,
    /// From its first `hold` step to its last.
    Transaction,
    /// For its whole handler, if that has a `hold` step.
    Request,
}

/// The steps of a handler as they run. Its calls keep their order, but not their positions in the model's text.
pub fn with_wider_holds(steps: &[Step], pools: &[Pool]) -> Vec<Step> {
    let mut steps = steps.to_vec();
    for (id, pool) in pools.iter().enumerate() {
        let is_special = |step: &Step| {
            matches!(step, Step::Hold { pool, .. } if *pool == id) && step.is_special_hold()
        };
        match pool.held_per {
            HeldPer::Query => {}
            _ if !Step::holds(&steps, id) || Step::any(&steps, &is_special) => {}
            HeldPer::Transaction => hold_from_first_to_last(&mut steps, id),
            HeldPer::Request => steps = vec![one_hold(steps, id)],
        }
    }
    steps
}

fn hold_from_first_to_last(steps: &mut Vec<Step>, pool: usize) {
    let holds = |step: &Step| Step::holds(std::slice::from_ref(step), pool);
    let (Some(first), Some(last)) = (steps.iter().position(holds), steps.iter().rposition(holds))
    else {
        return;
    };
    let is_one_hold = matches!(steps[first], Step::Hold { pool: own, .. } if own == pool);
    let is_several = matches!(
        steps[first],
        Step::Repeat { .. } | Step::Parallel { .. } | Step::Per { .. }
    );
    if first < last || is_one_hold || is_several {
        let held = one_hold(steps.drain(first..=last).collect(), pool);
        steps.insert(first, held);
    } else {
        for steps in steps[first].step_lists_mut() {
            hold_from_first_to_last(steps, pool);
        }
    }
}

fn one_hold(mut steps: Vec<Step>, pool: usize) -> Step {
    remove_holds(&mut steps, pool);
    Step::Hold {
        pool,
        usage: HoldUsage::default(),
        steps,
        connect: None,
    }
}

fn remove_holds(steps: &mut Vec<Step>, id: usize) {
    for mut step in std::mem::take(steps) {
        for inner in step.step_lists_mut() {
            remove_holds(inner, id);
        }
        match step {
            Step::Hold {
                pool, steps: inner, ..
            } if pool == id => steps.extend(inner),
            other => steps.push(other),
        }
    }
}
