//! Single files with a signature: reports and pages of the manual. They may be in any folder, and are replaced only if
//! they are unchanged.

use crate::StudyError;
use crate::search::hash::sha256;
use crate::store::migration::is_own_unsigned;
use crate::store::output::atomic_swap::exists;
use crate::store::output::write_files;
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
    pub(crate) fn is_unchanged(self, text: &[u8]) -> bool {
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
            return Err(StudyError::output(&path, ErrorKind::IsADirectory.into()));
        }
        let ours = || fs::read(&path).is_ok_and(|text| syntax.is_unchanged(&text));
        if exists(&path) && !ours() {
            return Err(StudyError::NotOurs { path });
        }
    }
    write_files(folder, files)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_unchanged_files_are_replaced() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("a.html");
        let write = |text: &str| {
            let files = [("a.html".to_owned(), CommentSyntax::Html.sign(text.into()))];
            write_signed(dir.path(), &files, CommentSyntax::Html)
        };
        write("one").unwrap();
        write("two").unwrap();
        let text = fs::read_to_string(&path).unwrap();
        assert!(
            text.starts_with("two\n<!-- written by stormglass"),
            "{text}"
        );
        for changed in [
            text.replace("two", "2"),
            format!("{text} "),
            "mine".to_owned(),
        ] {
            fs::write(&path, &changed).unwrap();
            let error = write("three").unwrap_err();
            assert!(matches!(error, StudyError::NotOurs { .. }), "{changed}");
            assert_eq!(fs::read_to_string(&path).unwrap(), changed);
        }
    }

    #[test]
    fn files_from_before_there_were_signatures_are_known() {
        let old = "<!DOCTYPE html><head><meta name=\"generator\" content=\"stormglass 0.1.0\">";
        assert!(CommentSyntax::Html.is_unchanged(old.as_bytes()));
        assert!(CommentSyntax::Roff.is_unchanged(b".ie 1\n.TH stormglass-run 1\n"));
        assert!(!CommentSyntax::Roff.is_unchanged(b".TH ls 1\n"));
    }
}
