//! Runs the program in a folder of its own.

use assert_cmd::cargo::cargo_bin;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;
use tempfile::TempDir;

/// Spares a review its ranking of faults and the changes against them, which take much of its time. Its loads and its
/// headroom do not depend on them.
pub(crate) const NO_RANKING: &str = "--set  failure_rates.instance=none  --set  failure_rates.node=none  \
    --set  failure_rates.zone=none  --set  failure_rates.dependency=none  --set  failure_rates.part=none  \
    --set  failure_rates.surge=none  --set  failure_rates.restart=none  --set  failure_rates.bad_push=none";

/// Ends an import after it has compared its model with the traces, and before it ranks its questions, which takes most of
/// its time. The model is that of a whole import, and the exit code is 4.
pub(crate) const UNRANKED: &str = "--time 2steps";

/// Arguments: a list, or one text with spaces between them.
pub(crate) trait Arguments {
    fn list(&self) -> Vec<&str>;
}

impl Arguments for str {
    fn list(&self) -> Vec<&str> {
        self.split(' ').filter(|arg| !arg.is_empty()).collect()
    }
}

impl Arguments for String {
    fn list(&self) -> Vec<&str> {
        self.as_str().list()
    }
}

impl Arguments for [&str] {
    fn list(&self) -> Vec<&str> {
        self.to_vec()
    }
}

impl<const N: usize> Arguments for [&str; N] {
    fn list(&self) -> Vec<&str> {
        self.to_vec()
    }
}

impl Arguments for Vec<&str> {
    fn list(&self) -> Vec<&str> {
        self.clone()
    }
}

/// A folder with these files, which is removed after the test.
pub(crate) fn folder(files: &[(&str, &str)]) -> TempDir {
    let dir = tempfile::tempdir().unwrap();
    for (name, text) in files {
        let file = dir.path().join(name);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, text).unwrap();
    }
    dir
}

/// The program in a folder, with nothing in its environment but `NO_COLOR`: no locale, no width, no scheduler.
pub(crate) fn command(dir: &Path, args: &(impl Arguments + ?Sized)) -> Command {
    let mut command = Command::new(cargo_bin("stormglass"));
    command.current_dir(dir).env_clear().env("NO_COLOR", "1");
    command.args(args.list());
    command
}

/// Runs the command, which must end with this exit code. Gives what it wrote to standard output and to standard
/// error.
pub(crate) fn finish(mut command: Command, code: i32) -> (String, String) {
    let output = command.output().unwrap();
    let (out, errors) = (text(output.stdout), text(output.stderr));
    assert_eq!(
        output.status.code(),
        Some(code),
        "{command:?}\n{out}{errors}"
    );
    (out, errors)
}

/// [`finish`] of [`command`].
pub(crate) fn stormglass(
    dir: &Path,
    args: &(impl Arguments + ?Sized),
    code: i32,
) -> (String, String) {
    finish(command(dir, args), code)
}

/// The JSON of a command about a model; the words of `args` are separated by two spaces.
pub(crate) fn ask(model: &str, question: &str, args: &str, code: i32) -> Value {
    let mut words = vec![question, "m.yaml", "--format", "json"];
    words.extend(args.split("  ").filter(|it| !it.is_empty()));
    let (out, _) = stormglass(folder(&[("m.yaml", model)]).path(), &words, code);
    serde_json::from_str(&out).unwrap()
}

/// The commands that the help lists, but for `help` itself.
pub(crate) fn commands() -> Vec<String> {
    let (help, errors) = stormglass(Path::new("."), "--help", 0);
    assert_eq!(errors, "");
    let (list, _) = help.split_once("\nOptions\n").unwrap();
    let names = list.lines().filter_map(|line| {
        let name = line.strip_prefix("  ")?.split(' ').next()?;
        (!name.is_empty() && name != "help").then(|| name.to_owned())
    });
    let names: Vec<String> = names.collect();
    assert!(names.len() >= 22, "{names:?}");
    names
}

pub(crate) fn text(bytes: Vec<u8>) -> String {
    String::from_utf8(bytes).unwrap()
}

/// The names in a folder, sorted.
pub(crate) fn names(dir: &Path) -> Vec<String> {
    let entries = fs::read_dir(dir).unwrap();
    let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let mut names: Vec<String> = names.collect();
    names.sort();
    names
}

/// All files below a folder: their paths from there, and their contents.
pub(crate) fn files_below(folder: &Path) -> BTreeMap<String, Vec<u8>> {
    let mut all = BTreeMap::new();
    for name in names(folder) {
        let path = folder.join(&name);
        if path.is_dir() {
            let inner = files_below(&path).into_iter();
            all.extend(inner.map(|(inner, bytes)| (format!("{name}/{inner}"), bytes)));
        } else {
            all.insert(name, fs::read(&path).unwrap());
        }
    }
    all
}

/// No line of a page is wider than a terminal usually is.
pub(crate) fn assert_fits_80_columns(page: &str) {
    let wide = page.lines().find(|line| line.chars().count() > 80);
    assert_eq!(wide, None, "{page}");
}

#[track_caller]
pub(crate) fn assert_near(value: &Value, expected: f64, share: f64) {
    let value = value.as_f64().unwrap();
    assert!(
        (value / expected - 1.0).abs() <= share,
        "{value}, not {expected}"
    );
}

/// The lowest and the highest capacity that a result allows.
pub(crate) fn capacity_range(result: &Value) -> [f64; 2] {
    let figure = &result["assumptions"]["figures"][0];
    assert_eq!(figure["metric"], "capacity", "{result}");
    ["low", "high"].map(|end| figure[end].as_f64().unwrap())
}

pub(crate) fn read(dir: &TempDir, file: &str) -> String {
    fs::read_to_string(dir.path().join(file)).unwrap()
}

/// The rows of a CSV file without quotes.
pub(crate) fn table(dir: &TempDir, file: &str) -> Vec<BTreeMap<String, String>> {
    let text = read(dir, file);
    let mut lines = text.lines().map(|line| line.split(',').map(str::to_owned));
    let header = lines.next().unwrap();
    lines
        .map(|cells| header.clone().zip(cells).collect())
        .collect()
}

/// The JSON of a command that succeeds.
pub(crate) fn json_of(dir: &TempDir, line: &str) -> Value {
    let (json, _) = stormglass(dir.path(), &*format!("{line} --format json"), 0);
    serde_json::from_str(&json).unwrap()
}
