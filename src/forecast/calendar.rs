//! The months of a forecast, as people write them. A month is a number here, which counts from January of the year 0.

use super::grid::Cell;
use chrono::{Datelike, NaiveDate, Weekday};
use itertools::Itertools;
use pure_rust_locales as locales;
use table::Error;
use table::date::YEARS;
use table::words::is_in;

/// The names of the months in each language that is read. Polish and Russian have a second form, for a month without a day.
const MONTH_NAMES: [&[&str]; 16] = [
    locales::da_DK::LC_TIME::MON,
    locales::de_AT::LC_TIME::MON,
    locales::de_DE::LC_TIME::MON,
    locales::en_US::LC_TIME::MON,
    locales::es_ES::LC_TIME::MON,
    locales::fr_FR::LC_TIME::MON,
    locales::it_IT::LC_TIME::MON,
    locales::nb_NO::LC_TIME::MON,
    locales::nl_NL::LC_TIME::MON,
    locales::pl_PL::LC_TIME::MON,
    locales::pl_PL::LC_TIME::ALT_MON.unwrap(),
    locales::pt_BR::LC_TIME::MON,
    locales::ru_RU::LC_TIME::MON,
    locales::ru_RU::LC_TIME::ALT_MON.unwrap(),
    locales::sv_SE::LC_TIME::MON,
    locales::tr_TR::LC_TIME::MON,
];
/// Excel's abbreviations that are not the beginning of a name, and names as they are typed without accents.
const OTHER_SPELLINGS: [(u32, &str); 6] = [
    (2, "fevrier"),
    (3, "maerz"),
    (3, "mrz"),
    (3, "mrt"),
    (8, "aout"),
    (12, "decembre"),
];
/// The words of a date that say nothing about its month.
const FILLERS: &str = "de del of st nd rd th er m 年 月 月份 日 년 월 일 г";
const SEPARATORS: &str = "-–/.,'’_*";
/// Beside the name of a month, a lower number is a day: no forecast is for the years before 2020.
const FIRST_SHORT_YEAR: u32 = 20;
/// Without a year, a month follows the one above it by at most so many. More would as likely be a step back.
const MAX_STEP_WITHOUT_YEAR: u32 = 6;
const WRITE_IN_FULL: &str = "write the months as `2027-03`";

/// What a cell says of its month. January is 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Date {
    Full {
        year: u32,
        month: u32,
    },
    /// `3/4/2027`: the day may be either number.
    Numeric {
        numbers: [u32; 2],
        year: u32,
    },
    /// `Mar-27` and `1-Nov`: the number is a year or a day.
    Short {
        month: u32,
        number: u32,
    },
    WithoutYear {
        month: u32,
    },
    /// `Q2 2027`, of the calendar year, with its first month.
    Quarter {
        year: u32,
        month: u32,
    },
}

impl Date {
    /// It ignores a time of the day, and a remark in brackets.
    pub(super) fn of(text: &str) -> Option<Self> {
        let text = text.split(['(', '（']).next()?;
        let date = match text.split_once(':') {
            Some((start, _)) => start.rsplit_once([' ', 'T'])?.0,
            None => text,
        };
        let (mut name, mut numbers, words) = (None, Vec::new(), words(&date.to_lowercase())?);
        if let Some(date) = Self::quarter(&words).or_else(|| Self::week(&words)) {
            return Some(date).filter(|date| date.is_possible());
        }
        for word in words {
            // Three digits follow a separator of thousands.
            if let Some(number) = word.parse::<u32>().ok().filter(|_| word.len() != 3) {
                numbers.push(number);
            } else if !is_in(FILLERS, &word)
                && word.parse::<Weekday>().is_err()
                && name.replace(named(&word)?).is_some()
            {
                return None;
            }
        }
        let date = match name {
            Some(month) => Self::with_name(month, &numbers),
            None => Self::of_numbers(&numbers, date),
        };
        date.filter(|date| date.is_possible())
    }

    /// `Q1 2027`, `2027-Q1`, `Q1'27` or `1Q27`.
    fn quarter(words: &[String]) -> Option<Self> {
        let (quarter, year) = match Vec::from_iter(words.iter().map(String::as_str))[..] {
            ["q" | "quarter", quarter, year] => (quarter, year),
            [quarter, "q", year] if quarter.len() == 1 => (quarter, year),
            [year, "q" | "quarter", quarter] => (quarter, year),
            _ => return None,
        };
        let (quarter, year): (u32, u32) = (quarter.parse().ok()?, year.parse().ok()?);
        ((1..=4).contains(&quarter) && year >= FIRST_SHORT_YEAR).then(|| Self::Quarter {
            year: in_full(year),
            month: 3 * quarter - 2,
        })
    }

