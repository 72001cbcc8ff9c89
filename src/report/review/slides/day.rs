//! Load, instances and headroom by hour, and whether autoscaling keeps up with the steepest ramp.

use super::{Content, Slide};
use crate::review::words::{self, load, whole_percent};
use media::chart::plot::axis::extent;
use media::chart::plot::{Axis, Band, Color, Curve, CurveKind, Plot, Shade, ValueFormat, values};
use media::units::{clock, only_if, seconds, three_digits};

use itertools::{Itertools, chain};
use study::review::{Day, Hour, Ramp, Review};

const HOUR_S: f64 = 3600.0;
const METHOD: &str = "The load is the profile of the model. Instances and headroom are calculated from it. Only the steepest ramp \
    was simulated, with the autoscalers acting.";

pub(crate) fn slide(record: &Review) -> Option<Slide> {
    let day = record.day.as_ref()?;
    let highest = day.hours.iter().map(|hour| hour.load).reduce(f64::max)?;
    let scaled = |hour: &Hour| f64::from(hour.autoscaled.values().sum::<u32>());
    let used = |hour: &Hour| {
        hour.capacity
            .filter(|capacity| *capacity > 0.0)
            .map(|capacity| hour.load / capacity)
    };
    let (fewest, most) = extent(day.hours.iter().map(scaled));
    let fullest = day.hours.iter().filter_map(used).reduce(f64::max);

    let mut plots = vec![plot(
        day,
        &format!("requests per second: up to {}", three_digits(highest)),
        ("load", Color::Black),
        ValueFormat::Count,
        |hour| hour.load,
    )];
    plots[0].bands.extend(day.ramp.iter().map(|ramp| {
        let span = [ramp.from_s, ramp.from_s + ramp.lasts_s].map(|time| time / unit_s(day));
        Band::new("steepest ramp", span, Shade::Fault)
    }));
    if most > 0.0 {
        let name = format!(
            "instances that the autoscalers aim for: {}",
            [fewest, most].iter().dedup().join(" to ")
        );
        plots.push(plot(
            day,
            &name,
            ("instances", Color::Blue),
            ValueFormat::Count,
            scaled,
        ));
    }
    let unused = |used: f64| (1.0 - used).max(0.0);
    plots.extend(fullest.map(|fullest| {
        let name = format!(
            "share of the capacity that is unused: down to {}",
            whole_percent(unused(fullest))
        );
        plot(
            day,
            &name,
            ("headroom", Color::Green),
            ValueFormat::Share,
            |hour| used(hour).map_or(f64::NAN, unused),
        )
    }));

    let peak = match fullest {
        Some(1.0..) => "The peak exceeds the capacity".to_owned(),
        Some(used) => format!(
            "The peak leaves {} of the capacity unused",
            whole_percent(unused(used))
        ),
        None => format!("The load peaks at {}", load(highest)),
    };
    let ramp = day.ramp.as_ref().filter(|ramp| ramp.keeps_up.is_some());
    let title = chain(
        [peak],
        ramp.map(|ramp| format!("{} with the steepest ramp", words::keeps_up(ramp))),
    )
    .join("; ");
    let step = if day.hour_s == HOUR_S {
        "hour".to_owned()
    } else {
        seconds(day.hour_s)
    };
    let about = format!(
        "today's system without faults, at the highest load of each {step}{}",
        only_if(
            most > 0.0,
            " · capacity counts autoscalers at their maximum"
        )
    );
    let all_peaks = record
        .peak()
        .and_then(|row| row.load)
        .filter(|peak| load(*peak) != load(highest));
    let all_peaks = all_peaks.map(|peak| {
        format!(
            "The other slides plan for {}, with all workloads at their peaks at once.",
            load(peak)
        )
    });
    let planned = day.ramp_with_plan.as_ref().map(|ramp| {
        format!(
            "With the plan, {} at its final demand.",
            words::keeps_up(ramp)
        )
    });
    let ramp = day.ramp.as_ref().map(|ramp| steepest(day, ramp));
    let instances = chain([instances(day)], planned).join(" ");
    Some(
        Slide::new("day", title, about, Content::Plots(plots))
            .with_method(METHOD)
            .with_notes(chain!(ramp, [instances], all_peaks)),
    )
}

/// The seconds in a unit of the x axis.
fn unit_s(day: &Day) -> f64 {
    if day.hour_s == HOUR_S { HOUR_S } else { 1.0 }
}

/// `18:30`: the time of the day, or that of a shorter run.
fn time(day: &Day, seconds: f64) -> String {
    let minutes = (seconds / 60.0).round() as u64;
    if day.hour_s == HOUR_S {
        format!("{:02}:{:02}", minutes / 60, minutes % 60)
    } else {
        clock(seconds)
    }
}

/// A step for each hour.
fn plot(
    day: &Day,
    name: &str,
    (label, color): (&str, Color),
    format: ValueFormat,
    value: impl Fn(&Hour) -> f64,
) -> Plot {
    let ends = day
        .hours
        .iter()
        .flat_map(|hour| [hour.from_s, hour.from_s + day.hour_s]);
    let ends = Vec::from_iter(ends.map(|end| end / unit_s(day)));
    let (from, to) = extent(ends.iter().copied());
    let x = if day.hour_s == HOUR_S {
        let ticks = ends
            .iter()
            .dedup()
            .step_by(3)
            .map(|hour| (*hour, time(day, hour * HOUR_S)));
        Axis::linear(ValueFormat::Count, from, to)
            .marked(ticks.collect())
            .named("time of day")
    } else {
        Axis::linear(ValueFormat::Clock, from, to).named(format!(
            "time since the start of the model's run of {}",
            seconds(to)
        ))
    };
    let heights = day.hours.iter().flat_map(|hour| [value(hour); 2]);
    let curves = vec![Curve::new(label, color, CurveKind::Strong, heights.collect()).at(ends)];
    let y = Axis::from_zero(format, values(&curves)).named(name);
    Plot {
        group: "day",
        ..Plot::new(name, x, y, curves)
    }
}

fn steepest(day: &Day, ramp: &Ramp) -> String {
    let length = if ramp.lasts_s > 0.0 {
        format!("in {}", seconds(ramp.lasts_s))
    } else {
        "at once".to_owned()
    };
    let faster = only_if(
        ramp.simulated_s < ramp.lasts_s,
        format!(
            " (simulated {} as fast)",
            words::times(ramp.lasts_s / ramp.simulated_s)
        ),
    );
    format!(
        "At {}, the load rises from {} to {} {length}{faster}.{}",
        time(day, ramp.from_s),
        three_digits(ramp.from_load),
        load(ramp.to_load),
        only_if(
            ramp.keeps_up.is_none(),
            " That does not tell whether autoscaling keeps up."
        )
    )
}

fn instances(day: &Day) -> String {
    let range = |count: &dyn Fn(&Hour) -> Option<u32>| {
        let (fewest, most) = extent(day.hours.iter().filter_map(count).map(f64::from));
        [fewest, most].iter().dedup().join(" to ")
    };
    let all = range(&|hour| Some(hour.instances));
    let scaled = &day.hours[0].autoscaled;
    let mut each = scaled.keys().map(|name| {
        format!(
            "`{name}` {}",
            range(&|hour| hour.autoscaled.get(name).copied())
        )
    });
    match scaled.len() {
        0 => format!("No service is autoscaled: {all} instances run all the time."),
        1..=5 => format!(
            "All services together run {all} instances. Autoscaled: {}.",
            each.join(", ")
        ),
        many => {
            format!("All services together run {all} instances; {many} services are autoscaled.")
        }
    }
}
