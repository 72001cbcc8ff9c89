//! The stations: features that only some models use, in addition to the path of a request.
//!
//! Each has a folder of its own. It gets the core and what has arrived, and knows neither the world nor other
//! stations. To add one: a folder, a field in [`crate::World`], and a line in the lists of `events.rs` and `world.rs`
//! for what it uses.

use crate::core::{Core, OrderId, SlotId, StepId};

/// Events that concern all stations. By default they are ignored.
#[allow(unused_variables)]
pub(crate) trait Station {
    /// The run starts.
    fn start(&mut self, core: &mut Core) {}
    /// An instance has crashed: what was in its memory is gone.
    fn crashed(&mut self, core: &mut Core, instance: SlotId) {}
    /// An instance has started.
    fn started(&mut self, core: &mut Core, instance: SlotId) {}
    /// An instance is paused from now on, or resumes.
    fn pause_changed(&mut self, core: &mut Core, instance: SlotId) {}
    /// An instance has begun to stop, and still serves.
    fn terminating(&mut self, core: &mut Core, instance: SlotId) {}
    /// An instance that is about to stop accepts nothing new.
    fn draining(&mut self, core: &mut Core, instance: SlotId) {}
    /// The task that waited for a step was stopped.
    fn step_stopped(&mut self, core: &mut Core, step: StepId) {}
    /// Whether it will end a step that a task waits for.
    fn owns_step(&self, step: StepId) -> bool {
        false
    }
    /// The orders for which it has work in progress.
    fn orders(&self, core: &Core) -> Vec<OrderId> {
        Vec::new()
    }
    /// Errors in its records.
    fn audit(&self, core: &Core) -> Vec<String> {
        Vec::new()
    }
}
