//! A load that grows or falls by the same share in each period.

use std::str::FromStr;

/// The periods, with their lengths in months.
const PERIODS: [(&str, f64); 4] = [
    ("week", 12.0 * 7.0 / 365.25),
    ("month", 1.0),
    ("quarter", 3.0),
    ("year", 12.0),
];
/// Runs at a higher multiple of the load take too long, and those at a smaller share of it have too few requests.
const MAX_YEARLY: f64 = 100.0;

/// How fast the load grows: `5%/month`. Of `2%/month, buyers=8%/month`, it is the rate of the workloads that are not named.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Growth {
    /// The factor of a month; above 0.
    monthly: f64,
}

impl Growth {
    /// The factor of so many months.
    pub fn after(self, months: f64) -> f64 {
        libm::pow(self.monthly, months)
    }

    /// The months until the load has grown by this factor; 0 for a factor below 1, and `None` if it never does.
    pub fn months_until(self, factor: f64) -> Option<f64> {
        match factor {
            ..1.0 => Some(0.0),
            _ => (self.monthly > 1.0).then(|| libm::log(factor) / libm::log(self.monthly)),
        }
    }
}

/// Each rate of a text, with the name of its workload if it has one.
///
/// # Errors
/// Says how to write a rate.
pub fn growth_rates(text: &str) -> Result<Vec<(Option<&str>, Growth)>, String> {
    let each = text.split(',').map(|part| match part.split_once('=') {
        Some((name, rate)) => Ok((Some(name.trim()), Growth::read(rate)?)),
        None => Ok((None, Growth::read(part)?)),
    });
    each.collect()
}

impl FromStr for Growth {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let of_others = growth_rates(text)?
            .into_iter()
            .find(|(name, _)| name.is_none());
        Ok(of_others.map_or(Self { monthly: 1.0 }, |(_, growth)| growth))
    }
}

impl Growth {
    fn read(text: &str) -> Result<Self, String> {
        let read = || {
            let text = text.replace('−', "-");
            let (share, period) = text.split_once('/')?;
            let percent: f64 = share.trim().strip_suffix('%')?.trim().parse().ok()?;
            let (_, months) = PERIODS.iter().find(|(name, _)| *name == period.trim())?;
            let monthly = libm::pow((1.0 + percent / 100.0).max(0.0), 1.0 / months);
            percent.is_finite().then_some(Self { monthly })
        };
        match read() {
            Some(growth) if (MAX_YEARLY.recip()..=MAX_YEARLY).contains(&growth.after(12.0)) => Ok(growth),
            Some(_) => Err(format!(
                "the load may grow or fall at most {MAX_YEARLY} times in a year"
            )),
            None => Err(
                "write a share per `week`, `month`, `quarter` or `year`, such as `5%/month`, `-2%/month` or `buyers=8%/month`"
                    .to_owned(),
            ),
        }
    }
}
