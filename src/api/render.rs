//! Results for people: a page of text, tables and charts, and an HTML report.

use crate::{Error, File, Style};
use report::{About, code_block};
use study::Replay;
use study::review::Review;
use study::trace::record::Traces;

/// A result that can be shown.
pub trait Render {
    /// A summary as text: what the command prints.
    fn page(&self, style: &Style) -> String;

    /// The summary as Markdown, for a pull request; by default the page as a block of code.
    fn markdown(&self) -> String {
        code_block("text", &self.page(&Style::default())) + "\n"
    }

    /// Its tables (CSV, Parquet) and charts (SVG, PNG).
    ///
    /// # Errors
    /// Only by a bug.
    fn files(&self) -> Result<Vec<File>, Error> {
        Ok(Vec::new())
    }

    /// One HTML page that works offline; `None` if this kind of result has none.
    fn report(&self, _title: Option<&str>) -> Option<String> {
        None
    }
}

/// Results whose one document is their page, their Markdown and their report.
macro_rules! documents {
    ($($record:ty: $document:ident, $files:ident;)*) => {$(
        impl Render for $record {
            fn page(&self, style: &Style) -> String {
                report::$document(self).page(style)
            }

            fn markdown(&self) -> String {
                report::$document(self).markdown()
            }

            fn files(&self) -> Result<Vec<File>, Error> {
                Ok(report::$files(self)?)
            }

            fn report(&self, title: Option<&str>) -> Option<String> {
                Some(report::$document(self).html(&About::titled(title)))
            }
        }
    )*};
}

documents! {
    study::compare::Comparison: compare_document, compare_files;
    study::change::Change: change_document, change_files;
    study::size::Size: size_document, size_files;
    study::tune::Tune: tune_document, tune_files;
    study::stability::Stability: stability_document, stability_files;
}

impl Render for Review {
    fn page(&self, style: &Style) -> String {
        report::review_page(self, style)
    }

    fn markdown(&self) -> String {
        report::review_document(self).markdown()
    }

    fn files(&self) -> Result<Vec<File>, Error> {
        Ok(report::review_files(self)?)
    }

    fn report(&self, title: Option<&str>) -> Option<String> {
        Some(report::review_html(self, &About::titled(title)))
    }
}

impl Render for Traces {
    fn page(&self, style: &Style) -> String {
        report::trace_page(self, style)
    }

    fn markdown(&self) -> String {
        report::trace_document(self).markdown()
    }

    fn files(&self) -> Result<Vec<File>, Error> {
        Ok(report::trace_files(self))
    }
}

impl Render for Replay {
    fn page(&self, style: &Style) -> String {
        report::replay_document(self).page(style)
    }

    fn markdown(&self) -> String {
        report::replay_document(self).markdown()
    }
}
