//! What the attributes of a span say about the operation and its other side, by OpenTelemetry's semantic
//! conventions (1.x, and the older names), OpenTracing's tags, and those of Istio's proxies.

use super::attributes::{Attributes, hashed};
use super::{Role, SpanKind};
use crate::naming::{self, Operation, path};
use crate::{Words, effects};
use model::EndpointKind;

/// The name of the operation. If a span is only named after its HTTP method, the route or else the path identifies it; so it
/// does where a server has one name for all requests, as is usual in Go.
pub(super) fn name(
    name: &str,
    kind: SpanKind,
    peer: &str,
    tags: &Attributes,
    paths: &mut path::Reader,
) -> Operation {
    // A servlet that takes all requests has the route `/*`.
    let first_of = |keys: &[&str]| {
        let mut values = keys.iter().filter_map(|key| tags.any(&[key]));
        values.find(|value| *value != "/*")
    };
    let route = first_of(&["http.route", "url.template"]);
    let path = first_of(&["http.path", "http.target", "url.path", "http.uri.client"]);
    let plain = name
        .strip_prefix("HTTP ")
        .unwrap_or(name)
        .trim_end_matches(" /*");
    let of_tag = tags.any(&METHOD);
    let of_name = plain.split(' ').next().filter(|word| is_method(word));
    let method = of_name.or(of_tag).map(naming::declared);
    // Rails names its spans well without a path: `OrdersController#show`.
    let is_general = is_method(plain)
        || kind == SpanKind::Server && of_tag.is_some() && !name.contains(['/', '#']);
    let with_method = |path: &str| match &method {
        Some(method) => format!("{method} {path}"),
        None => path.to_owned(),
    };

    let mut operation = match (route, path) {
        (Some(route), _) if !is_general && is_named_after(name, route) => Operation::declared(name),
        (Some(route), _) if is_general || name.contains('/') => {
            return Operation::declared(&with_method(&naming::declared(route)));
        }
        (None, Some(path)) if is_general => {
            let slash = if path.starts_with('/') || path.contains("://") {
                ""
            } else {
                "/"
            };
            return Operation::of_path(&with_method(&format!("{slash}{path}")), paths);
        }
        _ if tags.any(&RPC).is_some() => Operation::declared(name),
        _ if of_tag.is_none() && is_command(name, kind, peer, tags) => {
            let store = tags.any(&STORE).or(store_in(peer)).unwrap_or_default();
            // Only the quotes in its statement show that the name of a table has spaces.
            if naming::statement::summary(query(tags), store) == name {
                Operation::declared(name)
            } else {
                Operation::of_statement(name, store)
            }
        }
        _ => Operation::of_label(name, paths),
    };
    if let Some(method) = of_tag
        && operation.text.contains('/')
        && !operation.text.contains(' ')
    {
        operation.text = qualified(&operation.text, method);
    }
    operation
}

/// Whether the name of a span is its route, with or without words before it. Zipkin writes names in lower case.
fn is_named_after(name: &str, route: &str) -> bool {
    let last = name.rsplit(' ').next().unwrap_or(name);
    let [last, route] = [last, route].map(|path| path.trim_start_matches('/'));
    last.eq_ignore_ascii_case(route)
}

/// Whether the name of a span may be a statement or a command. Redis shares `GET` with HTTP, but its key is no path.
fn is_command(name: &str, kind: SpanKind, peer: &str, tags: &Attributes) -> bool {
    let is_call = kind == SpanKind::Client && !name.contains('/');
    is_store(name, tags) || is_call && (name.starts_with("GET ") || store_in(peer).is_some())
}

pub fn is_method(name: &str) -> bool {
    const METHODS: [&str; 8] = [
        "get", "post", "put", "delete", "patch", "head", "options", "http",
    ];
    METHODS
        .iter()
        .any(|method| name.eq_ignore_ascii_case(method))
}

