//! What qualifies the verdict of an objective. Results have it as a sentence, which is read back only here.

use serde::{Deserialize, Serialize};
use std::fmt;

const IMPLIED: &str = "harm even without an objective";
const CAN_ALLOW: &str = " can allow a share";
const DEPENDS_ON: &str = "depends on ";
const NO_SLO: &str = " has no SLO, so the search keeps it within a percentage point of the baseline; set your own limit with ";

/// Why a verdict is unclear, or why an objective is judged that the model does not state.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub enum Doubt {
    /// The runs do not tell. It has the reason, and what would settle it.
    Unsettled(String),
    /// The assumed values at these paths decide it.
    DependsOn(Vec<String>),
    /// It is a harm, which counts even without an objective.
    Implied {
        /// The key that can allow a share of it.
        allowed_by: Option<String>,
    },
    /// The target is a limit that a search has set itself.
    DefaultLimit {
        /// Such as `shoppers.degraded`.
        metric: String,
        /// The key of the SLO that would replace it.
        key: String,
    },
}

impl fmt::Display for Doubt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unsettled(why) => f.write_str(why),
            Self::DependsOn(paths) => write!(f, "{DEPENDS_ON}{}", paths.join(", ")),
            Self::Implied { allowed_by: None } => f.write_str(IMPLIED),
            Self::Implied {
                allowed_by: Some(key),
            } => write!(f, "{IMPLIED}; `{key}`{CAN_ALLOW}"),
            Self::DefaultLimit { metric, key } => write!(f, "`{metric}`{NO_SLO}`{key}`"),
        }
    }
}

impl From<Doubt> for String {
    fn from(doubt: Doubt) -> Self {
        doubt.to_string()
    }
}

impl From<String> for Doubt {
    fn from(sentence: String) -> Self {
        let mut quoted = sentence.split('`').skip(1).step_by(2).map(str::to_owned);
        if let Some(paths) = sentence.strip_prefix(DEPENDS_ON) {
            Self::DependsOn(paths.split(", ").map(str::to_owned).collect())
        } else if sentence.starts_with(IMPLIED) {
            Self::Implied {
                allowed_by: quoted.next(),
            }
        } else if sentence.contains(NO_SLO)
            && let Some((metric, key)) = quoted.next().zip(quoted.next())
        {
            Self::DefaultLimit { metric, key }
        } else {
            Self::Unsettled(sentence)
        }
    }
}
