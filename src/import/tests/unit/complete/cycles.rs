//! Tests of `complete::cycles`.

use stormglass_import::complete::cycles::*;
use system::Endpoint;
use system::{Step, System};

fn call(to: &str) -> Step {
    Step::call(to, "get")
}

fn system(calls: [(&str, Vec<Step>); 3]) -> System {
    let mut system = System::default();
    for (name, steps) in calls {
        let endpoint = Endpoint::new("get".into(), steps);
        system.service(name).endpoints.push(endpoint);
    }
    system
}

#[test]
fn the_call_that_closes_a_cycle_is_left_out() {
    let mut system = system([
        ("a", vec![call("b")]),
        (
            "b",
            vec![Step::Parallel(vec![vec![call("c")], vec![call("a")]])],
        ),
        ("c", vec![Step::Repeat(2, vec![call("c")])]),
    ]);
    cut(&mut system);
    let steps = |at: usize| system.services[at].endpoints[0].steps.clone();
    assert_eq!(steps(0), [call("b")]);
    assert_eq!(steps(1), [Step::Parallel(vec![vec![call("c")]])]);
    assert_eq!(steps(2), []);
}

#[test]
fn a_cycle_that_some_requests_leave_stays() {
    let ways = vec![(1, vec![call("a")]), (1, vec![])];
    let before = system([
        ("a", vec![call("b")]),
        ("b", vec![Step::Choose(ways)]),
        ("c", vec![call("a")]),
    ]);
    let mut after = before.clone();
    cut(&mut after);
    assert_eq!(after.services, before.services);
}
