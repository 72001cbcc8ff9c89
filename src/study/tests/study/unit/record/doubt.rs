//! Tests of `record::doubt`.

use record::doubt::*;

#[test]
fn each_kind_is_read_back_from_its_sentence() {
    for doubt in [
        Doubt::Unsettled("one run cannot tell; try `--replications 5`".into()),
        Doubt::DependsOn(vec!["services.db.workers".into(), "network.delay".into()]),
        Doubt::Implied { allowed_by: None },
        Doubt::Implied {
            allowed_by: Some("slo.orders.wrong".into()),
        },
        Doubt::DefaultLimit {
            metric: "users.degraded".into(),
            key: "slo.degraded".into(),
        },
    ] {
        let json = serde_json::to_value(&doubt).unwrap();
        assert_eq!(json, doubt.to_string());
        assert_eq!(serde_json::from_value::<Doubt>(json).unwrap(), doubt);
    }
}
