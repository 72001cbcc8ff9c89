//! Records made by hand, for this crate's tests.

use std::collections::BTreeMap;
use study::record::*;

pub(crate) fn within(mean: f64, half: f64) -> Estimate {
    Estimate {
        mean: Some(mean),
        low: Some(mean - half),
        high: Some(mean + half),
    }
}

fn latency(p50: f64, p99: f64) -> [(&'static str, Value); 7] {
    [
        ("latency_ms.mean", within(p50 * 1.3, p50 * 0.01).into()),
        ("latency_ms.p50", within(p50, p50 * 0.004).into()),
        ("latency_ms.p90", within(p50 * 2.1, p50 * 0.04).into()),
        ("latency_ms.p95", within(p50 * 3.0, p50 * 0.05).into()),
        ("latency_ms.p99", within(p99, p99 * 0.03).into()),
        ("latency_ms.p99_9", within(p99 * 2.2, p99 * 0.12).into()),
        ("latency_ms.max", within(p99 * 4.0, p99).into()),
    ]
}

/// Noise in -1..1 that is the same each time.
struct Noise(u64);

impl Noise {
    fn next(&mut self) -> f64 {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as f64 / f64::from(1u32 << 30) - 1.0
    }
}

fn workload_series(rate: f64, p50: f64, p99: f64, seed: u64) -> WorkloadSeries {
    let mut noise = Noise(seed);
    let mut w = WorkloadSeries::default();
    let (mut timeouts, mut rejected) = (Vec::new(), Vec::new());
    for second in 0..600 {
        let issued = rate * (1.0 + 0.06 * noise.next());
        let slow = (120..160).contains(&second);
        let crash = (300..322).contains(&second);
        let lost: f64 = match (slow, crash) {
            (true, _) => 0.06 + 0.02 * noise.next(),
            (_, true) => 0.015 + 0.01 * noise.next(),
            _ => (0.0004 * noise.next()).max(0.0),
        };
        let stretch: f64 = if slow {
            7.5
        } else if crash {
            1.6
        } else {
            1.0
        };
        w.issued.push(issued);
        w.goodput.push(issued * (1.0 - lost));
        w.degraded.push(if slow { issued * 0.1 } else { 0.0 });
        timeouts.push(issued * lost * 0.7);
        rejected.push(issued * lost * 0.3);
        w.p50_ms
            .push(p50 * stretch.sqrt() * (1.0 + 0.05 * noise.next()));
        let p99 = p99 * stretch * (1.0 + 0.15 * noise.next());
        w.p90_ms.push(p99 * 0.5);
        w.p95_ms.push(p99 * 0.7);
        w.p99_ms.push(p99);
        w.p99_9_ms.push(p99 * 1.6);
        w.p99_half_ms.push(p99 * 0.1);
    }
    w.failed = BTreeMap::from([("timeout".into(), timeouts), ("rejected".into(), rejected)]);
    // A lognormal body with a slow two per cent.
    let mut share: f64 = 1.0;
    let mut at = p50 * 0.3;
    while share > 3e-6 {
        let z = (at / p50).ln() / 0.55;
        let upper = 0.5 * (-0.717 * z.abs() - 0.416 * z * z).exp();
        let body = if z > 0.0 { upper } else { 1.0 - upper };
        let tail = 0.02 * (-(at / (p99 * 1.4))).exp();
        share = (0.98 * body + tail).min(share);
        w.ccdf.push((at, share.min(1.0)));
        at *= 1.02;
    }
    w.ccdf.push((at, 0.0));
    w
}

fn workload(rate: f64, p50: f64, p99: f64) -> Entry {
    let issued = (rate * 570.0 * 8.0) as u64;
    let (timeouts, rejected) = (issued / 200, issued / 900);
    let failed = [("timeout", timeouts), ("rejected", rejected)];
    let failed = failed.map(|(kind, n)| (kind.to_owned(), n));
    let figures = [
        ("issued", issued.into()),
        ("succeeded", (issued - timeouts - rejected - 3).into()),
        ("degraded", (issued / 150).into()),
        ("in_flight", 3.into()),
        ("failed", Value::Kinds(failed.into())),
        ("availability", within(0.9934, 0.0004).into()),
        ("throughput", within(rate * 0.993, rate * 0.002).into()),
    ];
    figures.into_iter().chain(latency(p50, p99)).collect()
}

fn service(utilization: f64, refused: u64) -> Entry {
    let peak = (utilization * 1.4).min(1.0);
    Entry::from_iter([
        ("utilization", within(utilization, 0.004).into()),
        ("utilization_peak", within(peak, 0.0).into()),
        ("arrivals", 941_002.into()),
        ("completed", 940_120.into()),
        ("refused", refused.into()),
        ("queue_length.mean", within(utilization * 3.1, 0.1).into()),
        ("queue_length.max", within(utilization * 256.0, 9.0).into()),
        ("wait_ms.mean", within(utilization * 4.0, 0.2).into()),
        ("wait_ms.p99", within(utilization * 71.0, 2.0).into()),
        ("wasted", within(utilization / 20.0, 0.001).into()),
    ])
}

fn call(calls: u64, attempts: u64, timeouts: u64) -> Entry {
    let amplification = attempts as f64 / calls as f64;
    let failed = BTreeMap::from([("timeout".to_owned(), timeouts)]);
    Entry::from_iter([
        ("calls", calls.into()),
        ("attempts", attempts.into()),
        ("amplification", Value::Number(Some(amplification))),
        ("succeeded", (calls - timeouts).into()),
        ("degraded", (timeouts / 2).into()),
        ("in_flight", 0.into()),
        ("failed", Value::Kinds(failed)),
    ])
}

fn transaction() -> Entry {
    let figures = [
        ("protocol", Value::Word("saga".into())),
        ("started", 91_200.into()),
        ("committed", 91_000.into()),
        ("aborted", 150.into()),
        ("lost", 30.into()),
        ("in_flight", 20.into()),
        ("commit_rate", within(0.9983, 0.0002).into()),
        ("in_doubt", 3.into()),
        ("left_in_doubt", 3.into()),
        ("in_doubt_ms.mean", within(6.0, 0.5).into()),
        ("in_doubt_ms.p99", within(1200.0, 90.0).into()),
        ("in_doubt_ms.max", within(9000.0, 1000.0).into()),
        ("lock_ms.mean", within(24.0, 1.0).into()),
        ("lock_ms.p99", within(1300.0, 80.0).into()),
        ("messages", 730_112.into()),
        ("forced_writes", 455_000.into()),
        ("compensations", 12.into()),
        ("anomalies", 2.into()),
        ("messages_each", within(8.01, 0.01).into()),
        ("forced_writes_each", within(4.99, 0.01).into()),
    ];
    figures.into_iter().chain(latency(31.0, 190.0)).collect()
}

fn fault(label: &str, from_s: f64, to_s: f64) -> FaultSpan {
    FaultSpan {
        label: label.into(),
        from_s,
        to_s,
    }
}

/// A shop over ten minutes, with a slow payment service and a crashed node.
pub(crate) fn checkout() -> RunRecord {
    let rates = [
        ("admins", 20.0, 19.0, 88.0),
        ("shoppers", 200.0, 41.0, 236.0),
    ];
    let objective =
        |objective: &str, workload: &str, target, value, met, confidence: &str| ObjectiveRecord {
            objective: objective.into(),
            workload: workload.into(),
            target,
            value: Some(value),
            verdict: match (confidence, met) {
                ("unclear", _) => study::record::Verdict::Unclear,
                (_, true) => study::record::Verdict::Met,
                (_, false) => study::record::Verdict::Missed,
            },
            doubt: None,
            met,
            confidence: confidence.to_owned().into(),
            degraded: None,
            budget: None,
        };
    let mut record = RunRecord {
        queue_workloads: BTreeMap::new(),
        assumptions: None,
        model: "checkout".into(),
        seed: 7,
        replications: 8,
        simulated_s: 600.0,
        warmup_s: 30.0,
        events: 12_345_678,
        wall_s: 4.211,
        fingerprint: "9f86d081884c7d65".into(),
        stopped: None,
        warnings: Vec::new(),
        within_run: None,
        slo: vec![
            objective("availability", "admins", 0.999, 0.99934, true, "unclear"),
            objective("availability", "shoppers", 0.999, 0.9934, false, "no"),
            objective("latency.p99", "admins", 400.0, 88.0, true, "yes"),
            objective("latency.p99", "shoppers", 400.0, 236.0, true, "yes"),
        ],
        workloads: BTreeMap::new(),
        services: BTreeMap::from([
            ("gateway".into(), service(0.213, 0)),
            ("inventory".into(), service(0.311, 0)),
            ("order".into(), service(0.642, 1_204)),
            ("payment".into(), service(0.911, 12)),
        ]),
        calls: BTreeMap::from([
            (
                "gateway->order.create".into(),
                call(912_000, 1_021_440, 7_204),
            ),
            (
                "order->inventory.reserve".into(),
                call(1_000_000, 1_000_000, 0),
            ),
            (
                "order->payment.charge".into(),
                call(1_000_000, 1_090_000, 0),
            ),
        ]),
        transactions: BTreeMap::from([("order.create".into(), transaction())]),
        metrics: BTreeMap::new(),
        exhausted: Vec::new(),
        groups: BTreeMap::new(),
        deployments: Vec::new(),
        discovery: BTreeMap::new(),
        stores: BTreeMap::new(),
        nodes: BTreeMap::new(),
        pools: BTreeMap::new(),
        orders: None,
        queues: BTreeMap::new(),
        violations: Vec::new(),
        topology: shop(),
        causes: Causes::default(),
        clues: Default::default(),
        series: Series {
            window_s: 1.0,
            warmup_s: 30.0,
            faults: vec![
                fault("payment slow x8", 120.0, 150.0),
                fault("a-1 crashed", 300.0, 320.0),
            ],
            ..Series::default()
        },
    };
    for (seed, (name, rate, p50, p99)) in rates.into_iter().enumerate() {
        record
            .workloads
            .insert(name.into(), workload(rate, p50, p99));
        record.series.workloads.insert(
            name.into(),
            workload_series(rate, p50, p99, seed as u64 + 1),
        );
    }
    record.series.services = services_series(record.services.keys());
    record
        .series
        .breakers
        .insert("gateway->order.create".into(), vec![0.25; 600]);
    record.series.edges = edges_series();
    record
}

fn services_series<'a>(names: impl Iterator<Item = &'a String>) -> BTreeMap<String, ServiceSeries> {
    let series = ServiceSeries {
        arrivals: vec![220.0; 600],
        completed: vec![219.0; 600],
        refused: vec![1.0; 600],
        queue_length: vec![2.5; 600],
        utilization: vec![0.64; 600],
        wasted: vec![0.01; 600],
        ..ServiceSeries::default()
    };
    names.map(|name| (name.clone(), series.clone())).collect()
}

