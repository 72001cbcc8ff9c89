//! Tests of `search::sweep::engine`.

use model::Until;
use record::MetricRecord;
use record::Withheld;
use search::sweep::engine::*;

#[test]
fn an_interval_is_compared_with_a_width_or_a_share_of_the_mean() {
    let of = |observed: MetricRecord, relative| {
        let until = Until {
            metric: String::new(),
            half_width: 0.25,
            relative,
        };
        half_width(&observed, &until).map(|half| (half.now, half.wanted))
    };
    let mut observed = MetricRecord::default();
    assert_eq!(of(observed, false), None, "nothing was measured");
    (observed.low, observed.mean, observed.high) = (Some(5.0), Some(8.0), Some(11.0));
    assert_eq!(of(observed, false), Some((3.0, 0.25)));
    assert_eq!(of(observed, true), Some((3.0, 2.0)));
    observed.withheld = Some(Withheld::FewRequests);
    assert_eq!(of(observed, false), Some((f64::INFINITY, 0.25)));
}
