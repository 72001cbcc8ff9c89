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
    /// The value of `autoscale`; its target is in whole thousandths of a core.
    pub(crate) fn written(&self) -> FlowMap {
        FlowMap::new("min", self.min)
            .with("max", self.max)
            .with("cpu", digits((self.cpu * 1e3).round().max(1.0) / 1e3))
            .with_some("behavior", self.behavior.as_ref())
    }
}
