//! Faults and links, and the places that they name.

use super::{around_steps, at, complaint, model, ms};
use clock::Duration;
use stormglass_model::*;

#[test]
fn all_faults() {
    let read = |fault: &str| {
        let text = format!(
            "zones: {{a: {{nodes: 2}}, b: {{}}}}\nservices: {{s: {{instances: 3, endpoints: {{e: []}}}}}}\n\
             workloads: {{w: {{target: s.e, batch: {{size: 1}}}}}}\nfaults: [{{at: 1s, {fault}}}]\n"
        );
        model(&text).faults.remove(0).kind
    };
    let crash = |place, mode| FaultKind::Crash { place, mode };
    assert_eq!(
        read("crash: {instance: s-3}"),
        crash(Place::Instance(0, 2), CrashMode::Refuse)
    );
    assert_eq!(
        read("crash: {zone: b, mode: blackhole}"),
        crash(Place::Zone(1), CrashMode::Blackhole)
    );
    assert_eq!(
        read("pause: {node: a-2}"),
        FaultKind::Pause {
            place: Place::Node(0, 1)
        }
    );
    assert_eq!(
        read("errors: {service: s, ratio: 30%}"),
        FaultKind::Errors {
            is_before_work: false,
            endpoint: None,
            place: Place::Service(0),
            ratio: 0.3,
            outcome: policy::Outcome::Error
        }
    );
    let slow_disk = |factor, add| FaultKind::SlowDisk {
        place: Place::Zone(0),
        factor,
        add: ms(add),
    };
    assert_eq!(read("slow_disk: {zone: a, factor: 20}"), slow_disk(20.0, 0));
    assert_eq!(read("slow_disk: {zone: a, add: 5ms}"), slow_disk(1.0, 5));
    assert_eq!(
        read("latency: {from: w, to: s-1, add: 5ms}"),
        FaultKind::Latency {
            from: Some(Place::Workload(0)),
            to: Some(Place::Instance(0, 0)),
            add: Distribution::Constant(ms(5))
        }
    );
    assert_eq!(
        read("loss: {to: a, ratio: 1}"),
        FaultKind::Loss {
            from: None,
            to: Some(Place::Zone(0)),
            ratio: 1.0,
            tcp_timeout: Some(ms(924_600))
        }
    );
    assert_eq!(
        read("partition: {groups: [[a, b-1], [service:s]]}"),
        FaultKind::Partition {
            tcp_timeout: Some(ms(924_600)),
            groups: vec![
                vec![Place::Zone(0), Place::Node(1, 0)],
                vec![Place::Service(0)]
            ]
        }
    );
    assert_eq!(
        read("surge: {workload: w, factor: 0}"),
        FaultKind::Surge {
            workload: 0,
            factor: 0.0
        }
    );

    let text = format!(
        "{}faults: [{{mtbf: {{exponential: {{mean: 1h}}}}, mttr: 1m, pause: {{node: default-1}}}}, {{at: 5s, pause: {{service: s}}}}]\n",
        around_steps("[]")
    );
    let faults = model(&text).faults;
    assert_eq!(
        faults[0],
        Fault {
            when: Occurrence::Renewal {
                mtbf: Distribution::Exponential { mean: 3.6e12 },
                mttr: Distribution::Constant(Duration::from_secs(60)),
                each: None,
            },
            kind: FaultKind::Pause {
                place: Place::Node(0, 0)
            },
        }
    );
    assert_eq!(
        faults[1].when,
        Occurrence::Once {
            at: at(5),
            lasts: None
        }
    );
}

#[test]
fn faults_have_short_names_in_results() {
    let text = "
zones: {a: {nodes: 2}, b: {nodes: 1}}
services:
  front: {instances: 2, endpoints: {get: [{call: payment.charge}]}}
  payment: {instances: 3, endpoints: {charge: [{compute: 1ms}]}}
workloads:
  shoppers: {target: front.get, arrivals: {poisson: {rate: 1/s}}}
faults:
  - {at: 1s, slow: {service: payment, factor: 8}}
  - {at: 1s, crash: {node: a-1}}
  - {at: 1s, crash: {zone: b, mode: blackhole}}
  - {at: 1s, pause: {instance: payment-2}}
  - {at: 1s, errors: {service: payment, ratio: 7%}}
  - {at: 1s, errors: {service: payment, ratio: 1}}
  - {at: 1s, slow_disk: {service: payment, factor: 20}}
  - {at: 1s, slow_disk: {zone: a, factor: 2, add: 5ms}}
  - {at: 1s, latency: {from: front, to: payment, add: 50ms}}
  - {at: 1s, loss: {to: payment, ratio: 0.01%}}
  - {at: 1s, partition: {groups: [[a], [b]]}}
  - {at: 1s, surge: {workload: shoppers, factor: 2.5}}
";
    let model = model(text);
    let labels = model.faults.iter().map(|fault| fault.kind.label(&model));
    let expected = [
        "payment slow x8",
        "node a-1 crash",
        "zone b silent crash",
        "payment-2 pause",
        "payment errors 7%",
        "payment errors 100%",
        "payment slow disk x20",
        "zone a slow disk x2 +5ms",
        "front to payment latency +50ms",
        "to payment loss 0.01%",
        "zone a | zone b partition",
        "shoppers surge x2.5",
    ];
    assert_eq!(labels.collect::<Vec<_>>(), expected);
}

