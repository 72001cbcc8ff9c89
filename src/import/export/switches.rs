//! Edits that are no numbers: a word such as `lb_policy: RANDOM`, or a key that brings a whole retry with it.

use super::additions;
use super::file::Edit;
use super::search::{Failure, Search, State};
use super::values::{self, Key};
use system::{Addition, Site};

impl Search<'_> {
    /// The files after a switch, and after the numbers that the wanted values need then. `failure` is that of numbers alone.
    pub(super) fn switched(
        &self,
        state: &State,
        key: &Key,
        mut failure: Failure,
    ) -> Result<State, Failure> {
        let Some(wanted) = self.target.get(key) else {
            return Err(failure);
        };
        let is_for_it = |site: &&Site| {
            let rest = wanted.name.strip_prefix(&site.value);
            site.addition == Addition::Switch
                && site.service == wanted.subject
                && rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        };
        let sites = state.again.sites.all.iter().filter(is_for_it);
        let tried = (sites.flat_map(|site| self.edits(state, site)))
            .filter_map(|edit| self.tried(state, wanted, edit));
        for mut next in tried {
            // A switch that changes nothing by itself may still keep a number from having a side effect.
            let has_side_effect = matches!(failure, Failure::Coupled(..) | Failure::Illegal(..));
            if !has_side_effect
                && values::differences(&state.again.values, &next.again.values).is_empty()
            {
                continue;
            }
            if !self.is_near(&next.again, key) {
                let Ok(edited) = self.edited(&next, key, false) else {
                    continue;
                };
                next = edited;
            }
            let side_effect = match self.checked(state, next, wanted) {
                Ok(next) => return Ok(next),
                Err(side_effect) => side_effect,
            };
            if let Some(mended) = self.mended(&side_effect, key, wanted) {
                return Ok(mended);
            } else if matches!(failure, Failure::NoPlace) {
                failure = side_effect;
            }
        }
        Err(failure)
    }

    /// The ways in which the line of a switch can get its text.
    fn edits(&self, state: &State, site: &Site) -> Vec<Edit> {
        let file = self.files.iter().position(|file| file.name == site.file);
        let (Some(file), Some(at), Some((name, new))) = (
            file,
            site.lines[0].checked_sub(1),
            site.text.split_once(": "),
        ) else {
            return Vec::new();
        };
        let lines = &state.texts[file];
        let ways = match (&site.replaces, lines.get(at)) {
            (Some(old), Some(line)) => {
                let replaced = |(start, _)| {
                    let mut text = line.text.clone();
                    text.replace_range(start..start + old.len(), new);
                    (at, text)
                };
                line.text
                    .match_indices(old.as_str())
                    .map(replaced)
                    .collect()
            }
            _ => additions::candidates(lines, at, site.addition, &site.text),
        };
        let edit = |way| Edit {
            file,
            lines: vec![way],
            name: name.to_owned(),
            old: site.replaces.clone(),
            new: new.to_owned(),
        };
        ways.into_iter().map(edit).collect()
    }
}
