//! The bytes of a file: unpacks and decodes them, and tells traces from configuration. No error quotes a value, as any
//! may be a secret.

use config::{Configuration, ParseError};
use flate2::bufread::MultiGzDecoder;
use load_tests::{Format, LoadTests};
use metrics::MetricFiles;
use recordings::spans::{Spans, json, protobuf};
use sorted::SortedMap;
use std::io::{BufRead, BufReader, Read};
use system::notation::{Words, checksum};

/// The maximum size of a configuration file; traces may have any size.
const MAX_BYTES: u64 = 64 << 20;
/// The maximum size of one value in traces or in an answer of Prometheus: four times the message that gRPC allows by default.
const MAX_VALUE_BYTES: u64 = 16 << 20;
/// A smaller answer of Prometheus may have been edited, and is also read if it is not strict JSON.
const MAX_LOOSE: u64 = 4 << 20;
/// The number of bytes by which a format is recognised.
const HEAD: usize = 64 << 10;

const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";
const GZIP: &[u8] = b"\x1f\x8b";
const ZSTD: &[u8] = b"\x28\xb5\x2f\xfd";

/// What a file has in it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Content {
    Spans(usize),
    /// The name of a format of configuration, or what else is to be said.
    Other(&'static str),
}

/// What is read so far, by the kind of file.
#[derive(Default)]
pub(crate) struct Inputs {
    pub(crate) spans: Spans,
    pub(crate) configuration: Configuration,
    pub(crate) metrics: MetricFiles,
    pub(crate) tests: LoadTests,
}

/// A line for each file with its content. Of many files with one format, the first stands for all.
pub(crate) fn listed(files: &[(String, Content)]) -> Vec<String> {
    const MANY: usize = 10;
    let parts = |content: &Content| match *content {
        Content::Spans(count) => ("spans", count),
        Content::Other(format) => (format, 0),
    };
    // By format: its files, and their spans.
    let mut totals: SortedMap<&str, (usize, usize)> = SortedMap::new();
    for (format, spans) in files.iter().map(|(_, content)| parts(content)) {
        let total = totals.entry(format).or_default();
        *total = (total.0 + 1, total.1 + spans);
    }
    let line = |(name, content): &(String, Content)| {
        let (format, own) = parts(content);
        let (name, spans) = match *totals.get(format)? {
            (count @ MANY.., spans) => {
                totals.remove(format);
                (format!("{name} and {} other files", count - 1), spans)
            }
            _ => (name.clone(), own),
        };
        Some(match content {
            Content::Spans(_) => format!("{name}: {}", counted_spans(spans)),
            Content::Other(_) => format!("{name}: {format}"),
        })
    };
    files.iter().filter_map(line).collect()
}

fn counted_spans(count: usize) -> String {
    format!("{count} span{}", if count == 1 { "" } else { "s" })
}

/// What kinds of file there are, each with its number of spans or of files.
pub(crate) fn formats(files: &[(String, Content)]) -> Vec<String> {
    let (mut spans, mut others) = (0, SortedMap::<&str, usize>::new());
    for (_, content) in files {
        match content {
            Content::Spans(count) => spans += count,
            Content::Other(format) => *others.entry(format).or_default() += 1,
        }
    }
    let others = others.into_iter().map(|(format, count)| match count {
        1 => format.to_owned(),
        count => format!("{format} ({count} files)"),
    });
    (spans > 0)
        .then(|| counted_spans(spans))
        .into_iter()
        .chain(others)
        .collect()
}

/// Reads a file.
pub(crate) fn read(
    name: &str,
    content: &mut dyn BufRead,
    inputs: &mut Inputs,
) -> Result<Content, ParseError> {
    let (spans, metrics, tests) = (&mut inputs.spans, &mut inputs.metrics, &mut inputs.tests);
    let configuration = &mut inputs.configuration;
    if content.fill_buf()?.starts_with(BYTE_ORDER_MARK) {
        content.consume(BYTE_ORDER_MARK.len());
    }
    let before = spans.all.len();
    let head = content.fill_buf()?;
    if head.starts_with(GZIP) {
        let mut unpacked = BufReader::with_capacity(HEAD, MultiGzDecoder::new(content));
        // The decoder hands out little at a time.
        let mut head = Vec::new();
        (&mut unpacked).take(HEAD as u64).read_to_end(&mut head)?;
        if head.starts_with(GZIP) {
            return Err(ParseError::of_file(
                "it is compressed twice: unpack it with `gunzip`",
            ));
        }
        let name = name.trim_end_matches(".gz");
        return read(name, &mut head.chain(unpacked), inputs);
    } else if head.starts_with(ZSTD) {
        return Err(ParseError::of_file(
            "it is compressed with zstd: unpack it with `zstd -d`",
        ));
    } else if let Some(format) = Format::of(head).filter(|_| !is_traces(head)) {
        return tests.add(name, format, content).map(Content::Other);
    } else if protobuf::is_protobuf(head) {
        protobuf::read(content, spans).map_err(ParseError::of_file)?;
    } else if is_traces(head) {
        add_traces(content, spans)?;
    } else {
        let mut start = Vec::new();
        if metrics::is_answer(head) {
            content.take(MAX_LOOSE).read_to_end(&mut start)?;
            let added = with_short_values(&mut (&*start).chain(&mut *content), |content| {
                metrics.add_answers(name, content)
            });
            let may_be_loose = |error: &ParseError| {
                error.message != metrics::CUT_OFF && (start.len() as u64) < MAX_LOOSE
            };
            if !added.as_ref().is_err_and(may_be_loose) {
                return added.map(Content::Other);
            }
        }
        let text = text(name, &mut (&*start).chain(content))
            .inspect_err(|why| configuration.add_undecodable(name, why))
            .map_err(ParseError::of_file)?;
        if text.trim().is_empty() {
            return Err(ParseError::of_file("it is empty"));
        }
        // Load tests and traces in UTF-16 are recognised only now.
        if let Some(format) = Format::of(text.as_bytes()) {
            return tests
                .add(name, format, &mut text.as_bytes())
                .map(Content::Other);
        } else if let Some(format) = metrics.add_text(name, &text)? {
            return Ok(Content::Other(format));
        } else if !is_traces(text.as_bytes()) {
            let format = configuration.add(name, &text)?;
            (configuration.added).push((name.to_owned(), checksum::of_file(&text)));
            for (name, answer) in configuration.answers.drain(..) {
                metrics.add_answers(&name, &mut answer.as_bytes())?;
            }
            return Ok(Content::Other(format));
        }
        add_traces(&mut text.as_bytes(), spans)?;
    }
    Ok(Content::Spans(spans.all.len() - before))
}

