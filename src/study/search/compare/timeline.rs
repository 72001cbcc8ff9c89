//! What users get over time with one setting.

use measure::causes::event_label;
use measure::schedule::Schedule;
use measure::windows::{P99, WorkloadWindow};
use model::{EventId, fault_events, timeline};
use policy::Outcome;
use record::FaultSpan;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use trials::quantity::significant;
use trials::variant::Variant;

/// Means over the replications, window by window.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct SettingTimeline {
    /// The seconds of a window.
    pub window_s: f64,
    /// By workload: its successes per second within the latency SLO.
    pub goodput: BTreeMap<String, Vec<Option<f64>>>,
    /// By workload: its p99 in milliseconds; null without a success.
    pub p99_ms: BTreeMap<String, Vec<Option<f64>>>,
    /// By workload: its degraded responses per second; absent if it has none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub degraded: BTreeMap<String, Vec<Option<f64>>>,
    /// By queue: the mean number of its messages.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub backlog: BTreeMap<String, Vec<Option<f64>>>,
    /// The scheduled faults, and the starts of deployments and config changes.
    pub faults: Vec<FaultSpan>,
}

impl SettingTimeline {
    pub(super) fn of(variant: &Variant<'_>) -> Self {
        let (model, windows) = (&*variant.model, &variant.sample().tally.timeline);
        let schedule = Schedule::of(model, variant.warmup());
        let series = |value: fn(&WorkloadWindow, f64) -> f64| {
            BTreeMap::from_iter(model.workloads.iter().zip(&windows.workloads).map(
                |(workload, rows)| {
                    let values = rows
                        .iter()
                        .zip(&windows.covered)
                        .map(|(row, ns)| value(row, *ns as f64 / 1e9));
                    (
                        workload.name.clone(),
                        values
                            .map(|value| value.is_finite().then(|| significant(value, 4)))
                            .collect(),
                    )
                },
            ))
        };
        let faults = fault_events(model).filter_map(|(fault, event)| {
            Some(FaultSpan {
                label: fault.kind.label(model),
                from_s: event
                    .start
                    .filter(|start| *start < schedule.end)?
                    .as_secs_f64(),
                to_s: event
                    .end
                    .map_or(schedule.end, |end| end.min(schedule.end))
                    .as_secs_f64(),
            })
        });
        let backlog = model
            .queues
            .iter()
            .zip(&windows.queues)
            .filter(|(_, rows)| !rows.is_empty())
            .map(|(queue, rows)| {
                let depths = rows.iter().zip(&windows.covered).map(|(row, ns)| {
                    (*ns > 0).then(|| significant(row.depth as f64 / *ns as f64, 4))
                });
                (queue.name.clone(), depths.collect())
            });
        let changes = timeline(model).into_iter().filter_map(|event| {
            let is_change = matches!(event.id, EventId::Deployment(_) | EventId::Push(_));
            let start = event
                .start
                .filter(|start| is_change && *start < schedule.end)?;
            Some(FaultSpan {
                label: event_label(model, event.id),
                from_s: start.as_secs_f64(),
                to_s: start.as_secs_f64() + schedule.window.as_secs_f64(),
            })
        });
        let mut degraded =
            series(|row, seconds| row.ended[Outcome::Degraded as usize] as f64 / seconds);
        degraded.retain(|_, rates: &mut Vec<_>| rates.iter().any(|rate| *rate > Some(0.0)));
        Self {
            degraded,
            backlog: backlog.collect(),
            window_s: schedule.window.as_secs_f64(),
            goodput: series(|row, seconds| row.good() as f64 / seconds),
            p99_ms: series(|row, _| row.quantiles[P99] as f64 / 1e6 / f64::from(row.measured)),
            faults: faults.chain(changes).collect(),
        }
    }
}
