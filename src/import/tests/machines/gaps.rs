//! CPU time between the spans of a client and a server.

use super::sharing::work;
use super::{CLIENT, SERVER, arrivals, assumption, range, serve, span};
use crate::common::imported;

/// The milliseconds of `web`, of `stock` before its span and in it, and of `web` for the response.
const WORK: [f64; 4] = [0.5, 0.4, 0.5, 0.6];
const RATE: f64 = 150.0;

/// Each core runs one piece of work at a time, in the order of arrival.
fn traces(cores: usize, host: &str) -> String {
    let (mut free_at, mut all) = (
        vec![0.0; cores],
        Vec::from_iter(arrivals(RATE, 1).map(|(_, now)| vec![now])),
    );
    while let Some(times) = all
        .iter_mut()
        .filter(|times| times.len() <= WORK.len())
        .min_by(|a, b| a.last().partial_cmp(&b.last()).unwrap())
    {
        let stage = times.len() - 1;
        times.push(serve(&mut free_at, times[stage], WORK[stage])[1]);
    }
    let [web, stock] = ["web", "stock"].map(|name| {
        format!(r#""service.name":"{name}","jaeger.version":"Go-2.30.0","hostname":"{host}""#)
    });
    String::from_iter((1..).zip(all).flat_map(|(trace, at)| {
        [
            span(
                &web,
                [trace, 1, 0],
                ("GET /page", SERVER),
                [at[0], at[4]],
                "",
            ),
            span(&web, [trace, 2, 1], ("GET", CLIENT), [at[1], at[4]], ""),
            span(
                &stock,
                [trace, 3, 2],
                ("GET /item", SERVER),
                [at[2], at[3]],
                "",
            ),
        ]
    }))
}

#[test]
fn gaps_on_one_host_are_work_of_each_side_and_show_a_single_core() {
    for cores in [1, 16] {
        let (model, _) = imported(&[("spans.jsonl", &traces(cores, "box"))]);
        assert_eq!(
            assumption(&model, "zones.box.cores").unwrap().assumed == "1",
            cores == 1,
            "{model}"
        );
        if cores > 1 {
            assert!(
                (work(&model, "web") - 1.1).abs() < 0.01
                    && (work(&model, "stock") - 0.9).abs() < 0.01,
                "{model}"
            );
            assert!(!model.contains("latency:"), "{model}");
        }
    }
}

#[test]
fn gaps_between_unknown_machines_may_be_work_until_metrics_decide() {
    let traces = traces(16, "");
    let (model, _) = imported(&[("spans.jsonl", &traces)]);
    assert_eq!(range(&model, "run.work")[1], 2.0, "{model}");

    let usage = |job: &str, ms: f64| {
        format!(
            "{{metric: {{job: {job}}}, values: [[0, {0}], [60, {0}]]}}",
            ms * RATE / 1e3
        )
    };
    let cpu = format!(
        "data: {{resultType: matrix, result: [{}, {}]}}",
        usage("web", 1.5),
        usage("stock", 0.9)
    );
    let (model, _) = imported(&[("spans.jsonl", &traces), ("cpu.json", &cpu)]);
    assert_eq!(range(&model, "run.work")[1], 1.2, "{model}");
    assert!(!model.contains("latency:"), "{model}");
}
