//! Sends a line to a copy of itself and waits for the response, as often as its argument says.

use std::io::{Read, Write, stdin, stdout};
use std::process::{Command, Stdio};

fn main() -> std::io::Result<()> {
    let mut buffer = [0; 64];
    let Some(count) = std::env::args().nth(1) else {
        while stdin().read(&mut buffer)? > 0 {
            stdout().write_all(b"pass closed\n")?;
        }
        return Ok(());
    };
    let mut echo = Command::new(std::env::current_exe()?);
    let mut echo = echo.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
    let (mut input, mut output) = (echo.stdin.take().unwrap(), echo.stdout.take().unwrap());
    for _ in 0..count.parse::<u64>().expect("a number") {
        input.write_all(b"admit 1 100000 100000000000 0\n")?;
        let _ = output.read(&mut buffer)?;
    }
    drop(input);
    echo.wait().map(drop)
}
