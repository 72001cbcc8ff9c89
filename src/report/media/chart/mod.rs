//! A chart as plain data, a [`Picture`], and what draws it: `slide` with plotters as SVG and PNG, and `paper` as a figure for
//! print. `html` draws the same pictures in a page. What a command's charts show is in the folder of that command.

pub mod paper;
pub mod picture;
pub mod plot;
pub mod round;
pub mod slide;

use crate::File;
pub use picture::Picture;

/// A drawn chart in its two forms.
#[derive(Clone, PartialEq, Debug)]
pub struct Chart {
    /// `latency`, `availability`, `ccdf`, `differences`, `latency_load`, `heatmap`, …
    pub name: &'static str,
    /// The metric, if there are charts of this name for several metrics.
    pub of: Option<String>,
    /// 1600 x 900; scales to the available space. Only the charts of a sweep need a font, as their text can be edited.
    pub svg: String,
    /// 1600 x 900 pixels.
    pub png: Vec<u8>,
}

impl Chart {
    /// The name of its files without the ending: `latency`, `heatmap-shoppers.availability`.
    pub fn stem(&self) -> String {
        match &self.of {
            Some(metric) => stem(self.name, metric),
            None => self.name.to_owned(),
        }
    }

    /// Both files.
    pub fn files(self) -> [File; 2] {
        let (stem, svg) = (self.stem(), self.svg.into_bytes());
        [
            File::new(&format!("{stem}.svg"), svg),
            File::new(&format!("{stem}.png"), self.png),
        ]
    }
}

/// A character that the PNG of some chart among these files shows as `?`. The SVG beside it has the same texts.
pub fn missing_character(files: &[File]) -> Option<char> {
    let has_png = |stem: &&str| {
        files
            .iter()
            .any(|file| file.name.strip_suffix(".png") == Some(stem))
    };
    let svgs = files
        .iter()
        .filter(|file| file.name.strip_suffix(".svg").as_ref().is_some_and(has_png));
    let mut texts = svgs
        .filter(|file| !file.bytes.is_ascii())
        .map(|file| String::from_utf8_lossy(&file.bytes));
    texts.find_map(|text| paint::font::missing(&text))
}

/// The name of a chart and of its metric, in letters that a file name may have.
pub fn stem(name: &str, metric: &str) -> String {
    let mut stem = format!("{name}-");
    for letter in metric.chars() {
        let safe = letter.is_alphanumeric() || matches!(letter, '-' | '_' | '.');
        // `->` becomes one dash.
        if safe {
            stem.push(letter);
        } else if !stem.ends_with('-') {
            stem.push('-');
        }
    }
    stem
}
