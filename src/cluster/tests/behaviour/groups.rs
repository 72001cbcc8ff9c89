//! Replicated services: which instances serve, which requests wait for a leader, what replication costs, and
//! what readers see.

use super::log::{Log, run};
use clock::Duration;
use policy::Outcome::{Conflict, Success, Timeout, Unavailable};
use stormglass_cluster::GroupFact;

/// Three replicas, 1 ms apart, of which the first becomes leader: its election timeout ends first, as the
/// others were down until 149 ms, and it has both votes after a round trip. Callers that know no leader ask the
/// replica `asked`.
fn three(asked: u32, replication: &str, rest: &str) -> Log {
    let weights = [1, 2, 3].map(|replica| u32::from(replica == asked));
    run(&format!(
        "
network: {{within_zone: {{latency: 1ms}}}}
policies: {{short: [timeout: 50ms]}}
stores: {{rows: {{owner: s}}}}
services:
  s:
    instances: 3
    workers: 9
    balancer: {{weighted: {weights:?}}}
    replication: {{protocol: raft, {replication}}}
    endpoints:
      put: [{{write: rows.row}}]
      get: [{{read: rows.row}}]
      go: [{{compute: 5ms}}]
      update: [{{read: rows.row}}, {{compute: 10ms}}, {{write: rows.row, if_unchanged: true}}]
      command: [{{compute: 5ms}}, {{replicate: 3}}]
      twice: [{{write: rows.row}}, {{write: rows.row}}]
{rest}
  - {{at: 0s, for: 149ms, crash: {{instance: s-2}}}}
  - {{at: 0s, for: 149ms, crash: {{instance: s-3}}}}
"
    ))
}

/// With this setting, the first leads from 152 ms.
const QUICK: &str = "election_timeout: 150ms";
/// With this setting, it leads by 252 ms at the latest.
const USUAL: &str = "election_timeout: {uniform: {low: 150ms, high: 250ms}}";

fn close(a: f64, b: f64) -> bool {
    (a - b).abs() < 1e-6
}

fn leads(log: &Log) -> Vec<(f64, f64)> {
    let facts = log.group("s").into_iter();
    let leads = facts.filter_map(|(at, fact)| match fact {
        GroupFact::Leads { leaderless } => Some((at, leaderless.as_millis_f64())),
        _ => None,
    });
    leads.collect()
}

fn times_of(log: &Log, wanted: GroupFact) -> Vec<f64> {
    let facts = log.group("s").into_iter();
    facts
        .filter(|(_, fact)| *fact == wanted)
        .map(|(at, _)| at)
        .collect()
}

fn stale_reads(log: &Log) -> Vec<(f64, GroupFact)> {
    let facts = log.group("s").into_iter();
    facts
        .filter(|(_, fact)| matches!(fact, GroupFact::StaleRead(_)))
        .collect()
}

#[test]
fn a_write_takes_a_round_trip_to_a_majority() {
    let log = three(
        1,
        QUICK,
        "workloads: {w: {target: s.put, AT(200 300)}}\nfaults:",
    );
    assert_eq!(leads(&log), [(152.0, 152.0)]);
    // 1 ms to the leader, 1 to the followers and 1 back, 1 to the client.
    let calls = [(200.0, 204.0, Success), (300.0, 304.0, Success)];
    assert_eq!(log.calls("w->s.put"), calls);
    assert_eq!(times_of(&log, GroupFact::Acknowledged), [203.0, 303.0]);
}

#[test]
fn a_handler_without_a_store_is_a_command_that_comes_before_its_work() {
    let log = three(1, QUICK, "workloads: {w: {target: s.go, AT(200)}}\nfaults:");
    // It gets a worker on arrival, at 201, and computes once the entry is committed, at 203.
    assert_eq!(log.calls("w->s.go"), [(200.0, 209.0, Success)]);
    assert_eq!(log.busy("s"), [(201.0, 1), (208.0, 0)]);
}

#[test]
fn writes_of_a_handler_are_committed_one_after_the_other() {
    let log = three(
        1,
        QUICK,
        "workloads: {w: {target: s.twice, AT(200)}}\nfaults:",
    );
    assert_eq!(log.calls("w->s.twice"), [(200.0, 206.0, Success)]);
}

#[test]
fn forced_writes_take_time_and_are_batched() {
    // The leader's entry leaves at 201 while it is forced until 204; a follower's is stable at 205,
    // heard of at 206. Those of 202 and 203 are forced together by the followers from 205 to 208.
    let log = three(
        1,
        "election_timeout: 150ms, force: 3ms",
        "workloads: {w: {target: s.put, AT(200 201 202)}}\nfaults:",
    );
    let ends: Vec<f64> = log.calls("w->s.put").iter().map(|call| call.1).collect();
    assert_eq!(ends, [207.0, 210.0, 210.0]);
}