#[test]
fn links_name_zones_and_services() {
    let text = format!(
        "zones: {{a: {{}}, b: {{}}}}\nnetwork: {{links: [{{from: a, to: s, latency: 9ms}}, {{from: b, to: a, loss: 1%}}]}}\n{}",
        around_steps("[]")
    );
    let link = |latency, loss| Link {
        latency: Distribution::Constant(ms(latency)),
        loss,
        tcp_timeout: (loss > 0.0).then(|| ms(924_600)),
    };
    assert_eq!(
        model(&text).network.links,
        [
            LinkRule {
                from: Place::Zone(0),
                to: Place::Service(0),
                link: link(9, 0.0)
            },
            LinkRule {
                from: Place::Zone(1),
                to: Place::Zone(0),
                link: link(0, 0.01)
            },
        ]
    );
}

/// The places of all instances, by service: `a-1` is the first node of zone a, `-` is outside.
fn places(zones: &str, services: &[&str]) -> Vec<String> {
    let services: Vec<String> = services
        .iter()
        .enumerate()
        .map(|(n, keys)| format!("s{n}: {{{keys}, endpoints: {{e: []}}}}"))
        .collect();
    let model = model(&format!(
        "{zones}\nservices: {{{}}}\nworkloads: {{w: {{target: s0.e, batch: {{size: 1}}}}}}\n",
        services.join(", ")
    ));
    let name = |place: &InstancePlace| match place {
        Some((zone, node)) => format!("{}-{}", model.zones[*zone].name, node + 1),
        None => "-".to_owned(),
    };
    let places = model.places();
    let names = places
        .iter()
        .map(|places| places.iter().map(name).collect());
    names.map(|names: Vec<_>| names.join(" ")).collect()
}

#[test]
fn instances_are_in_the_zones_of_their_service() {
    let zones = "zones: {a: {}, b: {}, c: {}}";
    let message = [
        "zone: b",
        "zone: b, instances: 2",
        "zones: [c, a], instances: 3",
        "external: true, instances: 2",
        "external: false",
    ];
    let expected = ["b-1", "b-1 b-1", "c-1 a-1 c-1", "- -", "b-1"];
    assert_eq!(places(zones, &message), expected);
}

#[test]
fn services_without_zones_are_spread_over_zones_and_nodes() {
    let three = ["workers: 1"; 3];
    assert_eq!(
        places("zones: {a: {}, b: {}, c: {}}", &three),
        ["a-1", "b-1", "c-1"]
    );
    let five = ["workers: 1"; 5];
    let two_each = "zones: {a: {nodes: 2}, b: {nodes: 2}}";
    assert_eq!(places(two_each, &five), ["a-1", "b-1", "a-2", "b-2", "a-1"]);
    assert_eq!(places(two_each, &["instances: 4"]), ["a-1 b-1 a-2 b-2"]);
    // Without zones every instance has its own node; those of an autoscaler come last.
    let scaled = "instances: 2, autoscale: {max: 3, utilization: 70%}";
    let expected = ["default-1 default-2 default-4", "-", "default-3"];
    assert_eq!(
        places("", &[scaled, "external: true", "workers: 1"]),
        expected
    );
}

#[test]
fn another_instance_moves_no_other() {
    let zones = "zones: {a: {nodes: 3}, b: {nodes: 2}, c: {}}";
    let with = |instances: usize, changed: usize| {
        let services = (0..4).map(|service| {
            if service == changed {
                format!("instances: {instances}")
            } else {
                ["instances: 2", "zones: [b, a], instances: 3"][service % 2].to_owned()
            }
        });
        let services: Vec<String> = services.collect();
        let services: Vec<&str> = services.iter().map(String::as_str).collect();
        places(zones, &services)
    };
    for changed in 0..4 {
        for instances in 1..9 {
            let (before, after) = (with(instances, changed), with(instances + 1, changed));
            for service in 0..4 {
                let kept = after[service].starts_with(&before[service]);
                assert!(kept, "{} became {}", before[service], after[service]);
                assert!(service == changed || before[service] == after[service]);
            }
        }
    }
}

/// The implied zone has a node for each instance.
#[test]
fn external_services_have_no_node() {
    let text = |node: u32| {
        format!(
            "services: {{s: {{endpoints: {{e: []}}}}, p: {{external: true, endpoints: {{e: []}}}}}}\n\
             workloads: {{w: {{target: s.e, batch: {{size: 1}}}}}}\n\
             faults: [{{at: 1s, crash: {{node: default-{node}}}}}]\n"
        )
    };
    model(&text(1));
    assert!(complaint(&text(2)).contains("there is no node `default-2`"));
}

#[test]
fn retransmit_is_a_switch_or_a_positive_duration() {
    let text = |value: &str| {
        format!(
            "services: {{s: {{endpoints: {{e: []}}}}}}\n\
             workloads: {{w: {{target: s.e, batch: {{size: 1}}}}}}\n\
             faults: [{{at: 1s, pause: {{service: s}}}}, {{at: 1s, loss: {{ratio: 1%, retransmit: {value}}}}}]\n"
        )
    };
    for (value, millis) in [
        ("false", None),
        ("true", Some(924_600)),
        ("30s", Some(30_000)),
    ] {
        let (FaultKind::Loss {
            tcp_timeout: timeout,
            ..
        }
        | FaultKind::Partition {
            tcp_timeout: timeout,
            ..
        }) = model(&text(value)).faults[1].kind
        else {
            panic!("the second fault loses messages")
        };
        assert_eq!(timeout, millis.map(clock::Duration::from_millis));
    }
    for value in ["yes", "0s", "30", "[]"] {
        assert!(complaint(&text(value)).contains("retransmit"));
    }
}
