//! The stages of a push. Each reaches some more instances of every service that the push concerns.

use super::events::Timer;
use super::{ConfigServer, set_timer};
use crate::core::Core;
use clock::Duration;
use model::Strategy;
use protocol::deploy::canaries;

/// The time between two checks whether the instances of a stage have the push.
const STAGE_CHECK: Duration = Duration::from_millis(100);

impl ConfigServer {
    /// The next stage of a push begins, unless it is held or reverted.
    pub(crate) fn publish_stage(&mut self, core: &mut Core, push: u32) {
        let (pushes, number) = (&core.pushes, push as usize);
        if !pushes.goes_on(number) {
            return;
        }
        let is_first = !core.instances.ids().any(|id| pushes.reaches(number, id));
        let (mut stage, mut is_last) = (Vec::new(), true);
        for service in pushes.services(number) {
            let all = core.instances_of(service as u32);
            let rest =
                all.filter(|id| core.instances[*id].is_current && !pushes.reaches(number, *id));
            let rest = Vec::from_iter(rest);
            let size = match pushes.planned()[number].strategy {
                Strategy::Rolling { batch, .. } => batch as usize,
                Strategy::Canary { share, .. } if is_first => canaries(rest.len(), share),
                _ => usize::MAX,
            };
            is_last &= size >= rest.len();
            stage.extend(rest.into_iter().take(size));
        }
        core.publish_push(number, (!is_last).then_some(&stage));
        self.staged.extend((!is_last).then_some(push));
    }

    /// The time of a stage begins when those of its instances that are up have the push.
    pub(super) fn check_stage(&self, core: &mut Core, push: u32) {
        let (pushes, number) = (&core.pushes, push as usize);
        let lacks_it = core.instances.entries().any(|(id, instance)| {
            instance.is_up() && pushes.reaches(number, id) && !pushes.has(number, id)
        });
        let (time, timer) = match pushes.planned()[number].strategy {
            _ if lacks_it => (STAGE_CHECK, Timer::CheckStage(push)),
            Strategy::Rolling { pause, .. } | Strategy::Canary { watch: pause, .. } => {
                (pause, Timer::EndStage(push))
            }
            _ => return,
        };
        set_timer(core, core.now + time, timer);
    }
}
