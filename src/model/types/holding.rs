//! Widens the `hold` steps of a handler to what [`HeldPer`] says.

use super::actions::Action;
use super::{HoldOptions, ServiceOptions};

/// For how long a request keeps a connection of a pool.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum HeldPer {
    #[default]
    Query,
    Transaction,
    Request,
}

/// The steps of a handler as they run. Its calls keep their order, but not their positions in the model's text.
pub fn with_wider_holds<'m>(
    mut steps: Vec<Action<'m>>,
    options: &ServiceOptions,
) -> Vec<Action<'m>> {
    for (id, pool) in options.pools.iter().enumerate() {
        let is_special = |step: &Action<'_>| matches!(step, Action::Hold { pool, options, .. } if *pool == id && *options != HoldOptions::default());
        match pool.held_per {
            HeldPer::Query => {}
            _ if !Action::holds(&steps, id) || Action::any(&steps, &is_special) => {}
            HeldPer::Transaction => hold_from_first_to_last(&mut steps, id),
            HeldPer::Request => steps = vec![one_hold(steps, id)],
        }
    }
    steps
}

fn hold_from_first_to_last(steps: &mut Vec<Action<'_>>, pool: usize) {
    let holds = |step: &Action<'_>| Action::holds(std::slice::from_ref(step), pool);
    let (Some(first), Some(last)) = (steps.iter().position(holds), steps.iter().rposition(holds))
    else {
        return;
    };
    let is_one_hold = matches!(steps[first], Action::Hold { pool: own, .. } if own == pool);
    let is_several = matches!(
        steps[first],
        Action::Repeat { .. } | Action::Parallel { .. } | Action::Per { .. }
    );
    if first < last || is_one_hold || is_several {
        let held = one_hold(steps.drain(first..=last).collect(), pool);
        steps.insert(first, held);
    } else {
        for steps in lists_within(&mut steps[first]) {
            hold_from_first_to_last(steps, pool);
        }
    }
}

fn one_hold(mut steps: Vec<Action<'_>>, pool: usize) -> Action<'_> {
    remove_holds(&mut steps, pool);
    Action::Hold {
        pool,
        options: HoldOptions::default(),
        steps,
        connect: None,
    }
}

fn remove_holds(steps: &mut Vec<Action<'_>>, id: usize) {
    for mut step in std::mem::take(steps) {
        for inner in lists_within(&mut step) {
            remove_holds(inner, id);
        }
        match step {
            Action::Hold {
                pool, steps: inner, ..
            } if pool == id => steps.extend(inner),
            other => steps.push(other),
        }
    }
}

fn lists_within<'a, 'm>(step: &'a mut Action<'m>) -> Vec<&'a mut Vec<Action<'m>>> {
    match step {
        Action::Parallel { branches, .. } => branches.iter_mut().collect(),
        Action::Choose(alternatives) => alternatives.iter_mut().map(|(_, steps)| steps).collect(),
        Action::Repeat { steps, .. } | Action::Cache { miss: steps, .. } => vec![steps],
        Action::Hold {
            steps,
            connect: more,
            ..
        }
        | Action::Try {
            steps,
            fallback: more,
            ..
        } => [steps].into_iter().chain(more).collect(),
        Action::If {
            then, otherwise, ..
        } => vec![then, otherwise],
        Action::Per { step, .. } => lists_within(step),
        _ => Vec::new(),
    }
}