/// From the slow payment service upwards: each fails a little later and a little less.
fn edges_series() -> BTreeMap<String, EdgeSeries> {
    let edges = [
        ("order->payment.charge", 0.4, 120, 150),
        ("gateway->order.create", 0.3, 123, 154),
        ("admins->gateway.check", 0.01, 125, 156),
        ("shoppers->gateway.buy", 0.2, 125, 156),
        ("order->inventory.reserve", 0.0, 0, 0),
    ];
    let series =
        |(name, share, from, to): (&str, _, _, _)| (name.into(), edge_series(share, from, to));
    edges.into_iter().map(series).collect()
}

/// A hundred calls a second, of which a share fails from one window to another.
fn edge_series(share: f64, from: usize, to: usize) -> EdgeSeries {
    let mut failed = vec![0.0; 600];
    failed[from..to].fill(100.0 * share);
    let succeeded = failed.iter().map(|failed| 100.0 - failed);
    EdgeSeries {
        calls: vec![100.0; 600],
        attempts: vec![100.0; 600],
        succeeded: succeeded.collect(),
        failed: BTreeMap::from([("timeout".into(), failed)]),
        in_flight: vec![4.0; 600],
    }
}

fn shop() -> Topology {
    let node = |name: &str, kind| Node {
        name: name.into(),
        kind,
        count: 2,
        zones: Vec::new(),
    };
    let call = |from, to, edge: &str| Link {
        from,
        to,
        kind: LinkKind::Call,
        edges: vec![edge.into()],
    };
    Topology {
        nodes: vec![
            node("admins", NodeKind::Workload),
            node("shoppers", NodeKind::Workload),
            node("gateway", NodeKind::Service),
            node("order", NodeKind::Service),
            node("payment", NodeKind::Service),
            node("inventory", NodeKind::Service),
        ],
        links: vec![
            call(0, 2, "admins->gateway.check"),
            call(1, 2, "shoppers->gateway.buy"),
            call(2, 3, "gateway->order.create"),
            call(3, 4, "order->payment.charge"),
            call(3, 5, "order->inventory.reserve"),
        ],
    }
}

/// With as many workloads as asked, their names long.
pub(crate) fn crowded(workloads: usize) -> RunRecord {
    let mut record = checkout();
    record.workloads.clear();
    record.series.workloads.clear();
    for i in 0..workloads {
        let name = format!("customers-of-the-region-number-{i:02}-who-come-by-mobile-phone");
        let p50 = 10.0 + 9.0 * i as f64;
        record.workloads.insert(
            name.clone(),
            workload(200.0 / (i + 1) as f64, p50, p50 * 6.0),
        );
        let rate = 200.0 / (i + 1) as f64;
        record
            .series
            .workloads
            .insert(name, workload_series(rate, p50, p50 * 6.0, i as u64 + 1));
    }
    record
}

/// A run that measured nothing.
pub(crate) fn empty() -> RunRecord {
    RunRecord {
        replications: 1,
        slo: Vec::new(),
        workloads: BTreeMap::new(),
        services: BTreeMap::new(),
        calls: BTreeMap::new(),
        transactions: BTreeMap::new(),
        series: Series::default(),
        topology: Topology::default(),
        ..checkout()
    }
}
