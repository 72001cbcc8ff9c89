//! The keys of a part of a model that a fix may move, with their amounts.

use super::site::Site;
use crate::search::catalogue::yaml;
use crate::search::cure::amount::{Amount, with_times};
use crate::search::is_within;
use model::{
    Dimension, Key, Loaded, ModelPath, Role, Set, effective_layers, forms_in_schema, keys_within,
    word,
};
use serde_json::Value;

/// The amounts for a key that has none, or 0.
const TIMES_MS: [f64; 6] = [100.0, 500.0, 2e3, 5e3, 15e3, 60e3];
const COUNTS: [f64; 5] = [4.0, 16.0, 64.0, 256.0, 1024.0];

/// A key with a role, at one place in a model.
pub(crate) struct Setting {
    owner: String,
    /// Below its owner.
    pub(super) path: String,
    /// As in an [`Id`].
    pub(crate) key: String,
    pub(super) role: Role,
    /// `None` if it has no known value.
    pub(super) value: Option<Value>,
    pub(super) schema: &'static Value,
    /// The map around it, if that comes from the preset of a layer. A set replaces such a map as a whole.
    preset_map: Option<Value>,
    /// Whether its layer lies inside a retry or a hedge.
    pub(crate) is_per_attempt: bool,
    /// Whether it has no role of its own, and is moved only if the file states it or it has fired.
    pub(super) is_detail: bool,
}

impl Setting {
    fn of(loaded: &Loaded, owner: &str, key: &Key<'_>) -> Self {
        let is_of_preset = key.preset.is_some()
            && matches!(ModelPath::parse(owner), ModelPath::Policy(_))
            && key.name.split('.').count() == 3
            && key.block.as_object().is_some_and(|keys| keys.len() > 1)
            && loaded.sources.value(&key.path).is_none();
        Self {
            owner: owner.to_owned(),
            path: key.path[owner.len() + 1..].to_owned(),
            key: key.name.clone(),
            role: key.role.unwrap_or(Role::Tuning),
            value: key.value.filter(|value| *value != "none").cloned(),
            schema: key.schema,
            preset_map: is_of_preset.then(|| key.block.clone()),
            is_per_attempt: false,
            is_detail: key.role.is_none(),
        }
    }

    pub(super) fn has_type(&self, wanted: &str) -> bool {
        let mut all = forms_in_schema(self.schema).into_iter();
        all.any(|(name, form)| name == wanted || form["type"] == wanted)
    }

    /// Its value as one quantity; of a backoff that grows, the first pause.
    pub(crate) fn amount(&self) -> Option<Amount> {
        let value = self.value.as_ref()?;
        let first_pause = || Amount::read(&value[word(value)?]["initial"]);
        Some(match Amount::read(value).or_else(first_pause)? {
            amount if self.has_type("Ratio") => Amount::Share(amount.value()),
            Amount::Count(count) if self.has_type("number") && count < 2.0 => {
                Amount::Of(Dimension::Number, count)
            }
            amount => amount,
        })
    }

    /// What to try if it has no amount to multiply, in rising order.
    pub(crate) fn first_amounts(&self) -> Vec<Amount> {
        let types = ["Duration", "Ratio", "integer"];
        match types.into_iter().find(|name| self.has_type(name)) {
            Some("Duration") => TIMES_MS.map(Amount::time).to_vec(),
            Some("Ratio") => vec![Amount::Share(0.5)],
            Some(_) => COUNTS.map(Amount::Count).to_vec(),
            None => Vec::new(),
        }
    }

    /// Gives it an amount. The other times of a backoff keep their ratio to the first pause.
    pub(crate) fn with(&self, new: Amount) -> Set {
        self.set(match self.value.as_ref().zip(self.amount()) {
            Some((value, old)) if old == new => value.clone(),
            Some((value, old)) if value.is_object() && old.value() > 0.0 => {
                with_times(value, new.value() / old.value())
            }
            _ => new.to_string().into(),
        })
    }

    /// Sets only the key of its amount, which may drop what a preset has beside it.
    pub(crate) fn only(&self, new: Amount) -> Set {
        let growth = self.value.as_ref().filter(|value| value.is_object());
        let below = growth.and_then(word).map(|kind| format!(".{kind}.initial"));
        let path = format!("{}.{}{}", self.owner, self.path, below.unwrap_or_default());
        Set::new(path, new.to_string())
    }

    pub(super) fn set(&self, mut value: Value) -> Set {
        let mut path = &*self.path;
        if let Some((mut map, (above, key))) = self.preset_map.clone().zip(path.rsplit_once('.')) {
            map[key] = value;
            (path, value) = (above, map);
        }
        Set::new(format!("{}.{path}", self.owner), yaml(&value))
    }
}

/// The settings of an owner: the keys with a role, the numbers of its layers, and the limits that have fired.
pub(super) fn settings(site: &Site<'_>) -> Vec<Setting> {
    let (owner, all) = (&site.owner.path, keys_within(&site.owner.path, &site.value));
    let is_setting = |key: &&Key<'_>| match key.role {
        Some(role) => role != Role::World,
        // These describe the requests.
        None if matches!(&*key.id, "rate_limit.cost" | "rate_limit.keys") => false,
        None if is_within(owner, "policies") || is_within(&key.name, "admission") => {
            key.value.and_then(Amount::read).is_some() || site.leads.has_fired(&key.path)
        }
        None => {
            site.leads.has_fired(&key.path)
                && !all
                    .iter()
                    .any(|outer| outer.role.is_some() && is_within(&key.path, &outer.path))
        }
    };
    all.iter()
        .filter(is_setting)
        .map(|key| Setting::of(site.loaded, owner, key))
        .collect()
}

/// The keys of a policy that have a role, with those that its presets supply; outermost first.
pub(crate) fn policy_settings(loaded: &Loaded, name: &str) -> Vec<Setting> {
    let (owner, layers) = (
        format!("policies.{name}"),
        effective_layers(&loaded.model, name).unwrap_or_default(),
    );
    let (mut all, mut is_per_attempt) = (Vec::new(), false);
    for key in keys_within(&owner, &layers) {
        all.extend(key.role.map(|_| Setting {
            is_per_attempt,
            ..Setting::of(loaded, &owner, &key)
        }));
        is_per_attempt |= matches!(&*key.name, "retry" | "hedge");
    }
    all
}
