//! Replicated services, and the crash of their leader.

use super::{complaint, model, ms};
use clock::Duration;
use stormglass_model::{
    CrashMode, Distribution, FailoverBuffer, FaultKind, Model, Reads, Replication,
    ReplicationProtocol, Set,
};

/// A service of three with this replication, and these faults.
fn text(replication: &str, faults: &str) -> String {
    format!(
        "services:\n  s: {{instances: 3, replication: {replication}, endpoints: {{e: []}}}}\n  \
           t: {{endpoints: {{e: []}}}}\n\
         workloads: {{w: {{target: s.e, batch: {{size: 1}}}}, v: {{target: t.e, batch: {{size: 1}}}}}}\n\
         faults: {faults}\n"
    )
}

fn replication(keys: &str) -> Replication {
    let model: Model = model(&text(keys, "[]"));
    model.services[0]
        .replication
        .clone()
        .expect("it is replicated")
}

#[test]
fn replication_needs_only_a_protocol() {
    let usual = Replication {
        is_consul: false,
        protocol: ReplicationProtocol::Raft,
        heartbeat: ms(50),
        election_timeout: Distribution::Uniform {
            low: 150e6,
            high: 300e6,
        },
        pre_vote: false,
        force: Distribution::Constant(Duration::ZERO),
        send: Distribution::Constant(Duration::ZERO),
        failover_buffer: FailoverBuffer {
            capacity: 1000,
            wait: ms(1000),
            forwarded: true,
        },
        reads: Reads::Leader,
        catch_up: Distribution::Constant(Duration::ZERO),
        staleness: None,
    };
    assert_eq!(replication("{protocol: raft}"), usual);
    let of = |protocol| Replication {
        protocol,
        ..usual.clone()
    };
    assert_eq!(
        replication("{protocol: paxos}"),
        of(ReplicationProtocol::Paxos)
    );
    assert_eq!(
        replication("{protocol: primary_backup}"),
        of(ReplicationProtocol::PrimaryBackup)
    );
}

#[test]
fn all_replication_settings() {
    let all = replication(
        "{protocol: raft, heartbeat: 10ms, election_timeout: 40ms, pre_vote: true, force: 2ms, send: 1ms, \
          failover_buffer: {capacity: 0, wait: 3ms, forwarded: false}, reads: any, catch_up: 4ms, staleness: 5ms}",
    );
    let constant = |millis| Distribution::Constant(ms(millis));
    assert_eq!(
        all,
        Replication {
            is_consul: false,
            protocol: ReplicationProtocol::Raft,
            heartbeat: ms(10),
            election_timeout: constant(40),
            pre_vote: true,
            force: constant(2),
            send: constant(1),
            failover_buffer: FailoverBuffer {
                capacity: 0,
                wait: ms(3),
                forwarded: false,
            },
            reads: Reads::Any,
            catch_up: constant(4),
            staleness: Some(ms(5)),
        }
    );
}

#[test]
fn invalid_replication() {
    for (keys, words) in [
        ("{}", "`protocol`, `preset` is required"),
        ("{protocol: rafts}", "did you mean `raft`?"),
        ("{protocol: raft, heartbeat: 0s}", "above 0"),
        (
            "{protocol: raft, heartbeat: 150ms}",
            "as short as 150ms, and `heartbeat` is 150ms",
        ),
        (
            "{protocol: raft, election_timeout: {exponential: {mean: 1s}}}",
            "as short as 0s",
        ),
        (
            "{protocol: raft, staleness: 1s}",
            "`staleness` needs `reads: any`",
        ),
        (
            "{protocol: primary_backup, pre_vote: false}",
            "`pre_vote` needs `protocol: raft`",
        ),
        (
            "{protocol: raft, failover_buffer: {size: 3}}",
            "unknown key `size`",
        ),
    ] {
        let message = complaint(&text(keys, "[]"));
        assert!(message.contains(words), "{keys}: {message}");
        assert_eq!(message.lines().count(), 1, "{message}");
    }
    let one = text("{protocol: paxos}", "[]").replace("instances: 3", "instances: 1");
    assert!(complaint(&one).contains("`paxos` needs at least 2 `instances`"));
}

#[test]
fn only_replicated_services_have_a_leader_to_crash() {
    let crash = |words: &str| {
        let faults = format!("[{{at: 1s, for: 1s, crash: {{{words}}}}}]");
        text("{protocol: raft}", &faults)
    };
    let kind = |words: &str| model(&crash(words)).faults[0].kind.clone();
    let leader = |mode| FaultKind::CrashLeader {
        service: 0,
        mode,
        only_server: false,
    };
    assert_eq!(kind("leader: s"), leader(CrashMode::Refuse));
    assert_eq!(
        kind("leader: s, mode: blackhole"),
        leader(CrashMode::Blackhole)
    );
    let message = complaint(&crash("leader: t"));
    assert!(
        message.contains("`t` has no leader: it is not replicated"),
        "{message}"
    );
    assert!(complaint(&crash("leader: u")).contains("there is no service `u`"));
    assert!(complaint(&crash("leader: s, service: s")).contains("cannot be combined"));
}

#[test]
fn replication_has_paths() {
    let set = Set::new("services.s.replication.failover_buffer.wait", "7ms");
    let text = text("{protocol: raft, failover_buffer: {wait: 1ms}}", "[]");
    let loaded = stormglass_model::read(&text, "m.yaml", &(), &[set]).expect("a model");
    let replication = loaded.model.services[0].replication.as_ref();
    assert_eq!(replication.expect("as said").failover_buffer.wait, ms(7));
}

#[test]
fn settings_that_a_failover_preset_cannot_have_are_refused() {
    for (keys, key) in [
        ("preset: patroni, ttl: 10s", "ttl"),
        ("preset: patroni, loop_wait: 25s", "loop_wait"),
        ("preset: patroni, retry_timeout: 11s", "retry_timeout"),
        ("preset: sentinel, retry_timeout: 5s", "retry_timeout"),
        ("preset: patroni, voters: etcd", "voters"),
        ("protocol: standby, voters: db", "voters"),
        ("protocol: primary_backup, lag: 1s", "lag"),
        ("preset: patroni, promotion: 5s", "promotion"),
        ("preset: patroni, down_after: 5s", "down_after"),
        ("preset: patroni, protocol: raft", "preset"),
        ("preset: sentinel", "only_server"),
    ] {
        let text = format!(
            "services: {{db: {{instances: 2, replication: {{{keys}}}, endpoints: {{put: []}}}}}}
workloads: {{w: {{target: db.put, batch: {{size: 1}}}}}}
faults: [{{at: 1s, crash: {{leader: db, only_server: true}}}}]"
        );
        let report = stormglass_model::read(&text, "model.yaml", &(), &[]).unwrap_err();
        let found = Vec::from_iter(report.diagnostics().iter().map(|problem| problem.key()));
        assert!(
            matches!(found[..], [path] if path.ends_with(key)),
            "{keys}: {found:?}"
        );
    }
}
