//! Results for people: a page of text, tables and charts, and an HTML report.

use crate::questions::with_questions;
use crate::{Error, File, Style};
use report::{About, code_block};
use study::Replay;
use study::explain::Explanation;
use study::folder::SavedResult;
use study::trace::record::Traces;

/// A result that can be shown.
pub trait Render {
    /// A summary as text: what the command prints.
    fn page(&self, style: &Style) -> String;

    /// The summary as Markdown, for a pull request; by default the page as a block of code. Every result of this crate
    /// has one.
    fn markdown(&self) -> Option<String> {
        Some(code_block("text", &self.page(&Style::default())) + "\n")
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

pub(crate) fn html(result: &SavedResult, title: Option<&str>, manifest: Option<String>) -> String {
    let title = title.map(str::to_owned);
    report::html(result, &About { title, manifest })
}

/// The results of searches, which have a page, files and a report.
macro_rules! searches {
    ($($name:ident($request:ty) $(=> $module:ident::$record:ident
        [$page:ident, $document:ident, $files:ident, $html:ident])?,
    )*) => {$($(
        impl Render for study::$module::$record {
            fn page(&self, style: &Style) -> String {
                report::$page(self, style)
            }

            fn markdown(&self) -> Option<String> {
                Some(report::$document(self).markdown())
            }

            fn files(&self) -> Result<Vec<File>, Error> {
                Ok(report::$files(self)?)
            }

            fn report(&self, title: Option<&str>) -> Option<String> {
                let (title, manifest) = (title.map(str::to_owned), None);
                Some(report::$html(self, &About { title, manifest }))
            }
        }
    )?)*};
}

with_questions!(searches);

impl Render for Traces {
    fn page(&self, style: &Style) -> String {
        report::trace_page(self, style)
    }

    fn markdown(&self) -> Option<String> {
        Some(report::trace_document(self).markdown())
    }

    fn files(&self) -> Result<Vec<File>, Error> {
        Ok(report::trace_files(self))
    }
}

impl Render for Explanation {
    fn page(&self, style: &Style) -> String {
        report::text::explanation(self, style)
    }

    fn markdown(&self) -> Option<String> {
        Some(report::text::explanation_document(self).markdown())
    }

    fn files(&self) -> Result<Vec<File>, Error> {
        Ok(report::text::cure_files(self))
    }
}

impl Render for Replay {
    fn page(&self, style: &Style) -> String {
        report::text::replay(self, style)
    }

    fn markdown(&self) -> Option<String> {
        Some(report::text::replay_document(self).markdown())
    }
}
