//! A load that grows by the same share in each period.

use std::str::FromStr;

/// The periods, with their lengths in months.
const PERIODS: [(&str, f64); 4] = [
    ("week", 12.0 * 7.0 / 365.25),
    ("month", 1.0),
    ("quarter", 3.0),
    ("year", 12.0),
];
/// Runs at a higher multiple of the load take too long.
const MAX_YEARLY: f64 = 100.0;

/// How fast the load grows: `5%/month`.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Growth {
    /// The factor of a month; above 1.
    monthly: f64,
}

impl Growth {
    /// The factor of so many months.
    pub(super) fn after(self, months: f64) -> f64 {
        libm::pow(self.monthly, months)
    }

    /// The months until the load has grown by this factor; 0 for a factor below 1.
    pub(super) fn months_until(self, factor: f64) -> f64 {
        libm::log(factor.max(1.0)) / libm::log(self.monthly)
    }
}

impl FromStr for Growth {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let read = || {
            let (share, period) = text.split_once('/')?;
            let percent: f64 = share.trim().strip_suffix('%')?.trim().parse().ok()?;
            let (_, months) = PERIODS.iter().find(|(name, _)| *name == period.trim())?;
            let monthly = libm::pow(1.0 + percent / 100.0, 1.0 / months);
            (percent > 0.0 && monthly > 1.0).then_some(Self { monthly })
        };
        match read() {
            Some(growth) if growth.after(12.0) <= MAX_YEARLY => Ok(growth),
            Some(_) => Err(format!(
                "the load may grow at most {MAX_YEARLY} times in a year"
            )),
            None => Err(
                "write a share above 0 per `week`, `month`, `quarter` or `year`, such as `5%/month`"
                    .to_owned(),
            ),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn growth_compounds() {
        let growth = |text: &str| text.parse::<Growth>();
        let doubling = growth("100 % / year").unwrap();
        assert!((doubling.months_until(4.0) - 24.0).abs() < 1e-9);
        assert!((growth("10%/quarter").unwrap().after(6.0) - 1.21).abs() < 1e-9);
        assert_eq!(doubling.months_until(0.5), 0.0);
        for wrong in [
            "5%",
            "5/month",
            "0%/month",
            "-5%/month",
            "NaN%/year",
            "inf%/year",
            "5%/day",
        ] {
            assert!(growth(wrong).is_err(), "{wrong}");
        }
    }
}
