//! The interactive page. It is one HTML file, and talks to [`api::Project::ask_json`] in one of two ways: over HTTP to a
//! [`Server`], or in workers to the WebAssembly engine that a [`standalone`] page contains.
//! This crate is a part of the program, and not meant for other programs: use `stormglass-api`.
//!
//! `page/` has the markup, the style and the script; `page/transport.js` hides which way is used.

mod document;
mod engine;
mod gallery;
mod model;
mod server;

pub use document::standalone;
pub use gallery::FILES as EXAMPLES;
pub use model::Model;
pub use server::Server;

/// Why there is no page.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The model cannot be read, or has mistakes.
    #[error(transparent)]
    Model(#[from] api::Error),
    /// Another mistake in what was asked for.
    #[error("{0}")]
    Input(String),
    /// The machine failed.
    #[error("{0}")]
    System(String),
    /// A page without a server needs the engine.
    #[error(
        "this build has no WebAssembly engine, which a live page needs. Run `src/wasm/build` in the source code, and \
         use the program target/release/stormglass that it makes, or set STORMGLASS_ENGINE to its file \
         target/web/engine.wasm.gz. A plain report needs no engine"
    )]
    NoEngine,
}
