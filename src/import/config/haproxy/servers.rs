//! The servers of a backend of HAProxy, with their options.

use super::MILLIS;
use crate::document::Node;
use crate::document::Notes;
use crate::files::Files;
use crate::proxies::directives::{Directive, Scope, unread, valid};
use crate::proxies::group::{PLAIN, Server};
use system::System;
use system::notation::{Words, units};

/// Active health checks.
#[derive(Clone, PartialEq)]
pub(super) struct Checks {
    pub(super) interval: String,
    pub(super) fall: u32,
    pub(super) rise: u32,
}

#[derive(Clone)]
pub(super) struct Line<'a> {
    pub(super) node: &'a Node,
    pub(super) address: &'a str,
    pub(super) server: Server,
    is_disabled: bool,
    is_checked: bool,
    checks: Checks,
}

/// The servers that get requests. A `default-server` holds for those after it.
pub(super) fn read<'a>(scope: &Scope<'a>, files: &Files, system: &mut System) -> Vec<Line<'a>> {
    let mut lines = Vec::new();
    let mut defaults: Option<Line<'a>> = None;
    for directive in scope.0.iter().rev() {
        let (count, options) = match *directive.words {
            ["default-server", ..] => (0, 1),
            ["server", _, _, ..] => (1, 3),
            // `server-template app 5 app.local:80`, or a range such as `1-5`.
            ["server-template", _, range, address, ..] => {
                let (first, last) = range.split_once('-').unwrap_or(("1", range));
                let [first, last] = [first, last].map(|end| end.parse().unwrap_or(1u32));
                let slots = last.saturating_sub(first).min(999) + 1;
                // Those that get no address stay unused.
                (slots.min(files.containers_at(address).unwrap_or(slots)), 4)
            }
            _ => continue,
        };
        directive.take();
        let mut line = defaults.clone().unwrap_or_else(|| Line::new(directive));
        (line.node, line.address) = (directive.node, directive.word(options - 1));
        line.set(&directive.words[options..], system);
        if count == 0 {
            defaults = Some(line);
        } else if line.is_disabled || line.server.weight == 0 {
            system.note_at(line.node, "this server gets no requests: it is left out");
        } else {
            lines.extend((0..count).map(|_| line.clone()));
        }
    }
    lines
}

impl<'a> Line<'a> {
    fn new(directive: &Directive<'a>) -> Self {
        Self {
            node: directive.node,
            address: "",
            server: PLAIN,
            is_disabled: false,
            is_checked: false,
            checks: Checks {
                interval: "2s".into(),
                fall: 3,
                rise: 2,
            },
        }
    }

    pub(super) fn checks(&self) -> Option<&Checks> {
        self.is_checked.then_some(&self.checks)
    }

    fn set(&mut self, options: &[&str], system: &mut System) {
        /// The options without a value, but for those that begin with `no-`, `force-` or `send-proxy`.
        const FLAGS: Words = Words(
            "agent-check allow-0rtt backup check check-reuse-pool check-send-proxy check-sni-auto \
                             check-ssl check-via-socks4 disabled enabled ktls non-stick renegotiate sni-auto ssl \
                             ssl-reuse stick strict-maxconn tfo tls-tickets",
        );
        let node = self.node;
        let mut words = options.iter().copied();
        while let Some(name) = words.next() {
            let is_flag = FLAGS.has(name) || Words("no- force- send-proxy").begin(name);
            let text = if is_flag {
                ""
            } else {
                words.next().unwrap_or_default()
            };
            let mut number =
                |old: u32| valid(text.parse().ok(), [name, text], node, system).unwrap_or(old);
            match name {
                "check" | "no-check" => self.is_checked = name == "check",
                "backup" | "no-backup" => self.server.is_backup = name == "backup",
                "disabled" | "enabled" => self.is_disabled = name == "disabled",
                "weight" => self.server.weight = number(1).min(256),
                "maxconn" => self.server.limit = Some(number(0)).filter(|most| *most > 0),
                "fall" => self.checks.fall = number(3).min(1000),
                "rise" => self.checks.rise = number(2).min(1000),
                "inter" => {
                    let time = valid(units::positive(text, MILLIS), [name, text], node, system);
                    self.checks.interval = time.unwrap_or_else(|| "2s".into());
                }
                _ => unread(&format!("server {name}"), node, system),
            }
        }
    }
}
