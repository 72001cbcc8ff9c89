//! The downtime that follows from the settings of Patroni and Redis Sentinel.

/// The mean and the longest downtime in seconds after a fault of the primary, which needs 2 s to start.
fn downtime(preset: &str, fault: &str) -> [f64; 2] {
    let text = format!(
        "run: {{duration: 60s, replications: 100}}
services: {{db: {{instances: 2, startup: 2s, replication: {{preset: {preset}}}, endpoints: {{put: []}}}}}}
workloads: {{w: {{target: db.put, batch: {{size: 1, at: 59s}}}}}}
faults: [{{at: 5s, {fault}}}]"
    );
    let model = model::read(&text, "test.yaml", &(), &[]).unwrap().model;
    let record = study::run(&model, &Default::default(), &Default::default()).unwrap();
    assert_eq!(record.workloads["w"].mean("availability"), Some(1.0));
    ["leaderless_ms.mean", "leaderless_ms.max"]
        .map(|key| record.groups["db"].mean(key).unwrap() / 1e3)
}

#[test]
fn patroni_waits_for_its_lease_or_its_loop() {
    const SERVER: &str = "crash: {leader: db, only_server: true}";
    for (preset, fault, low, high) in [
        ("patroni", "crash: {leader: db}", 20.0, 30.0),
        // The standby waits 2 s for the status of a member that does not answer.
        (
            "patroni, ttl: 20s, loop_wait: 2s",
            "pause: {leader: db}",
            20.0,
            22.0,
        ),
        // It is back before its lease ends.
        ("patroni", "for: 4s, crash: {leader: db}", 6.0, 6.0),
        ("patroni", SERVER, 2.0, 12.0),
        // The agent gives the lease up.
        ("patroni, primary_start_timeout: 0s", SERVER, 0.0, 10.0),
        ("patroni, primary_start_timeout: 1s", SERVER, 1.0, 11.0),
        ("patroni", &format!("for: 1h, {SERVER}"), 0.0, 10.0),
    ] {
        let [mean, longest] = downtime(preset, fault);
        // Three standard errors of a uniform time.
        let allowed = 3.0 * (high - low) / 1200_f64.sqrt();
        assert!(
            (mean - (low + high) / 2.0).abs() <= allowed && longest <= high,
            "{preset}, {fault}: {mean}"
        );
    }
}

#[test]
fn sentinels_replace_only_a_primary_that_stays_down() {
    assert_eq!(
        downtime("sentinel", "for: 4s, crash: {leader: db}"),
        [6.0, 6.0]
    );
    // Six steps of 53 to 100 ms, and up to a second until the replica reports its role.
    let [mean, longest] = downtime("sentinel", "crash: {leader: db}");
    assert!(mean > 30.3 && longest < 31.6, "{mean} {longest}");
}
