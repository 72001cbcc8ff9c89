//! Single files with a signature: reports and pages of the manual. They may be in any folder, and are replaced only if
//! they are unchanged.

use crate::migration::is_own_unsigned;
use crate::output::atomic_swap::exists;
use crate::output::output_error;
use crate::output::write_files;
use record::error::StudyError;
use search::hash::sha256;
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

const LABEL: &str = "written by stormglass, sha256 of all above:";

/// The syntax of the signature in a file.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CommentSyntax {
    /// `<!-- … -->`
    Html,
    /// `.\" …`
    Roff,
}

impl CommentSyntax {
    fn ends(self) -> (&'static str, &'static str) {
        match self {
            Self::Html => ("<!-- ", " -->\n"),
            Self::Roff => (".\\\" ", "\n"),
        }
    }

    /// The text with the signature as its last line.
    pub fn sign(self, mut text: Vec<u8>) -> Vec<u8> {
        let (begin, end) = self.ends();
        if !text.ends_with(b"\n") {
            text.push(b'\n');
        }
        let line = format!("{begin}{LABEL} {}{end}", sha256(&text));
        text.extend(line.into_bytes());
        text
    }

    /// Whether a file is unchanged since stormglass wrote it.
    pub fn is_unchanged(self, text: &[u8]) -> bool {
        let (begin, _) = self.ends();
        let line = format!("{begin}{LABEL} ").into_bytes();
        match text.windows(line.len()).rposition(|part| part == line) {
            Some(at) => self.sign(text[..at].to_vec()) == text,
            None => is_own_unsigned(text, self),
        }
    }
}

/// Writes signed files into a folder, and returns their paths.
///
/// # Errors
///
/// [`StudyError::NotOurs`] for an existing file of the user: then none is written. [`StudyError::Output`] if
/// one cannot be written.
pub fn write_signed(
    folder: &Path,
    files: &[(String, Vec<u8>)],
    syntax: CommentSyntax,
) -> Result<Vec<PathBuf>, StudyError> {
    for (name, _) in files {
        let path = folder.join(name);
        if path.is_dir() {
            return Err(output_error(&path, ErrorKind::IsADirectory.into()));
        }
        let ours = || fs::read(&path).is_ok_and(|text| syntax.is_unchanged(&text));
        if exists(&path) && !ours() {
            return Err(StudyError::NotOurs { path });
        }
    }
    write_files(folder, files)
}
