//! Text to a tree with places, and messages about those places.
//!
//! [`files`] and [`text`] read and decode a file, [`yaml`] makes a [`tree`] of it, and [`set`] edits that. A
//! [`quantity`] and an [`assumption`] are forms that any value may have. A [`problem`] has a place and may
//! [`suggest`] a word; [`sources`] turns problems into a [`report`]. [`edit`] writes changes back into the text.

pub mod assumption;
pub(crate) mod edit;
pub(crate) mod files;
pub mod problem;
pub mod quantity;
pub mod report;
pub mod set;
pub(crate) mod sources;
pub(crate) mod suggest;
pub mod text;
pub mod tree;
pub(crate) mod yaml;
