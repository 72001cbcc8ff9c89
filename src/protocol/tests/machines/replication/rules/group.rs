//! Small groups whose messages and disks always take the same time.

use super::{Always, Msg, at, config, sent};
use clock::{Duration, Instant};
use std::collections::BTreeMap;
use stormglass_protocol::replication::primary_backup::Epochs;
use stormglass_protocol::replication::*;

/// A group whose messages and disks always take the same time; 0 unless a test sets it.
struct Group {
    nodes: Vec<PrimaryBackup>,
    now: Instant,
    delay: Duration,
    disk: Duration,
    cut: Vec<Node>,
    timers: BTreeMap<(Node, Timer), Instant>,
    events: BTreeMap<(Instant, u64), Event>,
    scheduled: u64,
    /// The writes of these disks do not complete.
    stuck: Vec<Node>,
    held: Vec<Event>,
    role: Vec<Option<Role>>,
    told: Vec<Vec<Option<Entry>>>,
    /// The log as reported by any replica.
    log: Vec<Option<Entry>>,
    sent: Vec<(Node, Node, Msg)>,
    set: BTreeMap<(Node, Timer), u32>,
}

enum Event {
    Mail(Node, Node, Message),
    Forced(Node, Token),
}

impl Group {
    fn new(size: u32) -> Self {
        Self::timed(size, Duration::ZERO, Duration::ZERO)
    }

    fn timed(size: u32, delay: Duration, disk: Duration) -> Self {
        let node = |n| PrimaryBackup::new(config(size), Node(n)).expect("a group");
        let mut group = Self {
            nodes: (0..size).map(node).collect(),
            now: Instant::ZERO,
            delay,
            disk,
            cut: Vec::new(),
            timers: BTreeMap::new(),
            events: BTreeMap::new(),
            scheduled: 0,
            stuck: Vec::new(),
            held: Vec::new(),
            role: vec![None; size as usize],
            told: vec![Vec::new(); size as usize],
            log: Vec::new(),
            sent: Vec::new(),
            set: BTreeMap::new(),
        };
        for node in 0..size {
            group.step(node, |replica, now, out| {
                replica.start(now, &mut Always, out);
            });
        }
        group
    }

    fn step(
        &mut self,
        node: u32,
        step: impl FnOnce(&mut PrimaryBackup, Instant, &mut Vec<Action>),
    ) {
        let mut out = Vec::new();
        step(&mut self.nodes[node as usize], self.now, &mut out);
        let from = Node(node);
        for action in out {
            match action {
                Action::Send(to, message) => {
                    let action = Action::Send(to, message.clone());
                    let said = sent(&[action]).into_iter();
                    self.sent.extend(said.map(|msg| (from, to, msg)));
                    self.schedule(self.delay, Event::Mail(from, to, message));
                }
                Action::SetTimer(timer, at) => {
                    *self.set.entry((from, timer)).or_insert(0) += 1;
                    self.timers.insert((from, timer), at);
                }
                Action::CancelTimer(timer) => drop(self.timers.remove(&(from, timer))),
                Action::Force(token) => self.schedule(self.disk, Event::Forced(from, token)),
                Action::Role(role) => self.role[node as usize] = Some(role),
                Action::Committed { index, entry } => {
                    self.told[node as usize].push(entry);
                    if index > self.log.len() as u64 {
                        self.log.push(entry);
                    }
                }
                Action::Restored { index } => {
                    self.told[node as usize] = self.log[..index as usize].to_vec();
                }
            }
        }
    }

    fn schedule(&mut self, after: Duration, event: Event) {
        self.events
            .insert((self.now + after, self.scheduled), event);
        self.scheduled += 1;
    }

