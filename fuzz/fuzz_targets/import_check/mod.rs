//! What holds for all files that are imported.

use std::io::{self, BufRead, Cursor};
use stormglass_import::{Options, Source, import};

/// The model of the files with these names and contents, unless they are refused. They may refer to each other.
pub fn check(files: &[(&str, &[u8])]) -> Option<String> {
    let open = |path: &str| -> io::Result<Box<dyn BufRead>> {
        let file = files.iter().find(|(name, _)| *name == path);
        let (_, content) = file.ok_or(io::ErrorKind::NotFound)?;
        Ok(Box::new(Cursor::new(content.to_vec())))
    };
    let mut unread = files.to_vec();
    let sources = unread.iter_mut().map(|(name, content)| Source {
        name: (*name).to_owned(),
        content,
        found: false,
    });
    let options = Options {
        name: "fuzz".into(),
        open: Some(&open),
        ..Options::default()
    };
    let imported = (import(sources.collect(), &options).imported)
        .inspect_err(|error| assert!(!error.message.is_empty(), "a refusal says why"))
        .ok()?;
    if let Err(report) = model::read(&imported.model, "imported.yaml", &(), &[]) {
        panic!("{}\n{}", report.render(100, false), imported.model);
    }
    Some(imported.model)
}
