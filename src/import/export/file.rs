//! A file of an import as lines that edits change, and the diff of those.

use super::record::Role;
use super::secrets;
use crate::input;
use system::notation::checksum;

/// The unchanged lines around a change, where they hold no secret.
const CONTEXT: usize = 3;
const BYTE_ORDER_MARK: &str = "\u{feff}";

pub(super) struct File {
    /// As in the comments of the model.
    pub(super) name: String,
    /// From the folder of the import.
    pub(super) path: String,
    pub(super) role: Role,
    pub(super) lines: Vec<Line>,
    /// Why it gets no diff, and what to do.
    pub(super) obstacle: Option<&'static str>,
    /// Whether a program has made it of other files.
    pub(super) is_rendered: bool,
    has_mark: bool,
    is_latin1: bool,
}

#[derive(Clone, PartialEq)]
pub(super) struct Line {
    /// With its end.
    pub(super) text: String,
    /// In the file as it is; for an added line, that of the line before.
    pub(super) number: usize,
    pub(super) is_added: bool,
}

/// A change of one value in a file.
#[derive(Clone)]
pub(super) struct Edit {
    pub(super) file: usize,
    /// Positions of lines in rising order, each with its new text. Further lines in that are added.
    pub(super) lines: Vec<(usize, String)>,
    /// What the file calls the value.
    pub(super) name: String,
    pub(super) old: Option<String>,
    pub(super) new: String,
}

impl Edit {
    pub(super) fn apply(&self, lines: &mut Vec<Line>) {
        for (at, text) in self.lines.iter().rev() {
            let old = lines[*at].clone();
            let new = text
                .split_inclusive('\n')
                .enumerate()
                .map(|(nth, text)| Line {
                    text: text.to_owned(),
                    number: old.number,
                    is_added: old.is_added || nth > 0,
                });
            lines.splice(*at..=*at, new);
        }
    }
}

pub(super) fn joined(lines: &[Line]) -> String {
    lines.iter().map(|line| &*line.text).collect()
}

impl File {
    /// A file of a record, with its path and its bytes.
    pub(super) fn new(
        (name, role, sum): &(String, Role, String),
        path: String,
        bytes: &[u8],
    ) -> Result<Self, String> {
        const MARKS: [&str; 4] = [
            "\n# Source: ",
            "managed-by: Helm",
            "managed-by: kustomize",
            "config.kubernetes.io/origin",
        ];
        let plain = bytes.strip_prefix(BYTE_ORDER_MARK.as_bytes());
        let content = plain.unwrap_or(bytes);
        let text = input::text(name, &mut &*content)?;
        let is_latin1 = config::is_properties_file(name);
        let is_verbatim = if is_latin1 {
            input::latin1(content) == text
        } else {
            content == text.as_bytes()
        };
        let obstacle = if text.contains("type.googleapis.com/envoy.admin.") {
            Some(
                "is a dump of a running Envoy, which reads other files or a management server: change it there",
            )
        } else if checksum::of_file(&text) != *sum {
            Some("has changed since the import: import it again, or change it there")
        } else if !is_verbatim {
            Some("is not in UTF-8, so a diff does not apply to it: change it there")
        } else {
            None
        };
        let line = |(text, number): (&str, usize)| Line {
            text: text.to_owned(),
            number,
            is_added: false,
        };
        let is_marked = MARKS.iter().any(|mark| text.contains(mark));
        Ok(Self {
            name: name.clone(),
            path,
            role: *role,
            lines: text.split_inclusive('\n').zip(1..).map(line).collect(),
            obstacle,
            is_rendered: name == "-" || is_marked && text.contains("apiVersion"),
            has_mark: plain.is_some(),
            is_latin1,
        })
    }

    /// Whether a diff, which is in UTF-8, has the same bytes for a line as the file.
    pub(super) fn can_show(&self, line: &str) -> bool {
        !self.is_latin1 || line.is_ascii()
    }

    /// The unified diff that gives it these lines, and whether `git apply` needs `--unidiff-zero`: it takes a change
    /// without a line behind it for one at the end of the file.
    pub(super) fn diff(&self, new: &[Line]) -> (String, bool) {
        let old = |line: &Line| (!line.is_added).then(|| &self.lines[line.number - 1].text);
        let is_changed = |at: usize| old(&new[at]) != Some(&new[at].text);
        let hidden = secrets::doubtful(&self.lines);
        let mut is_shown = Vec::from_iter((0..new.len()).map(is_changed));
        for at in (0..new.len()).filter(|at| is_changed(*at)) {
            let is_open = |at: &usize| {
                is_changed(*at) || !hidden[new[*at].number - 1] && self.can_show(&new[*at].text)
            };
            let before = (0..at).rev().take(CONTEXT).take_while(is_open);
            let after = (at + 1..new.len()).take(CONTEXT).take_while(is_open);
            before.chain(after).for_each(|at| is_shown[at] = true);
        }
        let (mut diff, mut lacks_context, mut end) = (String::new(), false, 0);
        for hunk in is_shown.chunk_by(|a, b| a == b) {
            let start = end;
            end += hunk.len();
            if !hunk[0] {
                continue;
            }
            let kept = new[start..end].iter().filter(|line| !line.is_added).count();
            let first = new[start].number + usize::from(new[start].is_added && kept > 0);
            diff += &format!("@@ -{first},{kept} +{},{} @@\n", start + 1, hunk.len());
            let mut write = |sign: char, at: usize, text: &str| {
                let mark = if self.has_mark && at == 0 {
                    BYTE_ORDER_MARK
                } else {
                    ""
                };
                diff += &format!("{sign}{mark}{text}");
                if !text.ends_with('\n') {
                    diff += "\n\\ No newline at end of file\n";
                }
            };
            for run in Vec::from_iter(start..end).chunk_by(|a, b| is_changed(*a) == is_changed(*b))
            {
                let sign = if is_changed(run[0]) { '+' } else { ' ' };
                for at in run.iter().filter(|_| sign == '+') {
                    old(&new[*at])
                        .into_iter()
                        .for_each(|old| write('-', *at, old));
                }
                run.iter().for_each(|at| write(sign, *at, &new[*at].text));
            }
            lacks_context |= end < new.len() && is_changed(end - 1) || kept == 0;
        }
        if !diff.is_empty() {
            let [old, new] = ["a", "b"].map(|side| quoted(&format!("{side}/{}", self.path)));
            diff = format!("--- {old}\n+++ {new}\n{diff}");
        }
        (diff, lacks_context)
    }
}

/// A path as git writes it.
fn quoted(path: &str) -> String {
    if path.contains([' ', '"', '\\']) {
        format!("\"{}\"", path.replace('\\', "\\\\").replace('"', "\\\""))
    } else {
        path.to_owned()
    }
}