    fn happen(&mut self, event: Event) {
        match event {
            Event::Mail(from, to, message) => {
                if !self.cut.contains(&from) && !self.cut.contains(&to) {
                    self.step(to.0, |replica, now, out| {
                        replica.on_message(now, from, message, &mut Always, out);
                    });
                }
            }
            Event::Forced(node, _) if self.stuck.contains(&node) => self.held.push(event),
            Event::Forced(node, token) => self.step(node.0, |replica, now, out| {
                replica.on_forced(now, token, &mut Always, out);
            }),
        }
    }

    /// Handles all events that are due now, and those that they cause now.
    fn settle(&mut self) {
        for event in std::mem::take(&mut self.held) {
            self.schedule(Duration::ZERO, event);
        }
        while let Some(first) = self.events.first_entry()
            && first.key().0 <= self.now
        {
            let event = first.remove();
            self.happen(event);
        }
    }

    /// Events at the same time: messages and writes come before timers.
    fn run(&mut self, ms: u64) {
        self.settle();
        loop {
            let event = self.events.first_key_value().map(|(key, _)| key.0);
            let timer = self.timers.iter().min_by_key(|&(key, &due)| (due, *key));
            let timer = timer.map(|(&key, &due)| (due, key));
            let Some(next) = event.into_iter().chain(timer.map(|timer| timer.0)).min() else {
                break;
            };
            if next > at(ms) {
                break;
            }
            self.now = next;
            if event == Some(next) {
                self.settle();
            } else if let Some((_, (node, timer))) = timer {
                self.timers.remove(&(node, timer));
                self.step(node.0, |replica, now, out| {
                    replica.on_timer(now, timer, &mut Always, out);
                });
            }
        }
        self.now = at(ms);
    }

    fn propose(&mut self, node: u32, entry: u64) -> Result<(), NotLeader> {
        let mut said = Ok(());
        self.step(node, |replica, now, out| {
            said = replica.propose(now, Entry(entry), out);
        });
        said
    }

    fn leaders(&self) -> Vec<u32> {
        let leads = |n: &u32| matches!(self.role[*n as usize], Some(Role::Leader(_)));
        (0..self.nodes.len() as u32).filter(leads).collect()
    }

    fn crash(&mut self, node: u32) {
        self.cut.push(Node(node));
        self.timers.retain(|key, _| key.0 != Node(node));
        self.events
            .retain(|_, event| !matches!(event, Event::Forced(of, _) if *of == Node(node)));
        self.nodes[node as usize].crash();
        self.role[node as usize] = None;
        self.told[node as usize].clear();
    }

    fn restart(&mut self, node: u32) {
        self.cut.retain(|&cut| cut != Node(node));
        self.step(node, |replica, now, out| {
            replica.start(now, &mut Always, out);
        });
    }
}

#[test]
fn the_lowest_number_stands_first_and_a_lower_one_that_returns_does_not_unseat() {
    let mut group = Group::new(5);
    group.run(100);
    assert_eq!(group.leaders(), [0]);
    group.crash(0);
    // Replicas with higher numbers wait longer, but the missing one does not count: replica 1 does not wait.
    group.run(210);
    assert_eq!(group.leaders(), [1]);
    group.restart(0);
    group.run(2_000);
    assert_eq!(group.leaders(), [1]);
    assert_eq!(group.nodes[0].leader(), Some(Node(1)));
    assert_eq!(
        group.propose(0, 1),
        Err(NotLeader {
            leader: Some(Node(1))
        })
    );
}

#[test]
fn a_write_takes_two_messages_and_a_forced_write_and_a_failover_four_and_three() {
    let (delay, disk) = (Duration::from_millis(3), Duration::from_millis(5));
    let mut group = Group::timed(3, delay, disk);
    group.run(300);
    assert_eq!(group.leaders(), [0]);
    assert_eq!(group.propose(0, 1), Ok(()));
    group.run(310);
    assert_eq!(group.told[0].last(), Some(&None));
    group.run(311);
    assert_eq!(group.told[0].last(), Some(&Some(Entry(1))));
    // The primary became a candidate at 100, and had the others' grants at 111 and its own promise on disk at 116.
    // Since then, it has sent a heartbeat every 20 ms.
    group.run(320);
    group.crash(0);
    let heard = 316 + 3;
    let leads = heard + 100 + 4 * 3 + 3 * 5;
    group.run(leads - 1);
    assert_eq!(group.leaders(), []);
    group.run(leads);
    assert_eq!(group.leaders(), [1]);
}

