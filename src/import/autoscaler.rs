//! An autoscaler that follows the CPU.

use crate::config::FlowMap;
use crate::distribution::digits;

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Autoscaler {
    pub(crate) min: u32,
    pub(crate) max: u32,
    /// The CPU that it lets an instance use on average, in cores.
    pub(crate) cpu: f64,
    /// `behavior` as the model language writes it.
    pub(crate) behavior: Option<String>,
}

impl Autoscaler {
    /// The value of `autoscale`. Its target is a share of `capacity`: the `cores` of an instance or, without them, its
    /// `workers`, each of which uses a core while it computes.
    pub(crate) fn written(&self, capacity: f64) -> FlowMap {
        let utilization = digits((self.cpu / capacity * 100.0).clamp(0.001, 100.0));
        FlowMap::new("min", self.min)
            .with("max", self.max)
            .with("utilization", format!("{utilization}%"))
            .with_some("behavior", self.behavior.as_ref())
    }
}
