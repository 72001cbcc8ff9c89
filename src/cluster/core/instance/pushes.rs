//! What the configuration centre holds: the pushes so far, which of them are reverted, and which instances each has reached.

use crate::core::{Core, Notice, SlotId};
use model::{Changeable, ConfigCentre, Model, Push};

/// The state of the configuration centre. Each change of it has a serial number.
#[derive(Debug, Default)]
pub(crate) struct Pushes {
    centre: Option<ConfigCentre>,
    /// The lists of changes that instances were given. A configuration is named by its position here; the first is empty.
    configs: Vec<Vec<u32>>,
    /// Whether one of them was not prepared, which ends the run.
    pub(crate) lacks_config: bool,
    /// Those that were made.
    made: Vec<MadePush>,
    pub(crate) serial: u32,
    /// By instance: the serial number of the state that it has learned.
    known: Vec<u32>,
}

#[derive(Debug)]
struct MadePush {
    /// By instance: the serial number from which it gets the push.
    reached: Vec<Option<u32>>,
    /// Whether that is all of them.
    is_complete: bool,
    is_reverted: bool,
    /// Whether an alarm keeps it from further instances.
    is_held: bool,
}

impl Pushes {
    pub(in crate::core) fn new(model: &Model, instances: usize) -> Self {
        Self {
            centre: model.config.clone(),
            configs: vec![Vec::new()],
            known: vec![0; instances],
            ..Self::default()
        }
    }

    /// All pushes, in their order.
    pub(crate) fn planned(&self) -> &[Push] {
        self.centre.as_ref().map_or(&[], |centre| &centre.pushes)
    }

    /// The services that a push concerns.
    pub(crate) fn services(&self, push: usize) -> impl Iterator<Item = usize> + use<> {
        self.centre
            .as_ref()
            .map(|centre| centre.services(push))
            .into_iter()
            .flatten()
    }

    /// The changes of a configuration.
    pub(crate) fn changes(&self, config: u32) -> &[u32] {
        &self.configs[config as usize]
    }

    /// The configuration of the model whose revisions have a part as these changes leave it.
    pub(crate) fn source_of(&self, part: Changeable, changes: &[u32]) -> u32 {
        // If it was not prepared, the run ends with this event.
        (self.centre.as_ref())
            .and_then(|centre| centre.config_of(part, changes))
            .unwrap_or(0)
    }

    /// The same for the changes that all instances are to have.
    pub(crate) fn latest_source_of(&self, part: Changeable) -> u32 {
        self.source_of(part, &self.changes_for(None))
    }

    /// The changes that the centre has for an instance. Without one, they are those of the services as a whole.
    fn changes_for(&self, instance: Option<SlotId>) -> Vec<u32> {
        self.changes_unless(|number| {
            let push = &self.made[number];
            push.is_reverted || !instance.map_or(push.is_complete, |id| self.reaches(number, id))
        })
    }

    fn changes_unless(&self, is_left_out: impl Fn(usize) -> bool) -> Vec<u32> {
        (self.centre.as_ref()).map_or_else(Vec::new, |centre| {
            centre.changes(self.made.len(), is_left_out)
        })
    }

    pub(crate) fn reaches(&self, push: usize, instance: SlotId) -> bool {
        self.made[push].reached[instance.index()].is_some()
    }

    /// Whether an instance has learned of a push.
    pub(crate) fn has(&self, push: usize, instance: SlotId) -> bool {
        let reached = self.made[push].reached[instance.index()];
        reached.is_some_and(|serial| self.knows(instance, serial))
    }

    pub(crate) fn knows(&self, instance: SlotId, serial: u32) -> bool {
        self.known[instance.index()] >= serial
    }

    /// Whether leaving a push out would change anything, which it does not after a later one has gone back before it.
    pub(crate) fn is_in_effect(&self, push: usize) -> bool {
        self.changes_without(Some(push)) != self.changes_without(None)
    }

    fn changes_without(&self, push: Option<usize>) -> Vec<u32> {
        let is_left_out = |number| Some(number) == push || self.made[number].is_reverted;
        self.changes_unless(is_left_out)
    }

    /// Whether a push is to reach further instances.
    pub(crate) fn goes_on(&self, push: usize) -> bool {
        let push = &self.made[push];
        !(push.is_complete || push.is_reverted || push.is_held)
    }

    pub(crate) fn hold(&mut self, push: usize) {
        self.made[push].is_held = true;
    }
}

impl Core {
    /// The configuration that the centre has for an instance, or for the services as a whole.
    pub(crate) fn config_for(&mut self, instance: Option<SlotId>) -> u32 {
        let pushes = &mut self.pushes;
        let changes = pushes.changes_for(instance);
        if let Some(known) = pushes.configs.iter().rposition(|it| *it == changes) {
            return known as u32;
        }
        if (pushes.centre.as_ref()).is_some_and(|centre| !centre.is_prepared(&changes)) {
            pushes.lacks_config = true;
            // The event loop asks why it may take no further event.
            self.limits.events = 0;
        }
        pushes.configs.push(changes);
        pushes.configs.len() as u32 - 1
    }

    /// A push is made, which has reached no instance yet.
    pub(crate) fn begin_push(&mut self, push: usize) {
        let instances = self.instances.len();
        self.pushes.made.resize_with(push + 1, || MadePush {
            reached: vec![None; instances],
            is_complete: false,
            is_reverted: false,
            is_held: false,
        });
    }

    /// The centre gives a push to these further instances; `None`: to all.
    pub(crate) fn publish_push(&mut self, number: usize, to: Option<&[SlotId]>) {
        let push = &mut self.pushes.made[number];
        push.is_complete = to.is_none();
        for id in self
            .instances
            .ids()
            .filter(|id| to.is_none_or(|to| to.contains(id)))
        {
            push.reached[id.index()].get_or_insert(self.pushes.serial + 1);
        }
        self.publish_config();
    }

    /// Removes the values of a push.
    pub(crate) fn revert_push(&mut self, push: usize) {
        self.pushes.made[push].is_reverted = true;
        self.publish_config();
    }

    /// A fault pushes a bad configuration, or reverts it.
    pub(in crate::core) fn push_by_fault(&mut self, config: u32, is_active: bool) {
        let mut pushes = self.pushes.planned().iter();
        match pushes.position(|push| push.config == config) {
            Some(push) if is_active => {
                self.begin_push(push);
                self.publish_push(push, None);
            }
            Some(push) => self.revert_push(push),
            None => {}
        }
    }

    fn publish_config(&mut self) {
        self.pushes.serial += 1;
        // Autoscalers and drained places follow this one, so it must be prepared too.
        self.config_for(None);
        self.notify(Notice::ConfigPushed);
    }

    /// An instance learns what the centre had for it at a serial number, unless it knows something newer.
    pub(crate) fn learn_config(&mut self, id: SlotId, config: u32, serial: u32) {
        if self.pushes.known[id.index()] <= serial {
            self.pushes.known[id.index()] = serial;
            self.set_config(id, config);
        }
    }
}
