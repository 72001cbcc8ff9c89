//! Which responses count as failures. Traces and metrics share this table.

use super::Words;

/// The codes of gRPC, which Connect shares, and those of Dubbo, in small letters without `_`. The callee has worked, also
/// where the request was wrong.
const ANSWERED: Words = Words(
    "0 ok 3 invalidargument 5 notfound 6 alreadyexists 7 permissiondenied 9 failedprecondition 10 aborted 11 outofrange \
     16 unauthenticated badrequest",
);
/// `CANCELLED` and `RESOURCE_EXHAUSTED` are among these: like 408 and 429, they come of timeouts and overload.
const FAILED: Words = Words(
    "1 cancelled canceled 2 unknown 4 deadlineexceeded 8 resourceexhausted 12 unimplemented 13 internal 14 unavailable \
     15 dataloss serializationerror clienttimeout servertimeout channelinactive badresponse servicenotfound serviceerror \
     servererror clienterror serverthreadpoolexhaustederror",
);

/// Whether the status of an RPC is that of a failure; `None` if it is unknown.
pub fn of_rpc(code: &str) -> Option<bool> {
    let code = code.replace('_', "").to_ascii_lowercase();
    (FAILED.has(&code) || ANSWERED.has(&code)).then(|| FAILED.has(&code))
}

/// Whether a proxy has recorded this status of HTTP because its caller had given up: nginx and Traefik write 499, and the
/// Application Load Balancer of AWS writes 460.
pub fn is_abandoned(http: u32) -> bool {
    matches!(http, 460 | 499)
}

/// Whether a request has failed through no fault of its sender. Clients also mark a wrong request as an error.
pub fn is_failure(http: Option<u32>, rpc: Option<&str>, is_marked_as_error: bool) -> bool {
    let is_ok = rpc.is_none_or(|code| code == "0" || code.eq_ignore_ascii_case("ok"));
    match (rpc.and_then(of_rpc).filter(|_| !is_ok), http) {
        (Some(has_failed), _) => has_failed,
        (None, Some(408 | 429 | 500..)) => true,
        (None, Some(status @ 400..)) => is_abandoned(status),
        _ => is_marked_as_error,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overload_is_a_failure_and_a_wrong_request_is_none() {
        assert_eq!(
            [200, 404, 408, 429, 499, 503].map(|code| is_failure(Some(code), None, code > 400)),
            [false, false, true, true, true, true]
        );
        for code in [
            "8",
            "RESOURCE_EXHAUSTED",
            "unavailable",
            "SERVER_THREADPOOL_EXHAUSTED_ERROR",
        ] {
            assert!(is_failure(Some(200), Some(code), false), "{code}");
        }
        assert!(!is_failure(None, Some("NotFound"), true));
        assert_eq!(
            [false, true].map(|is_marked| is_failure(None, Some("odd"), is_marked)),
            [false, true]
        );
    }
}