/// The name of the other side: its service, or its host without the port.
pub(super) fn peer(remote: Option<&str>, role: Role, tags: &Attributes) -> String {
    const SERVICE: [&str; 3] = ["service.peer.name", "peer.service", "upstream_cluster.name"];
    const HOST: [&str; 5] = [
        "server.address",
        "net.peer.name",
        "http.host",
        "peer.hostname",
        "net.sock.peer.name",
    ];
    // Envoy's `outbound|9080||reviews.shop.svc.cluster.local`.
    let of_tag = || tags.any(&SERVICE)?.rsplit('|').next();
    let named = remote.filter(|name| !name.is_empty()).or_else(of_tag);
    if let Some(service) = named.filter(|name| !name.contains("://")) {
        return naming::declared(service);
    }
    let url = || (tags.any(&["url.full", "http.url"])).filter(|url| url.contains("://"));
    let address = named.or(tags.any(&HOST)).or_else(url);
    let address = naming::declared(address.unwrap_or_default());
    let host = host(&address);
    let is_address = host.bytes().all(|b| b.is_ascii_digit() || b == b'.');
    let is_local = host == "localhost" || host.starts_with(['/', '[']) || host.starts_with("127.");
    match tags.any(&STORE) {
        // A pool of Java does not know the host of its connections.
        Some(_) if role == Role::Connect && host.is_empty() => "".into(),
        Some(store) if is_local || host.is_empty() => naming::declared(store),
        Some(store) if is_address => qualified(&naming::declared(store), host),
        None if is_local || is_address => "".into(),
        _ => host.into(),
    }
}

/// The host of an address that has no login.
fn host(address: &str) -> &str {
    let mut parts = match address.split_once("://") {
        Some((_, rest)) => rest.split([':', '/']),
        None => address.split([':', ' ']),
    };
    parts.next().unwrap_or_default()
}

/// Between a name and what tells it from others of the same name.
pub const QUALIFIER: char = '\u{1}';

/// A name with its namespace, address or method, which is left out later if the name is enough.
pub(super) fn qualified(name: &str, qualifier: &str) -> String {
    format!("{name}{QUALIFIER}{}", naming::declared(qualifier))
}

/// What a span stands for, and the kind that it has for us.
pub(super) fn role(name: &str, kind: SpanKind, tags: &Attributes) -> (SpanKind, Role) {
    const PROBERS: [&str; 8] = [
        "kube-probe/",
        "ELB-HealthChecker",
        "GoogleHC",
        "Consul Health Check",
        "Envoy/HC",
        "Amazon-Route53-Health-Check",
        "Prometheus/",
        "Blackbox Exporter",
    ];
    let agent = tags.any(&["user_agent.original", "http.user_agent", "user_agent"]);
    if agent.is_some_and(|agent| PROBERS.iter().any(|prober| agent.starts_with(prober))) {
        return (kind, Role::Probe);
    }
    // Semantic conventions 1.44, "Messaging spans": some of these are of the kind `client`.
    match tags.any(&["messaging.operation.type", "messaging.operation"]) {
        Some("create") => return (kind, Role::Create),
        Some("send" | "publish") => return (SpanKind::Producer, Role::Plain),
        Some("receive" | "settle") if kind != SpanKind::Consumer => {
            return (SpanKind::Internal, Role::Receive);
        }
        _ => {}
    }
    // The parts of a call in Node.js and in Go's `otelhttptrace`, and the handler's reading of rows in `otelsql`.
    const PARTS: &str = "dns.lookup tcp.connect tls.connect ipc.connect http.getconn http.dns http.connect http.tls \
                         http.headers http.send http.receive sql.rows";
    if PARTS.split(' ').any(|part| part == name) && !kind.is_incoming() {
        return (SpanKind::Internal, Role::Plain);
    }
    // `connect` of SQLAlchemy, `pg-pool.connect`, `pool.acquire` of pgx, `HikariDataSource.getConnection`. Go's
    // `database/sql` resets each connection that it takes from its pool.
    let connects = match name.rsplit(['.', ' ']).next().unwrap_or_default() {
        "connect" | "acquire" | "reset_session" => is_store(name, tags),
        last => matches!(last, "getConnection" | "prisma:engine:connection"),
    };
    if connects && !kind.is_incoming() && tags.any(&QUERY).is_none() {
        (kind, Role::Connect)
    } else if matches!(name, "BEGIN" | "START TRANSACTION") && is_store(name, tags) {
        (kind, Role::StartOfTransaction)
    } else if matches!(name, "COMMIT" | "ROLLBACK") && is_store(name, tags) {
        (kind, Role::EndOfTransaction)
    } else {
        (kind, Role::Plain)
    }
}

