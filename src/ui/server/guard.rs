//! Who may ask: only the page that was opened by the address with the token.

use super::http::{Head, Refusal};
use sha2::{Digest, Sha256};

pub(super) struct Guard {
    port: u16,
    token: String,
}

impl Guard {
    pub(super) fn new(port: u16) -> Result<Self, getrandom::Error> {
        let mut random = [0; 16];
        getrandom::getrandom(&mut random)?;
        let token = format!("{:032x}", u128::from_le_bytes(random));
        Ok(Self { port, token })
    }

    pub(super) fn url(&self) -> String {
        format!("http://127.0.0.1:{}/?token={}", self.port, self.token)
    }

    pub(super) fn check(&self, head: &Head) -> Result<(), Refusal> {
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
        let mut pairs = head.query.split('&');
        let token = pairs.find_map(|pair| pair.strip_prefix("token="));
        // By their hashes, so that the time tells nothing about the token.
        if token.map(Sha256::digest) != Some(Sha256::digest(&self.token)) {
            return refused(
                "the token is missing or wrong; open the whole address that `stormglass ui` has printed",
            );
        }
        Ok(())
    }
}
