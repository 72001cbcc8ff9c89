//! Numbers and outcomes, written as the reports write them.

/// Three significant digits: `200`, `1.53`, `12,300`.
pub fn figure(value: f64) -> String {
    let digits = match value {
        99.95.. => return count(value),
        9.995.. => format!("{value:.1}"),
        _ => format!("{value:.2}"),
    };
    digits
        .trim_end_matches('0')
        .trim_end_matches('.')
        .to_owned()
}

/// `250 ms`, `20 s`, `2.5 min`.
pub fn duration(ms: f64) -> String {
    match ms {
        ..999.5 => format!("{} ms", figure(ms)),
        ..120e3 => format!("{} s", figure(ms / 1e3)),
        ..7200e3 => format!("{} min", figure(ms / 60e3)),
        _ => format!("{} h", figure(ms / 3600e3)),
    }
}

/// `36,700` of 36700.2.
pub fn count(value: f64) -> String {
    let mut digits = format!("{value:.0}");
    for at in (1..digits.len()).rev().skip(2).step_by(3) {
        digits.insert(at, ',');
    }
    digits
}

/// `97 %`.
pub(super) fn share(value: f64) -> String {
    let percent = value * 100.0;
    match percent {
        p if (99.5..100.0).contains(&p) => format!("{:.1} %", p.min(99.9)),
        p if p >= 9.95 || p == 0.0 => format!("{p:.0} %"),
        p => format!("{p:.1} %"),
    }
}

/// How a request or a call failed.
pub(super) fn ended(outcome: &str) -> &str {
    match outcome {
        "timeout" => "timed out",
        "rejected" => "was refused",
        "unavailable" => "failed as unavailable",
        "error" => "failed",
        "aborted" => "was aborted",
        "conflict" => "lost a conflict",
        "degraded" => "got a fallback response",
        record::UNANSWERED => "had no response by the end",
        other => other,
    }
}
