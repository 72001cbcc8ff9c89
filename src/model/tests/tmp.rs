//! Temporary.
mod unit;
