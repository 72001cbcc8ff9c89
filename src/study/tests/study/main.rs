//! Studies through the public interface, in one executable.

mod common_random_numbers;
mod diagnosis;
mod doubts;
mod figures;
mod incidents;
mod lost_work;
mod meaning;
mod memory;
mod names;
mod relations;
mod traces;
mod unit;
