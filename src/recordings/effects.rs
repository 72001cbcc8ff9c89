//! Whether a request reads or writes, by its HTTP method or its statement.

use super::Words;
use model::EndpointKind::{self, IdempotentWrite, Read, Write};

const SQL_WRITES: Words = Words("insert update delete merge upsert");
/// The commands of Redis, Memcached and MongoDB. Where the effect depends on options, as with MongoDB's `aggregate` or
/// a script, a command is in no list.
const READ_COMMANDS: Words = Words(
    "get gets mget hget hmget hgetall hkeys hvals hlen hexists exists ttl pttl scan strlen llen lrange lindex scard \
     sismember smembers zcard zcount zrange zrevrange zrangebyscore zrevrangebyscore zrank zscore xlen xrange \
     find findone count distinct getmore",
);
const IDEMPOTENT_COMMANDS: Words =
    Words("set setex psetex mset hset hmset hdel del unlink sadd srem zrem expire pexpire touch");
const WRITE_COMMANDS: Words = Words(
    "incr incrby incrbyfloat decr decrby hincrby zincrby append setnx getdel lpush rpush lpop rpop blpop brpop lmove \
     spop xadd publish replace findandmodify",
);

/// The kind of an endpoint that gets both requests. One of an unknown kind may be a write.
pub fn of_both(one: Option<EndpointKind>, other: Option<EndpointKind>) -> Option<EndpointKind> {
    let both_known = one.is_some() && other.is_some();
    one.max(other).filter(|kind| both_known || *kind == Write)
}

/// By RFC 9110, section 9.2: safe methods read, and the other idempotent ones may be repeated.
pub fn of_method(method: &str) -> Option<EndpointKind> {
    match method {
        "GET" | "HEAD" | "OPTIONS" | "TRACE" => Some(Read),
        "PUT" | "DELETE" => Some(IdempotentWrite),
        "POST" | "PATCH" => Some(Write),
        // Go's client library for Prometheus and Zipkin use lower case. `Get` would be a method of gRPC.
        "get" | "head" | "options" | "put" | "delete" | "post" | "patch" => {
            of_method(&method.to_ascii_uppercase())
        }
        _ => None,
    }
}

/// Of a method with a path, such as `GET /items/{id}`.
pub fn of_route(route: &str) -> Option<EndpointKind> {
    let route = route.strip_prefix("HTTP ").unwrap_or(route);
    of_method(route.split_once(" /")?.0)
}

/// Of an SQL statement, or of the commands of another store, one in each line.
pub fn of_statement(statement: &str) -> Option<EndpointKind> {
    let outside_quotes = String::from_iter(statement.split('\'').step_by(2)).to_ascii_lowercase();
    let words = outside_quotes.split(|c: char| !c.is_alphanumeric() && c != '_');
    let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
    if !matches!(*words.first()?, "select" | "with") {
        let commands = outside_quotes
            .lines()
            .filter_map(|line| line.split_whitespace().next());
        return commands.map(of_command).reduce(of_both)?;
    }
    let locks = |pair: &[&str]| matches!(pair, ["for" | "key", "update" | "share"]);
    let writes = |pair: &[&str]| {
        !locks(pair) && (SQL_WRITES.has(pair[1]) || matches!(pair[1], "into" | "nextval"))
    };
    if words.windows(2).any(writes) {
        Some(Write)
    } else if words.windows(2).any(locks) {
        // It may be repeated, but no cache or replica can take the lock.
        Some(IdempotentWrite)
    } else {
        // `SELECT place_order(17)` may do anything.
        let calls_function = outside_quotes.contains('(') && !words.contains(&"from");
        (!calls_function).then_some(Read)
    }
}

pub(crate) fn of_command(command: &str) -> Option<EndpointKind> {
    let lists = [
        (READ_COMMANDS, Read),
        (IDEMPOTENT_COMMANDS, IdempotentWrite),
        (WRITE_COMMANDS, Write),
        (SQL_WRITES, Write),
    ];
    let found = lists.into_iter().find(|(list, _)| list.has(command));
    found.map(|(_, kind)| kind)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_statement_is_as_harmful_as_its_worst_part() {
        let cases = [
            ("SELECT", Some(Read)),
            ("select note FROM log WHERE verb = 'delete'", Some(Read)),
            ("SELECT count(*)\nFROM items", Some(Read)),
            ("SELECT n FROM stock FOR UPDATE", Some(IdempotentWrite)),
            ("SELECT nextval('ids')", Some(Write)),
            ("SELECT place_order(17)", None),
            ("WITH o AS (INSERT INTO orders) SELECT 1", Some(Write)),
            ("UPDATE stock\nSET n = n - 1\nWHERE id = 4", Some(Write)),
            ("CALL restock()", None),
            ("HGETALL cart:7", Some(Read)),
            ("GET a\nSETEX a 60 ?", Some(IdempotentWrite)),
            ("GET a\nEVALSHA ?", None),
            ("EVALSHA ?\nINCR a", Some(Write)),
            ("", None),
        ];
        for (statement, kind) in cases {
            assert_eq!(of_statement(statement), kind, "{statement}");
        }
    }
}
