//! The executable. The program is a library, so that the Python package can carry it, too.

fn main() -> std::process::ExitCode {
    stormglass_cli::main(std::env::args_os().collect()).into()
}
