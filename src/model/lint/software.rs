//! Brokers, channels and coordinators that differ from their software in just the situation that a model has.
//! `docs/presets.md` lists the differences.

use super::warnings::Warnings;
use crate::types::{Model, Target};
use crate::{Step, rough_idle_time_ns};
use clock::Duration;

/// gRPC's servers permit a ping this seldom by default, and close the connection at the fourth in a row that is earlier.
const PERMITTED_PINGS: Duration = Duration::from_secs(300);
const FATAL_PING: f64 = 4.0;
/// Seata's wait for a global lock, and the timeout by which the manual's recipe for it is known.
const SEATA_LOCK_WAIT: Duration = Duration::from_millis(300);
const SEATA_TIMEOUT: Duration = Duration::from_secs(60);
/// Spring AMQP's `shutdownTimeout`.
const SPRING_SHUTDOWN: Duration = Duration::from_secs(5);

pub(super) fn check(model: &Model, out: &mut Warnings<'_>) {
    late_deletes(model, out);
    stopping_consumers(model, out);
    too_many_pings(model, out);
    global_locks(model, out);
}

fn mean_s(model: &Model, target: Target) -> f64 {
    rough_idle_time_ns(model, target) / 1e9
}

fn late_deletes(model: &Model, out: &mut Warnings<'_>) {
    for queue in model
        .queues
        .iter()
        .filter(|queue| queue.redeliver_at_timeout)
    {
        let is_late = |consumer: &&Target| {
            rough_idle_time_ns(model, **consumer) > queue.ack_timeout.as_nanos() as f64
        };
        if let Some(consumer) = queue.consumers.iter().find(is_late) {
            let message = format!(
                "the model ignores the late acknowledgements of `{}`; SQS still deletes a message that no other \
                 worker has received since",
                model.target_name(*consumer)
            );
            let help = "if no worker is idle, raise `ack_timeout` above the handler's time to get the result of SQS";
            out.preset_differs(&format!("queues.{}", queue.name), message, help);
        }
    }
}

fn stopping_consumers(model: &Model, out: &mut Warnings<'_>) {
    for queue in &model.queues {
        let path = format!("queues.{}", queue.name);
        if out
            .sources
            .json(&format!("{path}.preset"))
            .is_none_or(|it| it != "rabbitmq")
        {
            continue;
        }
        let is_cut_short = |consumer: &&Target| {
            let service = &model.services[consumer.service];
            let rounds = (f64::from(queue.prefetch) / f64::from(service.workers)).ceil();
            service.lifecycle.shutdown.grace > SPRING_SHUTDOWN
                && rounds * mean_s(model, **consumer) > SPRING_SHUTDOWN.as_secs_f64()
                && model
                    .deployments
                    .iter()
                    .any(|it| it.service == consumer.service)
        };
        if let Some(consumer) = queue.consumers.iter().find(is_cut_short) {
            let message = format!(
                "a stopping instance of `{}` finishes its prefetched messages in the model; Spring AMQP closes its \
                 channel after 5 s, and they are delivered again",
                model.services[consumer.service].name
            );
            let help = "with Spring AMQP, set the consumer's `shutdown.grace` to its `shutdownTimeout`, which is 5s";
            out.preset_differs(&path, message, help);
        }
    }
}

fn too_many_pings(model: &Model, out: &mut Warnings<'_>) {
    for (service, it) in model.services.iter().enumerate() {
        let keepalive = model.services[service]
            .balancing
            .grpc()
            .and_then(|channel| channel.keepalive);
        let Some(keepalive) = keepalive.filter(|it| it.time < PERMITTED_PINGS) else {
            continue;
        };
        let path = format!("services.{}.balancer.keepalive", it.name);
        let written = out.sources.json(&format!("{path}.time"));
        let written = written.and_then(|time| crate::parse_duration(time.as_str()?).ok());
        if written.is_some_and(|time| time < keepalive.time) {
            let message = format!(
                "gRPC raises this keepalive time to {}, and so does the model",
                keepalive.time
            );
            out.preset_differs(&path, message, "write the time that takes effect");
        }
        let mut targets = (0..it.endpoints.len()).map(|endpoint| Target { service, endpoint });
        if let Some(long) =
            targets.find(|it| mean_s(model, *it) > FATAL_PING * keepalive.time.as_secs_f64())
        {
            let message = format!(
                "a call of `{}` outlasts four pings; by default, a gRPC server then closes the connection with \
                 `too_many_pings`, which the model does not",
                model.target_name(long)
            );
            let help =
                "permit the pings at the server: `MinTime` in Go, `permitKeepAliveTime` in Java";
            out.preset_differs(&path, message, help);
        }
    }
}

fn global_locks(model: &Model, out: &mut Warnings<'_>) {
    let holds_too_long = |step: &Step| {
        let Step::Transaction(transaction) = step else {
            return false;
        };
        let later = transaction.participants.iter().skip(1);
        matches!(transaction.protocol, crate::TransactionProtocol::Xa { .. })
            && transaction.on_conflict == crate::OnConflict::Race
            && transaction.prepare_timeout == SEATA_TIMEOUT
            && transaction.lock_timeout.is_none()
            && later.map(|it| mean_s(model, it.work)).sum::<f64>() > SEATA_LOCK_WAIT.as_secs_f64()
    };
    for (id, service) in model.services.iter().enumerate() {
        if model.has_step(id, holds_too_long) {
            let message = format!(
                "if the transaction of `{}` is Seata's, it aborts on a hot row, as the work after its first update \
                 outlasts the lock wait of 300 ms; in the model it waits",
                service.name
            );
            let help = "add `lock_timeout: 300ms` to see about how many abort";
            out.preset_differs(&format!("services.{}", service.name), message, help);
        }
    }
}
