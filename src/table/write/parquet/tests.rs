//! Files are read back by the crate `parquet`, an implementation of the Apache project.

use super::*;
use parquet::basic::{LogicalType, Repetition, Type};
use parquet::file::reader::{FileReader, SerializedFileReader};
use parquet::record::Field;

type File = SerializedFileReader<bytes::Bytes>;

fn read(columns: &[Column<'_>], rows_per_group: usize) -> File {
    let about = [("about", "this".to_owned()), ("empty", String::new())];
    let bytes = write(columns, &about, rows_per_group).unwrap();
    SerializedFileReader::new(bytes::Bytes::from(bytes)).unwrap()
}

/// The values of each column, from all row groups.
fn values(file: &File) -> Vec<(String, Vec<Field>)> {
    let names = file
        .metadata()
        .file_metadata()
        .schema_descr()
        .columns()
        .iter();
    let mut columns: Vec<_> = names.map(|c| (c.name().to_owned(), Vec::new())).collect();
    for row in file.get_row_iter(None).unwrap() {
        for ((known, values), (name, value)) in
            columns.iter_mut().zip(row.unwrap().get_column_iter())
        {
            assert_eq!(known, name);
            values.push(value.clone());
        }
    }
    columns
}

#[test]
fn what_was_written_is_read_back_with_its_types() {
    let columns = [
        Column::new("n", Cells::Integer(vec![i64::MIN, i64::MAX])),
        Column::new("x", Cells::Number(vec![None, Some(0.1)])),
        Column::new("word", Cells::Text(vec!["é", ""])),
        Column::new(
            "a.rate",
            Cells::Typed(
                vec!["30/min", "1/s"],
                Values::Number(vec![Some(0.5), Some(f64::INFINITY)]),
            ),
        ),
        Column::new("is", Cells::boolean(vec![true, false])),
        Column::new(
            "size",
            Cells::Typed(vec!["1k", "2"], Values::Integer(vec![1000, 2])),
        ),
    ];
    let file = read(&columns, 100);
    let about = file.metadata().file_metadata();
    let pairs = about.key_value_metadata().unwrap().iter();
    let pairs: Vec<_> = pairs.map(|p| (&*p.key, p.value.as_deref())).collect();
    assert_eq!(pairs, [("about", Some("this")), ("empty", Some(""))]);
    assert_eq!(about.created_by(), Some(PROGRAM));
    let types = about.schema_descr().columns().iter().map(|column| {
        let optional = column.self_type().get_basic_info().repetition() == Repetition::OPTIONAL;
        (column.physical_type(), column.logical_type_ref(), optional)
    });
    assert_eq!(
        types.collect::<Vec<_>>(),
        [
            (Type::INT64, None, false),
            (Type::DOUBLE, None, true),
            (Type::BYTE_ARRAY, Some(&LogicalType::String), false),
            (Type::DOUBLE, None, true),
            (Type::BOOLEAN, None, false),
            (Type::INT64, None, false),
        ]
    );
    let text = |text: &str| Field::Str(text.to_owned());
    let expected = [
        ("n", [Field::Long(i64::MIN), Field::Long(i64::MAX)]),
        ("x", [Field::Null, Field::Double(0.1)]),
        ("word", [text("é"), text("")]),
        ("a.rate", [Field::Double(0.5), Field::Double(f64::INFINITY)]),
        ("is", [Field::Bool(true), Field::Bool(false)]),
        ("size", [Field::Long(1000), Field::Long(2)]),
    ];
    let expected = expected.map(|(name, values)| (name.to_owned(), values.to_vec()));
    assert_eq!(values(&file), expected);
}

/// Long runs and changing values, absent ones too, in several row groups of which the last is shorter;
/// 300 texts need more than a byte each.
#[test]
fn long_tables_are_read_back() {
    let rows = 2500;
    let texts: Vec<String> = (0..300).map(|n| format!("text {n}")).collect();
    let text = |row: usize| &*texts[if row % 500 < 200 { 7 } else { row * row % 300 }];
    let number = |row: usize| (row % 700 > 90 && row % 7 != 3).then_some(row as f64 / 8.0);
    let columns = [
        Column::new("text", Cells::Text((0..rows).map(text).collect())),
        Column::new("number", Cells::Number((0..rows).map(number).collect())),
        Column::new("nothing", Cells::Number(vec![None; rows])),
        Column::new(
            "third",
            Cells::boolean((0..rows).map(|row| row % 3 == 0).collect()),
        ),
        Column::new("row", Cells::Integer((0..rows as i64).collect())),
    ];
    let file = read(&columns, 1000);
    let groups = file.metadata().row_groups();
    let lengths: Vec<_> = groups.iter().map(|group| group.num_rows()).collect();
    assert_eq!(lengths, [1000, 1000, 500]);
    let nulls = |group: usize| {
        groups[group]
            .column(2)
            .statistics()
            .unwrap()
            .null_count_opt()
    };
    assert_eq!([0, 1, 2].map(nulls), [Some(1000), Some(1000), Some(500)]);
    let read = values(&file);
    for row in 0..rows {
        let number = number(row).map_or(Field::Null, Field::Double);
        let expected = [
            Field::Str(text(row).to_owned()),
            number,
            Field::Null,
            Field::Bool(row % 3 == 0),
            Field::Long(row as i64),
        ];
        for ((name, values), expected) in read.iter().zip(expected) {
            assert_eq!(values[row], expected, "{name}, row {row}");
        }
    }
}

#[test]
fn a_table_without_rows_or_columns_is_one() {
    let file = read(&[Column::new("n", Cells::Text(Vec::new()))], 100);
    assert_eq!(values(&file), [("n".to_owned(), Vec::new())]);
    let file = read(&[], 100);
    assert_eq!(values(&file), []);
    assert_eq!(file.metadata().file_metadata().num_rows(), 0);
}
