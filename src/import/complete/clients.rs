//! Gives calls the settings that their caller has for all of them, and those that its HTTP client has by itself.

use sorted::SortedSet;
use system::data::EndpointKind;
use system::notation::MAX_COUNT;
use system::notation::guess::one_of;
use system::{CallSettings, Calls, Client, Origin, Slot, System};

/// The connections for each callee by the defaults of HttpClient 5.5 and of Spring Cloud OpenFeign 4.3, and the wait for one.
const APACHE_CONNECTIONS: u32 = 5;
const FEIGN_CONNECTIONS: u32 = 50;
const POOL_WAIT: &str = "3m";

pub(super) fn add(system: &mut System) {
    let mut all = Vec::new();
    for service in system
        .services
        .iter()
        .filter(|service| service.client != Client::default())
    {
        let client = &service.client;
        for (to, endpoint) in SortedSet::from_iter(service.calls()) {
            let Some(callee) = system.find(to) else {
                continue;
            };
            let kind = callee
                .endpoints
                .iter()
                .find(|own| own.name == endpoint)
                .and_then(|own| own.kind.as_ref());
            let applies = |calls: Calls| match calls {
                Calls::Requests => callee.takes_requests(),
                Calls::Reads => {
                    callee.takes_requests()
                        && kind.is_none_or(|kind| kind.value == EndpointKind::Read)
                }
                Calls::Statements => callee.is_database(),
            };
            let own = system.settings.iter().filter(|known| {
                known.from.is_some() && known.fits(&service.name, to, endpoint).is_some()
            });
            let taken =
                SortedSet::from_iter(own.flat_map(|known| &known.layers).map(|(slot, _)| *slot));
            let mut settings = CallSettings::between(&service.name, to);
            settings.endpoint = Some(endpoint.to_owned());
            let layers = client
                .layers
                .iter()
                .filter(|(calls, slot, _)| applies(*calls) && !taken.contains(slot));
            settings
                .layers
                .extend(layers.map(|(_, slot, layer)| (*slot, layer.clone())));
            if let Some(origin) = client.apache.as_ref().filter(|_| callee.takes_requests()) {
                add_apache(client, origin, &mut settings);
            }
            all.extend((!settings.layers.is_empty()).then_some(settings));
        }
    }
    system.settings.extend(all);
}

fn add_apache(client: &Client, default: &Origin, settings: &mut CallSettings) {
    settings.add(
        Slot::ClientRetry,
        "preset: apache_httpclient",
        default.clone(),
    );
    let (size, wait) = &client.feign_pool;
    let (size, origin, wait) = match (client.is_feign(&settings.to), size) {
        // HttpClient takes 0 for "not set".
        (Some(true), Some(size)) if size.value == 0 => (
            APACHE_CONNECTIONS.to_string(),
            size.origin.clone(),
            wait.as_deref(),
        ),
        (Some(true), Some(size)) => (size.value.to_string(), size.origin.clone(), wait.as_deref()),
        (Some(true), None) => (
            FEIGN_CONNECTIONS.to_string(),
            default.clone(),
            wait.as_deref(),
        ),
        (Some(false), _) => (APACHE_CONNECTIONS.to_string(), default.clone(), None),
        (None, _) => {
            let see = "its client: 50 under Feign, and 5 under RestClient or RestTemplate, unless the code sets it";
            let origin = Origin::assumed("no file says how Apache HttpClient 5 is set up");
            (
                one_of(FEIGN_CONNECTIONS, APACHE_CONNECTIONS, see),
                origin,
                None,
            )
        }
    };
    let wait = match wait.unwrap_or(POOL_WAIT) {
        "0s" => format!("queue: {MAX_COUNT}"),
        time => format!("max_wait: {time}"),
    };
    settings.add(
        Slot::ClientPool,
        format!("bulkhead: {{max_concurrent: {size}, {wait}}}"),
        origin,
    );
}
