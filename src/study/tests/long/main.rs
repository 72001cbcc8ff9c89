//! How often diagnoses and fixes are right about random and shipped models that are broken at a known service.

mod broken;
#[path = "../study/diagnosis/case.rs"]
mod case;
mod fixes;
mod incidents;
mod invariance;
mod systems;

use case::Case;
