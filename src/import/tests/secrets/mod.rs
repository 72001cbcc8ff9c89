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
    let secret = letters(secret);
    // A piece can only begin with one of these pairs, which spares nearly all comparisons.
    let mut is_start = vec![[false; 256]; 256];
    for piece in secret.windows(PIECE) {
        is_start[piece[0] as usize][piece[1] as usize] = true;
    }
    said.lines().find(|line| {
        letters(line).windows(PIECE).any(|own| {
            is_start[own[0] as usize][own[1] as usize]
                && secret.windows(PIECE).any(|piece| piece == own)
        })
    })
}

fn letters(text: &str) -> Vec<u8> {
    let mut letters = text.to_lowercase().into_bytes();
    letters.retain(u8::is_ascii_alphanumeric);
    letters
}
