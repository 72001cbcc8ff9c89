//! Where an owner of a system usually finds a value, for assumptions without `see`.

/// The place for the value at a path; `None` if there is no usual one.
pub(super) fn usual(path: &[String]) -> Option<&'static str> {
    let path: Vec<&str> = path.iter().map(String::as_str).collect();
    let has = |key: &str| path.iter().skip(2).any(|segment| *segment == key);
    Some(match path[..] {
        ["services", _, "workers"] => {
            "the server's processes × threads: gunicorn --workers and --threads, server.tomcat.threads.max"
        }
        ["services", _, "threading"] => {
            "the server's kind: a thread for each request blocks, an event loop does not"
        }
        ["services", _, "cores"] => "the CPU limit: resources.limits.cpu, or cpus in Compose",
        ["services", _, "cpu_share"] => "the service's CPU usage under a known load",
        ["services", _, "instances"] => "the number of replicas that run",
        ["services", _, "queue", "capacity"] => {
            "the server's backlog: gunicorn --backlog, server.tomcat.accept-count"
        }
        ["services", _, "balancer", ..] => "the settings of the load balancer in front of it",
        ["services", _, "pools", _, "size"] => {
            "the pool's settings: maximumPoolSize, pool_size + max_overflow"
        }
        ["services", _, "pools", _, "held_per"] => {
            "the transactions in the code, or the pool's usage metric"
        }
        ["services", _, "pools", _, "max_wait"] => {
            "the pool's settings: connectionTimeout, pool_timeout"
        }
        ["policies", ..] if has("retry") => "the retry settings of the caller, or of its proxy",
        ["policies", ..] if has("timeout") => "the timeout of the caller's client, or of its proxy",
        ["policies", ..] if has("bulkhead") => "the limit of connections of the caller's client",
        ["workloads", ..] if has("rate") => "the request rate at the load balancer",
        ["network", ..] if has("latency") => "half of a ping between two instances",
        _ => return None,
    })
}
