//! A load balancer whose choices are those of an object in a plugin.

use super::object::Object;
use policy::Outcome;
use policy::custom::balancer::{Attempt, CustomBalancer, Instance, Request};
use std::fmt::{self, Display};

#[derive(Debug)]
pub(super) struct PluginBalancer(pub(super) Object);

impl CustomBalancer for PluginBalancer {
    fn pick<'a>(
        &mut self,
        request: &Request<'_>,
        candidates: &[&'a Instance],
        random: &mut dyn FnMut() -> u64,
    ) -> &'a Instance {
        let (now, seed) = (request.now.as_nanos(), random());
        let (key, zone) = (or_dash(request.key), request.zone.unwrap_or("-"));
        let offered = fmt::from_fn(|f| {
            candidates
                .iter()
                .try_for_each(|it| write!(f, " {}", instance(it)))
        });
        let arguments = format_args!("{now} {seed} {key} {zone}{offered}");
        self.0.ask("pick", arguments, |line| {
            let number = line.parse().ok();
            let picked = candidates.iter().find(|it| Some(it.number) == number);
            picked.copied().ok_or("the number of one of the candidates")
        })
    }

    fn record(&mut self, server: &Instance, attempt: &Attempt) {
        let (now, latency) = (attempt.now.as_nanos(), attempt.latency.as_nanos());
        let outcome = attempt.outcome.map_or("cancelled", Outcome::name);
        let (server, queued) = (instance(server), or_dash(attempt.queued));
        self.0.tell(
            "record",
            format_args!("{now} {server} {latency} {outcome} {queued}"),
        );
    }
}

/// `NUMBER,LOAD,IN_FLIGHT,ZONE`. The name of a zone has no space or comma.
fn instance(instance: &Instance) -> impl Display {
    let zone = instance.zone.as_deref().unwrap_or("-");
    fmt::from_fn(move |f| {
        write!(
            f,
            "{},{},{},{zone}",
            instance.number, instance.load, instance.in_flight
        )
    })
}

fn or_dash(value: Option<impl Display>) -> impl Display {
    fmt::from_fn(move |f| match &value {
        Some(value) => value.fmt(f),
        None => f.write_str("-"),
    })
}
