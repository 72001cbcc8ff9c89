//! Notes for readers of the model about the traces behind it.

use super::Traces;
use super::requests::{Endpoint, Requests, Target};
use recordings::spans::{MAX_DAYS, Name, Names};
use sorted::{SortedMap, SortedSet};
use system::notation::{names, requests};
use system::{ABANDONED, System};

/// With fewer requests of an endpoint, its times are samples and not a distribution.
const FEW: usize = 8;

impl Traces {
    pub(super) fn add_notes(&self, system: &mut System) {
        add(self, system);
        for pair in &self.requests.joined {
            let [Some(caller), Some(callee)] = pair.map(|name| self.naming.services.get(&name))
            else {
                continue;
            };
            let text = format!(
                "its traces have no caller, but lie within requests of {caller}, which is assumed to call it"
            );
            system.doubt(callee, text);
            let how = format!(
                "The times of their traces suggest it, so the model has that call. Let {caller} pass the trace context on, \
                 and record again. If users call {callee}, replace the call with a workload."
            );
            system.ask(&format!("Does {caller} call {callee}?"), &how);
        }
        if self.requests.has_abandoned {
            system.doubt("status 499 or 460", ABANDONED);
        }
        left_out(&self.requests, &self.spans.names, system);
        self.note_shortened(system);
    }

    /// Says which endpoints may stand for several operations.
    fn note_shortened(&self, system: &mut System) {
        for (id, endpoint) in self.stats.endpoints(&self.requests) {
            if !self.requests.shortened.contains(&id) {
                continue;
            }
            let (service, name) = self.naming.of(&self.requests, id);
            let operation = self.spans.names.text(endpoint.operation);
            let text = if operation.contains('/') {
                let joined = requests::joined(operation);
                format!("{joined}. Record `http.route` to keep routes apart")
            } else {
                "calls that differ only in their arguments are one endpoint".to_owned()
            };
            system.note(format!("{service}.{name}"), text);
        }
    }
}

/// The traces that no user has caused.
fn left_out(requests: &Requests, names: &Names, system: &mut System) {
    for (traces, text) in [
        (
            &requests.left_out.probes,
            "health checks and monitoring are not users: these traces are left out",
        ),
        (
            &requests.left_out.unasked,
            "these calls belong to no request: they are background work rather than user traffic, and are left out",
        ),
    ] {
        for ((service, operation), count) in traces.iter() {
            let service = names::service(names.text(*service));
            let operation = names::endpoint(names.text(*operation));
            system.note(format!("{service}.{operation} ({count})"), text);
        }
    }
}

fn add(traces: &Traces, system: &mut System) {
    let (requests, stats) = (&traces.requests, &traces.stats);
    let (services, names) = (&traces.naming.services, &traces.spans.names);
    if stats.roots < FEW {
        let text = "the traces contain only a few requests: too few for distributions, and calls that look \
                    sequential may be parallel";
        system.note("times", text);
    }
    let mut unrecorded: SortedSet<&str> = SortedSet::new();
    for (_, endpoint) in stats
        .endpoints(requests)
        .filter(|(_, endpoint)| endpoint.unrecorded)
    {
        unrecorded.insert(&services[&endpoint.service]);
    }

    let text = "recorded by callers only: the time of a call is treated as work";
    system.note_list(&Vec::from_iter(unrecorded.iter().copied()), text);
    let outside = services.get(&Name::NONE).map_or("outside", String::as_str);
    if unrecorded.contains(outside) {
        system.note(outside, "is a placeholder for callees that no span names");
    }
    let nameless = |endpoint: &Endpoint| !endpoint.unrecorded && !endpoint.service.is_some();
    if requests.endpoints.iter().any(nameless) {
        let text = "is a placeholder for services whose spans do not name them";
        system.note(outside, text);
    }
    spans(requests, system);
    if let count @ 1.. = traces.spans.too_long {
        let text = format!(
            "{count} last more than {MAX_DAYS} days: they are treated as spans without an end"
        );
        system.note("spans", text);
    }
    if let count @ 1.. = traces.spans.too_late {
        let text = "begin after the year 2115, and are treated as simultaneous: check the unit of their times";
        system.note("spans", format!("{count} {text}"));
    }
    for (service, operation) in &requests.background {
        if let Some(service) = services.get(service) {
            let text = format!(
                "`{}` looks like background work that no request waits for, but counts as the request's work while \
                 its parent span is open",
                names.text(*operation)
            );
            system.note(service, text);
        }
    }
    after_hosts(traces, system);
    for service in &requests.clients {
        if services.get(service).is_none() && service.is_some() {
            let text = "only calls others: it is treated as the client side of the service that handled the request. \
                        Check whether both are the same process";
            system.note(names.text(*service), text);
        }
    }
    messages(traces, system);
    if !requests.consumers.is_empty() {
        let text =
            "partitions, acknowledgements and redelivery are not in a trace: see docs/queues.md";
        system.note("queues", text);
    }
    loops(requests, services, system);
}

