//! A chart that PowerPoint draws itself (DrawingML), and the workbook in which a user edits its data (SpreadsheetML).

use super::slide::{points, solid, tinted};
use super::{DRAWING, Package, RELATIONS, emu};
use crate::review::slides::monthly::{Look, MonthlyChart, Series};
use maud::{Html, html};
use media::chart::slide::theme::{GRID, LABEL, SOFT};
use media::words::capital;

pub(super) const CHART: &str = "http://schemas.openxmlformats.org/drawingml/2006/chart";
const SPREADSHEET: &str = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
const WORKBOOK: &str = "xl/workbook.xml";
const SHEET: &str = "xl/worksheets/sheet1.xml";

/// The ids by which the plots name their axes.
const MONTH_AXIS: u32 = 1;
const VALUE_AXIS: u32 = 2;
/// In thousandths of a percent. Lines and labels stay easy to read in front of such columns.
const COLUMN_OPACITY: u32 = 40_000;
/// With more months, the values above the columns would overlap.
const MAX_LABELLED_MONTHS: usize = 14;
/// From this value on, a chart shows no decimals.
const MIN_WHOLE: f64 = 100.0;

/// The months are in column A of the workbook, and the series follow. Its first row has their names.
fn column(series: usize) -> char {
    char::from(b'B' + series as u8)
}

pub(super) fn chart(chart: &MonthlyChart) -> Html {
    let is_columns =
        |(_, series): &(usize, &Series)| matches!(series.look, Look::Staircase | Look::Columns);
    let (columns, lines): (Vec<_>, Vec<_>) = chart.series.iter().enumerate().partition(is_columns);
    let axes = html! { c:axId val=(MONTH_AXIS) {} c:axId val=(VALUE_AXIS) {} };
    html! { c:chartSpace xmlns:c=(CHART) xmlns:a=(DRAWING) xmlns:r=(RELATIONS) {
        c:roundedCorners val="0" {}
        c:chart {
            c:autoTitleDeleted val="1" {}
            c:plotArea {
                c:layout {}
                @if let Some((_, first)) = columns.first() { c:barChart {
                    c:barDir val="col" {} c:grouping val="clustered" {} c:varyColors val="0" {}
                    @for (at, _) in &columns { (series(chart, *at)) }
                    c:gapWidth val=(if first.look == Look::Staircase { 0 } else { 40 }) {}
                    (axes)
                } }
                c:lineChart {
                    c:grouping val="standard" {} c:varyColors val="0" {}
                    @for (at, _) in &lines { (series(chart, *at)) }
                    c:marker val="1" {}
                    (axes)
                }
                (month_axis())
                (value_axis(chart))
            }
            c:legend { c:legendPos val="t" {} c:overlay val="0" {} }
            c:plotVisOnly val="1" {}
            c:dispBlanksAs val="gap" {}
        }
        c:txPr { a:bodyPr {} a:p { (text_style()) a:endParaRPr lang="en-GB" {} } }
        c:externalData r:id="rId1" { c:autoUpdate val="0" {} }
    } }
}

fn text_style() -> Html {
    html! { a:pPr { a:defRPr sz=(points(LABEL)) b="0" { (solid(SOFT)) } } }
}

fn number_format(chart: &MonthlyChart) -> Html {
    let mut values = chart.series.iter().flat_map(|series| &series.values);
    let code = if values.any(|value| *value >= MIN_WHOLE) {
        "#,##0"
    } else {
        "General"
    };
    html! { c:numFmt formatCode=(code) sourceLinked="0" {} }
}

