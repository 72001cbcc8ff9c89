//! Valid manifests and Compose files always give a model. They are named, so no value may be withdrawn to get one.

use crate::common::seeds;
use fastrand::Rng;

/// `STORMGLASS_RANDOM_SEEDS` gives more.
const FEW_SEEDS: u64 = 25;

const NAMES: [&str; 6] = ["web", "api", "api-2", "db", "kafka", "null"];
const IMAGE: &str = "<shop/app|shop/app|postgres:17|redis|rabbitmq:4|apache/kafka|nginx|node:22>";
const PROBE: &str = "{exec: {command: [check]}, <|periodSeconds: <1|10|3600>,> <|timeoutSeconds: <1|30|600>,> \
    <|failureThreshold: <1|30|10000>,> <|initialDelaySeconds: <0|5|900>>}";
const CONTAINER: &str = "image: 'IMAGE', <|readinessProbe: PROBE,> <|livenessProbe: PROBE,> <|startupProbe: PROBE,> \
    <|lifecycle: {preStop: {sleep: {seconds: <0|1>}}},> <|command: [gunicorn, -w, '<1|64>'],> \
    env: [<|{name: OTHER_URL, value: 'http://PEER:80'},> <|{name: VARIABLE, value: '<0|1|5000>'}>], \
    resources: {requests: {<|cpu: <0|1m|0.1>,> <|memory: <0|64Mi|1e8>>}, limits: {<|cpu: <100m|1.5|64>,> <|memory: <100Mi|129M|1.5Gi>>}}";
const VARIABLE: &str = "<GOMAXPROCS|DB_POOL_SIZE|HTTP_TIMEOUT_MS|MAX_RETRIES|WORKERS>";
const MANIFESTS: &str = "---
apiVersion: apps/v1
metadata: {name: 'NAME'}
<kind: DaemonSet
spec:|kind: StatefulSet
spec:
  replicas: <0|1|3>|kind: Deployment
spec:
  <|replicas: <0|1|2|500>>
  <|minReadySeconds: <0|30>>
  <|strategy: {type: Recreate}|strategy: {rollingUpdate: {<maxSurge: 0, maxUnavailable: <1|1%|100%>|maxSurge: <1|200%>, maxUnavailable: <0|0%|9>>}}>>
  selector: {matchLabels: {app: 'NAME'}}
  template:
    metadata: {labels: {app: 'NAME', tier: all}}
    spec:
      <|terminationGracePeriodSeconds: <1|30|86400>>
      <|initContainers: [{name: first, restartPolicy: Always, CONTAINER}]>
      containers: [{name: main, CONTAINER}<|, {name: second, CONTAINER}>]
<|---
{apiVersion: v1, kind: Service, metadata: {name: 'NAME'}, spec: {<type: ExternalName, externalName: example.com|\
  <|type: LoadBalancer,|clusterIP: None,> ports: [{port: 80}], selector: {<app: 'NAME'|app: 'PEER'|tier: all>}>}}>
<|---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: 'NAME'}, spec: {selector: {matchLabels: {app: 'NAME'}}, \
  <minAvailable|maxUnavailable>: <0|1|9|0%|50%|100%>}}>
<|---
{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: 'NAME'}, spec: {scaleTargetRef: {kind: Deployment, name: 'NAME'}, \
  <|minReplicas: <1|3>,> maxReplicas: <3|1000>, <|behavior: {<scaleUp|scaleDown>: {<selectPolicy: Disabled|stabilizationWindowSeconds: <0|3600>|\
  policies: [{type: <Pods|Percent>, value: <1|900>, periodSeconds: <1|1800>}]>}},> \
  metrics: [{type: Resource, resource: {name: <cpu|memory>, target: {type: Utilization, averageUtilization: <1|80|400>}}}]}}>
<||||---
{apiVersion: v1, kind: Node, metadata: {name: node-NAME}, status: {allocatable: {cpu: <940m|64>, memory: <1Gi|256Gi>, pods: '110'}}}>
";
const COMPOSE: &str = "  'NAME':
    image: 'IMAGE'
    <|ports: ['80']>
    <|cpuset: '<0|0-3|1,2>'>
    <|stop_grace_period: <0s|500ms|1m30s>>
    <|command: <gunicorn -w 4 --threads 8|celery worker|java -jar app.jar>>
    <|healthcheck: {test: 'true', interval: <0s|1s|5m>, timeout: <1ms|30s>, retries: <0|3|10000>}>
    environment: {<|OTHER_URL: '<http|amqp|postgres>://PEER:80',> <|VARIABLE: <0|1|5000>>}
    <cpus: <0|0.01|16>
    cpu_shares: <2|1024|262144>
    mem_limit: <6m|1g>|deploy: {<|mode: global,|replicas: <0|1|200>,> <|placement: {max_replicas_per_node: 1},> \
      resources: {limits: {<|cpus: '<0.25|8>',> <|memory: <64M|2gb>>}, reservations: {<|cpus: '<0.001|0.25>',> <|memory: <20M|64M>>}}}>
";

/// Fills in a template for each of some services, and takes one choice of each `<one|other>`.
fn generated(template: &str, random: &mut Rng) -> String {
    let mut names = NAMES;
    random.shuffle(&mut names);
    let service = |name: &&str| {
        let peers = format!("<{}>", NAMES.join("|"));
        let parts = [
            ("CONTAINER", CONTAINER),
            ("PROBE", PROBE),
            ("IMAGE", IMAGE),
            ("VARIABLE", VARIABLE),
            ("PEER", &peers),
            ("NAME", name),
        ];
        parts
            .iter()
            .fold(template.to_owned(), |text, (word, part)| {
                text.replace(word, part)
            })
    };
    let mut text = String::from_iter(names[..random.usize(1..5)].iter().map(service));
    while let Some(start) = text.rfind('<') {
        let end = start + text[start..].find('>').unwrap();
        let choice = random
            .choice(Vec::from_iter(text[start + 1..end].split('|')))
            .unwrap()
            .to_owned();
        text.replace_range(start..=end, &choice);
    }
    text
}

fn all_give_a_model(name: &str, head: &str, template: &str) {
    let failure = |seed| {
        let text = head.to_owned() + &generated(template, &mut Rng::with_seed(seed));
        let why = match crate::common::run(&[(name, text.as_bytes())]) {
            Ok(imported) => model::read(&imported.model, "imported.yaml", &(), &[])
                .err()?
                .diagnostics()[0]
                .message()
                .to_owned(),
            Err(error) => error.to_string(),
        };
        Some((format!("seed {seed}: {why}"), text))
    };
    let (reasons, texts): (Vec<_>, Vec<_>) =
        seeds(FEW_SEEDS).into_iter().filter_map(failure).unzip();
    assert!(reasons.is_empty(), "{reasons:#?}\n{}", texts[0]);
}

#[test]
fn valid_manifests_give_a_model() {
    all_give_a_model("k8s.yaml", "", MANIFESTS);
}

#[test]
fn valid_compose_files_give_a_model() {
    all_give_a_model("compose.yaml", "services:\n", COMPOSE);
}
