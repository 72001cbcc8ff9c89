//! Studies through the public interface, in one executable.

mod common_random_numbers;
mod diagnosis;
mod doubts;
mod figures;
mod floors;
mod lost_work;
mod meaning;
mod names;
mod relations;
mod rooms;
mod traces;
