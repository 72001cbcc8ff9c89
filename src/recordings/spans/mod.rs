//! Spans in a compact form, so that a gigabyte of traces fits into memory.

mod attributes;
mod fields;
pub mod json;
mod operation;
mod paths;
pub mod protobuf;
mod scalar;
mod simulated;

pub use operation::{QUALIFIER, is_method, store_in};
pub use simulated::{Run, SimulatedRequest};

use crate::naming::{Source, path};
use model::EndpointKind;
use std::collections::{BTreeMap, BTreeSet};

/// Spans of one process may be this far off: those of Node begin at a whole millisecond.
pub const CLOCK_ERROR_NS: u64 = 1_000_000;
/// A longer span has a wrong time, such as a missing start, or a negative duration without its sign.
pub const MAX_DAYS: u64 = 30;
/// A time in the year 2116, which leaves room for sums of times.
pub const MAX_START: u64 = 1 << 62;

/// Whether a time may be from such a coarse clock.
pub fn is_whole_tick(time: u64) -> bool {
    time % CLOCK_ERROR_NS < CLOCK_ERROR_NS / 100
}

/// A text that occurs often, by its number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Name(u16);

impl Name {
    /// The empty text.
    pub const NONE: Self = Self(0);

    pub fn is_some(self) -> bool {
        self != Self::NONE
    }

    /// Its position in a list of all names.
    pub fn index(self) -> usize {
        self.0 as usize
    }

    /// This name, or another one if it is empty.
    pub fn or(self, other: Self) -> Self {
        if self.is_some() { self } else { other }
    }
}

/// All names, each once, numbered in the order in which they were first seen.
#[derive(Debug)]
pub struct Names {
    texts: Vec<Box<str>>,
    numbers: BTreeMap<Box<str>, u16>,
}

impl Default for Names {
    fn default() -> Self {
        Self {
            texts: vec!["".into()],
            numbers: BTreeMap::new(),
        }
    }
}

impl Names {
    pub fn number(&mut self, text: &str) -> Name {
        // Most of the names that a span may have are absent.
        if text.is_empty() {
            return Name::NONE;
        }
        if let Some(number) = self.numbers.get(text) {
            return Name(*number);
        }
        // Readers refuse files with so many names.
        let Ok(number) = u16::try_from(self.texts.len()) else {
            return Name::NONE;
        };
        self.texts.push(text.into());
        self.numbers.insert(text.into(), number);
        Name(number)
    }

    pub fn count(&self) -> usize {
        self.texts.len()
    }

    /// All texts, by their numbers.
    pub fn all(&self) -> impl Iterator<Item = &str> {
        self.texts.iter().map(|text| &**text)
    }

    pub fn text(&self, name: Name) -> &str {
        &self.texts[name.0 as usize]
    }
}

/// The side of a call on which a span was recorded.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum SpanKind {
    /// Not specified.
    #[default]
    Unknown,
    Internal,
    Server,
    Client,
    Producer,
    Consumer,
}

impl SpanKind {
    /// In the notation of OTLP, Jaeger (`span.kind`) and Zipkin: a word or OTLP's number.
    pub fn parse(text: &str) -> Self {
        let word = text.strip_prefix("SPAN_KIND_").unwrap_or(text);
        match word.to_ascii_lowercase().as_str() {
            "internal" | "1" => Self::Internal,
            "server" | "2" => Self::Server,
            "client" | "3" => Self::Client,
            "producer" | "4" => Self::Producer,
            "consumer" | "5" => Self::Consumer,
            _ => Self::Unknown,
        }
    }

    /// Whether the span describes work at another service.
    pub fn is_outgoing(self) -> bool {
        matches!(self, Self::Client | Self::Producer)
    }

    /// Whether the span was caused by another service.
    pub fn is_incoming(self) -> bool {
        matches!(self, Self::Server | Self::Consumer)
    }
}

/// What a span stands for, where that is not a request, a call or a part of a handler.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum Role {
    #[default]
    Plain,
    /// A request of a health check or of monitoring.
    Probe,
    /// Getting a connection to a store, from a pool if there is one.
    Connect,
    /// A `BEGIN`.
    StartOfTransaction,
    /// A `COMMIT` or a `ROLLBACK`.
    EndOfTransaction,
    /// Creating a message, which another span may send.
    Create,
    /// Asking a broker for messages, or acknowledging them.
    Receive,
    /// Waiting for a worker, which only simulated traces show.
    Queued,
}

/// Where a span was recorded, within its service. What the span does not say is empty.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Place {
    /// The pod, container or machine.
    pub host: Name,
    pub process: Name,
    /// The node, or the name of the host, which in a container is often that of the container.
    pub machine: Name,
}

/// One span. Times are nanoseconds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct Span {
    /// The lower 64 bits: some services report no more of the 128.
    pub trace: u64,
    pub start: u64,
    pub id: u64,
    /// 0: none.
    pub parent: u64,
    pub duration: u64,
    pub service: Name,
    pub operation: Name,
    /// What the name of its operation is made of.
    pub source: Source,
    /// The name of the other side, if the span has it.
    pub peer: Name,
    /// The queue or topic of a message.
    pub queue: Name,
    pub place: Place,
    /// The port at which a server got the request; 0 if unknown.
    pub port: u16,
    /// The library that recorded it.
    pub scope: Name,
    /// A number for its SQL statement, whatever the values in it; 0 without one.
    pub statement: u16,
    /// How many spans it stands for, in thousandths, if a sampler has said so; otherwise 0.
    pub weight: u32,
    pub role: Role,
    /// A number for the values of its attributes: calls that ask for different things rarely share it.
    pub subject: u16,
    pub kind: SpanKind,
    pub failed: bool,
    /// Whether it has the status of a response.
    pub answered: bool,
    /// Whether that status says that the caller had given up.
    pub abandoned: bool,
    /// Whether its end was never reported.
    pub open: bool,
    /// Whether the other side is a data store.
    pub store: bool,
    /// What its HTTP method or its statement does to data.
    pub effect: Option<EndpointKind>,
    /// The messages that it sends or handles, if it says so; otherwise 0.
    pub batch: u16,
}

impl Span {
    /// The messages that it sends or handles, if it does either.
    pub fn messages(&self) -> u16 {
        self.batch.max(1)
    }

    pub fn end(&self) -> u64 {
        self.start.saturating_add(self.duration)
    }
}

/// All spans that were read, and the names in them.
#[derive(Debug, Default)]
pub struct Spans {
    pub all: Vec<Span>,
    pub names: Names,
    pub paths: path::Reader,
    /// The messages that were sent in batches.
    pub sent_in_batches: usize,
    /// How many claim to last more than [`MAX_DAYS`].
    pub too_long: u64,
    /// How many claim to begin after [`MAX_START`].
    pub too_late: u64,
    /// Whether a program that tests collectors has invented them.
    pub invented: bool,
    /// The programming language of services.
    pub languages: BTreeMap<Name, Name>,
    /// Services, each with a name that it has in Kubernetes.
    pub aliases: BTreeSet<(Name, Name)>,
    /// The machines that are nodes of Kubernetes.
    pub nodes: BTreeSet<Name>,
    /// Whether simulated traces have the span of a transaction.
    pub has_transactions: bool,
    /// By trace: the requests that `stormglass trace` has written.
    pub simulated: BTreeMap<u64, SimulatedRequest>,
}