/// What is unusual about the spans themselves.
fn spans(requests: &Requests, system: &mut System) {
    let irregular = requests.irregular;
    let coarse = if irregular.coarse > 1 && irregular.coarse * 10 > irregular.spans {
        irregular.coarse
    } else {
        0
    };
    for (count, what) in [
        (
            irregular.later,
            "requests came after the call that they name had ended, as when a browser follows a redirect: they are \
             treated as requests from outside",
        ),
        (
            irregular.open,
            "calls have neither an end nor a span of the callee, and are left out",
        ),
        (
            irregular.orphans,
            "name a parent that is not in the file: they are fragments, and do not count as requests",
        ),
        (
            irregular.early,
            "do not begin within the call that caused them: clocks disagree, so only durations are compared",
        ),
        (
            irregular.late,
            "end after the span that caused them: that part is work for which no caller waits",
        ),
        (
            coarse,
            "begin at a whole millisecond: their times have only millisecond precision",
        ),
    ] {
        if count > 0 {
            system.note("spans", format!("{count} {what}"));
        }
    }
    if irregular.invented {
        let text = "come from a trace generator: they show the call graph, but no real times";
        system.note("spans", text);
    }
}

/// Proxies name their spans after the host and the port of the callee.
fn after_hosts(traces: &Traces, system: &mut System) {
    let mut all: SortedSet<&str> = SortedSet::new();
    for (_, endpoint) in traces.stats.endpoints(&traces.requests) {
        let operation = traces.spans.names.text(endpoint.operation);
        if operation.contains(':') && names::endpoint(operation) == "request" {
            all.insert(&traces.naming.services[&endpoint.service]);
        }
    }

    let text = "have spans that are named after a host and a port, as proxies do: all requests to one of them are \
                    one endpoint, `request`";
    system.note_list(&Vec::from_iter(all), text);
}

/// Notes what traces do not show about consumers.
fn messages(traces: &Traces, system: &mut System) {
    let (requests, stats, services) = (&traces.requests, &traces.stats, &traces.naming.services);
    for (queue, consumers) in requests.consumers.iter() {
        for id in consumers {
            let service = requests.service_of(*id);
            if stats.sends.contains(&(service, *queue)) {
                let text = "consumes its own messages: check that they do not loop forever";
                system.note(&services[&service], text);
            }
            let own = &stats.requests_of[*id as usize];
            let failed = own
                .iter()
                .filter(|at| requests.all[**at as usize].unsuccessful)
                .count();
            let all = own.len();
            if failed > 0 {
                let text = format!("fails {failed} of {all} deliveries");
                system.note(&services[&service], text);
            }
        }
    }
}

/// Consecutive calls without a failure are easily mistaken for retries.
fn loops(requests: &Requests, services: &SortedMap<Name, String>, system: &mut System) {
    let mut loops: SortedMap<(Name, Name), usize> = SortedMap::new();
    for request in &requests.all {
        let from = requests.service_of(request.endpoint);
        for alike in requests
            .calls(request)
            .chunk_by(|a, b| a.target == b.target && !a.failed)
        {
            if let (Target::Endpoint(id), 3..) = (alike[0].target, alike.len()) {
                let most = loops.entry((from, requests.service_of(id))).or_default();
                *most = alike.len().max(*most);
            }
        }
    }
    for ((from, to), times) in loops.iter() {
        let text = format!(
            "calls {} up to {times} times in a row without a failure: treated as a loop, not as retries",
            services[to]
        );
        system.note(&services[from], text);
    }
}
