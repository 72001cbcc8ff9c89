//! Reads from the HTTP API of one server. It follows no redirect and uses no proxy, so that no other address is contacted.

use base64::Engine;
use serde::Deserialize;
use serde::de::IgnoredAny;
use std::sync::Arc;
use std::time::Duration;
use std::{env, fs, io, thread};
use ureq::http::Uri;
use ureq::tls::{PemItem, RootCerts, TlsConfig};

/// The start of the names of the variables with secrets.
const VARIABLES: &str = "STORMGLASS_PROMETHEUS_";
/// Prometheus gives up a query after two minutes.
const TIMEOUT: Duration = Duration::from_secs(130);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
const ATTEMPTS: u32 = 4;
const FIRST_PAUSE: Duration = Duration::from_millis(250);
const LONGEST_PAUSE: u64 = 30;
const MAX_BYTES: u64 = 256 << 20;
/// In an error, a longer text in quotes is a query rather than a name.
const MAX_QUOTATION: usize = 60;

pub(super) struct Client {
    agent: ureq::Agent,
    /// Without a slash at its end.
    pub(super) address: String,
    authorization: Option<String>,
    /// For `X-Scope-OrgID`, by which Mimir and Cortex tell their tenants apart.
    tenant: Option<String>,
    /// What no message and no file may have.
    secrets: Vec<String>,
}

/// Why there is no answer, and what to do.
pub(super) enum Failure {
    /// A shorter range of time may succeed.
    TooLarge(String),
    /// The query is wrong or exceeds a limit. Servers give the same status for both, and their reasons quote the user's
    /// selector, so only asking for a shorter range tells them apart.
    Refused(String),
    /// A later attempt may succeed, after this pause if the server names one.
    Passing(String, Option<Duration>),
    Lasting(String),
}

#[derive(Deserialize, Default)]
#[serde(default, rename_all = "camelCase")]
struct Refusal {
    error_type: String,
    error: String,
}

impl Failure {
    pub(super) fn text(self) -> String {
        let (Self::TooLarge(text)
        | Self::Refused(text)
        | Self::Passing(text, _)
        | Self::Lasting(text)) = self;
        text
    }
}

/// The value of a variable, or the content of the file that the one with `_FILE` at its end names.
fn setting(name: &str) -> Result<Option<String>, String> {
    let value = |end: &str| {
        env::var(format!("{VARIABLES}{name}{end}"))
            .ok()
            .filter(|value| !value.is_empty())
    };
    let read = |file| {
        fs::read_to_string(file)
            .map_err(|error| format!("cannot read the file in {VARIABLES}{name}_FILE: {error}"))
    };
    let found = value("")
        .map(Ok)
        .or_else(|| value("_FILE").map(read))
        .transpose()?;
    Ok(found.map(|text| {
        text.trim_start_matches('\u{feff}')
            .trim_end_matches(['\r', '\n'])
            .to_owned()
    }))
}

/// The certificates that are trusted: those of the system, or only the private ones.
fn roots() -> Result<RootCerts, String> {
    let Some(text) = setting("CA")? else {
        return Ok(RootCerts::PlatformVerifier);
    };
    let certificates =
        Vec::from_iter(
            ureq::tls::parse_pem(text.as_bytes()).filter_map(|item| match item {
                Ok(PemItem::Certificate(certificate)) => Some(certificate),
                _ => None,
            }),
        );
    if certificates.is_empty() {
        return Err(format!(
            "{VARIABLES}CA_FILE has no certificate: it needs `-----BEGIN CERTIFICATE-----`, as in PEM"
        ));
    }
    Ok(certificates.into())
}

