//! Single requests: as OTLP/JSON for Jaeger and similar tools, as a Chrome trace for Perfetto, and as a
//! waterfall in the terminal.

pub mod bars;
mod chrome;
mod lanes;
mod otlp;
mod page;
pub mod rows;
mod summary;

use media::File;
pub use page::{trace_document, trace_page};
use study::trace::record::Traces;

/// The traces in the two formats that other tools read.
pub fn trace_files(traces: &Traces) -> Vec<File> {
    vec![
        File::new("traces.otlp.json", otlp::json(traces)),
        File::new("traces.chrome.json", chrome::json(traces)),
    ]
}