#[test]
fn a_write_is_committed_when_a_majority_has_it_on_disk() {
    let mut group = Group::new(3);
    group.run(150);
    group.stuck = vec![Node(1), Node(2)];
    assert_eq!(group.propose(0, 7), Ok(()));
    group.settle();
    assert_eq!(group.told[0], [None]);
    // The primary's own disk counts as one of the majority, but is not enough alone.
    group.stuck = vec![Node(0), Node(2)];
    group.settle();
    assert_eq!(group.propose(0, 8), Ok(()));
    group.settle();
    assert_eq!(group.told[0], [None, Some(Entry(7))]);
    group.stuck.clear();
    group.run(200);
    let all = [None, Some(Entry(7)), Some(Entry(8))];
    assert_eq!(group.told, [all, all, all]);
}

#[test]
fn a_primary_reads_until_its_lease_runs_out_and_then_steps_down() {
    let mut group = Group::new(3);
    group.run(150);
    assert_eq!(group.leaders(), [0]);
    group.cut = vec![Node(0)];
    // The last heartbeat with an answer was sent at 140.
    let replica = &group.nodes[0];
    assert!(replica.may_read(at(239)));
    assert!(!replica.may_read(at(240)));
    // Its backups may grant the lease to another replica at 240, not before.
    group.run(239);
    assert_eq!(group.leaders(), [0]);
    group.run(240);
    assert_eq!(group.leaders(), [1]);
    assert_eq!(group.propose(0, 1), Err(NotLeader { leader: None }));
}

#[test]
fn a_winner_catches_up_before_it_leads() {
    let mut group = Group::new(3);
    group.run(150);
    group.cut = vec![Node(1)];
    for entry in 1..=1_200 {
        assert_eq!(group.propose(0, entry), Ok(()));
    }
    group.settle();
    assert_eq!(group.told[0].len(), 1_201);
    group.crash(0);
    group.cut = vec![Node(0)];
    group.sent.clear();
    group.run(300);
    assert_eq!(group.leaders(), [1]);
    assert_eq!(group.told[1].len(), 1_202);
    // The missing entries come in batches of at most 512, all before its first message as a primary.
    let pieces = group.sent.iter().filter_map(|(_, _, msg)| match msg {
        Msg::Fetched { batch, .. } => Some(batch.entries.len()),
        _ => None,
    });
    let pieces: Vec<usize> = pieces.collect();
    assert!(pieces.iter().all(|&piece| piece <= 512));
    assert!(pieces.iter().sum::<usize>() >= 1_200);
    let is = |msg: fn(&Msg) -> bool| group.sent.iter().rposition(move |sent| msg(&sent.2));
    let fetched = is(|msg| matches!(msg, Msg::Fetched { .. }));
    let first = group
        .sent
        .iter()
        .position(|sent| matches!(sent.2, Msg::Append { .. }));
    assert!(fetched < first);
}

#[test]
fn what_a_replica_has_in_excess_is_overwritten_when_it_returns() {
    let mut group = Group::new(3);
    group.run(150);
    group.cut = vec![Node(1), Node(2)];
    for entry in 1..=5 {
        assert_eq!(group.propose(0, entry), Ok(()));
    }
    group.settle();
    group.crash(0);
    group.cut = vec![Node(0)];
    group.run(400);
    assert_eq!(group.leaders(), [1]);
    assert_eq!(group.propose(1, 9), Ok(()));
    group.restart(0);
    group.run(600);
    let all = [None, None, Some(Entry(9))];
    assert_eq!(group.told, [all, all, all]);
}

