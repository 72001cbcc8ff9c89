//! `stormglass ui`: the interactive page, served on this machine or written as one file.

use crate::exit::Exit;
use crate::{report, terminal};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use ui::{Model, Server};

/// Options of `ui`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass ui
  stormglass ui models/metastable.yaml")]
pub(crate) struct UiArgs {
    /// The model; without one, the page starts with a gallery of examples.
    file: Option<PathBuf>,

    /// The port on 127.0.0.1; 0 takes any free one.
    #[arg(long, value_name = "N", default_value_t = 0)]
    port: u16,

    /// Only print the address; do not open a browser.
    #[arg(long)]
    no_open: bool,

    /// Write the page as one file that needs no server, and exit.
    #[arg(long, value_name = "FILE", conflicts_with = "port")]
    out: Option<PathBuf>,
}

/// Serves the page until the program is interrupted.
pub(crate) fn ui(args: &UiArgs) -> Result<Exit, Exit> {
    if let Some(out) = &args.out {
        let model = args.file.as_deref().map(Model::open).transpose()?;
        return report::write(ui::standalone(model)?, out);
    }
    let server = Server::bind(args.port, args.file.as_deref())?;
    terminal::print(&format!("{}\n", server.url()));
    terminal::eprint("Open this address in a browser. Press Ctrl-C to stop.\n");
    if !args.no_open {
        open(&server.one_time_url());
    }
    server.run()
}

/// Asks the desktop to open an address. Where there is none, the printed address is enough.
fn open(url: &str) {
    let program = match std::env::consts::OS {
        "macos" => "open",
        "windows" => "rundll32",
        _ => "xdg-open",
    };
    let mut command = Command::new(program);
    command.args(cfg!(windows).then_some("url.dll,FileProtocolHandler"));
    command.arg(url).stdin(Stdio::null());
    let _ = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn();
}

impl From<ui::Error> for Exit {
    fn from(error: ui::Error) -> Self {
        match error {
            ui::Error::Model(error) => error.into(),
            ui::Error::Input(why) => Self::bad_input(why),
            other => Self::Failed(other.to_string()),
        }
    }
}