#[test]
fn a_majority_does_not_wait_for_a_slow_disk() {
    // As above; the entry is committed when two of three have it.
    let ends = |slow: &[&str]| {
        let faults = slow.iter().map(|replica| {
            format!("\n  - {{at: 190ms, slow_disk: {{instance: {replica}, factor: 5}}}}")
        });
        let log = three(
            1,
            "election_timeout: 150ms, force: 3ms",
            &format!(
                "workloads: {{w: {{target: s.put, AT(200)}}}}\nfaults:{}",
                faults.collect::<String>()
            ),
        );
        log.calls("w->s.put")[0].1
    };
    assert_eq!(ends(&["s-2"]), 207.0);
    assert_eq!(ends(&["s-2", "s-3"]), 207.0 + 4.0 * 3.0);
}

#[test]
fn entries_leave_the_leader_one_after_the_other() {
    // On the link from 201 to 211, for one follower: there at 212, answered at 213, told at 214; then
    // for the other until 221.
    let log = three(
        1,
        "election_timeout: 150ms, send: 10ms",
        "workloads: {w: {target: s.put, AT(200)}}\nfaults:",
    );
    assert_eq!(log.calls("w->s.put"), [(200.0, 214.0, Success)]);
}

#[test]
fn a_follower_forwards_and_the_caller_learns_the_leader() {
    let log = three(
        2,
        QUICK,
        "workloads: {w: {target: s.put, AT(200 300)}}\nfaults:",
    );
    // The first request is forwarded by s-2, and its answer comes directly from s-1.
    let calls = [(200.0, 205.0, Success), (300.0, 304.0, Success)];
    assert_eq!(log.calls("w->s.put"), calls);
    // It counts at the instance that serves it.
    assert_eq!(log.arrived("s"), [202.0, 301.0]);
}

#[test]
fn the_leader_answers_reads_alone_while_it_has_its_lease() {
    let log = three(
        2,
        QUICK,
        "workloads: {w: {target: s.get, AT(200 300)}}\nfaults:",
    );
    assert_eq!(
        log.calls("w->s.get"),
        [(200.0, 203.0, Success), (300.0, 302.0, Success)]
    );
}

#[test]
fn reads_at_any_replica_are_as_old_as_what_they_miss() {
    // The writer knows the leader when s-3 is cut off. Its write of 400 is acknowledged at 403. The
    // readers ask s-3 after 1 ms: what they miss is then 47 and 97 ms old. The first write, which s-3
    // knows, is no matter.
    let log = three(
        3,
        &format!("{USUAL}, reads: any"),
        "
workloads:
  writer: {target: s.put, AT(300 400)}
  reader: {target: s.get, AT(350 449 499 2500)}
faults:
  - {at: 340ms, for: 500ms, partition: {groups: [[s-3], [s-1, s-2]]}}",
    );
    let reads = log.calls("reader->s.get");
    assert!(
        reads
            .iter()
            .all(|call| call.1 == call.0 + 2.0 && call.2 == Success)
    );
    let behind = |ms| GroupFact::StaleRead(Duration::from_millis(ms));
    assert_eq!(
        stale_reads(&log),
        [(450.0, behind(47)), (500.0, behind(97))]
    );
}

#[test]
fn a_conditional_write_is_decided_in_the_order_of_the_log() {
    // Both read at once and write at the same time; whose entry is first wins, wherever it is applied.
    let log = three(
        1,
        QUICK,
        "workloads: {w: {target: s.update, AT(200 200 240)}}\nfaults:",
    );
    assert_eq!(
        log.calls("w->s.update"),
        [
            (200.0, 214.0, Success),
            (200.0, 214.0, Conflict),
            (240.0, 254.0, Success)
        ]
    );
}

/// A group of one, which leads at the end of its election timeout, at 150 ms.
fn alone(buffer: &str, rest: &str) -> Log {
    run(&format!(
        "
network: {{within_zone: {{latency: 1ms}}}}
policies: {{short: [timeout: 30ms]}}
services:
  s:
    workers: 9
    replication: {{protocol: raft, election_timeout: 150ms, failover_buffer: {buffer}}}
    endpoints: {{go: []}}
{rest}
"
    ))
}

#[test]
fn requests_wait_for_a_leader_as_long_as_there_is_room() {
    let log = alone(
        "{capacity: 2}",
        "workloads: {w: {target: s.go, AT(0 10 20 160)}}",
    );
    assert_eq!(
        log.calls("w->s.go"),
        [
            (20.0, 22.0, Unavailable),
            (0.0, 151.0, Success),
            (10.0, 151.0, Success),
            (160.0, 162.0, Success)
        ]
    );
    assert_eq!(times_of(&log, GroupFact::Buffered), [1.0, 11.0]);
    assert_eq!(times_of(&log, GroupFact::Refused), [21.0]);
    assert_eq!(log.served("s").len(), 3);
}

