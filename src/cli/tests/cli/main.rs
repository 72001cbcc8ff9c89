//! The program as its users meet it: what commands print and write, what they refuse, how they end.
//!
//! One binary, because each would be linked on its own. `cargo test --workspace --test cli folders` runs one
//! module.

mod assumptions;
mod capacity;
mod cascades;
mod change;
mod choices;
mod compare;
mod compare_tables;
mod consequences;
mod cures;
mod decision_record;
mod decisions;
#[cfg(unix)] // commands are written for a shell
mod docs;
mod doubts;
mod emphasis;
mod error_budgets;
mod explain;
#[cfg(unix)]
mod export;
mod figures;
mod fit;
mod fix_table;
mod fixtures;
#[cfg(unix)]
mod folders;
mod golden;
mod harms;
mod implementations;
mod import;
mod incidents;
#[cfg(unix)]
mod interrupted;
mod intervals;
mod latex;
#[cfg(unix)]
mod leaks;
mod load;
mod load_tests;
#[cfg(unix)]
mod manual;
mod markdown;
mod metrics;
mod nodes;
mod own_traces;
#[cfg(unix)]
mod packages;
#[cfg(target_os = "linux")]
mod partial;
mod places;
mod plan;
#[cfg(unix)]
mod plugin_balancers;
#[cfg(unix)]
mod plugin_requests;
#[cfg(target_os = "linux")]
mod plugins;
mod policies;
#[cfg(unix)]
mod printed;
mod prometheus;
mod quantities;
mod range;
mod ranking;
mod recorded_facts;
mod replay;
mod report;
#[cfg(unix)]
mod review;
mod review_deck;
mod review_workloads;
mod scale;
mod scenario_table;
mod scenarios;
mod shards;
#[cfg(unix)]
mod shop;
mod shortfall;
mod size;
mod software;
mod stability;
#[cfg(unix)]
mod stdin;
#[cfg(unix)]
mod stored;
mod support;
mod sweep;
mod sweep_design;
mod sweep_effects;
mod time_limit;
mod trace;
mod true_values;
mod tune;
#[cfg(unix)]
mod ui;
mod usage;
mod validate;
mod verdicts;
mod warm_up;
#[cfg(unix)]
mod weakest;
mod width;
