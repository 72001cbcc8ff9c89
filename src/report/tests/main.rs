//! The tests of `report` and `media`, in one executable.

mod traces;
mod unit;
