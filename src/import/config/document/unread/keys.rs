//! What the name of a key says about a setting that no reader knows.

use super::harmless;
use system::notation::Words;
use system::notation::units::letters;

/// Parts of the names of timeouts, retries, circuit breakers and limits.
const FAILURE_HANDLING: Words = Words(
    "timeout deadline retry retries maxtries attempt backoff breaker breakduration bulkhead limit throttl hedg fallback \
     failover failfast failure maxfails outlier ejection resilien polly hystrix qos fixeddelay abort deadletter redeliver \
     requeue pool concurren maxconn maxopen maxactive maxwait maxclients maxrequests maxparallel maxpending maxqueue maxpoll \
     queuesize queuecapacity inflight backlog prefetch threads workers nextupstream shutdown ackwait ackpending \
     maxdeliver burst qps",
);

/// Names that contain one of those by chance, or are about logs, builds and the storage of data.
const LOOKALIKES: Words = Words(
    "delimit historylimit nodepool agentpool userpool spool poolname bufferpool scrapetimeout progressdeadline workerservice \
     rlimitnofile checkpointtimeout",
);

pub(crate) fn is_failure_handling(key: &str) -> bool {
    let key = letters(key);
    FAILURE_HANDLING.occur_in(&key) && !LOOKALIKES.occur_in(&key)
}

/// Whether a key is that of a container's probe or resources.
pub(crate) fn is_of_container(key: &str) -> bool {
    Words("livenessProbe readinessProbe startupProbe healthcheck limits mem_limit ulimits").has(key)
}

/// Whether a single value with this key is a credential, a description or a name, in any format.
pub(super) fn is_descriptive(key: &str) -> bool {
    Words(harmless::ENDINGS).end(&letters(key))
}

/// The keys about failure handling in a text of any format, even a broken one, each with its line.
pub(crate) fn failure_handling_in(text: &str, first_line: usize) -> Vec<(String, usize)> {
    let mut found = Vec::new();
    // The keys within a probe or a health check look like those of a call.
    let mut skipped_below = None;
    for (number, line) in (first_line..).zip(text.lines()) {
        let indent = line.len() - line.trim_start().len();
        if skipped_below.is_some_and(|outer| indent > outer) {
            continue;
        }
        let section = leading_key(line).filter(|key| is_of_container(key) && *key != "limits");
        skipped_below = section.map(|_| indent);
        if let Some(key) = section {
            found.push((key.to_owned(), number));
        } else if !Words("# // ;").begin(line.trim_start()) {
            let keys = line
                .split([',', '{', '[', '?', '&', ';'])
                .filter_map(leading_key);
            let keys = keys.filter(|key| is_failure_handling(key) && !is_descriptive(key));
            found.extend(keys.map(|key| (shown(key).to_owned(), number)));
        }
    }
    found
}

/// The key of `key: value`, `key=value` or `key 5`, or the variable in `name: KEY`.
fn leading_key(text: &str) -> Option<&str> {
    let text = text.trim_start_matches([' ', '\t', '-', '"', '\'']);
    let (key, rest) =
        text.split_at(text.find(|c: char| !c.is_ascii_alphanumeric() && !"_-./".contains(c))?);
    let rest = rest.trim_start_matches([' ', '\t', '"', '\'']);
    if key == "name" {
        let name = rest.trim_matches([':', ' ', '"', '\'']);
        return name.contains('_').then_some(name);
    }
    rest.starts_with(|c: char| matches!(c, ':' | '=' | '0'..='9'))
        .then_some(key)
}

/// A key, if it looks like the name of a setting: a token or a line of a certificate may stand where a key should.
pub(super) fn shown(key: &str) -> &str {
    let is_plain = |c: char| c.is_alphanumeric() || " _-./@".contains(c);
    let digits = key.bytes().filter(u8::is_ascii_digit).count();
    let is_short = key.split('.').all(|part| part.len() <= 60);
    if is_short && digits <= 3 && key.chars().all(is_plain) {
        key
    } else {
        "…"
    }
}
