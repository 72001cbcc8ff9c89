//! Compares generated graphs with the published figures.
//!
//! The expected values are those of 20,000 requests made by the generator of Erms itself, from its ungrouped tables.
//! Over four graphs the standard error of each share is below 1 %, that of the depth 0.02; grouping the tables moves a
//! share by up to 2 %.

use stormglass_api::questions::new::alibaba::*;

struct Figures {
    /// Share of requests with at most 6 services on their way, and with more than 41, each counted for every call.
    small: f64,
    large: f64,
    /// Mean number of services one below the other.
    depth: f64,
    /// Shares of all calls.
    to_caches: f64,
    to_databases: f64,
}

fn figures(graph: &Graph) -> Figures {
    let of = |kind: Kind| -> f64 { graph.sums(|node| f64::from(node.kind == kind)).iter().sum() };
    let sizes = graph.sums(|_| 1.0);
    let requests = sizes.len() as f64;
    let share =
        |test: fn(f64) -> bool| sizes.iter().filter(|&&size| test(size)).count() as f64 / requests;
    let depths = graph.requests.iter().map(|&first| depth(graph, first));
    // Users call the first service of a request: that call is not in the graph.
    let calls = sizes.iter().sum::<f64>() - requests;
    Figures {
        small: share(|size| size <= 6.0),
        large: share(|size| size > 41.0),
        depth: depths.sum::<usize>() as f64 / requests,
        to_caches: of(Kind::Cache) / calls,
        to_databases: of(Kind::Database) / calls,
    }
}

fn depth(graph: &Graph, node: usize) -> usize {
    let calls = graph.nodes[node].calls.iter();
    1 + calls
        .map(|&(_, callee)| depth(graph, callee))
        .max()
        .unwrap_or(0)
}

#[test]
fn requests_have_the_published_size_depth_and_share_of_stateful_calls() {
    let graphs = (1..=4).map(|seed| Graph::new(9_999, 1000.0, seed));
    let all: Vec<Figures> = graphs.map(|graph| figures(&graph)).collect();
    let near = |of: fn(&Figures) -> f64, published: f64, tolerance: f64| {
        let mean = all.iter().map(of).sum::<f64>() / all.len() as f64;
        assert!(
            (mean - published).abs() < tolerance,
            "{mean} for {published}"
        );
    };
    near(|of| of.small, 0.526, 0.03);
    near(|of| of.large, 0.099, 0.03);
    near(|of| of.depth, 3.24, 0.1);
    near(|of| of.to_caches, 0.593, 0.04);
    near(|of| of.to_databases, 0.099, 0.03);
}

#[test]
fn every_service_is_there_and_called() {
    for services in [0, 1, 2, 3, 10, 500] {
        let graph = Graph::new(services, 1000.0, 7);
        assert_eq!(graph.nodes.len(), services);
        assert!(graph.nodes.iter().all(|node| node.rate > 0.0));
    }
}
