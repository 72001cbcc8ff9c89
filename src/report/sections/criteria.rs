//! What a ranking follows from: as a shade, and as a file.

use media::data::DataTable;

use media::{Error, File};

use study::{Criterion, Placing, RankInput};

/// How strongly the cell of a setting under a condition is shaded, from 0 to 1: by its shortfall, or without any by its lost work.
/// The root keeps a small miss visible beside a collapse.
pub(crate) fn shade<S>(settings: &[Placing<S>], setting: usize, condition: usize) -> f64 {
    let terms = || settings.iter().flat_map(|own| &own.inputs);
    let has_slos = terms().any(|it| it.criterion == Criterion::Shortfall);
    let criterion = if has_slos {
        Criterion::Shortfall
    } else {
        Criterion::LostWork
    };
    let own = settings
        .get(setting)
        .into_iter()
        .flat_map(|own| &own.inputs);
    let own = own.filter(|it| it.criterion == criterion && it.condition == Some(condition));
    own.filter_map(|it| it.loss).sum::<f64>().min(1.0).sqrt()
}

/// `criteria.csv`; nothing without a ranking.
pub(crate) fn file(
    settings: &[Placing<String>],
    conditions: &[String],
) -> Result<Option<File>, Error> {
    let table = table(settings, conditions);
    table.map(|it| it.csv("criteria")).transpose()
}

/// A row for each setting and term; `None` without a ranking.
pub(crate) fn table<'a>(
    settings: &'a [Placing<String>],
    conditions: &'a [String],
) -> Option<DataTable<'a, (&'a Placing<String>, &'a RankInput)>> {
    let rows = settings
        .iter()
        .flat_map(|own| own.inputs.iter().map(move |input| (own, input)));
    let table = DataTable::of(rows)
        .text("setting", |(own, _)| &own.setting)
        .integer("rank", |(own, _)| own.rank.into())
        .text("condition", |(_, it)| {
            it.condition
                .and_then(|at| conditions.get(at))
                .map_or("", |name| name)
        })
        .text("criterion", |(_, it)| it.criterion.name())
        .text("metric", |(_, it)| &it.metric)
        .number("mean", |(_, it)| it.mean)
        .number("allowed", |(_, it)| it.allowed)
        .number("loss", |(_, it)| it.loss);
    (!settings.is_empty()).then_some(table)
}
