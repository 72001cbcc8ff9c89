//! Values of requests that are written as text, the same in JSON and on the command line.

pub mod quantities;
pub mod variant;

pub(crate) use quantities::split_outside_brackets;
pub use quantities::{PositiveDuration, Rate, Share, StabilityLoad, Vary};
pub use variant::Variant;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, de};
use std::fmt::{self, Display};
use std::ops::Deref;
use std::str::FromStr;

/// A value with the text that it was read from: `"zone:a".parse()?`.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(transparent)]
#[schemars(bound = "", inline, description = "")]
pub struct Written<T> {
    text: String,
    #[serde(skip)]
    value: T,
}

impl<T: FromStr> Written<T> {
    /// A default.
    pub(crate) fn known(text: &str) -> Self {
        text.parse().ok().expect("a default is valid")
    }
}

impl<T> Deref for Written<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.value
    }
}

impl<T: FromStr> FromStr for Written<T> {
    type Err = T::Err;

    fn from_str(text: &str) -> Result<Self, T::Err> {
        let (value, text) = (text.parse()?, text.to_owned());
        Ok(Self { text, value })
    }
}

impl<T> Display for Written<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl<'de, T: FromStr<Err: Display>> Deserialize<'de> for Written<T> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let text = String::deserialize(from)?;
        text.parse().map_err(de::Error::custom)
    }
}

/// The values of several.
pub(crate) fn values<T: Clone>(written: &[Written<T>]) -> Vec<T> {
    written.iter().map(|one| one.value.clone()).collect()
}