/// A number for the words of an SQL statement, without its values and comments; 0 for anything else. It is in the attributes, or
/// else in `name`.
pub(super) fn statement(name: &str, tags: &Attributes) -> u16 {
    const VERBS: [&str; 7] = [
        "select", "insert", "update", "delete", "with", "call", "merge",
    ];
    let text = match query(tags) {
        // The name of the operation has the table, so only values are lost with the double quotes.
        "" => name.split('"').next().unwrap_or_default(),
        query => query,
    };
    let text = text.split("/*").next().unwrap_or_default();
    let outside_quotes = text.split('\'').step_by(2);
    let words =
        outside_quotes.flat_map(|part| part.split(|c: char| !c.is_alphanumeric() && c != '_'));
    let is_value = |word: &str| {
        word.contains(|c: char| c.is_ascii_digit())
            || ["true", "false", "null"]
                .iter()
                .any(|value| word.eq_ignore_ascii_case(value))
    };
    // Single letters are placeholders, such as `%s`, and lists of them have any length.
    let mut words = words
        .filter(|word| word.len() > 1 && !is_value(word))
        .peekable();
    if !words
        .peek()
        .is_some_and(|first| VERBS.iter().any(|verb| first.eq_ignore_ascii_case(verb)))
    {
        return 0;
    }
    let hash = words.fold(1, |hash, word| hashed(hash, word.as_bytes()));
    ((hash ^ hash >> 16) as u16).max(1)
}

/// The statement of a span from its first word on; empty if it has none.
fn query(tags: &Attributes) -> &str {
    let mut text = tags.any(&QUERY).unwrap_or_default().trim_start();
    // sqlc and Hibernate put a comment first.
    for (open, close) in [("--", "\n"), ("/*", "*/")] {
        while let Some((_, rest)) = text
            .strip_prefix(open)
            .and_then(|rest| rest.split_once(close))
        {
            text = rest.trim_start();
        }
    }
    text
}

/// What the operation does to data. The name of an RPC says nothing, and gRPC sends every call as a `POST`.
pub(super) fn effect(name: &str, tags: &Attributes) -> Option<EndpointKind> {
    if is_store(name, tags) {
        // MongoDB's statements are documents. By convention, the name of a span begins with the operation.
        let statement = Some(query(tags)).filter(|text| text.starts_with(char::is_alphabetic));
        let operation = tags.any(&["db.operation.name", "db.operation"]);
        effects::of_statement(statement.or(operation).unwrap_or(name))
    } else if tags.any(&RPC).is_some() {
        None
    } else {
        (tags.any(&METHOD)).map_or_else(|| effects::of_route(name), effects::of_method)
    }
}

const METHOD: [&str; 2] = ["http.request.method", "http.method"];

const RPC: [&str; 3] = ["rpc.system.name", "rpc.system", "grpc.path"];

const STORE: [&str; 3] = ["db.system.name", "db.system", "db.type"];

const QUERY: [&str; 5] = [
    "db.query.text",
    "db.statement",
    "sql.query",
    "sql",
    "cassandra.query",
];

/// Whether a span of `otelsql` comes after the wait for a connection, which has no span there.
pub(super) fn ends_a_wait(name: &str) -> bool {
    matches!(name, "sql.conn.reset_session" | "sql.connector.connect")
}

/// Go's `otelsql` says which database it calls only if the application tells it. Reading rows is no further call.
pub(super) fn is_store(name: &str, tags: &Attributes) -> bool {
    const OTELSQL: [&str; 3] = ["sql.conn", "sql.stmt.", "sql.tx."];
    tags.any(&STORE).or(tags.any(&QUERY)).is_some() && name != "sql.rows"
        || OTELSQL.iter().any(|start| name.starts_with(start))
}

/// The queue or topic of a message.
pub(super) fn queue(tags: &Attributes) -> String {
    // A name has the values that its template leaves open. With RabbitMQ's default exchange, only the routing key names the queue.
    const QUEUE: [&str; 9] = [
        "messaging.destination.template",
        "messaging.destination.name",
        "messaging.destination",
        "messaging.rabbitmq.destination.routing_key",
        "messaging.rabbitmq.routing_key",
        "message_bus.destination",
        "kafka.topic",
        "rabbit.queue",
        "bullmq.queue.name",
    ];
    naming::declared(tags.any(&QUEUE).unwrap_or_default())
}

/// Whether a span is that of a failure. `is_marked` is what its own status says.
pub(super) fn failed(tags: &Attributes, is_marked: bool) -> bool {
    const OF_RPC: [&str; 4] = [
        "rpc.status_code",
        "rpc.response.status_code",
        "rpc.grpc.status_code",
        "grpc.status_code",
    ];
    let is_error =
        |(key, value): &(&str, String)| matches!(*key, "error" | "error.type") && value != "false";
    let is_marked = is_marked
        || tags.known.iter().any(is_error)
        || tags.any(&["otel.status_code"]) == Some("ERROR")
        || tags.any(&["outcome"]) == Some("SERVER_ERROR");
    crate::status::is_failure(status(tags), tags.any(&OF_RPC), is_marked)
}