#[test]
fn requests_wait_for_a_leader_for_a_while() {
    let log = alone("{wait: 50ms}", "workloads: {w: {target: s.go, AT(0 120)}}");
    let calls = [(0.0, 52.0, Unavailable), (120.0, 151.0, Success)];
    assert_eq!(log.calls("w->s.go"), calls);
    assert_eq!(times_of(&log, GroupFact::Refused), [51.0]);
}

#[test]
fn abandoned_requests_leave_the_buffer_where_work_is_cancelled() {
    let text = "workloads: {w: {target: s.go, policy: short, AT(0 10 45)}}";
    let log = alone("{capacity: 1}", text);
    // The first request still occupies the buffer when the others come.
    assert_eq!(times_of(&log, GroupFact::Refused), [11.0, 46.0]);
    let cancels = text.replace("workloads", "    abandoned: cancel\nworkloads");
    let log = alone("{capacity: 1}", &cancels);
    // It has left the buffer at 30.
    assert_eq!(times_of(&log, GroupFact::Refused), [11.0]);
    assert_eq!(
        log.calls("w->s.go"),
        [
            (10.0, 12.0, Unavailable),
            (0.0, 30.0, Timeout),
            (45.0, 75.0, Timeout)
        ]
    );
}

#[test]
fn a_crash_of_the_leader_leaves_the_group_leaderless_for_a_while() {
    // Heartbeats are sent every 50 ms: the last one before the crash between 950 and 1000, and it arrives 1 ms
    // later. One of the others becomes a candidate 150 to 250 ms after that, and leads 2 ms later.
    let log = three(
        2,
        USUAL,
        "
workloads:
  learned: {target: s.put, AT(900 1040)}
  new: {target: s.put, AT(1050 1060)}
faults:
  - {at: 1s, for: 2s, crash: {leader: s}}",
    );
    let (at, leaderless) = leads(&log)[1];
    assert!((1103.0..=1253.0).contains(&at), "{at}");
    assert!(close(leaderless, at - 1000.0));
    // This client knows the leader and asks it; the leader's machine refuses.
    let learned = log.calls("learned->s.put");
    assert_eq!(learned[1], (1040.0, 1042.0, Unavailable));
    // The requests to s-2 are forwarded to s-1 at 1051. As that is down, they return and wait at s-2. The
    // second one is not forwarded.
    assert_eq!(times_of(&log, GroupFact::Buffered), [1053.0, 1061.0]);
    // If s-2 becomes leader, the entries are committed 2 ms later, and clients know after 3 ms; otherwise s-2
    // learns of the leader after 1 ms, and forwards the requests.
    for (_, end, outcome) in log.calls("new->s.put") {
        assert_eq!(outcome, Success);
        let after = end - at;
        assert!(close(after, 3.0) || close(after, 5.0), "{after}");
    }
}

#[test]
fn forwarded_requests_are_lost_with_their_leader_where_none_wait() {
    let log = three(
        2,
        "election_timeout: 150ms, failover_buffer: {forwarded: false}",
        "
workloads:
  learned: {target: s.put, AT(900)}
  new: {target: s.put, policy: short, AT(1050)}
faults:
  - {at: 1s, for: 2s, crash: {leader: s}}",
    );
    // It reaches s-2 at 1051, which still considers s-1 the leader.
    assert_eq!(log.calls("new->s.put"), [(1050.0, 1100.0, Timeout)]);
    assert!(times_of(&log, GroupFact::Buffered).is_empty());
}

#[test]
fn a_leader_that_is_cut_off_does_not_acknowledge() {
    // The write at 300 is accepted, but reaches no other replica. The leader steps down, learns of the later
    // epoch after the partition, and loses what it had accepted.
    let log = three(
        1,
        USUAL,
        "
workloads: {w: {target: s.put, AT(300)}, v: {target: s.put, AT(4000)}}
faults:
  - {at: 290ms, for: 1s, partition: {groups: [[s-1], [s-2, s-3]]}}",
    );
    let calls = log.calls("w->s.put");
    assert_eq!(calls.len(), 1);
    assert_eq!(calls[0].2, Unavailable);
    assert!(calls[0].1 > 1290.0, "{calls:?}");
    assert_eq!(log.count("v->s.put", Success), 1);
}

#[test]
fn a_paused_leader_is_replaced() {
    // The others receive the last heartbeat by 501, and one becomes a candidate within 250 ms.
    let log = three(
        1,
        USUAL,
        "
workloads: {w: {target: s.put, AT(2000)}}
faults:
  - {at: 500ms, for: 400ms, pause: {instance: s-1}}",
    );
    let all = leads(&log);
    assert_eq!(all.len(), 2, "{all:?}");
    let (at, leaderless) = all[1];
    assert!(close(leaderless, at - 500.0));
    assert!((603.0..=753.0).contains(&at), "{at}");
    assert_eq!(log.count("w->s.put", Success), 1);
}

