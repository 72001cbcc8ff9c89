//! A month of the calendar, from which a review counts.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

const NAMES: [&str; 12] = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
];

/// A year and a month: `2027-03`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(try_from = "String", into = "String")]
pub struct Month {
    since_year_zero: u32,
}

impl Month {
    /// The month that is reached so many months after the beginning of this one.
    pub fn after(self, months: f64) -> Self {
        let since_year_zero = self.since_year_zero.saturating_add(months as u32);
        Self { since_year_zero }
    }

    /// `Mar 2027`.
    pub fn name(self) -> String {
        let months = self.since_year_zero;
        format!("{} {}", NAMES[months as usize % 12], months / 12)
    }
}

impl fmt::Display for Month {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let months = self.since_year_zero;
        write!(f, "{}-{:02}", months / 12, months % 12 + 1)
    }
}

impl FromStr for Month {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let parts = text.split_once('-');
        match parts.map(|(year, month)| (year.parse::<u32>(), month.parse::<u32>())) {
            Some((Ok(year @ 1000..=9999), Ok(month @ 1..=12))) => Ok(Self {
                since_year_zero: 12 * year + month - 1,
            }),
            _ => Err("write a year and a month, such as `2027-03`".to_owned()),
        }
    }
}

impl TryFrom<String> for Month {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl From<Month> for String {
    fn from(month: Month) -> Self {
        month.to_string()
    }
}