impl Client {
    /// No error quotes the address, which may have a secret in it.
    pub(super) fn new(address: &str) -> Result<Self, String> {
        if address.contains('@') {
            return Err(format!(
                "an address cannot have a password: set {VARIABLES}USER and {VARIABLES}PASSWORD"
            ));
        }
        let is_plain = address
            .parse::<Uri>()
            .is_ok_and(|uri| uri.host().is_some_and(|host| !host.is_empty()));
        if !is_plain || address.contains(['?', '#']) {
            return Err(
                "an address is that of a server, without a query, such as `http://prometheus:9090`"
                    .into(),
            );
        }
        let (authorization, secrets) = match (
            setting("TOKEN")?,
            setting("USER")?,
            setting("PASSWORD")?,
        ) {
            (None, None, None) => (None, Vec::new()),
            (Some(token), None, None) => (Some(format!("Bearer {token}")), vec![token]),
            (None, Some(user), Some(password)) => {
                let both =
                    base64::engine::general_purpose::STANDARD.encode(format!("{user}:{password}"));
                (Some(format!("Basic {both}")), vec![both, password])
            }
            _ => {
                return Err(format!(
                    "set either {VARIABLES}TOKEN, or both {VARIABLES}USER and {VARIABLES}PASSWORD"
                ));
            }
        };
        let tenant = setting("TENANT")?;
        for (name, header) in [("TOKEN", &authorization), ("TENANT", &tenant)] {
            if header
                .as_ref()
                .is_some_and(|text| !text.is_ascii() || text.contains(char::is_control))
            {
                return Err(format!("{VARIABLES}{name} must be one line of ASCII"));
            }
        }
        #[allow(
            deprecated,
            reason = "the provider with post-quantum key exchange is a large library in C"
        )]
        let ring = Arc::new(rustls::crypto::ring::default_provider());
        let tls = TlsConfig::builder()
            .root_certs(roots()?)
            .unversioned_rustls_crypto_provider(ring);
        let config = ureq::Agent::config_builder()
            .proxy(None)
            .max_redirects(0)
            .http_status_as_error(false)
            .timeout_connect(Some(CONNECT_TIMEOUT))
            .timeout_global(Some(TIMEOUT))
            .user_agent(concat!("stormglass/", env!("CARGO_PKG_VERSION")))
            .tls_config(tls.build());
        let address = address
            .trim_end_matches('/')
            .trim_end_matches("/api/v1")
            .to_owned();
        Ok(Self {
            agent: config.build().into(),
            address,
            authorization,
            tenant,
            secrets,
        })
    }

    /// The answer at a path below `/api/v1/`.
    pub(super) fn get(&self, path: &str, parameters: &[(&str, String)]) -> Result<String, Failure> {
        for attempt in 0..ATTEMPTS - 1 {
            match self.attempt(path, parameters) {
                Err(Failure::Passing(_, pause)) => {
                    thread::sleep(pause.unwrap_or(FIRST_PAUSE * (1 << (2 * attempt))))
                }
                done => return done,
            }
        }
        self.attempt(path, parameters)
    }

    /// The same without a second attempt.
    pub(super) fn attempt(
        &self,
        path: &str,
        parameters: &[(&str, String)],
    ) -> Result<String, Failure> {
        let request = self.agent.get(format!("{}/api/v1/{path}", self.address));
        let mut request =
            request.query_pairs(parameters.iter().map(|(key, value)| (*key, &**value)));
        if let Some(authorization) = &self.authorization {
            request = request.header("Authorization", authorization);
        }
        if let Some(tenant) = &self.tenant {
            request = request.header("X-Scope-OrgID", tenant);
        }
        let mut answer = request.call().map_err(unanswered)?;
        let status = answer.status().as_u16();
        let pause = answer
            .headers()
            .get("Retry-After")
            .and_then(|pause| pause.to_str().ok()?.parse::<u64>().ok());
        let mut body = String::new();
        // The limit is for what it unpacks to.
        let mut reader = io::Read::take(answer.body_mut().as_reader(), MAX_BYTES);
        io::Read::read_to_string(&mut reader, &mut body)
            .map_err(|error| unanswered(error.into()))?;
        if body.len() as u64 == MAX_BYTES {
            return Err(Failure::TooLarge(format!(
                "a response is larger than {} MiB",
                MAX_BYTES >> 20
            )));
        } else if status == 200
            && body.trim_start().starts_with('{')
            && body.contains("\"success\"")
        {
            if serde_json::from_str::<IgnoredAny>(&body).is_err_and(|error| error.is_eof()) {
                let why = "its response is cut off. Check the limits of a proxy in front of it";
                return Err(Failure::Passing(why.into(), Some(FIRST_PAUSE)));
            }
            let warnings = body.split_off(body.rfind("\"warnings\"").unwrap_or(body.len()));
            return Ok(body + &self.without_secrets(warnings));
        }
        let Refusal { error_type, error } = serde_json::from_str(&body).unwrap_or_else(|_| {
            // Mimir, and proxies, refuse with a line of plain text.
            let is_plain = status >= 400 && !body.contains(['<', '{']);
            let error = if is_plain {
                body.trim().to_owned()
            } else {
                String::new()
            };
            Refusal {
                error,
                ..Refusal::default()
            }
        });
        let error = without_quotations(&self.without_secrets(error)).replace(char::is_control, " ");
        let said = format!(
            "it responds with status {status}{}{error:.600}",
            if error.is_empty() { "" } else { ": " }
        );
        Err(match status {
            // VictoriaMetrics repeats the status as the type.
            503 if matches!(&*error_type, "timeout" | "503") => Failure::TooLarge(said),
            413 | 504 => Failure::TooLarge(said),
            429 | 500..=599 => Failure::Passing(
                said,
                pause.map(|pause| Duration::from_secs(pause.min(LONGEST_PAUSE))),
            ),
            401 | 403 => {
                let advice = match self.authorization {
                    Some(_) => "Check the token or the password".to_owned(),
                    None => {
                        format!("Set {VARIABLES}TOKEN, or {VARIABLES}USER and {VARIABLES}PASSWORD")
                    }
                };
                Failure::Lasting(format!(
                    "{said}. {advice}; Mimir also needs {VARIABLES}TENANT"
                ))
            }
            300..=399 => Failure::Lasting(format!(
                "{said}, which leads elsewhere. Give the address that has the API"
            )),
            400 | 422 if !error.is_empty() => {
                Failure::Refused(format!("{said}. Check `--selector`"))
            }
            _ => Failure::Lasting(format!(
                "{said}, and not as the API of Prometheus. Give the address before `/api/v1`"
            )),
        })
    }

    fn without_secrets(&self, text: String) -> String {
        self.secrets
            .iter()
            .fold(text, |text, secret| text.replace(secret, "…"))
    }
}

