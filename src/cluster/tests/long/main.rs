//! The simulation against formulas and published figures. Their tolerances need millions of requests.

mod protocols;
mod queueing;
