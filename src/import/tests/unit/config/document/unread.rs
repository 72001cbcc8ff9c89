//! Change any one value of a file, and the model or its doubts change.
//!
//! A doubt quotes no values, as they may be secrets. So a value is also accounted for if a doubt names it already.

use config::yaml;
use regex_lite::Regex;
use std::ops::Range;
use stormglass_import::{Options, Source};

/// Names, addresses and references, in any sample. Another name is as good, or a second one says the same.
const NAMES: &str = "apiVersion name namespace id image hostname host hosts address port port_value ports port.number \
    app version subset volumes networks";

/// A file, and its other values that have no effect: the starts or ends of their paths, or `=` and the value.
type Sample = (&'static str, &'static str, &'static str);

macro_rules! sample {
    ($name:literal, $harmless:literal) => {
        (
            $name,
            include_str!(concat!("../../../data/", $name)),
            $harmless,
        )
    };
}

const SAMPLES: &[Sample] = &[
    sample!("application.properties", ""),
    // Another configuration overrides this size.
    sample!("application.yml", "default.slidingWindowSize fallbackUri"),
    sample!("appsettings.json", "BaseAddress"),
    // Aliases are expanded before a value is changed. The users of a load generator are no part of the system.
    sample!("compose.yaml", "x-usual =PORT=9001 USERS command condition"),
    sample!("envoy.yaml", "domains prefix route.cluster"),
    // A code may be a number or a word.
    sample!("grpc.json", "retryableStatusCodes"),
    sample!(
        "haproxy.cfg",
        "frontend backend bind =a =b =spare =10.0.0.1:80 =10.0.0.2:80 =10.0.0.3:80"
    ),
    // The weights replace the balancer, and requests never wait for 100 connections below a limit of 50.
    sample!("istio.yaml", "location simple http1MaxPendingRequests"),
    // Kubernetes refuses an unknown `type` or `selectPolicy`; the import takes it for the default.
    sample!(
        "kubernetes.yaml",
        "type selectPolicy command args =http://$(STOCK_HOST):8080/ key queue externalName path scaleTargetRef.kind"
    ),
    // The doubt about the rate is at `limit_req`.
    sample!("nginx.conf", "limit_req_zone.rate listen =stock-2:80 =/"),
    // It calls no service that is registered.
    sample!(
        "ledger/application.yml",
        "registry-fetch-interval-seconds bootstrap-servers"
    ),
    sample!("ledger/gateway-api.yaml", ""),
    sample!(
        "ledger/ocelot.json",
        "Port DownstreamPathTemplate UpstreamPathTemplate"
    ),
    sample!("ledger/yarp.json", ""),
    (
        "consumer.properties",
        "group.id=mail\nmax.poll.records=50\nmax.poll.interval.ms=90000\nsession.timeout.ms=20000",
        "",
    ),
    (
        "producer.properties",
        "acks=all\nlinger.ms=20\nretries=4\ndelivery.timeout.ms=90000",
        "",
    ),
    (
        "server.properties",
        "num.partitions=6\nnum.io.threads=4\nreplica.lag.time.max.ms=20000",
        "",
    ),
    (
        "gunicorn.conf.py",
        "workers = 4\nthreads = 8\ntimeout = 20",
        "",
    ),
    (
        "uwsgi.ini",
        "[uwsgi]\nprocesses = 4\nthreads = 2\nharakiri = 20\nlisten = 64",
        "",
    ),
    ("paste.ini", "[app:main]\nsqlalchemy.pool_size = 8", ""),
    ("puma.rb", "workers 4\nthreads 8", ""),
    ("unicorn.rb", "worker_processes 4\ntimeout 20", ""),
    (
        "www.conf",
        "pm = static\npm.max_children = 12\nlisten.backlog = 64",
        "",
    ),
    (
        "pgbouncer.ini",
        "[pgbouncer]\nmax_client_conn = 80\ndefault_pool_size = 8\nquery_wait_timeout = 4",
        "",
    ),
    (
        "my.cnf",
        "[mysqld]\nmax_connections = 80\nlock_wait_timeout = 4",
        "",
    ),
    (
        "postgresql.conf",
        "max_connections = 80\nstatement_timeout = 4000\nauthentication_timeout = 20",
        "",
    ),
    (
        "Dockerfile",
        "FROM python\nENV HTTP_TIMEOUT=4\nCMD gunicorn --workers=4 --timeout=20",
        "FROM",
    ),
];

/// The model without comments, and its doubts; `None` if the file is refused.
fn outcome(name: &str, text: &str) -> Option<(String, String)> {
    let source = Source {
        name: name.into(),
        content: &mut text.as_bytes(),
        found: false,
    };
    let options = Options {
        name: "test".into(),
        ..Options::default()
    };
    let text = stormglass_import::import(vec![source], &options)
        .imported
        .ok()?
        .model;
    let (model, doubts) = text.split_once("\ndoubts:").unwrap_or((&text, ""));
    let lines = model.lines().filter_map(|line| line.split('#').next());
    Some((lines.map(str::trim_end).collect(), doubts.to_owned()))
}

/// A value in a text, with its own key and those around it, each with its line.
struct Place<'a> {
    span: Range<usize>,
    keys: Vec<(&'a str, usize)>,
}

/// The values of JSON that has one in each line, or all words behind the first in each line of another format.
fn places(text: &str, is_json: bool) -> Vec<Place<'_>> {
    let [key, value] = if is_json {
        [r#"^ *(?:"([^"]*)":)?"#, r#""([^"]+)""#]
    } else {
        [
            r"^ *(?:[#\[].*|((?:timeout )?[\w.-]+))?",
            r"(?:[\w-]+=)?([^\s=;{}]+)",
        ]
    }
    .map(|pattern| Regex::new(pattern).unwrap());
    let (mut all, mut keys, mut start) = (Vec::new(), Vec::new(), 0);
    for (number, line) in (1..).zip(text.split('\n')) {
        let head = key.captures(line).unwrap();
        keys.truncate(if is_json {
            (line.len() - line.trim_start().len()) / 2
        } else {
            0
        });
        keys.push((head.get(1).map_or("", |key| key.as_str()), number));
        let offset = start + head[0].len();
        for found in value.captures_iter(&line[head[0].len()..]) {
            let (own, mut keys) = (found.get(1).unwrap(), keys.clone());
            let option = found
                .get(0)
                .unwrap()
                .as_str()
                .split_once('=')
                .filter(|_| !is_json);
            keys.extend(option.map(|(name, _)| (name.trim_start_matches('-'), number)));
            all.push(Place {
                span: offset + own.start()..offset + own.end(),
                keys,
            });
        }
        start += line.len() + 1;
    }
    all
}

/// Other values of the same kind. A number goes both up and down, as another limit may hide one direction.
fn alternatives(value: &str) -> Vec<String> {
    let last = Regex::new(r"^([\d:.]*?)(\d+)([a-zA-Z%/]*)$").unwrap();
    match (value, last.captures(value)) {
        ("true", _) => vec!["false".into()],
        ("false", _) => vec!["true".into()],
        (_, Some(parts)) => {
            let number: u64 = parts[2].parse().unwrap();
            [number * 2 + 1, number / 4]
                .map(|other| format!("{}{other}{}", &parts[1], &parts[3]))
                .into()
        }
        _ => vec!["zzz".into()],
    }
}

/// Whether a doubt names a value or a section around it, by its key or its line.
fn is_doubted(place: &Place, doubts: &str) -> bool {
    let mut places = doubts
        .lines()
        .filter_map(|doubt| Some(doubt.split_once(": ")?.0));
    let has_line = |about: &str| {
        about
            .split([':', ',', ' '])
            .any(|word| place.keys.iter().any(|(_, line)| word.parse() == Ok(*line)))
    };
    let lists = doubts
        .lines()
        .filter_map(|doubt| Some(doubt.split_once("lacks ")?.1));
    let mut named = lists.flat_map(|list| list.split('`').skip(1).step_by(2));
    places.any(has_line)
        || named.any(|name| {
            format!("{}.", path(place)).contains(&format!(".{}.", name.replace(' ', ".")))
        })
}

fn path(place: &Place) -> String {
    let keys = place.keys.iter().filter(|(key, _)| !key.is_empty());
    keys.flat_map(|(key, _)| [".", key])
        .collect::<String>()
        .replace(' ', ".")
}

#[test]
fn every_value_changes_the_model_or_is_doubted_or_harmless() {
    let (mut silent, mut counts) = (Vec::new(), [0; 3]);
    for &(name, text, harmless) in SAMPLES {
        let is_json = name.ends_with("ml") || name.ends_with(".json");
        let spread = || {
            yaml::parse(text)
                .unwrap()
                .into_iter()
                .map(|document| format!("{:#}\n", document.json(true)))
        };
        let text = if is_json {
            spread().collect()
        } else {
            text.to_owned()
        };
        let before = outcome(name, &text).expect(name);
        for place in places(&text, is_json) {
            let value = &text[place.span.clone()];
            let shows = |other: &str| {
                let changed = [&text[..place.span.start], other, &text[place.span.end..]].concat();
                outcome(name, &changed)
            };
            let others = alternatives(value);
            let path = path(&place);
            let is_harmless = harmless
                .split_whitespace()
                .chain(NAMES.split_whitespace())
                .any(|end| {
                    path.ends_with(&format!(".{end}"))
                        || path.starts_with(&format!(".{end}."))
                        || end.strip_prefix('=') == Some(value)
                });
            if others
                .iter()
                .any(|other| shows(other).as_ref() != Some(&before))
            {
                counts[0] += 1;
                // What replaces a number that cannot be parsed is a guess.
                if others.len() > 1
                    && !is_harmless
                    && shows("zzz").is_some_and(|after| after.1 == before.1)
                {
                    silent.push(format!("{name}: {path} is no number"));
                }
            } else if is_doubted(&place, &before.1) {
                counts[1] += 1;
            } else if is_harmless {
                counts[2] += 1;
            } else {
                silent.push(format!("{name}: {path} = {value}"));
            }
        }
    }
    println!("used, doubted and harmless values: {counts:?}");
    assert!(silent.is_empty(), "{silent:#?}");
    assert!(counts[0] > counts[1] + counts[2], "{counts:?}");
}
