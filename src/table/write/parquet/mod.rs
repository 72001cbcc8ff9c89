//! A table as Parquet, which DuckDB, pandas and Polars read with its types.
//!
//! Written after the [specification](https://github.com/apache/parquet-format), because the crate `parquet` takes
//! longer to build than all reports. Each column of a row group is one page of values; texts have a
//! dictionary before it. The footer says where everything is. The file contains neither a time nor a machine's
//! name, so that the same table gives the same bytes.

mod encoding;
mod thrift;

use super::{Cells, Column, Values};
use encoding::{hybrid, packed};
use std::collections::BTreeMap;
use std::ops::Range;
use thrift::{Struct, Value};

const MAGIC: &[u8] = b"PAR1";
const PROGRAM: &str = concat!("stormglass version ", env!("CARGO_PKG_VERSION"));
const ROWS_PER_GROUP: usize = 1 << 20;

// Numbers that the specification gives to names.
const PLAIN: i32 = 0;
const RLE: i32 = 3;
const RLE_DICTIONARY: i32 = 8;
const SNAPPY: i32 = 1;
const DATA_PAGE: i32 = 0;
const DICTIONARY_PAGE: i32 = 2;

/// The table as a Parquet file, with `about` as metadata.
pub fn to_parquet(columns: &[Column<'_>], about: &[(&str, String)]) -> std::io::Result<Vec<u8>> {
    Ok(write(columns, about, ROWS_PER_GROUP)?)
}

fn write(
    columns: &[Column<'_>],
    about: &[(&str, String)],
    rows_per_group: usize,
) -> Result<Vec<u8>, snap::Error> {
    let rows = columns.first().map_or(0, |column| column.cells.len());
    let mut file = MAGIC.to_vec();
    let mut groups = Vec::new();
    for start in (0..rows).step_by(rows_per_group) {
        let part = start..rows.min(start + rows_per_group);
        let mut chunks = Vec::new();
        let mut size = 0;
        for column in columns {
            let pages = Pages::write(&mut file, &column.cells, part.clone())?;
            size += pages.size;
            chunks.push(pages.describe(column, part.len()));
        }
        let group = Struct::default().with(1, chunks).with(2, size);
        groups.push(group.with(3, part.len() as i64));
    }
    let root = Struct::default().with(4, "table");
    let mut schema = vec![root.with(5, columns.len() as i32)];
    schema.extend(columns.iter().map(element));
    let pair = |(key, value): &(&str, String)| Struct::default().with(1, *key).with(2, &**value);
    let footer = Struct::default()
        .with(1, 1) // version
        .with(2, schema)
        .with(3, rows as i64)
        .with(4, groups)
        .with(5, about.iter().map(pair).collect::<Vec<_>>())
        .with(6, PROGRAM);
    let start = file.len();
    footer.write(&mut file);
    let length = (file.len() - start) as u32;
    file.extend(length.to_le_bytes());
    file.extend(MAGIC);
    Ok(file)
}

/// The type of a column in the schema.
fn element(column: &Column<'_>) -> Struct {
    let optional = matches!(physical(&column.cells), Physical::Double);
    let element = Struct::default()
        .with(1, physical(&column.cells) as i32)
        .with(3, i32::from(optional))
        .with(4, &*column.name);
    match column.cells {
        // Bytes that are a string, for old readers and for new ones.
        Cells::Text(_) => {
            let string = Struct::default().with(1, Struct::default());
            element.with(6, 0).with(10, string)
        }
        _ => element,
    }
}

#[derive(Clone, Copy)]
enum Physical {
    Boolean = 0,
    Int64 = 2,
    Double = 5,
    ByteArray = 6,
}

fn physical(cells: &Cells<'_>) -> Physical {
    match cells {
        Cells::Integer(_) | Cells::Typed(_, Values::Integer(_)) => Physical::Int64,
        Cells::Number(_) | Cells::Typed(_, Values::Number(_)) => Physical::Double,
        Cells::Typed(_, Values::Boolean(_)) => Physical::Boolean,
        Cells::Text(_) => Physical::ByteArray,
    }
}

/// The pages of a column in a row group.
struct Pages {
    /// Where the dictionary begins, if there is one.
    dictionary: Option<i64>,
    data: i64,
    end: i64,
    /// Their size before compression, with headers.
    size: i64,
    nulls: i64,
}

impl Pages {
    fn write(
        file: &mut Vec<u8>,
        cells: &Cells<'_>,
        part: Range<usize>,
    ) -> Result<Self, snap::Error> {
        let rows = part.len() as i32;
        let start = file.len() as i64;
        let (mut dictionary, mut size, mut nulls) = (None, 0, 0);
        let mut encoding = PLAIN;
        let mut values = Vec::new();
        match cells {
            Cells::Integer(all) | Cells::Typed(_, Values::Integer(all)) => {
                for n in &all[part] {
                    values.extend_from_slice(&n.to_le_bytes());
                }
            }
            Cells::Typed(_, Values::Boolean(all)) => {
                packed(all[part].iter().map(|is| u32::from(*is)), 1, &mut values);
            }
            Cells::Number(all) | Cells::Typed(_, Values::Number(all)) => {
                let all = &all[part];
                let there: Vec<u32> = all.iter().map(|n| u32::from(n.is_some())).collect();
                nulls = there.iter().filter(|is| **is == 0).count() as i64;
                hybrid(&there, 1, &mut values);
                let length = values.len() as u32;
                values.splice(..0, length.to_le_bytes());
                for n in all.iter().flatten() {
                    values.extend_from_slice(&n.to_le_bytes());
                }
            }
            Cells::Text(all) => {
                let (texts, numbers) = distinct(&all[part]);
                let mut entries = Vec::new();
                for text in &texts {
                    entries.extend((text.len() as u32).to_le_bytes());
                    entries.extend(text.as_bytes());
                }
                let header = Struct::default().with(1, texts.len() as i32).with(2, PLAIN);
                size += page(file, DICTIONARY_PAGE, header, &entries)?;
                dictionary = Some(start);
                encoding = RLE_DICTIONARY;
                let width = (usize::BITS - (texts.len() - 1).leading_zeros()).max(1) as usize;
                values.push(width as u8);
                hybrid(&numbers, width, &mut values);
            }
        }
        let data = file.len() as i64;
        // Of the values, and of the levels that say which are absent and which repeat.
        let header = Struct::default().with(1, rows).with(2, encoding);
        size += page(file, DATA_PAGE, header.with(3, RLE).with(4, RLE), &values)?;
        Ok(Self {
            dictionary,
            data,
            end: file.len() as i64,
            size,
            nulls,
        })
    }

    /// Their entry in the footer.
    fn describe(&self, column: &Column<'_>, rows: usize) -> Struct {
        let encodings = match self.dictionary {
            Some(_) => vec![PLAIN, RLE, RLE_DICTIONARY],
            None => vec![PLAIN, RLE],
        };
        let mut about = Struct::default()
            .with(1, physical(&column.cells) as i32)
            .with(2, encodings)
            .with(3, vec![&*column.name])
            .with(4, SNAPPY)
            .with(5, rows as i64)
            .with(6, self.size)
            .with(7, self.end - self.dictionary.unwrap_or(self.data))
            .with(9, self.data);
        if let Some(start) = self.dictionary {
            about = about.with(11, start);
        }
        about = about.with(12, Struct::default().with(3, self.nulls));
        Struct::default().with(2, 0_i64).with(3, about)
    }
}

/// Appends a page with `header` as what its type needs, and returns its size before compression.
fn page(file: &mut Vec<u8>, kind: i32, header: Struct, body: &[u8]) -> Result<i64, snap::Error> {
    let compressed = snap::raw::Encoder::new().compress_vec(body)?;
    let start = file.len();
    Struct::default()
        .with(1, kind)
        .with(2, body.len() as i32)
        .with(3, compressed.len() as i32)
        .with(if kind == DATA_PAGE { 5 } else { 7 }, header)
        .write(file);
    let size = file.len() - start + body.len();
    file.extend(compressed);
    Ok(size as i64)
}

/// The distinct texts in the order in which they first occur, and for each text its number among them.
fn distinct<'a>(all: &[&'a str]) -> (Vec<&'a str>, Vec<u32>) {
    let mut texts = Vec::new();
    let mut known = BTreeMap::new();
    let number = |text: &&'a str| {
        *known.entry(*text).or_insert_with(|| {
            texts.push(*text);
            texts.len() as u32 - 1
        })
    };
    let numbers = all.iter().map(number).collect();
    (texts, numbers)
}

#[cfg(test)]
mod tests;
