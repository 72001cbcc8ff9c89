//! An invented secret, in any place of any format, reaches no model, note or error. Nothing here knows how the import tells
//! a secret: the tests look for its letters.

mod configuration;
mod recordings;

use stormglass_import::{Imported, Options, Outcome, Source, import};

/// Any piece of a secret of this length is a leak.
const PIECE: usize = 5;

/// All that an import of these files says, with the steps of load tests and any error.
fn said(files: &[(&str, &str)]) -> String {
    let mut contents = Vec::from_iter(files.iter().map(|(_, text)| text.as_bytes()));
    let sources = files.iter().zip(&mut contents);
    let sources = sources.map(|((name, _), content)| Source {
        name: (*name).to_owned(),
        content,
        found: false,
    });
    let options = Options {
        name: "test".into(),
        rate: Some(10.0),
        ..Options::default()
    };
    let Outcome { imported, findings } = import(sources.collect(), &options);
    match (imported, findings.steps) {
        (Ok(Imported { model, notes, .. }), steps) => format!("{model}{notes:#?}{steps:#?}"),
        (Err(error), steps) => format!("{error}\n{steps:#?}"),
    }
}

/// The first line that has a piece of the secret, in any case and with any punctuation.
fn leak<'a>(said: &'a str, secret: &str) -> Option<&'a str> {
    let letters = |text: &str| {
        text.to_lowercase()
            .replace(|c: char| !c.is_ascii_alphanumeric(), "")
    };
    let secret = letters(secret);
    said.lines().find(|line| {
        let line = letters(line);
        (PIECE..=secret.len()).any(|end| line.contains(&secret[end - PIECE..end]))
    })
}
