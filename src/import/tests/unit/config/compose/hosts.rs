//! Tests of `config::compose::hosts`.

use config::compose::hosts::*;

#[test]
fn ports_are_a_programs_own_or_those_of_others() {
    let own = [
        "PORT",
        "RINHA_PORT",
        "--port",
        "-Dserver.port",
        "SERVER_NAME",
        "LISTEN_ADDRESS",
    ];
    assert!(own.iter().all(|key| is_own_port(key)));
    let others = ["DB_PORT", "POSTGRES_PORT", "WORKERS", "API_URL"];
    assert!(!others.iter().any(|key| is_own_port(key)));
}