#[test]
fn what_all_have_is_let_go_and_nothing_else() {
    let mut group = Group::new(3);
    group.run(150);
    group.cut = vec![Node(2)];
    for entry in 1..=5_000 {
        assert_eq!(group.propose(0, entry), Ok(()));
        group.settle();
    }
    group.run(1_000);
    // All replicas keep the entries, as replica 2 lacks them.
    assert_eq!(group.nodes[0].held(), 5_000);
    group.cut.clear();
    group.run(1_100);
    assert_eq!(group.told[2].len(), 5_001);
    for (number, node) in group.nodes.iter().enumerate() {
        assert_eq!(node.held(), 0, "{number}");
    }
    // A restarted replica works without these entries.
    group.crash(1);
    group.run(1_110);
    group.restart(1);
    assert_eq!(group.propose(0, 6_000), Ok(()));
    group.run(1_200);
    assert_eq!(group.told[1], group.told[0]);
    assert_eq!(group.told[1].last(), Some(&Some(Entry(6_000))));
}

#[test]
fn a_replica_that_promised_more_is_taken_along() {
    let mut group = Group::new(3);
    group.run(150);
    // While it is cut off, replica 2 receives and promises a higher epoch.
    let higher = Epochs::new(3).next(Term(30), Node(1));
    group.now = at(260);
    group.step(2, |replica, now, out| {
        let asked = now;
        let msg = Msg::Stand {
            epoch: higher,
            asked,
        };
        replica.on_message(now, Node(1), Message::PrimaryBackup(msg), &mut Always, out);
    });
    group.run(600);
    let [leader] = group.leaders()[..] else {
        panic!("{:?}", group.role);
    };
    assert!(group.nodes[leader as usize].stable().promised > higher);
    assert_eq!(group.propose(leader, 3), Ok(()));
    group.run(700);
    assert!(group.told.iter().all(|told| told.contains(&Some(Entry(3)))));
}

#[test]
fn a_group_of_one_needs_no_other() {
    let mut group = Group::new(1);
    group.run(100);
    assert_eq!(group.leaders(), [0]);
    assert_eq!(group.propose(0, 1), Ok(()));
    group.settle();
    assert!(group.nodes[0].may_read(at(1_000_000)));
    group.crash(0);
    group.restart(0);
    group.run(200);
    assert_eq!(group.told[0].last(), Some(&None));
    assert!(group.propose(0, 2).is_ok());
}

#[test]
fn timers_are_set_for_what_is_due_next() {
    let mut group = Group::new(3);
    group.run(10_000);
    // A backup checks once per election timeout, not once per heartbeat.
    for backup in [1, 2] {
        let set: u32 = (0..3)
            .filter_map(|timer| group.set.get(&(Node(backup), Timer(timer))))
            .sum();
        assert!(set <= 10_000 / 80 + 2, "{set}");
    }
}

#[test]
fn a_silent_backup_is_sent_no_entries() {
    let mut group = Group::new(3);
    group.run(150);
    group.cut = vec![Node(2)];
    for entry in 1..=10_000 {
        assert_eq!(group.propose(0, entry), Ok(()));
        group.settle();
    }
    let to_two = |sent: &&(Node, Node, Msg)| sent.1 == Node(2);
    let sum = |group: &Group| -> usize {
        let sent = group.sent.iter().filter(to_two);
        sent.map(|(_, _, msg)| msg.entries()).sum()
    };
    let before = sum(&group);
    assert!((2_048..2_560).contains(&before), "{before}");
    group.run(10_000);
    assert_eq!(sum(&group), before);
}

#[test]
fn a_long_log_is_told_in_a_line() {
    let mut group = Group::new(1);
    group.run(100);
    for entry in 1..=10_000 {
        assert_eq!(group.propose(0, entry), Ok(()));
    }
    assert!(format!("{:?}", group.nodes[0]).len() < 2_000);
}
