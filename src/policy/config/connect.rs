//! The connect timeouts of the proxies that presets stand for.

use super::{LayerConfig, PolicyConfig, RetryLibrary};
use clock::Duration;

/// The default of a DestinationRule's `connectTimeout` in Istio 1.32.
const ISTIO_CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// The default of a cluster's `connect_timeout` in Envoy 1.28 to 1.39.
const ENVOY_CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// HAProxy's `timeout connect` has no default, so the kernel gives up: after the `tcp_syn_retries` of Linux 6.5 and later.
const KERNEL_CONNECT_TIMEOUT: Duration = Duration::from_secs(131);

impl PolicyConfig {
    /// How long the proxy of this policy tries to open a connection; `None` without one. A pipeline knows no connections,
    /// so it is up to the driver to apply this.
    pub fn connect_timeout(&self) -> Option<Duration> {
        // Istio configures Envoy's pool, so it comes first.
        if self.has_retry_of(RetryLibrary::Istio) {
            Some(ISTIO_CONNECT_TIMEOUT)
        } else if self.layers.iter().any(is_envoy_pool) {
            Some(ENVOY_CONNECT_TIMEOUT)
        } else {
            self.has_retry_of(RetryLibrary::Haproxy)
                .then_some(KERNEL_CONNECT_TIMEOUT)
        }
    }

    fn has_retry_of(&self, library: RetryLibrary) -> bool {
        let mut layers = self.layers.iter();
        layers.any(|layer| matches!(layer, LayerConfig::Retry(it) if it.library == Some(library)))
    }
}

fn is_envoy_pool(layer: &LayerConfig) -> bool {
    matches!(layer, LayerConfig::Bulkhead(bulkhead) if bulkhead.is_connection_pool)
}