    /// `2027-W05` is in the month of its Thursday.
    fn week(words: &[String]) -> Option<Self> {
        let day =
            NaiveDate::parse_from_str(&format!("{} 4", words.join(" ")), "%G w %V %u").ok()?;
        Some(Self::full(day.year().try_into().ok()?, day.month()))
    }

    pub(super) fn lacks_year(self) -> bool {
        matches!(self, Self::WithoutYear { .. })
    }

    /// How many months it stands for.
    pub(super) fn months(self) -> u32 {
        match self {
            Self::Quarter { .. } => 3,
            _ => 1,
        }
    }

    fn with_name(month: u32, numbers: &[u32]) -> Option<Self> {
        Some(match *numbers {
            [] => Self::WithoutYear { month },
            [number @ ..100] => Self::Short { month, number },
            [year] | [year @ (100..), ..=31] | [..=31, year] => Self::full(year, month),
            _ => return None,
        })
    }

    fn of_numbers(numbers: &[u32], text: &str) -> Option<Self> {
        Some(match *numbers {
            [month] if text.contains(['月', '월']) => Self::WithoutYear { month },
            [digits @ 100_000..1_000_000] => Self::full(digits / 100, digits % 100),
            [digits @ (10_000_000..)] => Self::full(digits / 10_000, digits / 100 % 100),
            [year @ (100..), month] | [year @ (100..), month, ..=31] | [month, year @ (100..)] => {
                Self::full(year, month)
            }
            // `12.25` is more likely a number of requests.
            [month, number @ (FIRST_SHORT_YEAR..)] | [number @ (FIRST_SHORT_YEAR..), month]
                if !text.contains(['.', ',']) =>
            {
                Self::Short { month, number }
            }
            [first @ ..=31, second @ ..=31, year] => Self::Numeric {
                numbers: [first, second],
                year: in_full(year),
            },
            _ => return None,
        })
    }

    fn full(year: u32, month: u32) -> Self {
        let year = in_full(year);
        Self::Full { year, month }
    }

    fn is_possible(self) -> bool {
        let (year, month) = match self {
            Self::Full { year, month } | Self::Quarter { year, month } => (Some(year), month),
            Self::Numeric { numbers, year } => (Some(year), numbers[0].min(numbers[1])),
            Self::Short { month, .. } | Self::WithoutYear { month } => (None, month),
        };
        year.is_none_or(|year| YEARS.contains(&year)) && (1..=12).contains(&month)
    }

    /// A cell of a column of months, beside one of a column of years. That may be empty below its first month.
    pub(super) fn beside_year(text: &str, year: Option<u32>) -> Option<Self> {
        let month = match Self::of(text) {
            Some(Self::WithoutYear { month }) => month,
            _ => text.parse().ok().filter(|month| (1..=12).contains(month))?,
        };
        Some(year.map_or(Self::WithoutYear { month }, |year| Self::full(year, month)))
    }
}

/// The runs of digits and of letters; `None` if the text has a sign that no date has.
fn words(text: &str) -> Option<Vec<String>> {
    let mut words = Vec::new();
    let runs = text
        .chars()
        .chunk_by(|sign| (sign.is_ascii_digit(), sign.is_alphabetic()));
    for ((is_digit, is_letter), mut signs) in &runs {
        if is_digit || is_letter {
            words.push(signs.collect());
        } else if !signs.all(|sign| sign.is_whitespace() || SEPARATORS.contains(sign)) {
            return None;
        }
    }
    Some(words)
}

/// The only month whose name begins with a word of three letters or more.
fn named(word: &str) -> Option<u32> {
    let all = MONTH_NAMES
        .iter()
        .flat_map(|it| (1..).zip(it.iter().copied()));
    let matching = all
        .chain(OTHER_SPELLINGS)
        .filter(|(_, name)| word.chars().count() >= 3 && name.to_lowercase().starts_with(word));
    matching.map(|(month, _)| month).all_equal_value().ok()
}

fn in_full(year: u32) -> u32 {
    if year < 100 { 2000 + year } else { year }
}

