//! The units that headings and cells name: those of a time, and those of a rate.

use crate::words::{is_in, words};
use itertools::Itertools;
use std::fmt;

pub(crate) const SECONDS_PER_HOUR: f64 = 3600.0;
/// 24 hours, as in Unix time, which has no leap seconds.
pub(crate) const SECONDS_PER_DAY: f64 = 86_400.0;
/// The words for periods, with their seconds.
const PERIODS: [(f64, &str); 7] = [
    (
        1.0,
        "s sec secs second seconds sek sekunde seconde segundo secondo сек секунду 秒",
    ),
    (
        60.0,
        "m min mins minute minutes minuten minuto minutos minuut minutely мин минуту 分",
    ),
    (
        SECONDS_PER_HOUR,
        "h hr hrs hour hours hourly std stunde heure hora ora uur час 时 時",
    ),
    (
        SECONDS_PER_DAY,
        "d day days daily tag jour dia día giorno dag 日 天",
    ),
    (7.0 * SECONDS_PER_DAY, "wk week weekly woche semaine semana"),
    (
        30.0 * SECONDS_PER_DAY,
        "mo month monthly monat mois mes mês mese maand",
    ),
    (365.0 * SECONDS_PER_DAY, "yr year yearly annual jahr"),
];
const FACTORS: [(f64, &str); 6] = [
    (1e2, "hundreds 100s x100"),
    (
        1e3,
        "k 000 000s 1000 1000s x1000 thousand thousands tsd tausend milliers miles mila migliaia 千",
    ),
    (1e4, "万"),
    (1e5, "lakh lakhs"),
    (1e6, "m mn mil mio mln million millions millionen millones"),
    (1e9, "bn bil billion billions"),
];
const PER: &str = "per pro par por je al в 每 毎";
const REQUESTS: &str = "r req reqs request requests call calls hits ops queries transactions anfragen requêtes peticiones solicitudes запросов";

/// How many nanoseconds a unit of time has, by any of its usual names; `M` may be anything.
pub fn nanoseconds(word: &str) -> Option<f64> {
    let word = word.trim_matches(['[', ']', '(', ')', '.', ' ']);
    if word == "M" {
        return None;
    }
    Some(match &*word.to_lowercase() {
        "ns" | "nsec" | "nanos" | "nanosecond" | "nanoseconds" => 1.0,
        "us" | "µs" | "μs" | "usec" | "micros" | "microsecond" | "microseconds" => 1e3,
        "ms" | "msec" | "msecs" | "millis" | "millisecond" | "milliseconds" => 1e6,
        "s" | "sec" | "secs" | "second" | "seconds" => 1e9,
        "m" | "min" | "mins" | "minute" | "minutes" => 60e9,
        "h" | "hr" | "hrs" | "hour" | "hours" => 3600e9,
        _ => return None,
    })
}

/// What a heading, a title or the end of a cell says about a number of requests.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Unit {
    /// 1,000 for numbers in thousands.
    pub factor: f64,
    /// The seconds in which they are counted.
    pub period_s: Option<f64>,
    /// Whether it names a period in a way that may be its unit or not, as `hourly peak` does.
    pub is_unclear: bool,
}

impl Unit {
    /// It ignores the words that are no part of a unit.
    pub fn of(text: &str) -> Self {
        Self::with_other_words(text).0
    }

    /// The unit of a text, and its words that say something else.
    pub fn with_other_words(text: &str) -> (Self, Vec<String>) {
        let (mut factor, mut periods, mut others) = (1.0, Vec::new(), Vec::new());
        let (words, mut mentions_a_period) = (words(text), false);
        let mut rest = &words[..];
        while let [word, after @ ..] = rest {
            rest = after;
            if is_in(PER, word) {
                if let Some((seconds, length)) = period(after) {
                    periods.push(seconds);
                    rest = &after[length..];
                }
            } else if let Some((times, seconds)) = abbreviation(word) {
                factor *= times;
                periods.push(seconds);
            } else if let Some(times) = value_in(&FACTORS, word) {
                factor *= times;
            } else if word.strip_prefix('k').is_some_and(|it| is_in(REQUESTS, it)) {
                factor *= 1e3;
            } else if let Some((seconds, _)) = period(std::slice::from_ref(word)) {
                // The peak of a day or of a month is a rate like any other.
                let is_of_peak =
                    seconds >= SECONDS_PER_DAY && after.first().is_some_and(|next| next == "peak");
                mentions_a_period |= !is_of_peak;
            } else if !is_in(REQUESTS, word) {
                others.push(word.clone());
            }
        }
        let period_s = periods.first().copied();
        let is_unclear = !periods.iter().all_equal() || periods.is_empty() && mentions_a_period;
        let unit = Self {
            factor,
            period_s,
            is_unclear,
        };
        (unit, others)
    }

