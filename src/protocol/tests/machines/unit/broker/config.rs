//! Tests of `broker::config`.

use clock::Duration;
use stormglass_protocol::broker::config::*;

#[test]
fn delays_grow_to_the_most() {
    let ms = Duration::from_millis;
    let backoff = Backoff {
        initial: ms(100),
        factor: 2.0,
        max: ms(500),
    };
    let delays: Vec<_> = [1, 2, 3, 4, 5, u32::MAX].map(|n| backoff.after(n)).into();
    assert_eq!(
        delays,
        [ms(100), ms(200), ms(400), ms(500), ms(500), ms(500)]
    );
    let none = Config::default().backoff;
    assert_eq!(none.after(7), Duration::ZERO);
}

#[test]
fn what_is_out_of_range_is_refused() {
    let with = |change: fn(&mut Config)| {
        let mut config = Config::default();
        change(&mut config);
        config.check()
    };
    assert_eq!(with(|_| ()), Ok(()));
    assert_eq!(with(|c| c.groups = 0), Err(ConfigError::Nothing("groups")));
    let deliveries = with(|c| c.max_deliveries = Some(0));
    assert_eq!(deliveries, Err(ConfigError::Nothing("max_deliveries")));
    assert_eq!(with(|c| c.backoff.factor = 0.5), Err(ConfigError::Factor));
    assert_eq!(
        with(|c| c.backoff.factor = f64::NAN),
        Err(ConfigError::Factor)
    );
}
