//! Tests of `search::bottleneck`.

use crate::unit::testing;
use measure::wanted::Wanted;
use record::bottleneck::{Bottleneck, Resource};
use search::bottleneck::*;
use stormglass_study::Progress;
use trials::bench::ModelBench;
use trials::effort::Effort;

/// The bottleneck of a model whose users all have the same key, at 90 requests a second.
fn found(api: &str, more: &str) -> Bottleneck {
    let model = testing::model(&format!(
        "run: {{duration: 20s}}
services:
  api: {{instances: 4, {api}}}
  back: {{workers: 8, endpoints: {{do: [{{compute: 10ms}}]}}}}
workloads: {{u: {{target: api.e, keys: {{count: 1}}, arrivals: {{deterministic: {{rate: 90/s}}}}}}}}
{more}"
    ));
    let progress = Progress::new();
    let [by_all, by_few] = [Wanted::ALL, Wanted::RESOURCES].map(|wanted| {
        let bench = ModelBench::for_models(None, &progress).measuring(wanted);
        let mut outcome = bench.test_as_is(model.clone(), Effort::ONCE).unwrap();
        outcome.judgement = outcome.variant.judge(&[], bench.error);
        (bottleneck(&outcome).unwrap(), resources(&outcome.variant))
    });
    assert_eq!(by_few, by_all);
    by_few.0.unwrap()
}

/// Whatever does 10 ms of work at a time is 90 % busy.
#[test]
fn an_instance_a_partition_and_a_prefetch_are_bottlenecks() {
    let is_busy = |it: &Bottleneck| (it.busy - 0.9).abs() < 0.005;
    let instance = found("balancer: maglev, endpoints: {e: [{compute: 10ms}]}", "");
    assert!(
        is_busy(&instance) && instance.service == "api",
        "{instance:?}"
    );
    assert!((instance.busy_of_all.unwrap() - 0.225).abs() < 0.005);
    for (queue, resource, share) in [
        (
            "partitions: 8, sharing: exclusive",
            Resource::Partition,
            Some(1.0),
        ),
        ("sharing: exclusive", Resource::Partition, None),
        ("prefetch: 1", Resource::Prefetch, None),
        ("prefetch: 10, poll_every: 100ms", Resource::Prefetch, None),
    ] {
        let queue = format!("queues: {{q: {{consumer: back.do, {queue}}}}}");
        let it = found("endpoints: {e: [{publish: q}]}", &queue);
        assert_eq!((it.resource, it.share), (resource, share));
        assert!(is_busy(&it) && it.queue.as_deref() == Some("q"), "{it:?}");
    }
}

/// The key is locked for over 20 ms, and the next transaction comes after 11 ms.
#[test]
fn a_locked_key_is_a_bottleneck() {
    let step = "{transaction: {protocol: two_phase_commit, participants: [back.do], force: 5ms}}";
    let it = found(&format!("workers: 50, endpoints: {{e: [{step}]}}"), "");
    assert_eq!(it.resource, Resource::Locks);
    assert_eq!(it.transaction.as_deref(), Some("api.e"));
}
