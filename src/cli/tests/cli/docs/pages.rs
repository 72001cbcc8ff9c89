//! Reads the pages of the manual, and runs their commands.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// A fenced block of a page.
pub(crate) struct Block {
    pub(crate) language: String,
    pub(crate) text: String,
    /// Of its first line, from 1.
    pub(crate) line: usize,
}

pub(crate) fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

pub(crate) fn read(page: &str) -> String {
    fs::read_to_string(root().join(page)).unwrap()
}

/// `README.md` and all pages in `docs/` and its folders.
pub(crate) fn pages() -> Vec<String> {
    let mut pages = vec!["README.md".to_owned()];
    let mut folders = vec!["docs".to_owned()];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(root().join(&folder)).unwrap() {
            let entry = entry.unwrap();
            let path = format!("{folder}/{}", entry.file_name().to_str().unwrap());
            if entry.file_type().unwrap().is_dir() {
                folders.push(path);
            } else if path.ends_with(".md") {
                pages.push(path);
            }
        }
    }
    pages.sort();
    pages
}

pub(crate) fn blocks(text: &str) -> Vec<Block> {
    let mut blocks: Vec<Block> = Vec::new();
    let mut inside = false;
    for (index, line) in text.lines().enumerate() {
        match line.strip_prefix("```") {
            Some(_) if inside => inside = false,
            Some(language) => {
                inside = true;
                blocks.push(Block {
                    language: language.to_owned(),
                    text: String::new(),
                    line: index + 2,
                });
            }
            None if inside => {
                let block = blocks.last_mut().unwrap();
                block.text.push_str(line);
                block.text.push('\n');
            }
            None => {}
        }
    }
    assert!(!inside, "a block is not closed");
    blocks
}

/// Runs a command line, and returns all that it printed. The exit code must be 0, unless a comment
/// such as `# exits 3` states another.
pub(crate) fn run(dir: &Path, line: &str, at: &str) -> String {
    let program = assert_cmd::cargo::cargo_bin("stormglass");
    let script = format!("stormglass() {{ \"$STORMGLASS\" \"$@\"; }}; exec 2>&1; {line}");
    let output = Command::new("/bin/sh")
        .args(["-c", &script])
        .env("STORMGLASS", program)
        .env("NO_COLOR", "1")
        .env_remove("CLICOLOR_FORCE")
        .env_remove("COLUMNS")
        .current_dir(dir)
        .output()
        .unwrap();
    let printed = String::from_utf8(output.stdout).unwrap();
    let code = stated_code(line).unwrap_or(0);
    assert_eq!(output.status.code(), Some(code), "{at}: {line}\n{printed}");
    printed
}

pub(crate) fn stated_code(line: &str) -> Option<i32> {
    let (_, rest) = line.split_once(" exits ")?;
    let digits: String = rest.chars().take_while(char::is_ascii_digit).collect();
    Some(digits.parse().expect("`exits` is followed by a code"))
}