/// The status of HTTP. Proxies write 0 if there was none.
pub(super) fn status(tags: &Attributes) -> Option<u32> {
    let status = tags.any(&["http.response.status_code", "http.status_code"])?;
    status.parse().ok().filter(|status| *status > 0)
}

/// The data store or broker in an operation's name, for spans without other information about it: `redis` in
/// `social_graph_redis_get_client`.
pub fn store_in(name: &str) -> Option<&'static str> {
    const STORES: Words = Words(
        "redis mongo memcached mysql mariadb postgres cassandra dynamodb elasticsearch opensearch etcd consul zookeeper",
    );
    let mut words = name.split(|c: char| !c.is_ascii_alphanumeric());
    words.find_map(|word| match &*word.to_ascii_lowercase() {
        "mongodb" => Some("mongo"),
        "memcache" => Some("memcached"),
        "postgresql" => Some("postgres"),
        word => STORES.iter().find(|store| *store == word),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tags(all: &[(&'static str, &str)]) -> Attributes {
        let all = all.iter().map(|(key, value)| (*key, value.to_string()));
        Attributes {
            known: all.collect(),
            subject: 0,
        }
    }

    #[test]
    fn a_server_with_one_name_for_all_requests_has_its_routes() {
        let of = |span: &str, more: (&'static str, &str)| {
            let tags = tags(&[
                more,
                ("http.request.method", "GET"),
                ("url.path", "/items/7"),
            ]);
            name(
                span,
                SpanKind::Server,
                "",
                &tags,
                &mut path::Reader::default(),
            )
            .text
        };
        assert_eq!(of("api", ("http.route", "/items/{id}")), "GET /items/{id}");
        assert_eq!(of("HTTP GET", ("http.route", "")), "GET /items/~0");
        assert_eq!(of("GET /*", ("http.route", "/*")), "GET /items/~0");
        assert_eq!(
            of("ItemsController#show", ("http.route", "")),
            "ItemsController#show"
        );
    }

    #[test]
    fn a_url_names_the_other_side_but_never_a_password() {
        let of = |url: &str| peer(None, Role::Plain, &tags(&[("url.full", url)]));
        assert_eq!(of("https://pay.example.com:8443/v1?a=b"), "pay.example.com");
        assert_eq!(of("https://user:secret@pay/v1"), "pay");
        assert_eq!(of("https://user:se/cret@pay/v1"), "pay");
        assert_eq!(of("https://user:s@e/cret@pay/v1"), "pay");
        assert_eq!(of("https://user:s@e?cret@pay/v1"), "");
    }

    #[test]
    fn statements_differ_by_their_words_and_not_by_their_values() {
        let of = |text: &str| statement("", &tags(&[("db.statement", text)]));
        let one = of("SELECT name FROM items WHERE id IN (%s) AND tag = 'new'");
        assert_eq!(
            one,
            of("SELECT name FROM items WHERE id IN (4, 17) AND tag = 'old' /* route='x' */")
        );
        assert_ne!(
            one,
            of("SELECT name FROM users WHERE id IN (%s) AND tag = 'new'")
        );
        assert_eq!(
            of("-- name: Items :many\nSELECT id FROM items"),
            of("SELECT id FROM items")
        );
        assert_ne!(of("/* load */ SELECT id FROM items"), 0);
        assert_eq!(of("GET user:anna"), 0);
    }

    #[test]
    fn the_other_side_is_named_by_service_store_or_host() {
        assert_eq!(
            peer(Some("blt"), Role::Plain, &tags(&[("peer.service", "x")])),
            "blt"
        );
        let istio = tags(&[(
            "upstream_cluster.name",
            "outbound|9080||reviews.shop.svc.cluster.local",
        )]);
        assert_eq!(
            peer(None, Role::Plain, &istio),
            "reviews.shop.svc.cluster.local"
        );
        assert_eq!(
            peer(
                None,
                Role::Plain,
                &tags(&[("db.system", "redis"), ("net.peer.name", "cache-7")])
            ),
            "cache-7"
        );
        assert_eq!(
            peer(
                None,
                Role::Plain,
                &tags(&[("db.system", "postgresql"), ("server.address", "ledger-db")])
            ),
            "ledger-db"
        );
        assert_eq!(
            peer(None, Role::Plain, &tags(&[("net.peer.name", "10.1.2.3")])),
            ""
        );
        assert_eq!(store_in("social_graph_redis_get_client"), Some("redis"));
        assert_eq!(store_in("predistribute"), None);
    }
}
