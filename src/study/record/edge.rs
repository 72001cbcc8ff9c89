//! The parts of the name of an edge, `caller->service.endpoint`.

/// `order.create` of `gateway->order.create`.
pub fn target(edge: &str) -> &str {
    edge.split_once("->").map_or(edge, |(_, target)| target)
}

/// `gateway` of `gateway->order.create`.
pub fn caller(edge: &str) -> &str {
    edge.split_once("->").map_or(edge, |(caller, _)| caller)
}

/// `order` of `order.create`; the name of an endpoint has no dot.
pub fn service(target: &str) -> &str {
    target
        .rsplit_once('.')
        .map_or(target, |(service, _)| service)
}

/// `order` of `gateway->order.create`.
pub fn callee(edge: &str) -> &str {
    service(target(edge))
}
