//! The diagnosis against closed forms and known limits.

mod case;
mod limits;
mod tails;

use case::Case;