/// The whole content of a file that has no traces.
pub(crate) fn text(name: &str, content: &mut dyn BufRead) -> Result<String, String> {
    let mut bytes = Vec::new();
    let read = content.take(MAX_BYTES + 1).read_to_end(&mut bytes);
    read.map_err(|error| error.to_string())?;
    if bytes.len() as u64 > MAX_BYTES {
        return Err(format!(
            "it is larger than {} MiB, and has no traces",
            MAX_BYTES >> 20
        ));
    }
    if config::is_properties_file(name) {
        bytes = latin1(&bytes).into_bytes();
    }
    table::decode(&bytes).map_err(|why| why.to_string())
}

/// ISO-8859-1 has the first 256 characters of Unicode.
pub(crate) fn latin1(bytes: &[u8]) -> String {
    bytes.iter().copied().map(char::from).collect()
}

/// Whether a file that begins like this contains spans.
fn is_traces(head: &[u8]) -> bool {
    const KEYS: Words = Words("traceId traceID resourceSpans batches spanID scopeSpans");
    let head = &head[comments(head)..];
    let head = String::from_utf8_lossy(&head[..head.len().min(HEAD)]);
    let has = |key: &str| head.contains(&format!("\"{key}\""));
    head.trim_start().starts_with(['{', '[']) && KEYS.iter().any(has)
}

/// The length of the comments with which a file begins, although JSON has none.
fn comments(head: &[u8]) -> usize {
    let mut at = 0;
    loop {
        let rest = head[at..].trim_ascii_start();
        let end = match rest {
            [b'/', b'/', ..] => rest.iter().position(|byte| *byte == b'\n'),
            [b'/', b'*', ..] => rest
                .windows(2)
                .position(|pair| pair == b"*/")
                .map(|end| end + 1),
            _ => None,
        };
        let Some(end) = end else { return at };
        at = head.len() - rest.len() + end + 1;
    }
}

/// Adds the spans of a file, which may begin with comments.
fn add_traces(content: &mut dyn BufRead, spans: &mut Spans) -> Result<(), ParseError> {
    let head = content.fill_buf().unwrap_or_default();
    let comments = &head[..comments(head)];
    let lines = comments.iter().filter(|byte| **byte == b'\n').count();
    let length = comments.len();
    content.consume(length);
    with_short_values(content, |content| {
        json::read(content, spans).map_err(|error| ParseError {
            line: error.line() + if error.line() > 0 { lines } else { 0 },
            message: reason(&error),
        })
    })
}

/// Reads JSON of any length. A value in it is held in memory as a whole, so it may have [`MAX_VALUE_BYTES`].
fn with_short_values<T>(
    content: &mut dyn BufRead,
    read: impl FnOnce(&mut dyn BufRead) -> Result<T, ParseError>,
) -> Result<T, ParseError> {
    /// Ends once it has gone on for too long without a quote that begins or ends a text.
    struct Guarded<'a>(std::io::Take<&'a mut dyn BufRead>, u8);
    impl Read for Guarded<'_> {
        fn read(&mut self, buffer: &mut [u8]) -> std::io::Result<usize> {
            let Self(content, last) = self;
            let count = content.read(buffer)?;
            let read = &buffer[..count];
            let before = std::iter::once(&*last).chain(read);
            if before
                .zip(read)
                .any(|(before, byte)| *byte == b'"' && *before != b'\\')
            {
                content.set_limit(MAX_VALUE_BYTES);
            }
            *last = read.last().copied().unwrap_or(*last);
            Ok(count)
        }
    }
    let mut guarded = BufReader::with_capacity(HEAD, Guarded(content.take(MAX_VALUE_BYTES), 0));
    let result = read(&mut guarded);
    if guarded.get_ref().0.limit() == 0 {
        let why = format!(
            "a value in it is longer than {} MiB: look for a missing quote, or export it again",
            MAX_VALUE_BYTES >> 20
        );
        return Err(ParseError::of_file(why));
    }
    result
}

/// What is wrong with traces in JSON.
fn reason(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let reason = match text.split(" at line ").next().unwrap_or_default() {
        "invalid unicode code point" => "it is not UTF-8; save it as UTF-8",
        "expected value" => {
            "this is not JSON: a value is missing, or is one that JSON does not have, such as NaN, \
             Infinity or a string without double quotes"
        }
        "trailing comma" => "this is not JSON: remove the comma before the closing bracket",
        _ if error.is_eof() => {
            "the file ends in the middle of the JSON: the export may have been cut off; export it again"
        }
        // These messages quote the value.
        why if ["invalid type", "invalid value", "unknown"]
            .iter()
            .any(|start| why.starts_with(start)) =>
        {
            "a value here has another type than in OTLP, Jaeger or Zipkin: export the traces again"
        }
        why => why,
    };
    reason.to_owned()
}
