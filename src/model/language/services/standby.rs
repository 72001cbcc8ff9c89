//! `replication: {protocol: standby}`: a primary, and standbys that are promoted from outside.

use super::lifecycle::probed_endpoint;
use super::replication::{Protocol, ReplicationShape};
use crate::language::names::Names;
use crate::language::reader::{Reader, Spanned};
use crate::types::{
    Discovery, Distribution, Endpoint, ReplicationProtocol, ServiceId, Standby, Step,
};
use clock::Duration;

/// Patroni's `ttl`: the lock of a dead primary lasts this long.
const DEFAULT_PROMOTION: Distribution = Distribution::Constant(Duration::from_secs(30));

pub(super) fn resolve_standby(
    shape: &ReplicationShape,
    (service, instances): (ServiceId, u32),
    endpoints: &[Endpoint],
    names: &Names,
    cx: &mut Reader<'_>,
) -> Standby {
    if instances < 2 {
        cx.problem(
            shape.protocol.span,
            "`standby` needs at least 2 `instances`",
        )
        .help("add `instances: 2` to the service: the primary and its standby");
    }
    let has = |endpoint: &Endpoint, is: fn(&Step) -> bool| Step::any(&endpoint.steps, &is);
    let has_write = |endpoint: &Endpoint| has(endpoint, |step| matches!(step, Step::Write { .. }));
    let has_read = |endpoint: &Endpoint| has(endpoint, |step| matches!(step, Step::Read { .. }));
    let mut writes = Vec::from_iter(endpoints.iter().map(|it| has_write(it) || !has_read(it)));
    for word in shape.read_only.iter().flat_map(|list| &list.value.0) {
        let found = probed_endpoint(Some(word), service, names, cx);
        let Some(number) = found.filter(|number| *number < endpoints.len()) else {
            continue;
        };
        if has_write(&endpoints[number]) {
            cx.problem(word.span, format!("`{}` has a `write` step", word.value))
                .help("remove it from `read_only`: a standby cannot serve it");
        }
        writes[number] = false;
    }
    let promotion = shape.promotion.as_ref();
    Standby {
        promotion: promotion.map_or(DEFAULT_PROMOTION, |time| time.value.clone()),
        writes,
    }
}

/// How callers find the leader. Those of a primary without `dns` know it at once, as behind a virtual address.
pub(super) fn leader_discovery(
    protocol: &Spanned<Protocol>,
    discovery: Spanned<Discovery>,
    cx: &mut Reader<'_>,
) -> Discovery {
    match (protocol.value, &discovery.value) {
        (Protocol::Standby, Discovery::Static) => {
            return Discovery::Dns {
                ttl: Duration::ZERO,
            };
        }
        (Protocol::Standby, Discovery::Dns { .. }) => {}
        (Protocol::Standby, _) => {
            cx.problem(discovery.span, "callers find the primary of a `standby` only by its name")
                .help("use `discovery: {dns: {ttl: 5s}}`, with the longest time until a caller learns of a promotion")
                .note(protocol.span, "the protocol is chosen here");
        }
        (Protocol::Log(ReplicationProtocol::PrimaryBackup), Discovery::Dns { .. }) => {
            cx.problem(protocol.span, "`primary_backup` elects its primary by a majority, and moves no name")
                .help("for a database whose standby is promoted from outside, use `{protocol: standby, promotion: 30s}`")
                .note(discovery.span, "`dns` is here");
        }
        (Protocol::Log(_), _) => {}
    }
    discovery.value
}
