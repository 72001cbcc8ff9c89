//! The rules. Those of [`super::relations`] are in their own files.

/// What a rule warns of.
#[derive(PartialEq, Debug)]
pub(super) struct Rule {
    pub(super) problem: &'static str,
    /// What to do about it; also the help of a warning that has no more specific one.
    pub(super) fix: &'static str,
}

macro_rules! rules {
    ($($name:ident: $problem:literal, $fix:literal;)*) => {
        $( pub(super) const $name: Rule = Rule { problem: $problem, fix: $fix }; )*
    };
}

/// The rules that compare a rate of requests with a capacity.
pub(super) const OF_LOAD: [Rule; 6] = [
    OVERLOADED,
    HOT_INSTANCE,
    NODE_OVERLOADED,
    POOL_TOO_SMALL,
    QUEUE_GROWS,
    HOT_PARTITION,
];

rules! {
    TIMEOUT_TOO_SHORT:
        "A timeout is shorter than the call takes on average",
        "raise the timeout, or reduce the work behind it";
    TIMEOUT_NEVER_FIRES:
        "A timeout never fires, because an outer one in the same policy ends the call first",
        "make it shorter than the outer one, or remove it";
    CALLER_GIVES_UP_FIRST:
        "A caller gives up while its callee still retries or waits",
        "reduce the attempts and timeouts of the callee, or raise the caller's timeout";
    FALLBACK_TOO_LATE:
        "A fault leaves a service unresponsive, and its callers run out of workers while they wait for their `fallback`",
        "shorten the timeout, or add a `circuit_breaker` or a `bulkhead` inside of the fallback";
    RETRIES_MULTIPLY:
        "Retries at several levels multiply to more than 8 attempts of one call",
        "retry at one level only, next to the failing call, or limit retries with a `budget`";
    BREAKER_RARELY_OPENS:
        "A circuit breaker sees fewer calls in its time window than `minimum_calls`, so it rarely opens",
        "lower `minimum_calls`, use a longer window, or count calls instead: `window: {count: N}`";
    OVERLOADED:
        "A service has more load than capacity: its utilization would be above 1, and its queue grows",
        "add instances or workers, use `threading: async` if requests mostly wait, reduce the work, or limit the load";
    NODE_OVERLOADED:
        "The instances on a node need more cores than it has",
        "add nodes and instances to spread the work, use larger nodes, or reduce the work; more instances alone do not help";
    NO_ROOM:
        "The `requests` of an instance fit on no node, so it does not start",
        "add `nodes` to a zone, give them more `cores` or `memory`, or request less";
    UNUSED_REQUESTS:
        "A service has `requests`, but its nodes have no size, so each instance has cores of its own",
        "give the zones `cores` or `memory`, such as `zones: {a: {nodes: 3, cores: 4}}`";
    UNSHARED_NODE_CORES:
        "Instances on one node state its `node_cores`, but each gets that many for itself",
        "give the zone `cores`, which the instances on a node share";
    HOT_INSTANCE:
        "The hottest key alone overloads the instance that a hashing balancer sends it to",
        "use a balancer that does not hash, make the instances larger, or limit each key in `admission`";
    BEYOND_QUOTA:
        "A request computes for longer than the CPU quota allows in one period, so it is always throttled",
        "raise `cores`, use a longer `period`, or reduce the work";
    PAST_THE_PEAK:
        "A service has so many workers that `contention` lowers its throughput when all are busy",
        "lower `workers` to the number in the warning; a stateless service can get more instances instead";
    POOL_TOO_SMALL:
        "Requests need more connections at the same time than a pool has, so the wait keeps growing",
        "raise the `size` of the pool, add instances, or hold a connection for fewer steps";
    HOLDS_TWICE:
        "A request waits for a second connection while it holds one of the same pool, so requests can deadlock",
        "hold one connection for all of the steps, or use a separate pool for the inner ones";
    UNUSED_POOL:
        "No step holds a connection of a pool",
        "put the steps that need one into `hold: POOL, steps: […]`, or remove the pool";
    CONSUMER_TIMES_OUT:
        "A consumer takes longer than `ack_timeout`, so most messages are delivered again",
        "make `ack_timeout` several times as long as the handler takes";
    POLL_TAKES_TOO_LONG:
        "A consumer that `polls` cannot handle `prefetch` messages within `ack_timeout`, so it leaves its group",
        "lower `prefetch` (Kafka's `max.poll.records`), or raise `ack_timeout`";
    PREFETCH_TAKES_TOO_LONG:
        "Prefetched messages wait for a worker for longer than `ack_timeout`, so they are delivered again",
        "lower `prefetch` to about the number of workers, or raise `ack_timeout`";
    UNREPLICATED_QUEUE:
        "A queue of Kafka or RabbitMQ has several brokers, but does not say how many `replicas` it has",
        "add `replicas: 3`, or `replicas: 1` if it really is not replicated";
    QUEUE_GROWS:
        "More messages are published than the consumers of a queue can handle",
        "raise `prefetch` or `partitions`, or make the handler faster";
    HOT_PARTITION:
        "The hottest key alone has more messages than its `exclusive` partition can deliver",
        "make the handler faster, split the key, or use `sharing: competing`; more partitions or consumers do not help";
    EXPIRES_BEFORE_OBJECTIVE:
        "Messages of a queue expire sooner than its delay SLO allows",
        "tighten the SLO, or raise `expire_after`";
    SCALED_BY_FOREIGN_QUEUE:
        "An autoscaler follows the backlog of a queue that its service does not consume",
        "scale the service of the queue's `consumer`";
    FEW_PARTITIONS:
        "An autoscaler may add more consumers than an `exclusive` queue has partitions; the extra ones are idle",
        "add `partitions`, or lower `max`";
    ONLY_FOR_CALLS:
        "A service only consumes messages, but has a `balancer`, `outlier_ejection`, `discovery` or `abandoned`, which act on calls",
        "remove the key; to stop an instance from consuming, use `drained` or a `liveness` probe";
    NO_BROKER_TO_CUT_OFF:
        "A network fault aims at a consumer, but its queue has no `broker`, so messages do not cross the network",
        "add a service for the broker, name it as the queue's `broker`, and put the fault between it and the consumer";
    NEVER_AT_ZERO:
        "An autoscaler has `idle` or `poll_every`, but never scales to zero",
        "remove them, or set `min: 0`";
    NO_TIMEOUT_INSIDE:
        "A layer only acts on `timeout`, but there is no timeout inside of it",
        "move the `timeout` after the layer, or add other kinds of failure";
    HEDGE_TOO_LATE:
        "A hedge never sends a copy of a slow call, because a timeout ends the call first",
        "use a `delay` well below the timeout, such as `{quantile: 95%, initial: …}`";
    HEDGED_PARTICIPANT:
        "A hedge cannot speed up the work of a participant, because its attempts share an instance or a lock",
        "use a `retry` instead; a hedge helps in `saga`, `tcc` and `xa`, at another service whose work locks no keys";
    PARTICIPANT_AT_ZERO:
        "A participant of `two_phase_commit` scales to zero, and the transaction cannot start an instance",
        "set `autoscale.min` to at least 1, or use `saga`, `tcc` or `xa`";
    EXTERNAL_PARTICIPANT:
        "A participant of `two_phase_commit` or `xa` is `external`, although a third party can rarely prepare a transaction",
        "use `saga`, with an `undo` such as a refund, or `tcc` if it offers reservations";
    RECOVERY_OUTSIDE_XA:
        "A transaction has a `recovery` job, but its protocol is not `xa`",
        "remove `recovery`, or use `protocol: xa`";
    LOCK_TIMEOUT_WITHOUT_KEYS:
        "A transaction has a `lock_timeout`, but its participants lock no keys",
        "add `keys: {count: …}` to the transaction, a participant or a workload, or remove `lock_timeout`";
    LIMIT_WITHOUT_KEYS:
        "A limit applies to each key, but no workload has `keys`, so all requests share it",
        "add `keys: {count: …}` to a workload, or remove `keys` from the limit";
    SINGLE_TENANT:
        "A `fair` queue or a `shuffle_shard` balancer keeps tenants apart, but all requests are of one tenant",
        "add `keys: {count: …}` to the workload, or a workload for each tenant";
    WHOLE_SHARD:
        "A shard has all instances of its service, so it keeps no tenants apart",
        "lower `size`, or add instances";
    LONE_WEIGHT:
        "A queue has a `weight`, but shares its consumers with no other queue",
        "give another `competing` queue a `consumer` of the same service, or remove `weight`";
    NOTHING_TO_BATCH:
        "A service has `batching`, but no `compute` step",
        "write the fixed time of a batch as `compute`";
    NOTHING_OPTIONAL:
        "A service has `degrade`, but no optional calls that it could skip",
        "mark calls that it can do without with `optional: true`";
    NOTHING_TO_INVALIDATE:
        "An endpoint has an `invalidate` step, but its service has no cache with `keys`",
        "move the step to the service that has the `cache`, and give that `keys` instead of a `hit_ratio`";
    SINGLE_ZONE:
        "The network has `between_zones`, but all instances are in one zone",
        "add `zones`, or use `within_zone`";
    UNUSED_POLICY:
        "No call has a policy that the model defines",
        "add `policy: NAME` to a `call` or a workload, or remove the policy";
    UNUSED_ENDPOINT:
        "No request reaches an endpoint",
        "add a `call` or a workload with this `target`, or remove the endpoint";
    RECORDING_TOO_LATE:
        "A recording begins after the end of the run, so no request arrives",
        "add `start: first`, which starts the run with the first arrival, or check the `unit`";
    RECORDING_TOO_SHORT:
        "A recording ends long before the run, so no request arrives in the rest",
        "shorten `run.duration`, or check the `unit`: a row of `per_second` stands for one second; for rates per second in \
         a row for each minute, use `per_minute` with `scale: 60`";
    AFTER_THE_END:
        "A fault, a deployment or a config change begins after the end of the run",
        "lengthen `run.duration`, or choose an earlier time";
    ROLLBACK_TOO_LATE:
        "The time of a rollback is after the next deployment of its service, or after the end of the run",
        "choose an earlier time, or move the `rollback` to the later deployment";
    NOTHING_TO_REPLAY:
        "A rollback replays a queue of SQS or RabbitMQ, which delete a message at its acknowledgement, so a `restore` loses its effects",
        "keep the messages in a log, as with `preset: kafka`, or remove the queue from `replay`";
    BUDGET_BLOCKS_DRAINS:
        "A disruption budget needs all instances of its service, so no drain can evict one",
        "add an instance, or use `max_unavailable: 1`";
    NOWHERE_TO_MOVE:
        "A service has `reschedule_after`, but its nodes have no size, so its instances never move",
        "add `cores` or `memory` to its zones";
    REPLACED_INSTANCE:
        "A fault names an instance that a deployment has replaced by one with another number",
        "name the new instance, which `stormglass check --places` lists, or use `service` with a `share`";
    CHANGE_MISSES_CALLERS:
        "A deployment or a config change sets a policy that none of the instances which get it use",
        "deploy the service that makes the calls; to change the policy of a workload, use a scenario";
    NOTHING_TO_CORRUPT:
        "A version has `corrupt`, but its service writes nothing",
        "deploy the service that has the `write` step, or add one";
    NOTHING_TO_SLOW:
        "A fault or a deployment slows a service that mostly waits, so it has little or no effect",
        "write the time that should grow as `compute` instead of `wait`, with enough `workers`";
    NO_INSTANCE_THERE:
        "A fault names a service and a zone or node that has none of its instances, so it has no effect",
        "name another place; `stormglass check --places` shows where the instances are";
    ONE_CLOCK:
        "A recurring fault hits all instances of a service at the same moment",
        "add `each: instance` beside `mtbf` if each fails on its own, as in garbage collection; or `each: service` if all fail together";
    UNUSED_PRIORITY:
        "Workloads differ in `priority`, but no service looks at it, so it has no effect",
        "use `queue: {discipline: priority}` or `priority_shedding` at a service; for messages, give their queues a `weight`, or `discipline: fair`";
    UNUSED_DISK:
        "A `slow_disk` hits a service that never waits for a disk, so it has no effect",
        "name a replicated service, a `broker`, or one that takes part in transactions; `slow` delays all other work";
    INSTANT_DISK:
        "A `slow_disk` has only a `factor`, but the writes that it hits take no time",
        "give the transaction, queue or replication a `force` time, or give the fault an `add`";
    LEASES_NEVER_EXPIRE:
        "Leases of crashed instances never expire, because a single crash triggers self-preservation",
        "lower `self_preservation`, or set it to 0 to turn it off";
    REFRESH_TOO_SLOW:
        "Callers fetch the list of a registry less often than leases expire, so they learn of crashes late",
        "use a shorter `refresh`; Eureka's is `30s`";
    STARTUP_CYCLE:
        "Services need each other to start, so none can start once all are down",
        "start without one of these calls, or make it `optional: true`";
    FALLBACK_CYCLE:
        "A `fallback` leads back to its own caller, so in an outage its calls never end",
        "fall back to an endpoint that does not have this fallback";
    MESSAGE_CYCLE:
        "A consumer always publishes another message for itself, so the work of a request never ends",
        "put the `publish` into a `choose`; for a job that repeats, use a workload";
    TOO_MANY_EVENTS:
        "A workload or a timer causes billions of events, so a run takes very long",
        "check the unit of its rate or interval, or shorten `run.duration`";
    NEVER_EJECTS:
        "Callers never eject a failing instance, because a single one is more than `max_ejection`",
        "set `always_eject_one: true`, or raise `max_ejection`";
    NEVER_FAILS_OVER:
        "A balancer with `priority` never fails over, because callers do not notice failing instances",
        "add `outlier_ejection` or `discovery` to the service";
    FEW_CONNECTIONS:
        "Callers keep fewer connections to a service than it has instances, so some instances get no requests",
        "raise `per_connection.connections`; all clients of a workload together are one caller";
    UNKNOWN_VOTERS:
        "A partition divides an even number of instances with a `preset`, and the model does not say where the majority is",
        "add the etcd members or the Sentinels as a service, and name it in `replication.voters`";
    NOTHING_TO_BALANCE:
        "A service with a `standby` has a balancer that chooses an instance, but its callers know only the primary",
        "remove the `balancer`, or use `per_connection` to model connections to the primary";
    SINGLE_REPLICA:
        "A replicated service has only one instance, so none can take over",
        "use 3 instances, which survive the loss of one";
    EVEN_REPLICAS:
        "A replicated service has an even number of instances, which survive no more losses than one fewer would",
        "use an odd number of instances";
    WAIT_BELOW_ELECTION:
        "Requests that wait for a leader give up before an election can begin",
        "make `wait` several election timeouts long, or set `capacity: 0` to fail at once";
    FEW_NODES:
        "A service has more instances in a zone than the zone has nodes, so losing one node takes down several",
        "add nodes to the zone, or zones to the service";
    ACCIDENTAL_ZONE:
        "The single instance of a service, or most of its replicas, are in one zone only because of their order in the \
         file",
        "choose the zone with `zone` or `zones`, or set `external: true` if the service is not yours";
}