    /// Takes on the period of a cell or a note. False if it has another one already.
    pub fn adopt(&mut self, period_s: Option<f64>) -> bool {
        period_s.is_none_or(|other| *self.period_s.get_or_insert(other) == other)
    }

    /// Whether a text speaks of requests.
    pub fn names_requests(text: &str) -> bool {
        words(text).iter().any(|word| is_in(REQUESTS, word))
    }
}

/// `req/s`, or `1000 req/5 min`.
impl fmt::Display for Unit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.factor != 1.0 {
            write!(f, "{} ", self.factor)?;
        }
        let seconds = self.period_s.unwrap_or(1.0);
        let mut names = [
            (SECONDS_PER_DAY, "day"),
            (SECONDS_PER_HOUR, "h"),
            (60.0, "min"),
        ]
        .into_iter();
        let (length, name) = names.find(|it| seconds % it.0 == 0.0).unwrap_or((1.0, "s"));
        match seconds / length {
            1.0 => write!(f, "req/{name}"),
            count => write!(f, "req/{count} {name}"),
        }
    }
}

fn value_in(table: &[(f64, &str)], word: &str) -> Option<f64> {
    table
        .iter()
        .find(|(_, list)| is_in(list, word))
        .map(|it| it.0)
}

/// The seconds of `minute`, `5min` or `5 min` at the start of some words, and the number of words that say so.
fn period(words: &[String]) -> Option<(f64, usize)> {
    let first = words.first()?;
    let name = first.trim_start_matches(|sign: char| sign.is_ascii_digit());
    let count = match first.strip_suffix(name)? {
        "" => 1.0,
        digits => digits.parse().ok().filter(|it| *it > 0.0)?,
    };
    let (name, length) = match name {
        "" => (&**words.get(1)?, 2),
        _ => (name, 1),
    };
    Some((count * value_in(&PERIODS, name)?, length))
}

/// The factor and the seconds of a word such as `rps`, `qpm` or `ktps`.
fn abbreviation(word: &str) -> Option<(f64, f64)> {
    let (factor, word) = word
        .strip_prefix('k')
        .map_or((1.0, word), |rest| (1e3, rest));
    let period = word
        .strip_prefix(['r', 'q', 't'])?
        .strip_prefix('p')
        .filter(|it| it.len() == 1)?;
    Some((factor, value_in(&PERIODS, period)?))
}

#[cfg(test)]
mod tests {
    use super::{Unit, nanoseconds};

    #[test]
    fn units_of_time() {
        assert_eq!(
            ["Ms", "[µs]", "Sec.", "M"].map(nanoseconds),
            [Some(1e6), Some(1e3), Some(1e9), None]
        );
    }

    #[test]
    fn a_unit_is_converted() {
        for (headings, per_second) in [
            (
                "peak req/s (k8s);peak req/s api/http;peak rps (Küche);peak rps s3/minio;peak rps corpmail;peak rps super minis;峰值QPS;每秒请求;peak-hour rps",
                1.0,
            ),
            (
                "Peak requests / minute;Peak req / min;peak QPM;Peak req/m;Spitze pro Minute;peak TPM;peak_rpm;requests_per_minute",
                1.0 / 60.0,
            ),
            ("req per 5 min;req/5m", 1.0 / 300.0),
            ("Anfragen/Std;peak req/h;peak req/hour", 1.0 / 3600.0),
            (
                "Peak req/s ('000);Peak req/s (x1000);peak (k req/s);peak (krps);rps in thousands;kreq/s;rps ×1,000",
                1e3,
            ),
            ("M req/min", 1e6 / 60.0),
        ] {
            for heading in headings.split(';') {
                let unit = Unit::of(heading);
                assert!(!unit.is_unclear, "{heading}");
                assert_eq!(
                    unit.factor / unit.period_s.unwrap(),
                    per_second,
                    "{heading}"
                );
            }
        }
    }

    #[test]
    fn a_period_that_may_be_the_unit_is_unclear() {
        let is_unclear = |heading| Unit::of(heading).is_unclear;
        assert!(
            [
                "Hourly peak",
                "busy hour",
                "monthly requests",
                "rps (per minute)"
            ]
            .into_iter()
            .all(is_unclear)
        );
        assert!(
            !["Monthly peak", "Spitze (Kunden-API)"]
                .into_iter()
                .any(is_unclear)
        );
    }
}
