//! Follows requests of every model of the project, and checks that their traces are consistent.

use model::Set;
use rayon::prelude::*;
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use stormglass_study::Progress;
use stormglass_study::trace::record::{SpanKind, Trace};
use stormglass_study::trace::{TraceOptions, trace};

/// Long enough for the storm that each model is about. Those with the most requests a second have it early, or none.
fn duration(name: &str) -> &'static str {
    match name {
        "three_tier" => "10s",
        "bad_tenant" | "mm1" | "storm" => "20s",
        "connection_pool" => "30s",
        "thundering_herd" => "60s",
        "social_network" => "85s",
        _ => "150s",
    }
}

fn traces_of(name: &str) -> Vec<Trace> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../models");
    let file = folder.join(name).with_extension("yaml");
    let sets = [
        Set::new("run.duration", duration(name)),
        Set::new("run.warmup", "5s"),
    ];
    let loaded = match model::load(&file, &sets) {
        Ok(loaded) => loaded,
        Err(report) => panic!("{}", report.render(100, false)),
    };
    let options = TraceOptions {
        slowest: 3,
        failed: 6,
        replication: 0,
        workload: None,
    };
    let found = trace(&loaded.model, &options, &Progress::new()).unwrap();
    assert!(!found.traces.is_empty(), "{name}");
    found.traces
}

fn sound(name: &str, trace: &Trace) {
    let spans = &trace.spans;
    assert_eq!(spans[0].length_ns(), trace.latency_ns, "{name}");
    let spent: u64 = trace.spent.iter().map(|spent| spent.ns).sum();
    assert_eq!(spent, trace.latency_ns, "{name}");
    for (index, span) in spans.iter().enumerate() {
        assert_eq!(span.parent.is_none(), index == 0, "{name}: {span:?}");
        let Some(above) = span.parent.map(|parent| &spans[parent as usize]) else {
            continue;
        };
        assert!(above.start_ns <= span.start_ns, "{name}: {span:?}");
        // A transaction may call its participants at the same time, and compensates after its end.
        assert!(
            span.end_ns <= above.end_ns
                || matches!(
                    span.kind,
                    SpanKind::Serve | SpanKind::Consume | SpanKind::Participate | SpanKind::Branch
                )
                || above.kind == SpanKind::Transaction,
            "{name}: {span:?} in {above:?}"
        );
        let below = spans.iter().filter(|s| s.parent == Some(index as u32));
        let hedged = below.clone().any(|span| span.hedge);
        let mut steps: Vec<_> = below
            .filter(|s| !s.outlives_parent && s.kind != SpanKind::Branch && !hedged)
            .filter(|s| span.kind != SpanKind::Transaction && s.kind != SpanKind::Consume)
            .collect();
        steps.sort_by_key(|span| (span.start_ns, span.end_ns));
        for pair in steps.windows(2) {
            assert!(
                pair[0].end_ns <= pair[1].start_ns,
                "{name}: {:?} and {:?}",
                pair[0],
                pair[1]
            );
        }
    }
}

#[test]
fn traces_are_consistent_in_every_model() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../models");
    let files = fs::read_dir(folder)
        .unwrap()
        .map(|file| file.unwrap().path());
    let is_model = |file: &PathBuf| {
        file.extension()
            .is_some_and(|extension| extension == "yaml")
    };
    let files: Vec<PathBuf> = files.filter(is_model).collect();
    let kinds_of = |file: &PathBuf| {
        let name = file.file_stem().unwrap().to_str().unwrap();
        let mut kinds = BTreeSet::new();
        for trace in traces_of(name) {
            sound(name, &trace);
            kinds.extend(trace.spans.iter().map(|span| span.kind));
        }
        kinds
    };
    let kinds: BTreeSet<SpanKind> = files.par_iter().flat_map_iter(kinds_of).collect();
    // The models include nearly everything that can happen to a request.
    for kind in [
        SpanKind::Call,
        SpanKind::Attempt,
        SpanKind::Serve,
        SpanKind::Consume,
        SpanKind::Branch,
        SpanKind::Network,
        SpanKind::Queue,
        SpanKind::Work,
        SpanKind::Leader,
        SpanKind::Rest,
        SpanKind::Publish,
        SpanKind::Transaction,
        SpanKind::Replicate,
    ] {
        assert!(kinds.contains(&kind), "{kind:?}");
    }
}