fn series(chart: &MonthlyChart, at: usize) -> Html {
    let (series, column, last_row) = (&chart.series[at], column(at), chart.months.len() + 1);
    let is_line = matches!(series.look, Look::Line | Look::Level);
    html! { c:ser {
        c:idx val=(at) {} c:order val=(at) {}
        c:tx { (texts(&format!("Data!${column}$1"), &[capital(&series.name)])) }
        @if is_line {
            c:spPr { a:ln w=(emu(4.0)) { (solid(series.color.rgb())) @if series.look == Look::Level { a:prstDash val="dash" {} } } }
            c:marker { c:symbol val="none" {} }
        } @else {
            c:spPr { (tinted(series.color.rgb(), Some(COLUMN_OPACITY))) }
            c:invertIfNegative val="0" {}
        }
        @if series.look == Look::Columns && chart.months.len() <= MAX_LABELLED_MONTHS { c:dLbls {
            (number_format(chart))
            c:dLblPos val="inBase" {}
            c:showLegendKey val="0" {} c:showVal val="1" {} c:showCatName val="0" {}
            c:showSerName val="0" {} c:showPercent val="0" {} c:showBubbleSize val="0" {}
        } }
        c:cat { (texts(&format!("Data!$A$2:$A${last_row}"), &chart.months)) }
        c:val { c:numRef {
            c:f { "Data!$" (column) "$2:$" (column) "$" (last_row) }
            c:numCache {
                c:formatCode { "General" }
                c:ptCount val=(series.values.len()) {}
                @for (month, value) in series.values.iter().enumerate() {
                    @if value.is_finite() { c:pt idx=(month) { c:v { (value) } } }
                }
            }
        } }
        @if is_line { c:smooth val="0" {} }
    } }
}

/// Cells of the workbook, with a copy of their texts.
fn texts(range: &str, texts: &[String]) -> Html {
    html! { c:strRef {
        c:f { (range) }
        c:strCache { c:ptCount val=(texts.len()) {} @for (at, text) in texts.iter().enumerate() { c:pt idx=(at) { c:v { (text) } } } }
    } }
}

fn month_axis() -> Html {
    html! { c:catAx {
        c:axId val=(MONTH_AXIS) {} c:scaling { c:orientation val="minMax" {} } c:delete val="0" {} c:axPos val="b" {}
        c:majorTickMark val="none" {} c:minorTickMark val="none" {} c:tickLblPos val="low" {}
        c:crossAx val=(VALUE_AXIS) {} c:crosses val="autoZero" {}
    } }
}

fn value_axis(chart: &MonthlyChart) -> Html {
    html! { c:valAx {
        c:axId val=(VALUE_AXIS) {} c:scaling { c:orientation val="minMax" {} c:min val="0" {} } c:delete val="0" {} c:axPos val="l" {}
        c:majorGridlines { c:spPr { a:ln { (solid(GRID)) } } }
        c:title {
            c:tx { c:rich { a:bodyPr rot="-5400000" vert="horz" {} a:p { (text_style()) a:r { a:t { (capital(&chart.plot.y.name)) } } } } }
            c:overlay val="0" {}
        }
        (number_format(chart))
        c:majorTickMark val="none" {} c:minorTickMark val="none" {} c:tickLblPos val="nextTo" {}
        c:spPr { a:ln { a:noFill {} } }
        c:crossAx val=(MONTH_AXIS) {} c:crosses val="autoZero" {} c:crossBetween val="between" {}
    } }
}

pub(super) fn workbook(chart: &MonthlyChart) -> Result<Vec<u8>, rawzip::Error> {
    let text = |column: char, row: usize, text: &str| html! { c r={ (column) (row) } t="inlineStr" { is { t { (text) } } } };
    let sheet = html! { worksheet xmlns=(SPREADSHEET) { sheetData {
        row r="1" { (text('A', 1, "Month")) @for (at, series) in chart.series.iter().enumerate() { (text(column(at), 1, &capital(&series.name))) } }
        @for (month, name) in chart.months.iter().enumerate() { row r=(month + 2) {
            (text('A', month + 2, name))
            @for (at, series) in chart.series.iter().enumerate() {
                @if series.values[month].is_finite() { c r={ (column(at)) (month + 2) } { v { (series.values[month]) } } }
            }
        } }
    } } };
    let book = html! { workbook xmlns=(SPREADSHEET) xmlns:r=(RELATIONS) { sheets { sheet name="Data" sheetId="1" r:id="rId1" {} } } };
    let mut package = Package::default();
    package.relate("", [("officeDocument", WORKBOOK)]);
    package.add(WORKBOOK, "spreadsheetml.sheet.main", book);
    package.relate(WORKBOOK, [("worksheet", SHEET)]);
    package.add(SHEET, "spreadsheetml.worksheet", sheet);
    package.zip()
}
