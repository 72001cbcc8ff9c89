//! A limit of the requests that a caller has at one instance at a time, as `maxconn` of a server in HAProxy.
//!
//! Full instances are passed over. If all are full, the request goes to one of them and waits there.

/// The requests of one caller, by instance.
#[derive(Debug)]
pub(crate) struct MaxPerInstance {
    max: u32,
    in_flight: Box<[u32]>,
}

impl MaxPerInstance {
    pub(crate) fn new(max: u32, instances: u32) -> Self {
        Self {
            max,
            in_flight: vec![0; instances as usize].into(),
        }
    }

    pub(crate) fn sent(&mut self, instance: u32) {
        self.in_flight[instance as usize] += 1;
    }

    /// A request of the time before its caller restarted is no longer counted.
    pub(crate) fn ended(&mut self, instance: u32) {
        let under_way = &mut self.in_flight[instance as usize];
        *under_way = under_way.saturating_sub(1);
    }

    /// Of the instances that can be used, those that the balancer may choose from: with room and not in `attempted`, or
    /// else with room, or else all.
    pub(crate) fn candidates(&self, mut usable: Vec<u32>, attempted: &[u32]) -> Vec<u32> {
        let has_room = |instance: &u32| self.in_flight[*instance as usize] < self.max;
        if !usable.iter().any(has_room) {
            return usable;
        }
        usable.retain(has_room);
        let others = usable
            .iter()
            .filter(|instance| !attempted.contains(instance));
        let others: Vec<u32> = others.copied().collect();
        if others.is_empty() { usable } else { others }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn full_instances_are_passed_over() {
        let mut max_per_instance = MaxPerInstance::new(2, 3);
        let all = || vec![0, 1, 2];
        assert_eq!(max_per_instance.candidates(all(), &[0]), [1, 2]);
        for instance in [1, 1, 2, 2] {
            max_per_instance.sent(instance);
        }
        // The other two are full.
        assert_eq!(max_per_instance.candidates(all(), &[0]), [0]);
        max_per_instance.ended(2);
        assert_eq!(max_per_instance.candidates(all(), &[0]), [2]);
        for instance in [0, 0, 2] {
            max_per_instance.sent(instance);
        }
        assert_eq!(max_per_instance.candidates(all(), &[]), all());
    }
}
