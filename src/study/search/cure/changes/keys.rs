//! The keys of a part of a model that a fix may move, with their amounts.

use super::site::Site;
use crate::catalogue::yaml;
use crate::cure::amount::{Amount, with_times};
use crate::cure::change::Moved;
use crate::is_within;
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
    preset: Option<String>,
    /// The map around it, if that comes from the preset of a layer, or stands for a short form. A set replaces such a map as a whole.
    implied_map: Option<Value>,
    /// Whether its layer lies inside a retry or a hedge.
    pub(crate) is_per_attempt: bool,
}

impl Setting {
    /// `None` for a key without a role, or one of the world.
    fn of(loaded: &Loaded, owner: &str, key: &Key<'_>) -> Option<Self> {
        // The keys within a map take its role, and its examples remain.
        let has_examples = key.schema["examples"].is_array();
        let role = key.role.or(has_examples.then_some(Role::Tuning));
        let role = role.filter(|role| *role != Role::World)?;
        let is_of_preset = key.preset.is_some()
            && matches!(ModelPath::parse(owner), ModelPath::Policy(_))
            && key.name.split('.').count() == 3
            && key.block.as_object().is_some_and(|keys| keys.len() > 1)
            && loaded.sources.value(&key.path).is_none();
        // A set that deep would replace what the preset has around it.
        if role == Role::Detail
            && key.preset.is_some()
            && key.name.split('.').count() > 3
            && loaded.sources.value(&key.path).is_none()
        {
            return None;
        }
        let is_of_short_form = is_within(owner, "queues")
            && (key.path.rsplit_once('.'))
                .and_then(|(block, _)| loaded.sources.json(block))
                .is_some_and(|written| !written.is_object());
        Some(Self {
            owner: owner.to_owned(),
            path: key.path[owner.len() + 1..].to_owned(),
            key: key.name.clone(),
            role,
            value: key.value.filter(|value| *value != "none").cloned(),
            schema: key.schema,
            preset: key.preset.map(str::to_owned),
            implied_map: (is_of_preset || is_of_short_form).then(|| key.block.clone()),
            is_per_attempt: false,
        })
    }

    /// A value that a release or a config change sets, at this path below its owner.
    fn pushed(owner: &str, path: String, value: &Value) -> Self {
        Self {
            owner: owner.to_owned(),
            path,
            key: "set".to_owned(),
            role: Role::Tuning,
            value: Some(value.clone()),
            schema: &Value::Null,
            preset: None,
            implied_map: None,
            is_per_attempt: false,
        }
    }

    pub(super) fn moved(&self) -> Moved {
        Moved {
            path: format!("{}.{}", self.owner, self.path),
            key: self.key.clone(),
            value: yaml(self.value.as_ref().unwrap_or(&Value::Null)),
            preset: self.preset.clone(),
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
            Some(_) => {
                let mut forms = forms_in_schema(self.schema).into_iter();
                let most = forms.find_map(|(_, form)| form["maximum"].as_f64());
                let counts = COUNTS
                    .into_iter()
                    .filter(|it| most.is_none_or(|most| *it <= most));
                counts.map(Amount::Count).collect()
            }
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
        if let Some((mut map, (above, key))) = self.implied_map.clone().zip(path.rsplit_once('.')) {
            map[key] = value;
            (path, value) = (above, map);
        }
        Set::new(format!("{}.{path}", self.owner), yaml(&value))
    }
}

/// The settings of an owner, written or not.
pub(super) fn settings(site: &Site<'_>) -> Vec<Setting> {
    let (owner, mut all) = (&site.owner.path, Vec::new());
    for key in keys_within(owner, &site.value) {
        all.extend(Setting::of(site.loaded, owner, &key));
        let pushed = key.value.and_then(Value::as_object);
        for (path, value) in pushed.into_iter().flatten() {
            if key.id.ends_with(".set") && Amount::read(value).is_some() {
                let path = format!("{}.{path}", &key.path[owner.len() + 1..]);
                all.push(Setting::pushed(owner, path, value));
            }
        }
    }
    all
}

/// The keys of a policy that have a role and are no detail, with those that its presets supply; outermost first.
pub(crate) fn policy_settings(loaded: &Loaded, name: &str) -> Vec<Setting> {
    let (owner, layers) = (
        format!("policies.{name}"),
        effective_layers(&loaded.model, name).unwrap_or_default(),
    );
    let (mut all, mut is_per_attempt) = (Vec::new(), false);
    for key in keys_within(&owner, &layers) {
        // The number of keys describes the requests.
        let is_tuned = |it: &Setting| it.role != Role::Detail && it.key != "rate_limit.keys";
        let setting = Setting::of(loaded, &owner, &key).filter(is_tuned);
        all.extend(setting.map(|setting| Setting {
            is_per_attempt,
            ..setting
        }));
        is_per_attempt |= matches!(&*key.name, "retry" | "hedge");
    }
    all
}
