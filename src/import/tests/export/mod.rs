//! A changed model must give a diff that means the change, and nothing else. The files are invented.

mod additions;
mod earlier;
mod encoding;
mod eureka;
mod kafka;
mod legal;
mod library;
mod limits;
mod numbers;
mod switches;

use model::Set;
use stormglass_import::{Exported, Exporter};

type Files<'a> = [(&'a str, &'a str)];

/// The export of a model with these sets, which `;` separates, into files that are now these.
fn export_of(model: &str, files: &Files<'_>, sets: &str) -> Exported {
    let sets = sets.split(';').filter(|set| !set.is_empty());
    let sets = Vec::from_iter(sets.map(|set| set.parse::<Set>().unwrap()));
    let loaded = model::read(model, "model.yaml", &(), &sets)
        .unwrap_or_else(|it| panic!("{}", it.render(100, false)));
    let read = |name: &str| match files.iter().find(|(known, _)| *known == name) {
        Some((_, text)) => Ok((name.to_owned(), text.as_bytes().to_vec())),
        None => Err("it is gone".to_owned()),
    };
    Exporter::of(model).unwrap().export(&loaded.sources, &read)
}

fn export(files: &Files<'_>, sets: &str) -> Exported {
    export_of(&crate::common::imported(files).0, files, sets)
}

/// The text of the first file after the diff, which must have all sets.
fn patched(files: &Files<'_>, sets: &str) -> String {
    let exported = export(files, sets);
    assert_eq!(exported.by_hand, [], "{sets}");
    applied(files[0], &exported.diff)
}

/// What is said of the values, none of which may be written.
fn by_hand(exported: &Exported) -> String {
    assert_eq!(exported.diff, "");
    let all = exported.by_hand.iter();
    all.map(|it| format!("{}: {}\n", it.about, it.text))
        .collect()
}

/// The text of a file after a diff, whose old lines must be just where it says.
fn applied((name, text): (&str, &str), diff: &str) -> String {
    let Some((_, own)) = diff.split_once(&format!("+++ b/{name}\n")) else {
        return text.to_owned();
    };
    let own = own.split("--- a/").next().unwrap();
    let own = own.replace("\n\\ No newline at end of file\n", "\0");
    let (mut old, mut new) = (
        text.split_inclusive('\n').zip(1..).peekable(),
        String::new(),
    );
    for line in own.split_inclusive(['\n', '\0']) {
        match line.trim_end_matches('\0').split_at(1) {
            ("@", header) => {
                let (start, rest) = header[3..].split_once(',').unwrap();
                let start = start.parse::<usize>().unwrap() + usize::from(rest.starts_with("0 "));
                while let Some((kept, _)) = old.next_if(|(_, number)| *number < start) {
                    new += kept;
                }
            }
            ("+", added) => new += added,
            (sign, known) => {
                assert_eq!(old.next().unwrap().0, known, "{diff}");
                new += if sign == " " { known } else { "" };
            }
        }
    }
    new + &String::from_iter(old.map(|(line, _)| line))
}
