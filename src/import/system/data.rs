//! What shows that a service holds data.

use super::{Origin, Service, Sourced, roles};
use crate::notation::Words;
pub use model::EndpointKind;

impl Service {
    /// Notes that each of its instances has data of its own. The first evidence stays.
    pub fn set_stateful(&mut self, origin: Origin) {
        self.stateful.take_if(|stated| !stated.value);
        self.stateful.get_or_insert(Sourced::new(true, origin));
    }

    /// Notes that its containers keep no files. That says nothing about a store, which may hold its data in memory, so a
    /// name or an image that suggests one leaves the question open.
    pub fn set_stateless(&mut self, image: &str, origin: Origin) {
        let program = image.rsplit('/').next().unwrap_or_default();
        let names = [&*self.name, program];
        let is_suspect = |name: &str| {
            let mut words = name.split(['-', '_', ':']);
            roles::is_backing_service(name) || words.any(|word| Words("db cache").end(word))
        };
        if !self.keeps_data() && !names.into_iter().any(is_suspect) {
            self.stateful.get_or_insert(Sourced::new(false, origin));
        }
    }
}
