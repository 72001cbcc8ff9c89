//! The `transaction` step: its participants, and the keys that each protocol takes.

use crate::RecoveryJob;
use crate::language::names::Names;
use crate::language::quantity::{Count, Number, PositiveDuration};
use crate::language::reader::{List, Nullable, OptionalKey, Reader, ShortOrMap, Spanned};
use crate::language::shape::{choice, record, words};
use crate::syntax::problem::Span;
use crate::types::{
    Distribution, OnConflict, Participant, PolicyId, Target, Transaction, TransactionKeys,
    TransactionProtocol,
};
use clock::Duration;
use policy::OutcomeSet;

const DEFAULT_TIMEOUT: Duration = Duration::from_secs(1);

record! {
    /// Several services commit or abort together; the handler fails with `aborted` when they abort.
    TransactionStep {
        /// The participants and the protocol.
        required transaction: TransactionShape,
    }
}

record! {
    /// A transaction of several services.
    TransactionShape {
        /// The defaults of a real system, which the other keys override.
        optional preset: TransactionPreset,
        /// The protocol by which they agree.
        optional protocol: CommitProtocol,
        /// The participants: SERVICE.ENDPOINT, or a map with `work`.
        required participants: List<ParticipantKey, 1>,
        /// How long all votes or tries, or the work of one participant, may take before the transaction aborts.
        #[role(Tuning)]
        optional prepare_timeout: Nullable<PositiveDuration> = "1s",
        /// The time after which an unanswered message of the protocol is sent again.
        #[role(Threshold)]
        default retry_interval: PositiveDuration = "500ms",
        /// The time for one forced write to the log.
        #[role(World)]
        default force: Distribution = "0s",
        /// For `two_phase_commit`: the service that coordinates; the handler's own instance when absent.
        optional coordinator: String,
        /// The keys that each participant locks; when absent the key of the request, if its workload has
        /// keys.
        optional keys: LockedKeys,
        /// What a participant does when another transaction holds a key; `wait` if there is a `lock_timeout`.
        #[role(Tuning)]
        optional on_conflict: OnConflict = "abort",
        /// How long a participant waits for its keys before the transaction aborts; only `prepare_timeout` limits the
        /// wait when absent.
        #[role(Tuning)]
        optional lock_timeout: PositiveDuration,
        /// For `two_phase_commit`: whether participants in doubt also ask each other; false when absent.
        #[role(Tuning)]
        optional cooperative: bool,
        /// For `saga`: how often the orchestrator tries to undo a step before it leaves it as it is; no limit when absent.
        #[role(Tuning)]
        optional undo_attempts: Count<1, 1_000_000>,
        /// For `tcc`: how long a participant keeps its reservation without a message; 10s when absent.
        #[role(Threshold)]
        optional reserved_for: PositiveDuration,
        /// For `tcc`: whether a participant refuses a try that arrives after its cancel; true when absent.
        #[role(Tuning)]
        optional fence: bool,
        /// For `xa`: a job that ends transactions in doubt; when absent the coordinator does, once it is up. The other
        /// protocols ignore it.
        optional recovery: RecoveryShape,
    }
    any_of { "protocol", "preset" }
}

choice! {
    /// The defaults of a real system.
    "a transaction preset": TransactionPreset {
        /// PostgreSQL 15: `protocol: xa`, `on_conflict: race` and `prepare_timeout: none`.
        "postgres" => Postgres,
    }
}

record! {
    /// A periodic job that reads the coordinator's log, and commits or rolls back what is still prepared.
    RecoveryShape {
        /// The time between two runs.
        #[role(Threshold)]
        required every: PositiveDuration,
        /// It leaves transactions alone that were prepared less long ago.
        #[role(Threshold)]
        default older_than: Duration = "0s",
    }
}

choice! {
    /// The protocol by which the participants of a transaction agree.
    #[derive(Clone, Copy, PartialEq, Eq)]
    "a transaction protocol": CommitProtocol {
        /// All work and vote at the same time, then all commit or abort; presumed abort.
        "two_phase_commit" => TwoPhaseCommit,
        /// Two-phase commit in which the participants work in sequence, then prepare, then commit.
        "xa" => Xa,
        /// One participant after the other; when one fails, the work before it is undone.
        "saga" => Saga,
        /// All try, then all confirm or cancel.
        "tcc" => Tcc,
    }
}

