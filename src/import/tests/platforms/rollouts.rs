//! Strategies, disruption budgets and tolerations.

use super::object;
use crate::common::imported;
use model::{DisruptionBudget, Model, Portion, ReconcilerSettings, Strategy};

/// The model of a workload with these keys in its own specification and in that of its pods, beside other objects.
fn model(kind: &str, spec: &str, pod: &str, others: &str) -> Model {
    let template = format!(
        "{{metadata: {{labels: {{app: web}}}}, spec: {{containers: [{{name: web, image: web}}], {pod}}}}}"
    );
    let text = object(
        kind,
        "web",
        &format!("spec: {{replicas: 6, template: {template}, {spec}}}"),
    ) + others;
    model::read(&imported(&[("k8s.yaml", &text)]).0, "model.yaml", &(), &[])
        .unwrap()
        .model
}

fn settings(kind: &str, spec: &str) -> ReconcilerSettings {
    model(kind, spec, "", "").services[0].lifecycle.reconciler
}

#[test]
fn each_kind_has_its_strategy() {
    let bounds = |kind, spec| match settings(kind, spec).strategy.unwrap() {
        Strategy::RollingUpdate {
            max_surge,
            max_unavailable,
            min_ready,
        } => Some((max_surge, max_unavailable, min_ready.as_secs_f64())),
        _ => None,
    };
    let (quarter, none, one) = (Portion::Share(0.25), Portion::Count(0), Portion::Count(1));
    assert_eq!(bounds("Deployment", ""), Some((quarter, quarter, 0.0)));
    let careful = "minReadySeconds: 7, strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}";
    assert_eq!(bounds("Deployment", careful), Some((one, none, 7.0)));
    assert_eq!(bounds("Deployment", "strategy: {type: Recreate}"), None);
    assert_eq!(bounds("DaemonSet", ""), Some((none, one, 0.0)));
    assert!(settings("StatefulSet", "").is_ordered());
    assert!(!settings("StatefulSet", "podManagementPolicy: Parallel").is_ordered());
    assert_eq!(
        settings("StatefulSet", "updateStrategy: {type: OnDelete}").strategy,
        None
    );
}

#[test]
fn only_a_deployment_has_a_progress_deadline() {
    let deadline = |kind, spec| Some(settings(kind, spec).progress_deadline?.as_secs_f64());
    assert_eq!(deadline("Deployment", ""), Some(600.0));
    assert_eq!(
        deadline("Deployment", "progressDeadlineSeconds: 90"),
        Some(90.0)
    );
    assert_eq!(deadline("StatefulSet", ""), None);
}

#[test]
fn a_budget_belongs_to_the_pods_that_it_selects() {
    for (selector, selects) in [
        ("{matchLabels: {app: web}}", true),
        ("{matchLabels: {app: api}}", false),
        (
            "{matchExpressions: [{key: app, operator: In, values: [api, web]}]}",
            true,
        ),
        (
            "{matchExpressions: [{key: app, operator: DoesNotExist}]}",
            false,
        ),
        ("{}", true),
    ] {
        let budget = object(
            "PodDisruptionBudget",
            "b",
            &format!("spec: {{minAvailable: 50%, selector: {selector}}}"),
        );
        let expected = selects.then_some(DisruptionBudget::MinAvailable(Portion::Share(0.5)));
        assert_eq!(
            model("Deployment", "", "", &budget).services[0]
                .lifecycle
                .reconciler
                .budget,
            expected,
            "{selector}"
        );
    }
}

/// Kubernetes 1.34.3 started the replacements after 76 s.
#[test]
fn a_toleration_begins_when_the_node_is_found_unreachable() {
    let tolerating = |keys: &str| {
        model(
            "Deployment",
            "",
            &format!("tolerations: [{{operator: Exists, {keys}}}]"),
            "",
        )
    };
    let brief =
        tolerating("key: node.kubernetes.io/unreachable, effect: NoExecute, tolerationSeconds: 30");
    assert_eq!(
        brief.services[0]
            .lifecycle
            .reconciler
            .reschedule_after
            .unwrap()
            .as_secs_f64(),
        80.0
    );
    assert!(tolerating("").services[0].stays_on_node());
    assert!(!tolerating("effect: NoSchedule").services[0].stays_on_node());
}
