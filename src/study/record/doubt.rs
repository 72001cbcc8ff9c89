//! What qualifies the verdict of an objective.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Why a verdict is unclear, or why an objective is judged that the model does not state. In JSON, its keys are beside
/// those of the objective.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Doubt {
    /// Why the verdict is unclear, and what would settle it; or that the model does not state this SLO.
    #[serde(rename = "doubt")]
    sentence: String,
    /// What the `doubt` is about; absent if it is `unsettled`.
    #[serde(
        rename = "doubt_kind",
        default,
        skip_serializing_if = "DoubtKind::is_unsettled"
    )]
    pub kind: DoubtKind,
}

/// What a doubt is about.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum DoubtKind {
    /// The runs do not tell.
    #[default]
    Unsettled,
    /// Assumed values decide the verdict.
    Assumed,
    /// The objective limits a harm, which counts even without an SLO.
    Implied,
    /// The target is a limit that a search has set itself.
    DefaultLimit,
}

impl DoubtKind {
    fn is_unsettled(&self) -> bool {
        *self == Self::Unsettled
    }
}

impl Doubt {
    /// The runs do not tell. The sentence has the reason, and what would settle it.
    pub fn unsettled(sentence: String) -> Self {
        Self {
            sentence,
            kind: DoubtKind::Unsettled,
        }
    }

    /// The assumed values at these paths decide the verdict.
    pub fn depends_on(paths: &[&str]) -> Self {
        Self {
            sentence: format!("depends on {}", paths.join(", ")),
            kind: DoubtKind::Assumed,
        }
    }

    /// A harm without an SLO. `allowed_by` is the key that can allow a share of it.
    pub fn implied(allowed_by: Option<String>) -> Self {
        let sentence = match allowed_by {
            Some(key) => format!("harm even without an objective; `{key}` can allow a share"),
            None => "harm even without an objective".to_owned(),
        };
        Self {
            sentence,
            kind: DoubtKind::Implied,
        }
    }

    /// A search has limited a metric, such as `shoppers.degraded`. An SLO at `key` would replace that limit.
    pub fn default_limit(metric: &str, key: &str) -> Self {
        Self {
            sentence: format!(
                "`{metric}` has no SLO, so the search keeps it within a percentage point of the baseline; \
                 set your own limit with `{key}`"
            ),
            kind: DoubtKind::DefaultLimit,
        }
    }
}

impl fmt::Display for Doubt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.sentence)
    }
}
