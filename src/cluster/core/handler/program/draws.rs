//! The random draws of steps.
//!
//! A step draws by its number. That is the same in every version and configuration, so one that changes nothing leaves all
//! draws as they are.

use super::{Op, Pc, Program};
use crate::core::handler::task::Task;
use engine::Keyed;
use std::collections::BTreeMap;

/// Separates the draws of a handler's steps: an odd constant, so that no two numbers give the same key.
const STEP: u64 = 0xd1b5_4a32_d192_ed03;

impl Program {
    /// `originals` has the first operation of each handler in a revision, with that of the model's own.
    pub(super) fn number_steps(&mut self, originals: &BTreeMap<Pc, Pc>) {
        let (mut numbers, mut own, mut copied) = (Vec::new(), 0, None);
        for (pc, op) in (0..).zip(&self.ops) {
            if self.handlers.binary_search_by_key(&pc, |it| it.0).is_ok() {
                copied = originals.get(&pc).map(|it| numbers[*it as usize]);
            }
            let next = copied.as_mut().unwrap_or(&mut own);
            numbers.push(*next);
            *next += u32::from(*op != Op::Pace);
        }
        self.step_offsets = numbers.into_iter().map(offset).collect();
    }

    /// The key for what is drawn at a step, or for the call made there.
    #[inline(always)]
    pub(crate) fn step_key(&self, key: u64, pc: Pc) -> u64 {
        with_offset(key, self.step_offsets[pc as usize])
    }

    #[inline(always)]
    pub(crate) fn step_bits(&self, task: &Task) -> Keyed {
        Keyed::new(self.step_key(task.key, task.pc))
    }
}

/// As [`Program::step_key`], for a program without revisions and pacing, whose steps are numbered as its operations are.
#[inline]
pub(crate) fn step_key(key: u64, pc: Pc) -> u64 {
    with_offset(key, offset(pc))
}

#[inline(always)]
fn offset(number: u32) -> u64 {
    (u64::from(number) + 1).wrapping_mul(STEP)
}

/// The key only has to differ from step to step, also along nested calls, where a plain sum would not depend on the order of
/// two steps. The generator that is made from it mixes the bits.
#[inline(always)]
fn with_offset(key: u64, offset: u64) -> u64 {
    key.wrapping_add(offset).rotate_left(23)
}
