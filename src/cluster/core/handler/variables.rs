//! The values of a model's variables, and the steps that change or read them.

use super::program::Pc;
use crate::cause::RootCause;
use crate::core::{Core, SlotId, TaskId};
use clock::Instant;
use model::{Model, ServiceFigure, Variable, VariableId, VariableScope};
use std::collections::BTreeMap;

/// A `repeat` has no more rounds, as in the language.
const MAX_ROUNDS: f64 = 1e6;

#[derive(Debug)]
pub(crate) struct Variables {
    all: Vec<Variable>,
    /// By variable and holder: its value after the last change, and the time of that.
    values: BTreeMap<(VariableId, u32), (f64, Instant)>,
}

impl Variables {
    pub(in crate::core) fn new(model: &Model) -> Self {
        Self {
            all: model.variables.to_vec(),
            values: BTreeMap::new(),
        }
    }

    /// An instance starts, and its own variables start with it.
    pub(in crate::core) fn restart(&mut self, instance: SlotId, now: Instant) {
        for (number, variable) in (0..).zip(&self.all) {
            if variable.scope == VariableScope::Instance && !variable.is_persistent {
                self.values
                    .insert((number, instance.into()), (variable.start, now));
            }
        }
    }
}

impl Core {
    /// Whose value of a variable a task uses.
    fn holder(&self, id: TaskId, number: VariableId) -> u32 {
        match self.variables.all[number as usize].scope {
            VariableScope::Instance => self.tasks[id].instance.into(),
            VariableScope::Key => self.tasks[id].origin.tenant(),
            _ => 0,
        }
    }

    /// The value that a task sees now.
    #[cold]
    pub(super) fn variable(&self, id: TaskId, number: VariableId) -> f64 {
        let variable = &self.variables.all[number as usize];
        let value = match variable.follows {
            Some((figure, _)) if variable.scope == VariableScope::Instance => {
                self.figure(self.tasks[id].instance, figure)
            }
            Some((figure, service)) => self
                .instances_of(service as u32)
                .map(|it| self.figure(it, figure))
                .sum(),
            None => {
                let known = self
                    .variables
                    .values
                    .get(&(number, self.holder(id, number)));
                let (value, since) = known.copied().unwrap_or((variable.start, Instant::ZERO));
                value + variable.drift * self.now.since(since).as_secs_f64()
            }
        };
        value.clamp(0.0, variable.max)
    }

    fn figure(&self, id: SlotId, figure: ServiceFigure) -> f64 {
        let instance = &self.instances[id];
        f64::from(match figure {
            ServiceFigure::QueueLength => instance.waiting + instance.unaccepted,
            ServiceFigure::BusyWorkers => instance.busy,
            _ => instance.has_started().into(),
        })
    }

    /// Adds an amount to a variable, or resets it if there is none.
    #[cold]
    pub(super) fn add_to_variable(&mut self, id: TaskId, number: VariableId, amount: Option<f64>) {
        let Variable { start, max, .. } = self.variables.all[number as usize];
        let value = amount.map_or(start, |it| (self.variable(id, number) + it).clamp(0.0, max));
        let holder = self.holder(id, number);
        self.variables
            .values
            .insert((number, holder), (value, self.now));
        self.tasks[id].pc += 1;
    }

    /// What the step of a task is multiplied by, if it has `per`.
    #[inline]
    pub(super) fn factor(&self, id: TaskId) -> Option<f64> {
        Some(self.variable(id, *self.program.factors.get(&self.tasks[id].pc)?))
    }

    /// The rounds of a `repeat` with so many `times`.
    pub(super) fn rounds(&self, id: TaskId, times: u32) -> u32 {
        self.factor(id)
            .map_or(times, |it| (it * f64::from(times)).min(MAX_ROUNDS) as u32)
    }

    /// Without another cause, an operation is due to the innermost variable on which it depends.
    pub(in crate::core) fn or_variable(&self, why: RootCause, pc: Pc) -> RootCause {
        match self
            .program
            .dependent
            .iter()
            .find(|(ops, _)| ops.contains(&pc))
        {
            Some((_, variable)) if why == RootCause::Nothing => RootCause::Variable(*variable),
            _ => why,
        }
    }
}
