//! A participant: reserves on request, confirms or cancels as it is told, and cancels on its
//! own when its reservation expires.
//!
//! The clock decides whether a reservation has expired, not the timer: a *Confirm* that arrives
//! after the expiry is refused even if the timer is late.

use super::log::{Forced, Record, Token};
use super::message::Message;
use super::{Action, Release, TimerId, Wait, cancel_timer, set_timer};
use crate::ordered_map::OrderedMap;
use crate::transaction::{ConfigError, Site, Txn, positive};
use clock::{Duration, Instant};

/// The timeouts of a participant.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ParticipantConfig {
    /// How long a reservation is valid, from the moment that the host has made it. Above zero;
    /// [`Duration::MAX`] never expires, so that a crashed coordinator can leave it reserved forever.
    pub reserved_for: Duration,
    /// The time before the host is asked again to make a cancellation that failed. Above zero.
    pub retry_interval: Duration,
}

/// The participant of one site in any number of transactions. See the [module](super) for the requirements on its
/// host.
///
/// It remembers a transaction until the host [forgets](Self::forget) it, so that late and duplicated
/// messages get the same answer as before.
#[derive(Clone, Debug)]
pub struct Participant {
    config: ParticipantConfig,
    txns: OrderedMap<Txn, State>,
}

/// The state of a transaction; `to` is the site to answer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum State {
    /// The host is making the reservation.
    Trying { to: Site },
    /// The host could not reserve. This is not logged.
    Failed,
    /// The host has reserved; the record of it is being forced.
    RecordingReserved { to: Site, until: Instant },
    /// Reserved: in doubt until it is told the decision, or the reservation expires.
    Reserved { until: Instant },
    /// The host is making the reservation final.
    Confirming { to: Site },
    /// The host could not make it final, and waits for another *Confirm*. It does not expire.
    ConfirmFailed,
    /// Final; the record of it is being forced.
    RecordingConfirmed { to: Site },
    /// Confirmed.
    Confirmed,
    /// The reservation has to be given up, as it was told or because it has `expired`. `busy` while the host tries.
    Cancelling {
        expired: bool,
        to: Option<Site>,
        busy: bool,
    },
    /// Nothing is reserved; the record of it is being forced.
    RecordingCancelled { to: Site },
    /// Nothing is reserved, or ever will be.
    Cancelled,
    /// The same, because the reservation has expired.
    Expired,
}

impl State {
    fn is_finished(self) -> bool {
        matches!(
            self,
            Self::Failed | Self::Confirmed | Self::Cancelled | Self::Expired
        )
    }
}

impl Participant {
    /// Creates a participant without transactions.
    ///
    /// # Errors
    /// If an interval of `config` is zero.
    pub fn new(config: ParticipantConfig) -> Result<Self, ConfigError> {
        positive("reserved_for", config.reserved_for)?;
        positive("retry_interval", config.retry_interval)?;
        let txns = OrderedMap::new();
        Ok(Self { config, txns })
    }

