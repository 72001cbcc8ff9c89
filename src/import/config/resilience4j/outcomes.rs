//! The outcomes of a model for Java's exceptions and HTTP's status codes.

use crate::document::Node;
use std::fmt::{self, Display};
use system::notation::{Words, units};

/// A set of failures.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Outcomes(u8);

const NAMES: Words =
    Words("timeout unavailable error rejected_by_callee rejected_by_caller aborted conflict");

/// Classes by their simple names; `true` for those that a client throws when its socket times out.
const CLASSES: [(&str, Outcomes, bool); 10] = [
    ("Throwable Exception RuntimeException", Outcomes::ALL, false),
    ("TimeoutException", Outcomes::TIMEOUT, false),
    (
        "SocketTimeoutException ReadTimeoutException HttpTimeoutException InterruptedIOException",
        Outcomes::NONE,
        true,
    ),
    (
        "IOException ResourceAccessException RetryableException WebClientRequestException",
        Outcomes::UNAVAILABLE,
        true,
    ),
    (
        "ConnectException SocketException UnknownHostException ConnectTimeoutException PrematureCloseException",
        Outcomes::UNAVAILABLE,
        false,
    ),
    (
        "HttpServerErrorException HttpStatusCodeException RestClientResponseException WebClientResponseException FeignServerException",
        Outcomes::ANSWERS,
        false,
    ),
    (
        "RestClientException FeignException WebClientException",
        Outcomes::ANSWERS.with(Outcomes::UNAVAILABLE),
        true,
    ),
    (
        "CallNotPermittedException BulkheadFullException RequestNotPermitted",
        Outcomes::REFUSED,
        false,
    ),
    (
        "HttpClientErrorException FeignClientException BadRequest NotFound Unauthorized Forbidden",
        Outcomes::NONE,
        false,
    ),
    (
        "IllegalArgumentException IllegalStateException NullPointerException",
        Outcomes::NONE,
        false,
    ),
];

/// Those that reach the layers around a client of Feign 13, which wraps all others.
const AROUND_FEIGN: Words = Words(
    "Throwable Exception RuntimeException TimeoutException RetryableException FeignException FeignServerException \
     CallNotPermittedException BulkheadFullException RequestNotPermitted",
);

/// What decides which exceptions a call throws.
#[derive(Clone, Copy, Default)]
pub(crate) struct Thrown {
    /// Where a time limiter ends calls, no socket times out.
    pub(crate) has_time_limiter: bool,
    pub(crate) by_feign: bool,
}

impl Outcomes {
    pub(crate) const NONE: Self = Self(0);
    const TIMEOUT: Self = Self(1);
    const UNAVAILABLE: Self = Self(2);
    pub(super) const ERROR: Self = Self(4);
    const REJECTED: Self = Self(8);
    /// By a breaker or a limit of the caller.
    pub(crate) const REFUSED: Self = Self(16);
    pub(crate) const ALL: Self = Self(127);
    pub(crate) const NO_ANSWER: Self = Self::TIMEOUT.with(Self::UNAVAILABLE);
    /// Those with a status of 500 or more.
    pub(crate) const ANSWERS: Self = Self::ERROR.with(Self::REJECTED);

    pub(crate) const fn with(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    pub(crate) fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    pub(super) fn within(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    /// Those of a list of codes or their names.
    pub(crate) fn of_statuses(list: &Node) -> Self {
        words(list)
            .map(Self::of_status)
            .fold(Self::NONE, Self::with)
    }

    fn of_status(status: &str) -> Self {
        match &*units::letters(status) {
            "500" | "502" | "504" | "internalservererror" | "badgateway" | "gatewaytimeout" => {
                Self::ERROR
            }
            "503" | "429" | "serviceunavailable" | "toomanyrequests" => Self::REJECTED,
            _ => Self::NONE,
        }
    }

    /// Those of a list of classes, and whether all are known.
    pub(crate) fn of_classes(list: &Node, thrown: Thrown) -> (Self, bool) {
        let (mut all, mut are_known) = (Self::NONE, true);
        for class in words(list) {
            let name = class.rsplit(['.', '$']).next().unwrap_or(class);
            let mut classes = CLASSES.iter();
            match classes.find(|(names, ..)| Words(names).has(name)) {
                Some(_) if thrown.by_feign && !AROUND_FEIGN.has(name) => {}
                Some((_, outcomes, true)) if !thrown.has_time_limiter => {
                    all = all.with(*outcomes).with(Self::TIMEOUT)
                }
                Some((_, outcomes, _)) => all = all.with(*outcomes),
                // `FeignException$ServiceUnavailable`.
                None if Self::of_status(name) != Self::NONE => {
                    all = all.with(Self::of_status(name))
                }
                None => are_known = false,
            }
        }
        (all, are_known)
    }
}

/// The items of a list, which may be one text with commas.
fn words(list: &Node) -> impl Iterator<Item = &str> {
    let words = list.texts().flat_map(|text| text.split(','));
    words.map(str::trim).filter(|word| !word.is_empty())
}

impl Display for Outcomes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = NAMES
            .iter()
            .enumerate()
            .filter(|(at, _)| self.0 >> at & 1 == 1);
        let names = names.map(|(_, name)| name).collect::<Vec<_>>().join(", ");
        write!(
            f,
            "[{}]",
            names.replace("rejected_by_callee, rejected_by_caller", "rejected")
        )
    }
}
