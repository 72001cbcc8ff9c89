//! Calls that would go in a circle without end. Only traces with parts of other traces, or repeated numbers, have them.

use crate::system::{Step, System};
use crate::table::Table;

type Place = (String, String);

/// Leaves out the calls that close a circle from which no request would come back.
pub(crate) fn cut(system: &mut System) {
    let mut places: Table<Place, usize> = Table::default();
    let mut calls = Vec::new();
    for service in &system.services {
        for endpoint in &service.endpoints {
            places.insert((service.name.clone(), endpoint.name.clone()), calls.len());
            let mut certain = Vec::new();
            add_certain(&endpoint.steps, &mut certain);
            calls.push(certain);
        }
    }
    for (from, to) in closing(&calls, &places) {
        let mut endpoints = system
            .services
            .iter_mut()
            .flat_map(|service| service.endpoints.iter_mut().map(|one| (&service.name, one)));
        let Some((service, endpoint)) = endpoints.nth(from) else {
            continue;
        };
        remove(&mut endpoint.steps, &to);
        let about = format!("{service}.{}", endpoint.name);
        let text = format!(
            "calls {}.{}, which always leads back to it, so the call is left out: the trace is incomplete",
            to.0, to.1
        );
        system.note(about, text);
    }
}

/// The calls that each request makes.
fn add_certain(steps: &[Step], calls: &mut Vec<Place>) {
    for step in steps {
        match step {
            Step::Call {
                service, endpoint, ..
            } => calls.push((service.clone(), endpoint.clone())),
            Step::Parallel(branches) => {
                branches
                    .iter()
                    .for_each(|branch| add_certain(branch, calls));
            }
            Step::Repeat(1.., body) => add_certain(body, calls),
            Step::Choose(ways) if ways.len() == 1 => add_certain(&ways[0].1, calls),
            _ => {}
        }
    }
}

/// The calls that lead back to an endpoint on the way to them, found depth first.
fn closing(calls: &[Vec<Place>], places: &Table<Place, usize>) -> Vec<(usize, Place)> {
    #[derive(Clone, Copy, PartialEq)]
    enum CycleSearch {
        Not,
        OnTheWay,
        Done,
    }
    let mut seen = vec![CycleSearch::Not; calls.len()];
    let mut found = Vec::new();
    for start in 0..calls.len() {
        // Each with the number of its calls that have been followed.
        let mut way = vec![(start, 0)];
        while let Some((at, followed)) = way.last_mut() {
            let at = *at;
            if *followed == 0 {
                if seen[at] == CycleSearch::Done {
                    way.pop();
                    continue;
                }
                seen[at] = CycleSearch::OnTheWay;
            }
            let Some(to) = calls[at].get(*followed) else {
                seen[at] = CycleSearch::Done;
                way.pop();
                continue;
            };
            *followed += 1;
            match places.get(to).map(|next| (*next, seen[*next])) {
                Some((_, CycleSearch::OnTheWay)) => found.push((at, to.clone())),
                Some((next, CycleSearch::Not)) => way.push((next, 0)),
                _ => {}
            }
        }
    }
    found
}

fn remove(steps: &mut Vec<Step>, to: &Place) {
    steps.retain_mut(|step| match step {
        Step::Call {
            service, endpoint, ..
        } => (&*service, &*endpoint) != (&to.0, &to.1),
        Step::Parallel(branches) => {
            branches.iter_mut().for_each(|branch| remove(branch, to));
            branches.retain(|branch| !branch.is_empty());
            !branches.is_empty()
        }
        Step::Repeat(_, body) => {
            remove(body, to);
            !body.is_empty()
        }
        Step::Choose(ways) => {
            ways.iter_mut().for_each(|(_, way)| remove(way, to));
            true
        }
        _ => true,
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::system::Endpoint;

    fn call(to: &str) -> Step {
        Step::Call {
            service: to.into(),
            endpoint: "get".into(),
            optional: false,
        }
    }

    fn system(calls: [(&str, Vec<Step>); 3]) -> System {
        let mut system = System::default();
        for (name, steps) in calls {
            let endpoint = Endpoint {
                name: "get".into(),
                steps,
            };
            system.service(name).endpoints.push(endpoint);
        }
        system
    }

    #[test]
    fn the_call_that_closes_a_circle_is_left_out() {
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
    fn a_circle_that_some_requests_leave_stays() {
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
}
