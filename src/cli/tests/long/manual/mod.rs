//! Runs the commands in the `sh` blocks of each page, and compares their output with the `text`
//! block that follows. `INSTA_UPDATE=always` writes the real output into the pages instead.

#[path = "../../cli/docs/pages.rs"]
mod pages;
mod shown;

use pages::{Block, blocks, pages, read, root, run, stated_code};
use rayon::prelude::*;
use shown::{refreshed, without_progress, words};
use std::path::Path;
use std::{env, fs};

/// Programs whose commands are not run here. The tests of the Python package run the scripts.
const TOOLCHAINS: [&str; 3] = ["cargo ", "pip ", "python "];
/// The variable by which commands find the example plugins. These need Java or Go, so they run only if it is set.
const CLONE: &str = "STORMGLASS_CLONE";
/// How the program is run before it is installed.
const FROM_A_CLONE: &str = "cargo run --release -- ";

#[test]
fn the_readme_prints_what_it_shows() {
    check_pages(|page| page == "README.md");
}

#[test]
fn tutorials_print_what_they_show() {
    check_pages(|page| is_walkthrough(page) && page != "README.md");
}

#[test]
fn other_pages_print_what_they_show() {
    check_pages(|page| !is_walkthrough(page));
}

/// A tutorial must work without a clone, so it starts in an empty folder.
fn is_tutorial(page: &str) -> bool {
    page.starts_with("docs/tutorials/")
}

/// Readers follow these pages step by step, so all their commands run, and none is shortened.
fn is_walkthrough(page: &str) -> bool {
    ["README.md", "docs/quick-reference.md"].contains(&page) || is_tutorial(page)
}

fn check_pages(selects: fn(&str) -> bool) {
    let mut pages = pages();
    pages.retain(|page| selects(page));
    let count: usize = pages.par_iter().map(|page| check_page(page)).sum();
    assert!(count > 3, "only {count} commands ran");
}

/// Returns the number of commands that ran.
fn check_page(page: &str) -> usize {
    let folder = tempfile::tempdir().unwrap();
    let dir = folder.path();
    if !is_tutorial(page) {
        for examples in ["models", "experiments"] {
            copy(&root().join(examples), &dir.join(examples));
        }
    }
    let blocks = blocks(&read(page));
    let (mut count, mut stale) = (0, Vec::new());
    for (index, block) in blocks.iter().enumerate() {
        let at = format!("{page}:{}", block.line);
        assert!(
            block.language != "console" || !is_walkthrough(page),
            "{at}: a `console` block is not run; use `sh`"
        );
        if let Some((_, name)) = block.language.split_once(" title=") {
            fs::write(dir.join(name.trim_matches('"')), &block.text).unwrap();
        }
        if block.language != "sh" {
            continue;
        }
        let shown = blocks.get(index + 1).filter(|next| next.language == "text");
        let mut outputs = Vec::new();
        let script = block
            .text
            .replace("\\\n", " ")
            .replace(FROM_A_CLONE, "stormglass ");
        let can_run = |line: &&str| !line.contains(CLONE) || env::var_os(CLONE).is_some();
        for line in script.lines().filter(can_run) {
            let is_ours = line.starts_with("stormglass ");
            let is_toolchain = TOOLCHAINS.iter().any(|name| line.starts_with(name));
            if (is_walkthrough(page) && !is_toolchain) || (is_ours && shown.is_some()) {
                outputs.push(run(dir, line, &at));
            } else if is_ours {
                outputs.push(run(dir, &shortened(line, dir), &at));
            }
        }
        count += outputs.len();
        if let Some(shown) = shown.filter(|_| !outputs.is_empty()) {
            let fresh = refreshed(&shown.text, &without_progress(&outputs.concat()));
            if words(&fresh) != words(&shown.text) {
                stale.push((shown, fresh));
            }
        }
    }
    update_or_fail(page, &stale);
    count
}

/// Takes the blocks that are out of date, each with its right text.
fn update_or_fail(page: &str, stale: &[(&Block, String)]) {
    let Some((block, fresh)) = stale.first() else {
        return;
    };
    assert!(
        env::var("INSTA_UPDATE").is_ok_and(|mode| mode == "always"),
        "{page}:{} shows\n{}\nbut the output is\n{fresh}\n\
         To update the pages, run `INSTA_UPDATE=always cargo test --workspace --test long manual`.",
        block.line,
        block.text,
    );
    let text = read(page);
    let mut lines: Vec<&str> = text.lines().collect();
    for (block, fresh) in stale.iter().rev() {
        let start = block.line - 1;
        lines.splice(start..start + block.text.lines().count(), fresh.lines());
    }
    fs::write(root().join(page), lines.join("\n") + "\n").unwrap();
}

/// The command with shorter runs, unless its exit code or its own duration may depend on them.
fn shortened(line: &str, dir: &Path) -> String {
    if stated_code(line).is_some() || line.contains("duration") {
        return line.to_owned();
    }
    match line.splitn(3, ' ').collect::<Vec<_>>()[..] {
        [_, "run", rest] => format!("stormglass run --duration 5s --warmup 0s {rest}"),
        [_, "compare", rest] => {
            let fewer = rest
                .replace("--replications 8 ", "--replications 2 ")
                .replace("--replications 16 ", "--replications 2 ");
            format!("stormglass compare --set run.duration=20s --set run.warmup=0s {fewer}")
        }
        [_, "sweep", rest] => {
            shorten(&dir.join(rest.split(' ').next().unwrap_or_default()));
            line.to_owned()
        }
        _ => line.to_owned(),
    }
}

/// Makes a copy of an experiment run for seconds, where it says nothing of its own of that.
fn shorten(experiment: &Path) {
    let Ok(text) = fs::read_to_string(experiment) else {
        return;
    };
    if text.lines().any(|line| line.starts_with("set:")) {
        return;
    }
    let kept = text
        .lines()
        .filter(|line| !line.starts_with("replications:"));
    let mut short: String = kept.flat_map(|line| [line, "\n"]).collect();
    short.push_str("set: {run.duration: 20s, run.warmup: 0s}\nreplications: {min: 2, max: 2}\n");
    fs::write(experiment, short).unwrap();
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let path = entry.unwrap().path();
        let to = to.join(path.file_name().unwrap());
        if path.is_dir() {
            copy(&path, &to);
        } else {
            fs::copy(&path, &to).unwrap();
        }
    }
}
