//! One caller's requests at each instance, for `max_per_instance`.

/// Counts requests, and knows the instances that have their maximum.
#[derive(Debug)]
pub(super) struct InFlight {
    max: u32,
    /// By instance.
    counts: Vec<u32>,
    /// Ascending.
    full: Vec<u32>,
}

impl InFlight {
    pub(super) fn new(max: u32, instances: u32) -> Self {
        Self {
            max,
            counts: vec![0; instances as usize],
            full: Vec::new(),
        }
    }

    /// Counts a request at an instance, or its end. One from before the caller's restart is no longer counted.
    pub(super) fn add(&mut self, instance: u32, more: i32) {
        let count = &mut self.counts[instance as usize];
        *count = count.saturating_add_signed(more);
        match (self.full.binary_search(&instance), *count >= self.max) {
            (Err(place), true) => self.full.insert(place, instance),
            (Ok(place), false) => drop(self.full.remove(place)),
            _ => {}
        }
    }

    pub(super) fn full(&self) -> &[u32] {
        &self.full
    }
}
