//! How long a `preStop` hook keeps a pod serving.

use super::{deployment, has, lacks, service};
use crate::common::imported;

/// The model of a pod with these containers, which has 90 s to stop.
fn model(containers: &str) -> String {
    let pod = format!("terminationGracePeriodSeconds: 90, containers: [{containers}]");
    imported(&[("k8s.yaml", &deployment("web", 2, &pod))]).0
}

fn with_hook(hook: &str) -> String {
    model(&format!(
        "{{name: web, image: a, lifecycle: {{preStop: {hook}}}}}"
    ))
}

/// "sleep NUMBER[SUFFIX]...": a number need not be an integer, and several are added (GNU coreutils, `man sleep`).
#[test]
fn sleep_has_fractions_suffixes_and_several_operands() {
    for (command, time) in [
        ("sh, -c, 'sleep 1m'", "60s"),
        ("sleep, '7.5'", "7.5s"),
        ("/bin/sleep, 1m, 5s, '0.5'", "65.5s"),
        ("/bin/busybox, sleep, 0.01h", "36s"),
        ("/bin/bash, -ec, 'echo bye; sleep 5 && sleep \"10\"'", "15s"),
        // The pod is killed first.
        ("sleep, 1d", "89s"),
        ("sleep, infinity", "89s"),
    ] {
        let model = with_hook(&format!("{{exec: {{command: [{command}]}}}}"));
        let line = format!("shutdown: {{pre_stop: {time}, grace: 90s}}  # declared");
        has(&model, &[&line]);
        lacks(&model, &["preStop"]);
    }
}

#[test]
fn any_other_hook_is_a_doubt_and_its_time_is_assumed() {
    for (hook, guess) in [
        ("{httpGet: {path: /drain, port: 80}}", "0s"),
        ("{exec: {command: [/drain.sh]}}", "0s"),
        ("{exec: {command: [sh, -c, 'sleep $DRAIN']}}", "0s"),
        ("{exec: {command: [sh, -c, 'sleep 500ms']}}", "0s"),
        ("{exec: {command: [sh, -c, 'sleep 9 &']}}", "0s"),
        ("{exec: {command: [sh, -c, sleep, '9']}}", "0s"),
        (
            "{exec: {command: [sh, -c, 'sleep 5; nginx -s quit']}}",
            "5s",
        ),
    ] {
        let model = with_hook(hook);
        let value = format!("pre_stop: {{assumed: {guess}, between: [0s, 89s]");
        has(&service(&model, "web"), &[&value]);
        has(model.split_once("\ndoubts:").unwrap().1, &["`preStop`"]);
    }
}

#[test]
fn a_hook_delays_only_its_own_container() {
    let proxy = "{name: sql-proxy, image: b, lifecycle: {preStop: {sleep: {seconds: 20}}}}";
    for (own, time) in [("", "0s"), ("preStop: {sleep: {seconds: 5}}", "5s")] {
        let web = format!("{{name: web, image: a, lifecycle: {{{own}}}}}");
        has(
            &model(&format!("{proxy}, {web}")),
            &[&format!("shutdown: {{pre_stop: {time}, grace: 90s}}")],
        );
    }
}