words! {
    /// What a participant does when another transaction holds a key.
    "an `on_conflict` mode": OnConflict {
        /// Votes to abort at once.
        "abort" => Self::Abort,
        /// Waits for the key, first come, first served; timeouts end a deadlock.
        "wait" => Self::Wait,
        /// Waits as for a row in PostgreSQL: any waiter may be next, and `lock_timeout` starts again with each holder.
        "race" => Self::Race,
    }
}

record! {
    /// Keys that are drawn for each participant of each transaction.
    LockedKeys {
        /// The number of keys.
        required count: Count<1, 1_000_000>,
        /// The exponent of a Zipf distribution: the k-th key has a share proportional to k^-zipf; with 0 all
        /// are equally likely.
        default zipf: Number = "0",
        /// How many keys a participant locks; a key drawn twice is locked once.
        default each: Count<1, 1_000> = "1",
    }
}

record! {
    /// A participant of a transaction.
    ParticipantShape {
        /// The endpoint, as SERVICE.ENDPOINT, that does the work: before the vote, as a saga's step, or as a
        /// try.
        required work: String,
        /// The endpoint that undoes the work after an abort, in `saga` and `tcc`. When absent, a message undoes only
        /// the participant's own writes. The other protocols ignore it.
        optional undo: String,
        /// The failures of the work after which `undo` runs, too. It always does if the outcome is unknown.
        #[role(Design)]
        optional undo_on: List<OutcomeSet, 1>,
        /// The endpoint that confirms the work, in `tcc`; confirming takes no work when absent. The other
        /// protocols ignore it.
        optional confirm: String,
        /// The keys that it locks, instead of those of the transaction.
        optional keys: LockedKeys,
        /// The policy with which `work` is called, such as a retry or a circuit breaker.
        optional policy: String,
    }
}

impl LockedKeys {
    fn resolve(&self) -> TransactionKeys {
        TransactionKeys::Drawn {
            count: self.count.0,
            zipf: self.zipf.0,
            each: self.each.0,
        }
    }
}

/// A participant: its work alone, or a map.
type ParticipantKey = ShortOrMap<Spanned<String>, ParticipantShape>;

/// The endpoints that a transaction may run, in the order of the file.
pub(crate) fn targets(transaction: &Transaction) -> impl Iterator<Item = Target> {
    let parts = transaction.participants.iter();
    parts.flat_map(|part| {
        let rest = part.undo.into_iter().chain(part.confirm);
        std::iter::once(part.work).chain(rest)
    })
}

/// Looks up what a transaction names, and reports keys that its protocol does not take.
pub(crate) fn resolve(
    step: TransactionStep,
    names: &Names,
    cx: &mut Reader<'_>,
) -> Option<Transaction> {
    let shape = step.transaction.value;
    let of_preset = shape.preset.span().map(|span| Spanned {
        value: CommitProtocol::Xa,
        span,
    });
    let protocol = shape.protocol.or(of_preset)?;
    check_protocol(&shape, protocol, cx);
    let prepare_timeout = match &shape.prepare_timeout {
        Some(key) => key.0.as_ref().map_or(Duration::MAX, |timeout| timeout.0),
        None if shape.preset.is_some() => Duration::MAX,
        None => DEFAULT_TIMEOUT,
    };
    let conflict_mode = conflict_mode(&shape, prepare_timeout, cx);
    let coordinator = match &shape.coordinator {
        None => Some(None),
        Some(service) => names.service(service, cx).map(Some),
    };
    let listed = shape.participants.value.0;
    let mut participants = Vec::with_capacity(listed.len());
    let number = listed.len();
    for part in listed {
        participants.extend(participant(part, names, cx));
    }
    if participants.len() < number {
        return None;
    }
    let reserved_for = shape.reserved_for.as_ref();
    Some(Transaction {
        protocol: match protocol.value {
            CommitProtocol::TwoPhaseCommit => TransactionProtocol::TwoPhaseCommit {
                cooperative: shape.cooperative.is_some_and(|key| key.value),
            },
            CommitProtocol::Xa => TransactionProtocol::Xa {
                recovery: shape.recovery.map(|job| RecoveryJob {
                    every: job.every.0,
                    older_than: *job.older_than,
                }),
            },
            CommitProtocol::Saga => TransactionProtocol::Saga {
                undo_attempts: shape.undo_attempts.plain(),
            },
            CommitProtocol::Tcc => TransactionProtocol::Tcc {
                reserved_for: reserved_for.map_or(Duration::from_secs(10), |key| key.0),
                has_fence: shape.fence.is_none_or(|key| key.value),
            },
        },
        participants,
        coordinator: coordinator?,
        prepare_timeout,
        retry_interval: shape.retry_interval.0,
        force: shape.force.value,
        keys: shape
            .keys
            .map_or(TransactionKeys::OfRequest, |keys| keys.resolve()),
        on_conflict: conflict_mode,
        lock_timeout: shape.lock_timeout.plain(),
    })
}

