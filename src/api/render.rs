//! Results for people: a page of text, tables and charts, and an HTML report.

use crate::{Error, File, Style};
use report::About;
use study::Replay;
use study::capacity::Capacity;
use study::change::Change;
use study::compare::Comparison;
use study::explain::Explanation;
use study::folder::SavedResult;
use study::review::Review;
use study::size::Size;
use study::stability::Stability;
use study::trace::record::Traces;
use study::tune::Tune;
use study::weakest::Weakest;

/// A result that can be shown.
pub trait Render {
    /// A summary as text: what the command prints.
    fn page(&self, style: &Style) -> String;

    /// The summary as Markdown, for a pull request; `None` if this kind of result has none.
    fn markdown(&self) -> Option<String> {
        None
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
    ($($result:ident: $page:ident, $files:ident, $html:ident $(, $markdown:ident)?;)*) => {$(
        impl Render for $result {
            fn page(&self, style: &Style) -> String {
                report::$page(self, style)
            }

            $(fn markdown(&self) -> Option<String> {
                Some(report::$markdown(self))
            })?

            fn files(&self) -> Result<Vec<File>, Error> {
                Ok(report::$files(self)?)
            }

            fn report(&self, title: Option<&str>) -> Option<String> {
                let (title, manifest) = (title.map(str::to_owned), None);
                Some(report::$html(self, &About { title, manifest }))
            }
        }
    )*};
}

searches! {
    Comparison: compare_page, compare_files, compare_html, compare_markdown;
    Change: change_page, change_files, change_html, change_markdown;
    Capacity: capacity_page, capacity_files, capacity_html;
    Stability: stability_page, stability_files, stability_html;
    Size: size_page, size_files, size_html;
    Tune: tune_page, tune_files, tune_html;
    Weakest: weakest_page, weakest_files, weakest_html;
    Review: review_page, review_files, review_html;
}

impl Render for Traces {
    fn page(&self, style: &Style) -> String {
        report::trace_page(self, style)
    }

    fn files(&self) -> Result<Vec<File>, Error> {
        Ok(report::trace_files(self))
    }
}

impl Render for Explanation {
    fn page(&self, style: &Style) -> String {
        report::text::explanation(self, style)
    }

    fn files(&self) -> Result<Vec<File>, Error> {
        Ok(report::text::cure_files(self))
    }
}

impl Render for Replay {
    fn page(&self, style: &Style) -> String {
        report::text::replay(self, style)
    }
}
