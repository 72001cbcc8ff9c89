//! Finds the calls that settings with an unknown name in code belong to, or asks for them.

use super::flow::Flow;
use sorted::SortedMap;
use system::notation::names;
use system::{Service, System, Unmatched};

/// Counters of the same calls differ by less than this share.
const SAME_RATE: f64 = 0.05;

pub(super) fn place(flow: &Flow, system: &mut System) {
    let mut open: SortedMap<String, Vec<String>> = SortedMap::new();
    for Unmatched {
        name,
        location,
        mut settings,
    } in std::mem::take(&mut system.code_names.unmatched)
    {
        let from = settings.from.clone().unwrap_or_default();
        let mut callees = system
            .find(&from)
            .map(Service::all_callees)
            .unwrap_or_default();
        callees.retain(|callee| system.find(callee).is_some_and(Service::takes_requests));
        let counted = system.code_names.rates.get(&(from.clone(), name.clone()));
        let has_rate = |callee: &&String| {
            let made = flow.calls.get(&(from.clone(), (*callee).clone()));
            counted
                .zip(made)
                .is_some_and(|(counted, made)| (made / counted - 1.0).abs() < SAME_RATE)
        };
        let found = match (&*callees, &*Vec::from_iter(callees.iter().filter(has_rate))) {
            (_, [only]) => Some(((*only).clone(), "their rates are the same")),
            ([only], _) => Some((only.clone(), "it calls no other service")),
            _ => None,
        };
        let Some((to, why)) = found else {
            system.doubt(location, format!("the settings of `{name}` are left out, because no call is known to have this name"));
            open.entry(name).or_default().push(from);
            continue;
        };
        let alias = format!("`--alias {from}/{name}=SERVICE`");
        system.note(location, format!("`{name}` is assumed to apply to the calls of {from} to {to}, as {why}. {alias} changes that"));
        system
            .code_names
            .settled
            .insert(format!("{from}/{name}"), to.clone());
        settings.to = to;
        system.add_settings(settings);
    }
    for (name, callers) in open {
        let how = format!(
            "Search the code for this name. Then import again with `--alias {name}=SERVICE`, or with `--alias {name}=all`."
        );
        system.ask(
            &format!(
                "Which calls of {} have the settings `{name}`?",
                names::listed(&callers)
            ),
            &how,
        );
    }
}
