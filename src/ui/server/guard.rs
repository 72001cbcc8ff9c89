//! Who may ask: only the page that was opened by the address with the token.

use super::http::{Head, Refusal};
use api::study::Stopwatch;
use sha2::{Digest, Sha256};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Enough for a browser to start. If none does, the code is of no use to whoever reads it later.
const CODE_LIFETIME_S: f64 = 30.0;

pub(super) struct Guard {
    port: u16,
    token: String,
    /// Stands for the token once.
    code: String,
    /// Since it was handed out; `None` before that, and after its use.
    code_age: Mutex<Option<Stopwatch>>,
}

/// What a request may have.
pub(super) enum Access {
    Granted,
    /// It has the code, and is sent to this address.
    Redirect(String),
}

impl Guard {
    pub(super) fn new(port: u16) -> Result<Self, getrandom::Error> {
        Ok(Self {
            port,
            token: random_word()?,
            code: random_word()?,
            code_age: Mutex::default(),
        })
    }

    pub(super) fn one_time_url(&self) -> String {
        *self.code_age() = Some(Stopwatch::start());
        format!("http://127.0.0.1:{}/?code={}", self.port, self.code)
    }

    fn code_age(&self) -> MutexGuard<'_, Option<Stopwatch>> {
        self.code_age.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn url(&self) -> String {
        format!("http://127.0.0.1:{}/?token={}", self.port, self.token)
    }

    pub(super) fn check(&self, head: &Head) -> Result<Access, Refusal> {
        let refused = |why| Err(Refusal::new("403 Forbidden", why));
        // Another name may be that of a site which has made its DNS point here.
        let host = head.header("host").unwrap_or_default();
        let (name, port) = host.split_once(':').unwrap_or((&host, "80"));
        if !matches!(name, "127.0.0.1" | "localhost") || port != self.port.to_string() {
            return refused(
                "this server answers only as 127.0.0.1 or localhost, with its own port",
            );
        }
        let own = format!("http://{host}");
        if head.header("origin").is_some_and(|origin| origin != own) {
            return refused("this server answers only its own page");
        }
        if has_secret(head, "token=", &self.token) {
            return Ok(Access::Granted);
        }
        if !has_secret(head, "code=", &self.code) {
            return refused(
                "the token is missing or wrong; open the whole address that `stormglass ui` has printed",
            );
        }
        match self.code_age().take() {
            Some(age) if age.seconds() < CODE_LIFETIME_S => Ok(Access::Redirect(self.url())),
            _ => refused(
                "this address was used or has expired; open the one that `stormglass ui` has printed",
            ),
        }
    }
}

fn random_word() -> Result<String, getrandom::Error> {
    let mut random = [0; 16];
    getrandom::getrandom(&mut random)?;
    Ok(format!("{:032x}", u128::from_le_bytes(random)))
}

/// Compares hashes, so that the time tells nothing about the secret.
fn has_secret(head: &Head, key: &str, secret: &str) -> bool {
    let mut pairs = head.query.split('&');
    let given = pairs.find_map(|pair| pair.strip_prefix(key));
    given.map(Sha256::digest) == Some(Sha256::digest(secret))
}
