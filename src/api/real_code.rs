//! Where the code of a library or of a plugin decides in a model, and not the simulator's own.

use model::{Model, call_sites};
use policy::config::LayerConfig;
use std::collections::BTreeSet;

/// One sentence for each implementation and place.
pub(crate) fn of<'a>(models: impl IntoIterator<Item = &'a Model>) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    for model in models {
        let calls = call_sites(model);
        for policy in calls.iter().filter_map(|call| call.policy_in(model)) {
            for layer in &policy.config.layers {
                if let LayerConfig::Custom(custom) = layer {
                    found.insert(sentence(custom.maker.name(), "in the policy", &policy.name));
                }
            }
        }
        for (id, service) in model.services.iter().enumerate() {
            if let Some(balancer) = model.services[id].balancing.custom.as_ref() {
                found.insert(sentence(
                    &balancer.name,
                    "in the balancer of",
                    &service.name,
                ));
            }
            if let Some(custom) = &model.services[id].admission.custom {
                found.insert(sentence(
                    custom.maker.name(),
                    "in the admission of",
                    &service.name,
                ));
            }
        }
    }
    found
}

fn sentence(implementation: &str, place: &str, name: &str) -> String {
    format!("the real code of `{implementation}` decides {place} `{name}`")
}
