//! Sorts, maps and sets that compile to little code. This crate is a part of stormglass, and may change with any release.
//!
//! The standard library compiles a whole sort for each closure, and a whole B-tree for each pair of key and value. Here, the
//! algorithms work on positions and are compiled once. The order is that of the standard library.
//!
//! An insertion into a [`SortedMap`] or a [`SortedSet`] moves all later keys. They suit what grows with a model, such as its
//! services or routes. Use a B-tree for what grows with a recording or a run, and in the simulation.

pub mod map;
mod order;
mod set;

pub use map::SortedMap;
pub use order::{Order, Ordered};
pub use set::SortedSet;
