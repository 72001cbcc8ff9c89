//! Tests of `media::units::column`.

use media::units::column::*;
use study::Unit;
use study::record::Estimate;

fn column(rows: [[f64; 3]; 2]) -> [String; 2] {
    let rows = rows
        .map(|row| row.map(Some))
        .map(|[mean, low, high]| Estimate { mean, low, high });
    let format = ColumnFormat::of(Unit::Milliseconds, rows.map(|row| (row, None)));
    rows.map(|row| format.estimate(row, None))
}

#[test]
fn a_column_has_one_unit_and_one_form_of_interval() {
    assert_eq!(
        column([[990.0, 970.0, 1010.0], [1030.0, 990.0, 1070.0]]),
        ["0.990 ± 0.020 s", "1.03 ± 0.04 s"]
    );
    assert_eq!(
        column([[493.0, 369.0, 1173.0], [184.4, 184.2, 184.6]]),
        ["493 ms (369 to 1,170)", "184.4 ms (184.2 to 184.6)"]
    );
}
