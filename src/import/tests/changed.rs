//! Files that people, editors and broken downloads have changed: a model that can be read, or a refusal that says
//! why. Nothing panics.

use crate::common::seeds;
use std::fs;

/// Values of other kinds than the ones that belong there.
const OTHERS: [&str; 14] = [
    "[]",
    "{}",
    "null",
    "true",
    "-1",
    "0",
    "1e999",
    "0.0001",
    "99999999999999999999",
    "''",
    "\"\"",
    "[1, {a: b}]",
    "5 apples",
    "é\u{0}",
];

#[test]
fn changed_files_are_read_or_refused_with_a_reason() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data");
    let mut files: Vec<_> = fs::read_dir(folder)
        .expect("a folder")
        .map(|entry| entry.expect("an entry").path())
        .filter(|path| path.is_file())
        .collect();
    files.sort();
    assert!(files.len() > 10);
    for path in files {
        let name = path
            .file_name()
            .expect("a name")
            .to_string_lossy()
            .into_owned();
        let text = fs::read_to_string(&path).expect("a text");
        check(&name, &text).unwrap_or_else(|wrong| panic!("{name}, unchanged: {wrong}"));
        for seed in seeds(FEW_SEEDS) {
            let mut random = fastrand::Rng::with_seed(seed);
            let mut changed = text.clone();
            for _ in 0..random.usize(1..4) {
                changed = change(&changed, &mut random);
            }
            if let Err(wrong) = check(&name, &changed) {
                panic!("{name}, seed {seed}: {wrong}\n{changed}");
            }
        }
    }
}

/// For each file. `STORMGLASS_RANDOM_SEEDS` gives more.
const FEW_SEEDS: u64 = 10;

fn check(name: &str, text: &str) -> Result<(), String> {
    match crate::common::run(&[(name, text.as_bytes())]) {
        Ok(imported) => match model::read(&imported.model, "imported.yaml", &(), &[]) {
            Ok(_) => Ok(()),
            Err(report) => Err(format!("{}\n{}", report.render(100, false), imported.model)),
        },
        Err(error) if error.message.len() > 10 && error.to_string().contains(name) => Ok(()),
        Err(error) => Err(format!("the refusal says too little: {error}")),
    }
}

/// One change: a cut, a line elsewhere or twice, a value of another kind.
fn change(text: &str, random: &mut fastrand::Rng) -> String {
    let mut lines: Vec<&str> = text.lines().collect();
    if lines.len() < 2 {
        return text.to_owned();
    }
    let [one, other] = [0; 2].map(|_| random.usize(..lines.len()));
    match random.u8(..6) {
        0 => {
            let cut = random.usize(..text.len());
            return String::from_utf8_lossy(&text.as_bytes()[..cut]).into_owned();
        }
        1 => lines.swap(one, other),
        2 => lines.insert(one, lines[other]),
        3 => drop(lines.remove(one)),
        _ => return with_another_value(&lines, one, random),
    }
    lines.join("\n")
}

/// In a line, what is between two separators becomes something else.
fn with_another_value(lines: &[&str], at: usize, random: &mut fastrand::Rng) -> String {
    let line = lines[at];
    let ends: Vec<usize> = line
        .match_indices([':', ',', '=', '{', '}', '[', ']', ' ', ';'])
        .map(|(at, _)| at + 1)
        .chain([line.len()])
        .collect();
    let end = random.usize(..ends.len());
    let start = if end == 0 { 0 } else { ends[end - 1] };
    let rest = ends[end].max(start + 1).min(line.len()) - usize::from(end + 1 < ends.len());
    let other = OTHERS[random.usize(..OTHERS.len())];
    let changed = format!("{}{other}{}", &line[..start], &line[rest.max(start)..]);
    let mut lines = lines.to_vec();
    lines[at] = &changed;
    lines.join("\n")
}
