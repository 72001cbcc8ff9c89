//! Tests of `measure::key`.

use measure::figures::kinds_of_metrics;
use measure::key::*;

#[test]
fn each_figure_is_a_row_and_each_kind_a_table() {
    for (name, figure) in Figure::declared() {
        let mut rows = Kind::ALL
            .iter()
            .filter_map(|kind| kind.key("", figure).row());
        assert!(
            rows.any(|row| row.is_metric() && row.name == name),
            "{name}"
        );
    }
    assert_eq!(Kind::ALL.len(), kinds_of_metrics().len());
    for kind in Kind::ALL {
        let table = kind.table().key.replace('_', "");
        assert!(
            table.starts_with(&format!("{kind:?}").to_lowercase()),
            "{kind:?}"
        );
    }
}

#[test]
fn every_name_and_path_gives_its_key_even_if_a_component_is_named_like_a_kind_or_a_figure() {
    for kind in Kind::ALL {
        let components: &[&str] = match kind {
            Kind::Orders | Kind::Cascade => &[""],
            Kind::Call => &["users->web.get", "web->db.bulkhead"],
            Kind::Pool | Kind::Transaction | Kind::QueueWorkload | Kind::Deployment => {
                &["web.db", "web.wait"]
            }
            _ => &[
                "web",
                "orders",
                "queues",
                "cascade",
                "workloads",
                "latency",
                "busiest_instance",
            ],
        };
        let rows = kind.table().rows.iter().filter(|row| row.is_metric());
        for (row, component) in itertools::iproduct!(rows, components) {
            let key = kind.key(component, Figure::of_row(row));
            let path = [kind.table().key, component, &row.key]
                .join(".")
                .replace("..", ".");
            assert_eq!(key.to_string(), kind.table().metric(component, row));
            assert_eq!(MetricKey::parse(&key.to_string()), Some(key));
            assert_eq!(MetricKey::parse(&path), Some(key));
        }
    }
    for text in [
        "",
        ".",
        "users",
        "users.latency",
        "users.p99",
        "services.web.issued",
        "é.é",
    ] {
        assert_eq!(MetricKey::parse(text), None, "{text}");
    }
}
