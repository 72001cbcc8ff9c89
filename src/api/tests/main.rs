//! The library through its public interface. These tests also pass without the feature `files`.

mod common;
mod custom;
mod interactive;
mod questions;
mod time_limit;
mod unit;
