//! What the language of a service and the libraries that recorded its spans say about its threads and pools. The names
//! are those of OpenTelemetry's instrumentation.

use super::requests::Requests;
use recordings::spans::{Name, SpanKind, Spans};
use system::{Holding, Origin, Pool, Runtime, Sourced};

/// Words in the names of libraries that record requests: servers in which a handler keeps its thread while it waits,
/// and event loops.
const BLOCKING: &str = "flask django wsgi falcon pyramid tomcat jetty undertow servlet webmvc rack";
const EVENT_LOOPS: &str = "fastapi starlette asgi aiohttp tornado webflux netty vertx";

/// Clients that block their thread. A server with an event loop runs the handlers that use them in a pool of threads.
const BLOCKING_CLIENTS: &str = "jdbc psycopg2 pymysql mysqlclient requests urllib urllib3";
/// The size of that pool in Starlette, and so in FastAPI: AnyIO's limit.
const STARLETTE_THREADS: u32 = 40;

/// Clients of databases that have a pool without a span for the wait, and the usual size of that pool: the default of
/// HikariCP, of r2dbc-pool, of asyncpg and of ADO.NET. Go's `database/sql` has no limit unless the code sets one.
const POOLS: [(&str, u32); 2] = [
    ("jdbc r2dbc asyncpg", 10),
    (
        "npgsql sqlclient mysqlconnector entityframeworkcore otelsql",
        100,
    ),
];

/// Adds what the spans of a service show to what its files state.
pub(super) fn add_software(
    service: Name,
    requests: &Requests,
    spans: &Spans,
    runtime: &mut Runtime,
) {
    // The first of some words that is in the name of a library.
    let library = |kind: SpanKind, known: &'static str| {
        let scopes = requests.scopes.range((service, kind, Name::NONE)..);
        let own = scopes.take_while(|(other, side, _)| (*other, *side) == (service, kind));
        let mut words = own.flat_map(|(.., scope)| {
            spans
                .names
                .text(*scope)
                .split(|c: char| !c.is_ascii_alphanumeric())
        });
        words.find_map(|word| {
            known
                .split(' ')
                .find(|name| word.eq_ignore_ascii_case(name))
        })
    };
    let shown = |value, name: &str| {
        Sourced::new(
            value,
            Origin::Default(format!("{name}, which the spans name")),
        )
    };
    let language = spans
        .languages
        .get(&service)
        .map(|language| spans.names.text(*language));
    runtime.add_language(language.unwrap_or_default(), "spans");
    let event_loop = library(SpanKind::Server, EVENT_LOOPS);
    let blocks = library(SpanKind::Server, BLOCKING)
        .map(|name| shown(true, name))
        .or_else(|| event_loop.map(|name| shown(false, name)));
    runtime.blocks = runtime.blocks.take().or(blocks);
    if let Some(server) = event_loop.filter(|_| !runtime.has_threads())
        && let Some(client) = library(SpanKind::Client, BLOCKING_CLIENTS)
    {
        let why = Origin::Assumed(format!(
            "{client} blocks, so {server} runs its handlers in threads"
        ));
        runtime.blocks = Some(Sourced::new(true, why.clone()));
        if matches!(server, "fastapi" | "starlette") {
            runtime.threads = Some(Sourced::new(STARLETTE_THREADS, why));
            runtime.see = Some("AnyIO's thread limiter; 1 for handlers with `async def`");
        }
    }
    runtime.workers_as_threads();
    if library(SpanKind::Client, "jdbc").is_some() {
        runtime.holding = runtime.holding.max(Holding::Transaction);
    }
    let mut pools = POOLS.iter();
    if runtime.pools.iter().all(|pool| pool.size.is_none())
        && let Some((name, size)) =
            pools.find_map(|(names, size)| Some((library(SpanKind::Client, names)?, *size)))
    {
        let size = Sourced::assumed(size, &format!("usual with {name}"));
        runtime.pools.push(Pool::new(None, Some(size)));
    }
}

/// Whether Apache HttpClient 5 has recorded calls of a service.
pub(super) fn uses_apache(service: Name, requests: &Requests, spans: &Spans) -> bool {
    let mut own = requests
        .scopes
        .iter()
        .filter(|(own, kind, _)| (*own, *kind) == (service, SpanKind::Client));
    own.any(|(.., scope)| spans.names.text(*scope).contains("apache-httpclient-5"))
}
