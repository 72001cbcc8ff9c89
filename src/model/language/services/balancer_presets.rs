//! The `preset` of a `balancer`: callers that are an Envoy, or a client of gRPC or Dubbo.

use super::balancer::{BalancerKey, BalancerShape};
use crate::language::quantity::PositiveDuration;
use crate::language::reader::{OptionalKey, Reader};
use crate::language::shape::{record, words};
use crate::{BalancerPreset, ConnectsTo, GrpcChannel, Keepalive, WarmUpCurve};
use clock::Duration;

/// Envoy's `update_merge_window`.
const MERGE_WINDOW: Duration = Duration::from_secs(1);
/// The first and the longest pause of gRPC's connection backoff (`doc/connection-backoff.md`).
const INITIAL_BACKOFF: Duration = Duration::from_secs(1);
const MAX_BACKOFF: Duration = Duration::from_secs(120);
/// gRPC-Go and gRPC-Java raise a shorter time between pings to this.
const MIN_KEEPALIVE: Duration = Duration::from_secs(10);
/// gRPC-Go's `MinResolutionInterval`.
const RESOLUTION_INTERVAL: Duration = Duration::from_secs(30);
/// Dubbo's `LEAST_RECONNECT_DURATION`.
const DUBBO_RECONNECT: Duration = Duration::from_secs(60);

/// The software that a `preset` names.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Software {
    Envoy,
    Grpc,
    Dubbo,
}

words! {
    /// The software that decides in each caller which instances are usable.
    "a preset": Software {
        /// Envoy, also in Istio. Health checks and ejections count together for panic, and follow its rules.
        "envoy" => Self::Envoy,
        /// gRPC. It uses only instances to which it has a connection, and reconnects with a backoff.
        "grpc" => Self::Grpc,
        /// Apache Dubbo. It skips an instance whose connection is closed, and reconnects once a minute.
        "dubbo" => Self::Dubbo,
    }
}

record! {
    /// The pauses between attempts to connect. Each is 1.6 times the last, give or take 20 %.
    ReconnectShape {
        /// The first pause.
        #[role(Threshold)]
        optional initial: PositiveDuration = "1s",
        /// The longest pause.
        #[role(Threshold)]
        optional max: PositiveDuration = "120s",
    }
}

record! {
    /// Pings that find an unresponsive instance.
    KeepaliveShape {
        /// A ping is sent when nothing has been read for this time. As in gRPC, a time below 10s counts as 10s.
        #[role(Threshold)]
        required time: PositiveDuration,
        /// The connection is closed, and its calls fail, when nothing is read for this time after a ping.
        #[role(Threshold)]
        default timeout: PositiveDuration = "20s",
    }
}

/// The balancer that a preset has unless the model names one.
pub(super) fn usual_kind(preset: &str) -> &'static str {
    match preset {
        "grpc" => "pick_first",
        "dubbo" => "random",
        _ => "round_robin",
    }
}

pub(super) fn resolve_preset(key: &BalancerKey, cx: &mut Reader<'_>) -> Option<BalancerPreset> {
    check_keys(key, cx);
    let settings = &key.settings;
    Some(match settings.preset.as_ref()?.value {
        Software::Envoy => BalancerPreset::Envoy {
            merge_window: settings.merge_window.plain().unwrap_or(MERGE_WINDOW),
        },
        Software::Grpc => BalancerPreset::Grpc(resolve_channel(key, "grpc", cx)),
        Software::Dubbo => BalancerPreset::Grpc(GrpcChannel {
            initial_backoff: DUBBO_RECONNECT,
            max_backoff: DUBBO_RECONNECT,
            resolution_interval: None,
            ..resolve_channel(key, "dubbo", cx)
        }),
    })
}

pub(super) fn warm_up_curve(key: &BalancerKey) -> WarmUpCurve {
    match key.settings.preset.as_deref() {
        Some(Software::Dubbo) => WarmUpCurve::Dubbo,
        _ => WarmUpCurve::Envoy,
    }
}

fn resolve_channel(
    BalancerKey { kind, settings }: &BalancerKey,
    preset: &str,
    cx: &mut Reader<'_>,
) -> GrpcChannel {
    let connects_to = match kind {
        BalancerShape::PickFirst(shape) if shape.shuffle.plain() == Some(true) => {
            ConnectsTo::FirstOfShuffled
        }
        BalancerShape::PickFirst(_) => ConnectsTo::First,
        BalancerShape::PerConnection(shape) => {
            cx.problem(shape.span, format!("`per_connection` does not work with `preset: {preset}`"))
                .help("remove the preset if a layer-4 balancer picks the instances, and otherwise use `pick_first`");
            ConnectsTo::All
        }
        _ => ConnectsTo::All,
    };
    let backoff = settings.reconnect_backoff.as_ref();
    let max_backoff = backoff.and_then(|it| it.max.plain()).unwrap_or(MAX_BACKOFF);
    let initial = backoff
        .and_then(|it| it.initial.plain())
        .unwrap_or(INITIAL_BACKOFF);
    GrpcChannel {
        connects_to,
        wait_for_ready: settings.wait_for_ready.plain().unwrap_or(false),
        initial_backoff: initial.min(max_backoff),
        max_backoff,
        keepalive: settings.keepalive.as_ref().map(|it| Keepalive {
            time: it.time.0.max(MIN_KEEPALIVE),
            timeout: it.timeout.0,
        }),
        resolution_interval: Some(RESOLUTION_INTERVAL),
    }
}

/// Reports the keys that belong to another preset.
fn check_keys(BalancerKey { kind, settings }: &BalancerKey, cx: &mut Reader<'_>) {
    let in_order = match kind {
        BalancerShape::PickFirst(shape) => shape.shuffle.filter(|shuffle| !shuffle.value).span(),
        _ => None,
    };
    let (envoy, grpc) = ((Software::Envoy, "envoy"), (Software::Grpc, "grpc"));
    let keys = [
        ("merge_window", settings.merge_window.span(), envoy),
        ("wait_for_ready", settings.wait_for_ready.span(), grpc),
        ("reconnect_backoff", settings.reconnect_backoff.span(), grpc),
        ("keepalive", settings.keepalive.span(), grpc),
        ("shuffle: false", in_order, grpc),
    ];
    let preset = settings.preset.as_ref().map(|preset| preset.value);
    for (key, span, (software, name)) in keys {
        if let Some(span) = span.filter(|_| preset != Some(software)) {
            cx.problem(span, format!("`{key}` needs `preset: {name}`"))
                .help("add the preset to this `balancer`, or remove the key");
        }
    }
}