#[test]
fn a_restarted_replica_catches_up() {
    // s-3 is down while the writes at 400 and 420 are acknowledged, at 403 and 423. The heartbeat of 552 shows
    // the leader which entries s-3 lacks. They arrive at 555; s-3 has applied the first at 655 and the second
    // at 755. In between, it lacks the second.
    let log = three(
        3,
        &format!("{QUICK}, reads: any, catch_up: 100ms"),
        "
workloads:
  writer: {target: s.put, AT(200 400 420)}
  reader: {target: s.get, AT(680 780)}
faults:
  - {at: 350ms, for: 200ms, crash: {instance: s-3}}",
    );
    assert_eq!(log.count("writer->s.put", Success), 3);
    let behind = GroupFact::StaleRead(Duration::from_millis(681 - 423));
    assert_eq!(stale_reads(&log), [(681.0, behind)]);
}

/// The first leads from 152 ms on; the request reaches it at 101.
#[test]
fn requests_that_wait_for_a_leader_count_as_queued() {
    let log = three(1, QUICK, "workloads: {w: {target: s.go, AT(100)}}\nfaults:");
    assert_eq!(times_of(&log, GroupFact::Buffered), [101.0]);
    assert_eq!(log.queue("s"), [(101.0, 1), (152.0, 0)]);
    assert_eq!(log.served("s"), [(101.0, 152.0)]);
}

/// A group of one leads from 150 ms on, and is paused from 200 to 300.
#[test]
fn requests_at_a_paused_leader_count_as_queued() {
    let log = run("
services: {s: {replication: {protocol: raft, election_timeout: 150ms}, endpoints: {e: [compute: 5ms]}}}
workloads: {w: {target: s.e, AT(250 260)}}
faults: [{at: 200ms, for: 100ms, pause: {service: s}}]
");
    assert_eq!(
        log.queue("s"),
        [(250.0, 1), (260.0, 2), (300.0, 1), (305.0, 0)]
    );
    assert_eq!(log.served("s"), [(250.0, 300.0), (260.0, 305.0)]);
}

#[test]
fn a_handler_commits_entries_where_it_says() {
    // At the leader at 401, computed at 406, three round trips to the followers, and the way back.
    let log = three(
        1,
        USUAL,
        "workloads: {w: {target: s.command, AT(400)}}\nfaults:",
    );
    assert_eq!(log.calls("w->s.command"), [(400.0, 413.0, Success)]);
}

#[test]
#[should_panic(expected = "`s` has no log: it is not replicated")]
fn only_a_replicated_service_can_replicate() {
    run("services: {s: {endpoints: {e: [replicate: 1]}}}\nworkloads: {w: {target: s.e, AT(1)}}");
}

/// The leader goes silent by 3.2 s. Another is elected within a few timeouts of at most 300 ms, and serves the request at
/// 6 s. The disk of the old one takes until 8.1 s.
#[test]
fn a_leader_that_cannot_write_or_be_heard_is_replaced() {
    for protocol in ["raft", "paxos", "primary_backup"] {
        for fault in [
            "slow_disk: {leader: s, add: 5s}",
            "pause: {leader: s}",
            "loss: {from: {leader: s}, ratio: 1}",
        ] {
            let log = run(&format!(
                "
network: {{within_zone: {{latency: 1ms}}}}
policies: {{p: [retry: {{attempts: 3, another: true}}, timeout: 300ms]}}
services: {{s: {{instances: 3, workers: 9, replication: {{protocol: {protocol}}}, endpoints: {{put: [replicate: 1]}}}}}}
workloads: {{w: {{target: s.put, policy: p, AT(3100 6000)}}}}
faults: [{{at: 3s, {fault}}}]
"
            ));
            assert!(
                leads(&log).iter().any(|(at, _)| (3e3..5e3).contains(at)),
                "{protocol} {fault}"
            );
            assert_eq!(log.calls("w->s.put")[1].2, Success, "{protocol} {fault}");
        }
    }
}

#[test]
fn a_leader_that_goes_on_after_a_short_pause_is_not_elected() {
    let found = super::log::measure("
run: {duration: 20s, warmup: 9s}
services: {s: {instances: 3, replication: {protocol: raft, election_timeout: {uniform: {low: 1s, high: 2s}}}, endpoints: {e: []}}}
workloads: {w: {target: s.e, batch: {size: 1}}}
faults: [{at: 10s, for: 300ms, pause: {leader: s}}]
");
    assert_eq!(found("groups.s.elections")[1], 0.0);
    assert_eq!(found("groups.s.leaderless.total")[1], 300.0);
}
