//! What the Python package adds to the program when it carries it.

use crate::exit::Exit;
use api::{Batches, Error, ErrorKind, Progress};
use std::ffi::OsString;
use std::sync::OnceLock;
use study::sweep::Program;

static HOST: OnceLock<Host> = OnceLock::new();

/// Another program that carries this one.
pub struct Host {
    /// The build. The executable does not tell it: that is the host's.
    pub program: Program,
    /// Runs batches on the Dask cluster at an address, until all are done or the progress is stopped.
    pub dask: fn(&str, Batches, &Progress) -> Result<(), String>,
}

impl Host {
    /// [`main`](crate::main) in this host.
    pub fn main(self, words: Vec<OsString>) -> u8 {
        HOST.get_or_init(|| self);
        crate::main(words)
    }

    pub(crate) fn get() -> Option<&'static Self> {
        HOST.get()
    }
}

/// The value of `--dask`.
pub(crate) struct Dask<'a> {
    host: &'static Host,
    address: &'a str,
}

impl<'a> Dask<'a> {
    pub(crate) fn at(address: &'a str) -> Result<Self, Exit> {
        let host = Host::get().ok_or_else(|| {
            Exit::bad_input(
                "`--dask` needs the command of the Python package, and this one was built by cargo\n  \
                 install it from a clone: pip install './src/python[dask]'\n  \
                 then give the same arguments to `python3 -m stormglass`\n  \
                 without Python, `--shard I/N` spreads a sweep over machines",
            )
        })?;
        Ok(Self { host, address })
    }

    pub(crate) fn run(self, batches: Batches, progress: &Progress) -> Result<(), Error> {
        let done = (self.host.dask)(self.address, batches, progress);
        done.map_err(|why| Error::new(ErrorKind::System, why))
    }
}
