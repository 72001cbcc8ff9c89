//! Warnings about message queues without acknowledgements, or that were not drained.

use crate::run::chart::queues::peak_backlogs;
use crate::units::seconds;
use maud::{Markup, html};
use study::record::RunRecord;

pub(crate) fn alarms(record: &RunRecord) -> Markup {
    let backlogs = peak_backlogs(&record.series).into_iter();
    let bad = backlogs
        .filter(|(_, backlog)| backlog.still.is_some() || backlog.drained_after_s.is_none());
    html! { @for (name, backlog) in bad {
        p.note.bad {
            "Queue " b { (name) } ": "
            @if let Some((from, to)) = backlog.still {
                b { "no message was acknowledged for " (seconds(to - from)) }
                " (from " (seconds(from)) " to " (seconds(to)) "); "
            }
            (backlog.words())
        }
    } }
}