/// `limit` is the `prepare_timeout`.
fn conflict_mode(shape: &TransactionShape, limit: Duration, cx: &mut Reader<'_>) -> OnConflict {
    let of_preset = shape.preset.as_ref().map(|_| OnConflict::Race);
    let mode = shape.on_conflict.map(|key| key.value).or(of_preset);
    let Some(timeout) = &shape.lock_timeout else {
        return mode.unwrap_or(OnConflict::Abort);
    };
    if let Some(abort) = shape
        .on_conflict
        .as_ref()
        .filter(|key| key.value == OnConflict::Abort)
    {
        cx.problem(
            timeout.span,
            "`lock_timeout` needs participants that wait for a key",
        )
        .help("write `on_conflict: wait`, or remove `lock_timeout`")
        .note(abort.span, "they abort at once");
    }
    if timeout.0 >= limit {
        cx.problem(
            timeout.span,
            format!("`lock_timeout` never ends a wait: `prepare_timeout` is {limit}"),
        )
        .help("raise `prepare_timeout`, which includes the wait for keys");
    }
    mode.unwrap_or(OnConflict::Wait)
}

/// The policy of a participant.
fn step_policy(name: &Spanned<String>, names: &Names, cx: &mut Reader<'_>) -> Option<PolicyId> {
    let policy = names.policy(name, cx)?;
    if cx.policies_with_fallback.contains(&name.value) {
        cx.problem(
            name.span,
            "the policy of a participant cannot have a `fallback`",
        )
        .help("work that fails aborts the transaction: name a policy without that layer");
    }
    Some(policy)
}

/// Reports keys of another protocol.
fn check_protocol(
    shape: &TransactionShape,
    protocol: Spanned<CommitProtocol>,
    cx: &mut Reader<'_>,
) {
    let mut check = |key: &str, at: Option<Span>, needed: CommitProtocol, name: &str| {
        if let Some(at) = at
            && protocol.value != needed
        {
            cx.problem(at, format!("`{key}` needs `protocol: {name}`"))
                .help(format!("remove `{key}`, or choose that protocol"))
                .note(protocol.span, "the protocol is chosen here");
        }
    };
    let (needed, name) = (CommitProtocol::TwoPhaseCommit, "two_phase_commit");
    check("coordinator", shape.coordinator.span(), needed, name);
    check("cooperative", shape.cooperative.span(), needed, name);
    check(
        "undo_attempts",
        shape.undo_attempts.span(),
        CommitProtocol::Saga,
        "saga",
    );
    check(
        "reserved_for",
        shape.reserved_for.span(),
        CommitProtocol::Tcc,
        "tcc",
    );
    check("fence", shape.fence.span(), CommitProtocol::Tcc, "tcc");
}

fn participant(part: ParticipantKey, names: &Names, cx: &mut Reader<'_>) -> Option<Participant> {
    let undo_on = match &part {
        ParticipantKey::Short(_) => None,
        ParticipantKey::Map(part) => part.undo_on.plain(),
    };
    let (word, undo, confirm, keys, policy) = match part {
        ParticipantKey::Short(work) => (work, None, None, None, None),
        ParticipantKey::Map(part) => (part.work, part.undo, part.confirm, part.keys, part.policy),
    };
    let policy = policy.and_then(|name| step_policy(&name, names, cx));
    let work_span = word.span;
    let work = names.target(&word, cx);
    // `None` where it could not be read.
    let mut at_same_service = |word: Option<Spanned<String>>| -> Option<Option<Target>> {
        let Some(word) = word else { return Some(None) };
        let target = names.target(&word, cx)?;
        if let Some(work) = work
            && work.service != target.service
        {
            let service = names.service_name(work.service);
            let message = format!("this must be an endpoint of `{service}`, which does the work");
            cx.problem(word.span, message)
                .help(format!(
                    "if another service is involved, `call` it from an endpoint of `{service}`"
                ))
                .note(work_span, "the work is here");
        }
        Some(Some(target))
    };
    let (undo, confirm) = (at_same_service(undo), at_same_service(confirm));
    Some(Participant {
        work: work?,
        undo: undo?,
        undo_on: undo_on.unwrap_or(OutcomeSet::NONE),
        confirm: confirm?,
        keys: keys.map(|keys| keys.resolve()),
        policy,
    })
}
