//! Kills the two-phase commit coordinator after each step of an order and of its recovery, and prints the results.

mod database;
mod host;
mod log;
mod server;
mod step;
mod trial;

use anyhow::{Result, ensure};
use database::{PAYING_CUSTOMER, REFUSED_CUSTOMER};
use trial::{Faults, State, Testbed, Trial};

fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    if let Some((role, arguments)) = arguments.split_first() {
        ensure!(role == "child", "this program takes no arguments");
        return host::run(arguments);
    }
    let mut testbed = Testbed::start()?;
    println!("{:40}prepared  recovery kills  final state", "killed after");
    println!("An order that commits");
    let mut kill_points = kill_at_each_step(&mut testbed, PAYING_CUSTOMER, State::OnBoth)?;
    println!("An order that payment refuses");
    kill_points += kill_at_each_step(&mut testbed, REFUSED_CUSTOMER, State::OnNeither)?;
    println!("Control: log deleted before recovery (violations only)");
    run_control(&mut testbed)?;
    println!("\nPassed: no violation at {kill_points} kill points, and the control was detected.");
    Ok(())
}

/// Returns the number of kill points, or an error at the first violation.
fn kill_at_each_step(testbed: &mut Testbed, customer: i32, expected: State) -> Result<usize> {
    let baseline = testbed.run(customer, Faults::default())?;
    let state = baseline.state;
    ensure!(state == expected, "{state:?} without faults");
    let mut kill_points = 0;
    for order_step in 1..=baseline.order_steps.len() {
        let mut faults = Faults {
            kill_order_after: Some(order_step),
            ..Faults::default()
        };
        let trial = testbed.run(customer, faults)?;
        print_row(&trial, trial.recovery_steps);
        let correct = trial.state == expected || trial.state == State::OnNeither;
        ensure!(correct, "{:?} with {faults:?}", trial.state);
        for recovery_step in 1..=trial.recovery_steps {
            faults.kill_recovery_after = Some(recovery_step);
            let state = testbed.run(customer, faults)?.state;
            ensure!(state == trial.state, "{state:?} with {faults:?}");
        }
        kill_points += 1 + trial.recovery_steps;
    }
    Ok(kill_points)
}

/// Shows that the checks can fail: without its log, the coordinator aborts what it had committed.
fn run_control(testbed: &mut Testbed) -> Result<()> {
    let mut faults = Faults::default();
    let baseline = testbed.run(PAYING_CUSTOMER, faults)?;
    faults.delete_log = true;
    let mut undetected = vec![State::HalfDone, State::LostCommit];
    for order_step in 1..=baseline.order_steps.len() {
        faults.kill_order_after = Some(order_step);
        let trial = testbed.run(PAYING_CUSTOMER, faults)?;
        if !matches!(trial.state, State::OnBoth | State::OnNeither) {
            print_row(&trial, 0);
        }
        undetected.retain(|&state| state != trial.state);
    }
    ensure!(undetected.is_empty(), "the control missed {undetected:?}");
    Ok(())
}

fn print_row(trial: &Trial, recovery_kills: usize) {
    let step = trial.order_steps.last().expect("a kill follows a step");
    let prepared = trial.prepared_after_kill;
    let state = match trial.state {
        State::OnBoth => "on both",
        State::OnNeither => "on neither",
        State::HalfDone => "HALF DONE",
        State::StillPrepared => "STILL PREPARED",
        State::LostCommit => "LOST COMMIT",
    };
    println!("  {step:38}{prepared:8}{recovery_kills:16}  {state}");
}
