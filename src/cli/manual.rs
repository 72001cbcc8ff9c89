//! `stormglass completions` and `stormglass man`: the command line described for shells and for `man`. Both are made
//! from the declarations of the arguments.

use crate::exit::Exit;
use crate::{help, terminal};
use clap_complete::Shell;
use clap_mangen::Man;
use std::io;
use std::path::Path;
use study::CommentSyntax;

/// Prints the script for a shell.
pub(crate) fn completions(shell: Shell) -> Result<Exit, Exit> {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut help::command(), "stormglass", &mut script);
    terminal::print_data(&String::from_utf8_lossy(&script));
    Ok(Exit::Done)
}

/// Prints the page of the program, or writes it and one for each command into a folder.
pub(crate) fn man(out: Option<&Path>) -> Result<Exit, Exit> {
    let failed = |error| Exit::Failed(format!("cannot make the manual: {error}"));
    let pages = pages().map_err(failed)?;
    let Some(folder) = out else {
        let first = pages.first().map_or(&[][..], |(_, page)| page);
        terminal::print_data(&String::from_utf8_lossy(first));
        return Ok(Exit::Done);
    };
    for path in study::write_signed(folder, &pages, CommentSyntax::Roff)? {
        terminal::print(&format!("wrote {}\n", path.display()));
    }
    Ok(Exit::Done)
}

/// Names and texts; the page of the program itself is the first.
fn pages() -> io::Result<Vec<(String, Vec<u8>)>> {
    // `help` needs no page.
    let mut program = help::command().disable_help_subcommand(true);
    program.build();
    let commands = program.get_subcommands().cloned();
    let all = [program.clone()].into_iter().chain(commands);
    all.map(|command| {
        let man = Man::new(command);
        let mut page = Vec::new();
        man.render(&mut page)?;
        let page = portable(&String::from_utf8_lossy(&page));
        Ok((man.get_filename(), CommentSyntax::Roff.sign(page)))
    })
    .collect()
}

/// Gives a page the headings that manual pages have, and escapes letters beyond ASCII, as every `troff` needs.
fn portable(page: &str) -> Vec<u8> {
    let page = page
        .replace("\n.SH EXTRA\nExamples:\n", "\n.SH EXAMPLES\n")
        .replace("\nExit codes: ", "\n.SH \"EXIT STATUS\"\n")
        .replace("\n.SH EXTRA\n", "\n.SH NOTES\n");
    let mut plain = String::with_capacity(page.len());
    for letter in page.chars() {
        match letter {
            letter if letter.is_ascii() => plain.push(letter),
            letter => plain.push_str(&format!("\\[u{:04X}]", u32::from(letter))),
        }
    }
    plain.into_bytes()
}
