//! Keys whose amounts only have a meaning beside another key.

use super::site::Site;
use crate::cure::change::{Id, Lever, Prior};
use model::Conflict;
use trials::quantity::{number, significant};

/// Where two values conflict, keeps only the amounts that go as far as `check` advises, or else the last one. Any other
/// would leave the race, only rarer.
pub(super) fn resolving(conflicts: &[Conflict], mut lever: Lever) -> Lever {
    let sign = match lever.id {
        Id::Raise(_) => 1.0,
        Id::Lower(_) => -1.0,
        _ => return lever,
    };
    let advised = conflicts
        .iter()
        .flat_map(|conflict| &conflict.fixes)
        .flatten();
    let own = advised.filter(|set| lever.paths().next() == Some(&set.path));
    if let Some(bound) = own
        .filter_map(|set| Some(sign * number(&set.value)?))
        .reduce(f64::max)
    {
        let is_enough = |value: &str| number(value).is_some_and(|new| sign * new >= bound);
        let first = lever
            .rungs
            .iter()
            .position(|edit| is_enough(&edit.sets[0].value));
        let first = first.unwrap_or(lever.rungs.len() - 1);
        lever.rungs.drain(..first);
        lever.probe = lever.probe.saturating_sub(first);
    }
    lever
}

/// A count and its window are one rate. A change of either is the same fix, and says what the rate becomes.
pub(super) fn name_rate(site: &Site<'_>, key: &str, lever: &mut Lever) {
    let other = |key| number(&beside(site, lever, key)?);
    let Some((limit, window_ms)) = other("limit").zip(other("window").or_else(|| other("period")))
    else {
        return;
    };
    if !key.ends_with(".limit") {
        lever.prior = Prior::Remote;
    }
    for edit in &mut lever.rungs {
        if let Some(new) = number(&edit.sets[0].value) {
            let per_ms = if key.ends_with(".limit") {
                new / window_ms
            } else {
                limit / new
            };
            edit.words[1] += &format!(" ({} req/s)", significant(1e3 * per_ms, 3));
        }
    }
}

/// Another value of the block that a lever changes.
fn beside(site: &Site<'_>, lever: &Lever, key: &str) -> Option<String> {
    let (block, _) = lever.paths().next()?.rsplit_once('.')?;
    site.loaded.sources.value(&format!("{block}.{key}"))
}
