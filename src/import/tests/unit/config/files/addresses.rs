//! Tests of `config::files::addresses`.

use config::files::addresses::*;

#[test]
fn ports_of_connection_strings_are_behind_their_hosts() {
    let joined = with_port("Server=db;Port=5433;Database=x");
    assert_eq!(joined, "Server=db:5433;Port=5433;Database=x");
    assert_eq!(
        with_port("host=0.0.0.0 port=6432"),
        "host=0.0.0.0:6432 port=6432"
    );
    for other in ["Server=db", "http://db:80", "Server=db:1;Port=2"] {
        assert_eq!(with_port(other), other);
    }
}

#[test]
fn settings_name_hosts_in_many_ways() {
    assert_eq!(
        addresses("http://user:pw@identity:8081/login?x=1"),
        [("identity:8081", true)]
    );
    let postgres = addresses("Host=db:5432;Database=rinha;Max Auto Prepare=10");
    assert!(postgres.contains(&("db:5432", true)), "{postgres:?}");
    assert_eq!(addresses("a:1,b:2"), [("a:1", false), ("b:2", false)]);
    assert_eq!(addresses("{not} an&address"), []);
}