/// VictoriaMetrics quotes the query, and parts of it, before its reason, which would then be cut off.
fn without_quotations(error: &str) -> String {
    let error = error.replace("\\\"", "'");
    let quotes = error.matches('"').count();
    let parts = error.split('"').enumerate().map(|(at, part)| {
        if at % 2 == 1 && at < quotes && part.len() > MAX_QUOTATION {
            "…"
        } else {
            part
        }
    });
    Vec::from_iter(parts).join("\"")
}

fn unanswered(error: ureq::Error) -> Failure {
    use io::ErrorKind::{BrokenPipe, ConnectionAborted, ConnectionReset, UnexpectedEof};
    let text = error.to_string();
    match &error {
        ureq::Error::Timeout(ureq::Timeout::Connect | ureq::Timeout::Resolve) => {
            Failure::Passing(text, None)
        }
        ureq::Error::Timeout(_) => {
            Failure::Lasting(format!("it did not respond within {} s", TIMEOUT.as_secs()))
        }
        ureq::Error::Io(error)
            if matches!(
                error.kind(),
                BrokenPipe | ConnectionAborted | ConnectionReset | UnexpectedEof
            ) =>
        {
            Failure::Passing(text, None)
        }
        _ if is_about_certificate(&error) => {
            Failure::Lasting(format!("{text}. For a private CA, set {VARIABLES}CA_FILE"))
        }
        _ => Failure::Lasting(format!("{text}. Check the address")),
    }
}

fn is_about_certificate(error: &ureq::Error) -> bool {
    let of_tls = match error {
        ureq::Error::Rustls(error) => Some(error),
        ureq::Error::Io(error) => error.get_ref().and_then(|inner| inner.downcast_ref()),
        _ => None,
    };
    // The platform's verifier reports a system without any root certificate as a general error.
    matches!(
        of_tls,
        Some(rustls::Error::InvalidCertificate(_) | rustls::Error::General(_))
    )
}
