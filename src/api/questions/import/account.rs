//! The account of what was read from metrics, in a few lines.

use crate::Style;
use import::{GapKind, MetricUse, MetricsAccount};
use report::{rate, short_list};
use sorted::Order;

/// The lines of each list that fit one screen together. The notes have all gaps, and JSON has everything.
const SHOWN: usize = 6;
/// The routes that are named in a line.
const ROUTES: usize = 3;

/// What was read and what was not.
pub(super) fn page(account: &MetricsAccount, style: &Style) -> String {
    let lines = |all: &[MetricUse]| {
        let mut all = Vec::from_iter(all);
        all.order_by(|a, b| b.rate.total_cmp(&a.rate));
        Vec::from_iter(all.into_iter().map(line))
    };
    short_list("Read from the metrics", &lines(&account.used), SHOWN, style)
        + &short_list(
            "Left out as probes",
            &lines(&account.probes),
            SHOWN / 2,
            style,
        )
        + &short_list("Not used", &lines(&account.unused), SHOWN / 2, style)
}

/// Why the model has no tick.
pub(super) fn gaps(account: &MetricsAccount, style: &Style) -> String {
    let gaps = account
        .gaps
        .iter()
        .map(|gap| format!("{}: {}", gap.about, gap.text));
    short_list("Not known", &Vec::from_iter(gaps), SHOWN, style)
}

/// What makes the model wrong, and not only uncertain.
pub(super) fn doubts(account: &MetricsAccount) -> Vec<String> {
    let kinds = account.gaps.chunk_by(|a, b| a.kind == b.kind);
    let reasons = kinds.filter_map(|gaps| match gaps[0].kind {
        GapKind::NoCalls => Some(
            "it lacks the calls between its services, so a fault does not reach their callers, and its load counts \
             internal calls",
        ),
        GapKind::Partial => Some("the server has returned only a part of its metrics"),
        GapKind::Impossible => Some("its metrics contradict each other"),
        GapKind::Unexplained => Some("its metrics count requests that it lacks"),
        _ => None,
    });
    reasons
        .map(|why| format!("{why}. Follow the notes of `import`"))
        .collect()
}

fn line(used: &MetricUse) -> String {
    let MetricUse {
        service,
        metric,
        routes,
        ..
    } = used;
    let service = if service.is_empty() {
        "all services"
    } else {
        service
    };
    let routes =
        report::listed(routes, ROUTES, ", ").map_or(String::new(), |all| format!(" ({all})"));
    format!("{service}: {} in {metric}{routes}", rate(used.rate))
}