    /// Recovers a participant after a crash from the stable part of its log, oldest record first. The host has to
    /// restore the reservations of [`Self::holding`]; those that have expired in the meantime are cancelled.
    ///
    /// # Errors
    /// If an interval of `config` is zero.
    pub fn recover<'a>(
        config: ParticipantConfig,
        now: Instant,
        log: impl IntoIterator<Item = &'a Record>,
        out: &mut Vec<Action>,
    ) -> Result<Self, ConfigError> {
        let mut this = Self::new(config)?;
        for record in log {
            let state = match *record {
                Record::Reserved { until, .. } => State::Reserved { until },
                Record::Confirmed(_) => State::Confirmed,
                Record::Cancelled(_) => State::Cancelled,
                Record::Expired(_) => State::Expired,
                Record::Confirm { .. } | Record::End(_) => continue,
            };
            this.txns.insert(record.txn(), state);
        }
        for txn in this.holding().collect::<Vec<_>>() {
            this.expire(now, txn, out);
            this.set_expiry(txn, out);
        }
        Ok(this)
    }

    /// Handles a message; ignores one that is addressed to a coordinator.
    pub fn on_message(&mut self, now: Instant, from: Site, msg: Message, out: &mut Vec<Action>) {
        match msg {
            Message::Try(txn) => self.on_try(now, from, txn, out),
            Message::Confirm(txn) => self.on_confirm(now, from, txn, out),
            Message::Cancel(txn) => self.on_cancel(from, txn, out),
            Message::Tried { .. }
            | Message::Confirmed(_)
            | Message::Refused(_)
            | Message::Cancelled(_) => {}
        }
    }

    /// The host's answer to [`Action::Try`]: whether it has reserved. Ignored if the transaction
    /// was cancelled in the meantime; the host then rolls back.
    pub fn on_tried(&mut self, now: Instant, txn: Txn, reserved: bool, out: &mut Vec<Action>) {
        let Some(State::Trying { to }) = self.txns.get(&txn).copied() else {
            return;
        };
        if reserved {
            let until = now + self.config.reserved_for;
            self.txns
                .insert(txn, State::RecordingReserved { to, until });
            let token = Token::new(txn, Forced::Reserved);
            out.push(Action::Force(Record::Reserved { txn, until }, token));
        } else {
            self.txns.insert(txn, State::Failed);
            let reserved = false;
            out.push(Action::Send(to, Message::Tried { txn, reserved }));
        }
    }

    /// The host's answer to [`Action::Confirm`]: whether the reservation is final. If not, it is kept
    /// until the coordinator asks again.
    pub fn on_confirmed(&mut self, txn: Txn, confirmed: bool, out: &mut Vec<Action>) {
        let Some(State::Confirming { to }) = self.txns.get(&txn).copied() else {
            return;
        };
        if confirmed {
            self.txns.insert(txn, State::RecordingConfirmed { to });
            let token = Token::new(txn, Forced::Confirmed);
            out.push(Action::Force(Record::Confirmed(txn), token));
        } else {
            self.txns.insert(txn, State::ConfirmFailed);
        }
    }

    /// The host's answer to [`Action::Cancel`]: whether the reservation is given up. If not, the host is asked again
    /// after [`ParticipantConfig::retry_interval`].
    pub fn on_cancelled(&mut self, now: Instant, txn: Txn, cancelled: bool, out: &mut Vec<Action>) {
        let Some(State::Cancelling { expired, to, busy }) = self.txns.get_mut(&txn) else {
            return;
        };
        let (expired, to) = (*expired, *to);
        if !cancelled {
            *busy = false;
            let at = now + self.config.retry_interval;
            return set_timer(out, txn, Wait::Retry, at);
        }
        match to {
            Some(to) if !expired => self.record_cancelled(txn, to, out),
            to => {
                self.txns.insert(txn, State::Expired);
                out.push(Action::Released(txn, Release::Expired));
                out.push(Action::Write(Record::Expired(txn)));
                if let Some(to) = to {
                    out.push(Action::Send(to, Message::Cancelled(txn)));
                }
            }
        }
    }

    /// The record of this token is stable.
    pub fn on_forced(&mut self, now: Instant, token: Token, out: &mut Vec<Action>) {
        let txn = token.txn;
        match (token.record, self.txns.get(&txn).copied()) {
            (Forced::Reserved, Some(State::RecordingReserved { to, until })) => {
                self.txns.insert(txn, State::Reserved { until });
                let reserved = !self.expire(now, txn, out);
                out.push(Action::Send(to, Message::Tried { txn, reserved }));
                self.set_expiry(txn, out);
            }
            (Forced::Confirmed, Some(State::RecordingConfirmed { to })) => {
                self.txns.insert(txn, State::Confirmed);
                out.push(Action::Released(txn, Release::Confirmed));
                out.push(Action::Send(to, Message::Confirmed(txn)));
            }
            (Forced::Cancelled, Some(State::RecordingCancelled { to })) => {
                self.txns.insert(txn, State::Cancelled);
                out.push(Action::Released(txn, Release::Cancelled));
                out.push(Action::Send(to, Message::Cancelled(txn)));
            }
            _ => {}
        }
    }

    /// A timer has fired.
    pub fn on_timer(&mut self, now: Instant, timer: TimerId, out: &mut Vec<Action>) {
        let txn = timer.txn;
        match (timer.wait, self.txns.get_mut(&txn)) {
            (Wait::Expiry, Some(State::Reserved { .. })) => {
                self.expire(now, txn, out);
            }
            (Wait::Retry, Some(State::Cancelling { busy, .. })) if !*busy => {
                *busy = true;
                out.push(Action::Cancel(txn));
            }
            _ => {}
        }
    }

    /// The transactions with a reservation here.
    pub fn holding(&self) -> impl Iterator<Item = Txn> {
        self.with_state(|state| {
            matches!(
                state,
                State::RecordingReserved { .. }
                    | State::Reserved { .. }
                    | State::Confirming { .. }
                    | State::ConfirmFailed
                    | State::RecordingConfirmed { .. }
                    | State::Cancelling { .. }
            )
        })
    }

    /// The transactions with a reservation here whose outcome this site does not know.
    pub fn in_doubt(&self) -> impl Iterator<Item = Txn> {
        self.with_state(|state| {
            matches!(
                state,
                State::RecordingReserved { .. } | State::Reserved { .. }
            )
        })
    }

    /// The transactions that are unfinished here.
    pub fn unfinished(&self) -> impl Iterator<Item = Txn> {
        self.with_state(|state| !state.is_finished())
    }

    fn with_state(&self, wanted: impl Fn(State) -> bool) -> impl Iterator<Item = Txn> {
        let txns = self.txns.iter();
        txns.filter_map(move |(&txn, &state)| wanted(state).then_some(txn))
    }

    /// Sets the timer for the expiry of a reservation.
    fn set_expiry(&self, txn: Txn, out: &mut Vec<Action>) {
        if let Some(State::Reserved { until }) = self.txns.get(&txn) {
            set_timer(out, txn, Wait::Expiry, *until);
        }
    }

    /// Gives a reservation up if it has expired; returns whether it has.
    fn expire(&mut self, now: Instant, txn: Txn, out: &mut Vec<Action>) -> bool {
        let expired = match self.txns.get(&txn) {
            Some(State::Reserved { until }) => *until <= now,
            _ => false,
        };
        if expired {
            self.cancel(txn, true, None, out);
        }
        expired
    }

    fn on_try(&mut self, now: Instant, to: Site, txn: Txn, out: &mut Vec<Action>) {
        let reserved = match self.txns.get(&txn) {
            None => {
                self.txns.insert(txn, State::Trying { to });
                out.push(Action::Try(txn));
                return;
            }
            Some(State::Reserved { .. }) => !self.expire(now, txn, out),
            Some(State::Failed | State::Cancelled | State::Expired) => false,
            // Will be answered, or was answered.
            Some(_) => return,
        };
        out.push(Action::Send(to, Message::Tried { txn, reserved }));
    }

    fn on_confirm(&mut self, now: Instant, to: Site, txn: Txn, out: &mut Vec<Action>) {
        match self.txns.get(&txn).copied() {
            Some(State::Reserved { .. }) => {
                if self.expire(now, txn, out) {
                    out.push(Action::Send(to, Message::Refused(txn)));
                    return;
                }
                cancel_timer(out, txn, Wait::Expiry);
                self.txns.insert(txn, State::Confirming { to });
                out.push(Action::Confirm(txn));
            }
            Some(State::ConfirmFailed) => {
                self.txns.insert(txn, State::Confirming { to });
                out.push(Action::Confirm(txn));
            }
            Some(State::Confirmed) => out.push(Action::Send(to, Message::Confirmed(txn))),
            Some(State::Expired | State::Cancelling { expired: true, .. }) => {
                out.push(Action::Send(to, Message::Refused(txn)));
            }
            // Will be answered, or is in a state in which a correct coordinator does not confirm.
            _ => {}
        }
    }

    fn on_cancel(&mut self, from: Site, txn: Txn, out: &mut Vec<Action>) {
        match self.txns.get_mut(&txn) {
            // A tombstone. The host's reservation is not committed, and its result will be ignored.
            None | Some(State::Trying { .. } | State::Failed) => {
                self.record_cancelled(txn, from, out)
            }
            Some(State::RecordingReserved { .. }) => self.cancel(txn, false, Some(from), out),
            Some(State::Reserved { .. }) => {
                cancel_timer(out, txn, Wait::Expiry);
                self.cancel(txn, false, Some(from), out);
            }
            Some(State::Cancelling { to, .. }) => *to = Some(from),
            Some(State::Cancelled | State::Expired) => {
                out.push(Action::Send(from, Message::Cancelled(txn)));
            }
            // Will be answered, or is confirmed: then the coordinator has finished and forgotten the transaction.
            Some(
                State::RecordingCancelled { .. }
                | State::Confirming { .. }
                | State::ConfirmFailed
                | State::RecordingConfirmed { .. }
                | State::Confirmed,
            ) => {}
        }
    }

    fn cancel(&mut self, txn: Txn, expired: bool, to: Option<Site>, out: &mut Vec<Action>) {
        let busy = true;
        let state = State::Cancelling { expired, to, busy };
        self.txns.insert(txn, state);
        out.push(Action::Cancel(txn));
    }

    fn record_cancelled(&mut self, txn: Txn, to: Site, out: &mut Vec<Action>) {
        self.txns.insert(txn, State::RecordingCancelled { to });
        let token = Token::new(txn, Forced::Cancelled);
        out.push(Action::Force(Record::Cancelled(txn), token));
    }
}