pub(super) fn year(text: &str) -> Option<u32> {
    let digits = text.trim_end_matches(['年', '년']);
    digits.parse().ok().filter(|year| YEARS.contains(year))
}

fn count(year: u32, month: u32) -> u32 {
    12 * year + month - 1
}

/// What may tell the year of a first month that has none.
#[derive(Clone, Copy, Default)]
pub(super) struct YearHints {
    /// The month that the user has given as the start.
    pub(super) start: Option<u32>,
    /// The only year in the titles and headings.
    pub(super) in_title: Option<u32>,
}

/// The month of each date, if they can be read in only one way.
pub(super) fn months(dates: &[(&Cell, Date)], hints: YearHints) -> Result<Vec<u32>, Error> {
    let is_day_first = is_day_first(dates)?;
    let has_days = has_days(dates);
    let mut months = Vec::<u32>::new();
    for &(cell, date) in dates {
        months.push(match date {
            Date::Full { year, month } | Date::Quarter { year, month } => count(year, month),
            Date::Numeric { .. } => numeric(date, is_day_first).ok_or_else(|| {
                cell.wrong("has its day and its month in another order than the other dates")
                    .help(WRITE_IN_FULL)
            })?,
            Date::Short { month, number } if !has_days => count(in_full(number), month),
            Date::Short { month, .. } | Date::WithoutYear { month } => {
                let found = match months.last() {
                    Some(last) => (last + 1..=last + MAX_STEP_WITHOUT_YEAR)
                        .find(|later| later % 12 + 1 == month),
                    None => hints.first_month(month, dates.len()),
                };
                found.ok_or_else(|| {
                    cell.wrong("has no year").help(format!(
                        "{WRITE_IN_FULL}, or give the first of them as `--start`"
                    ))
                })?
            }
        });
    }
    Ok(months)
}

impl YearHints {
    fn first_month(self, month: u32, length: usize) -> Option<u32> {
        // A fiscal year that spans two calendar years may be named after either.
        let in_title = self.in_title.filter(|_| month as usize + length <= 13);
        let start = self.start.filter(|start| start % 12 + 1 == month);
        in_title.map(|year| count(year, month)).or(start)
    }
}

/// Whether the numbers of short dates are days: one is too low for a year, or all are the last of their months.
fn has_days(dates: &[(&Cell, Date)]) -> bool {
    let mut short = dates.iter().filter_map(|(_, date)| match *date {
        Date::Short { month, number } => Some((month, number)),
        _ => None,
    });
    short.clone().any(|(_, number)| number < FIRST_SHORT_YEAR)
        || short.all(|date| {
            matches!(
                date,
                (2, 28 | 29) | (4 | 6 | 9 | 11, 30) | (1 | 3 | 5 | 7 | 8 | 10 | 12, 31)
            )
        })
}

/// `None` for other dates, and if the month would be beyond 12.
fn numeric(date: Date, is_day_first: bool) -> Option<u32> {
    let Date::Numeric { numbers, year } = date else {
        return None;
    };
    let month = numbers[usize::from(is_day_first)];
    (month <= 12).then(|| count(year, month))
}

/// Of the two readings of `3/1/2027`, the right one gives each row a month of its own.
fn is_day_first(dates: &[(&Cell, Date)]) -> Result<bool, Error> {
    let mut dates = dates.to_vec();
    dates.retain(|(_, date)| matches!(date, Date::Numeric { .. }));
    let [day_first, month_first] = [true, false].map(|is_day_first| {
        Option::<Vec<u32>>::from_iter(dates.iter().map(|(_, date)| numeric(*date, is_day_first)))
    });
    let (Some(day_first), Some(month_first)) = (&day_first, &month_first) else {
        return Ok(day_first.is_some());
    };
    let (is_day_first, monthly, other) = match day_first.iter().all_unique() {
        _ if day_first == month_first => return Ok(true),
        false => (false, month_first, day_first),
        true => (true, day_first, month_first),
    };
    // Months are dated by their first day. The third of several months is as likely several days of March.
    let may_be_days = other.iter().all_equal() && other[0] % 12 > 0;
    if monthly.iter().all_unique() && (may_be_days || other.iter().all_unique()) {
        let differing = (0..dates.len()).find(|at| day_first[*at] != month_first[*at]);
        let (cell, _) = dates[differing.unwrap_or(0)];
        return Err(cell
            .wrong("may begin with its day or with its month")
            .help(format!("{WRITE_IN_FULL}, with one line for each month")));
    }
    Ok(is_day_first)
}
