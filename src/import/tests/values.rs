//! Numbers and times are read as they are meant, or else named with their place.

use crate::common::{imported, refused};

#[test]
fn tables_are_read_as_spreadsheets_save_them() {
    let expected = "[{at: 0s, rate: 10.5/s}, {at: 60s, rate: 1200/s}]";
    for table in [
        "Time;web\r\n31.01.2026 23:59:00;10,5\r\n01.02.2026 00:00:00;1.200\r\n",
        "Time,web\n1/31/2026 11:59:00 PM,10.5\n2/1/2026 12:00:00 AM,\"1,200\"\n",
        "Time\tweb\n2026-03-29T01:59:00+01:00\t1.05E+01\n2026-03-29T03:00:00+02:00\t1.2e3\n",
        ",Time,web\n0,1700000000000,10.5\n1,1700000030000,null\n2,1700000060000,1200\n",
        "Time,web\n46053.5,10.5\n46053.500694444,1200\n",
        "Time,cart,web\n0,1,\n30,1,10.5\n60,1,1200\n",
        "Time,web\n1700000000,630 req/min\n1700000060,72K req/min\n",
        "Time,web (requests per minute)\n1700000000,630\n1700000060,72000\n",
    ] {
        let (model, _) = imported(&[("load", table)]);
        assert!(model.contains(expected), "{table}{model}");
    }
}

#[test]
fn what_a_table_leaves_open_is_refused() {
    for (rows, why) in [
        ("0,\"1,200\"\n", "load.csv:2: `1,200` may be 1.200 or 1200"),
        ("", "no rows"),
        ("46053,1\n46054,2\n", "may be seconds, or the days"),
        ("0,1,5\n", "load.csv:2: this row has more cells"),
        (
            "0,1\n60,many\n",
            "load.csv:3: the value of `web` is not a number",
        ),
        (
            "0,1\nTotal,1\n",
            "load.csv:3: this row has no complete time",
        ),
        (
            "01/02/2026 00:00,1\n02/02/2026 00:00,2\n",
            "with the year first",
        ),
    ] {
        let error = refused(&[("load.csv", &format!("Time,web\n{rows}"))]);
        assert!(error.contains(why), "{error}");
    }
}

#[test]
fn a_value_that_cannot_be_read_is_listed() {
    for (text, note) in [
        (
            "services:\n  web: {image: web, deploy: {replicas: three}}\n",
            "f:2: `three` is not a valid value",
        ),
        (
            "{\"methodConfig\": [{\"name\": [{\"service\": \"a.B\"}],\n\"timeout\": \"1,5s\"}]}",
            "f:2: `1,5s` is not a valid value",
        ),
        (
            "backend web\n  timeout server 5x\n  server one web:80\n",
            "f:2: `5x` is not a valid value",
        ),
    ] {
        let (_, notes) = imported(&[("f", text)]);
        assert!(notes.contains(note), "{notes}");
    }
}

#[test]
fn a_value_that_no_model_can_have_is_refused_at_its_line() {
    for (text, why) in [
        (
            "services:\n  web: {image: web, cpus: 0.0000001}\n",
            "f:2: this becomes `cores`",
        ),
        // The cores of its host follow from these, and come first in the model.
        (
            "services:\n  web: {image: web, cpus: 2000000}\n",
            "f:2: this becomes `cores`",
        ),
        (
            "services:\n  web: {image: web, cpus: 900000}\n",
            "`zones.host.cores.assumed` of the model follows from them",
        ),
        (
            &(deployment("web", 1)
                + "{apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler, metadata: {name: web}, \
                   spec: {scaleTargetRef: {name: web}, maxReplicas: 20000, targetCPUUtilizationPercentage: 50}}"),
            "f:3: this becomes `max`",
        ),
        (
            "Time,web\n2024-01-01 00:00:00,2\n2094-01-01 00:01:00,3\n",
            "f:3: this time is more than five years",
        ),
        (
            "{\"methodConfig\": [{\"name\": [{\"service\": \"a.B\"}],\n\"retryPolicy\": {\"maxAttempts\": 0}}]}",
            "f:2: this becomes `attempts` in the model: expected a whole number from 1 to 100",
        ),
    ] {
        let error = refused(&[("f", text)]);
        assert!(error.contains(why), "{error}");
    }
}

#[test]
fn of_rates_at_nearly_the_same_time_the_last_one_counts() {
    let text = "Time,web\n0,1\n600.1,2\n600.2,3\n900,4\n";
    let (model, _) = imported(&[("f", text)]);
    let rates = "[{at: 0s, rate: 1/s}, {at: 600s, rate: 3/s}, {at: 900s, rate: 4/s}]";
    assert!(model.contains(rates), "{model}");
}

/// Two lines of YAML.
fn deployment(name: &str, replicas: u32) -> String {
    let pod = "{spec: {containers: [{image: a, resources: {requests: {cpu: 1}}}]}}";
    format!(
        "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: {name}}}, \
         spec: {{replicas: {replicas}, template: {pod}}}}}\n---\n"
    )
}

#[test]
fn no_more_nodes_are_assumed_than_a_zone_may_have() {
    let (model, _) = imported(&[("f", &(deployment("a", 6_000) + &deployment("b", 6_000)))]);
    assert!(model.contains("nodes: {assumed: 10000,"), "{model}");
}

#[test]
fn a_span_of_centuries_has_no_end() {
    // The call took -5 microseconds, as a number without a sign.
    let text = r#"[
{"traceId":"1","id":"1","kind":"SERVER","name":"a","timestamp":100,"duration":900,"localEndpoint":{"serviceName":"a"}},
{"traceId":"1","id":"2","parentId":"1","kind":"CLIENT","name":"b","timestamp":200,"duration":18446744073709551611,
 "localEndpoint":{"serviceName":"a"}},
{"traceId":"1","id":"3","parentId":"2","kind":"SERVER","name":"b","timestamp":200,"duration":400,
 "localEndpoint":{"serviceName":"b"}}]"#;
    let (model, notes) = imported(&[("f", text)]);
    assert!(model.contains("call: b.b"), "{model}");
    assert!(notes.contains("1 last more than 30 days"), "{notes}");
}

#[test]
fn a_start_in_the_wrong_unit_is_noted() {
    // The last span has nanoseconds in place of microseconds.
    let text = r#"[{"traceId":"1","id":"1","kind":"SERVER","name":"a","timestamp":100,"duration":900},
{"traceId":"1","id":"2","parentId":"1","kind":"CLIENT","name":"b","timestamp":200,"duration":9,"tags":{"db.system":"mysql"}},
{"traceId":"1","id":"3","parentId":"1","kind":"CLIENT","name":"b","timestamp":1.7e18,"duration":9,"tags":{"db.system":"mysql"}}]"#;
    let (_, notes) = imported(&[("f", text)]);
    assert!(notes.contains("1 begin after the year 2115"), "{notes}");
}
