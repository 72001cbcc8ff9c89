//! Whole searches on models whose right answer is known. The quick tests of the same commands are in `cli`.

mod answers;
mod capacity;
mod choices;
mod cures;
mod first_fixes;
mod fix_table;
mod harms;
mod nodes;
mod plan;
mod review;
mod review_deck;
mod review_harms;
mod review_workloads;
mod size;
mod tipping;
mod tune;
mod weakest;
