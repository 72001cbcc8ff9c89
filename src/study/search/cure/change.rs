//! A change of a model: some levers, each at one of its amounts.

use super::changes::Recipe;
use crate::is_within;
use diagnosis::Effort;
use itertools::Itertools;
use model::Set;
use record::advice::{Advice, Fix};
use sorted::Ordered;
use std::fmt;
use std::mem::{Discriminant, discriminant};
use std::sync::Arc;
use trials::bench::Bench;

/// The most names that a sentence lists.
const MAX_NAMED: usize = 4;

/// A kind of change. A key is that of the language below its owner, without users' names: `pools.size`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum Id {
    /// Of a list of words, it adds one.
    Raise(String),
    Lower(String),
    /// Chooses another word, or one of the examples of its declaration.
    Set(String),
    /// Lets a constant time vary, so that those who wait for it fall out of step.
    Spread(String),
    /// Takes less time or memory.
    Cut(String),
    /// Removes a bug, or a name that the file states.
    Mend(String),
    Apply(Recipe),
    /// It comes from the user, or from outside the catalogue.
    #[default]
    Given,
}

impl Id {
    /// The block of the language that it belongs to: a layer, or a key of a service, a queue or a step.
    pub(super) fn block(&self) -> &str {
        match self {
            Self::Raise(key)
            | Self::Lower(key)
            | Self::Set(key)
            | Self::Spread(key)
            | Self::Cut(key)
            | Self::Mend(key) => key.split('.').next().unwrap_or(key),
            Self::Apply(recipe) => recipe.block(),
            Self::Given => "given",
        }
    }
}

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Raise(key) => write!(f, "raise:{key}"),
            Self::Lower(key) => write!(f, "lower:{key}"),
            Self::Set(key) => write!(f, "set:{key}"),
            Self::Spread(key) => write!(f, "spread:{key}"),
            Self::Cut(key) => write!(f, "cut:{key}"),
            Self::Mend(key) => write!(f, "mend:{key}"),
            Self::Apply(recipe) => f.write_str(recipe.name()),
            Self::Given => f.write_str(self.block()),
        }
    }
}

/// One thing that can be changed, with the amounts that it can have.
#[derive(Clone, Debug, Default)]
pub struct Lever {
    pub id: Id,
    /// The path of the service, endpoint, policy or other part that it changes.
    pub owner: String,
    /// That part in a sentence, such as ``policy `charge` ``.
    pub(super) subject: String,
    /// The services and queues at which it acts.
    pub(crate) places: Vec<String>,
    /// The most modest first.
    pub rungs: Vec<Edit>,
    /// The rung that is tried first.
    pub probe: usize,
    pub effort: Effort,
    pub(super) caveats: Vec<Caveat>,
    /// Further sets with which it must also work, so that it does not rest on luck of the model.
    pub(super) proof: Vec<Set>,
    /// Whether it gives more of a resource that the model limits.
    pub(crate) is_resource: bool,
    pub(super) prior: Prior,
    /// The setting that it gives another value. Its other sets only follow from that.
    pub moves: Option<Moved>,
    /// It takes the place of this one if the model is not valid with this one alone.
    pub(super) in_step: Option<Arc<Self>>,
}

/// How often the key of a lever is the mistake, before any run; the likeliest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub(super) enum Prior {
    /// The model states a value far from the default, and the lever moves it back.
    Unusual,
    /// The model states its value.
    Stated,
    /// It has a default, or is a layer that many systems lack.
    #[default]
    Usual,
    /// It has no value, or few teams touch it.
    Remote,
}

impl Prior {
    pub(super) fn weight(self) -> f64 {
        match self {
            Self::Unusual => 1.0,
            Self::Stated => 0.85,
            Self::Usual => 0.6,
            Self::Remote => 0.2,
        }
    }
}

/// A setting with its value in the model.
#[derive(Clone, Debug)]
pub struct Moved {
    /// As `--set` takes it.
    pub(crate) path: String,
    /// As in an [`Id`].
    pub(crate) key: String,
    /// As YAML; `null` if it is not set.
    pub value: String,
    /// That of its block.
    pub(crate) preset: Option<String>,
}

impl Lever {
    /// Whether it is a setting that takes nothing away.
    pub(crate) fn is_plain(&self) -> bool {
        self.effort == Effort::Setting
            && self
                .caveats
                .iter()
                .all(|caveat| matches!(caveat, Caveat::Unknown(..)))
    }

    /// Whether it is a setting that may contain a fault. Hardware and more attempts only move a tipping point.
    pub(crate) fn is_protection(&self) -> bool {
        self.effort == Effort::Setting
            && !self.is_resource
            && !self.adds_attempts()
            && self.standing() == Standing::Sound
    }

    /// Whether a larger amount costs nothing. More attempts add load, and a slower rollout only leaves the run.
    pub(super) fn may_have_room(&self) -> bool {
        self.is_plain() && !self.adds_attempts() && !is_within(&self.owner, "deployments")
    }

    pub(super) fn adds_attempts(&self) -> bool {
        use Recipe::{Hedge, Retry, RetryWithBackoff, RetryWithTimeout};
        match &self.id {
            Id::Raise(key) => key.ends_with(".attempts") || key == "retry.retry_on",
            id => matches!(
                id,
                Id::Apply(Hedge | Retry | RetryWithBackoff | RetryWithTimeout)
            ),
        }
    }

    pub(super) fn standing(&self) -> Standing {
        let each = self.caveats.iter().map(|caveat| match caveat {
            Caveat::Guesses(_) | Caveat::Unknown(Fact::Threaded, _) => Standing::Guess,
            Caveat::Drops(_) => Standing::Mitigation,
            _ => Standing::Sound,
        });
        each.max().unwrap_or_default()
    }

    /// What it does to a key, whichever block has that.
    pub(super) fn kind_of_move(&self) -> (Discriminant<Id>, String, Option<&str>) {
        let id = self.id.to_string();
        let key = id.rsplit(['.', ':']).next().unwrap_or_default().to_owned();
        let today = self.moves.as_ref().map(|moved| &*moved.value);
        (discriminant(&self.id), key, today)
    }

    /// The paths that it sets.
    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.rungs
            .iter()
            .take(1)
            .flat_map(|edit| &edit.sets)
            .map(|set| &*set.path)
    }
}

/// A lever at one amount.
#[derive(Clone, PartialEq, Debug)]
pub struct Edit {
    /// The words before and after the subject.
    pub(super) words: [String; 2],
    pub sets: Vec<Set>,
    /// How many times as large or as small it makes today's amount; 1 if there is none.
    pub(super) reach: f64,
}

/// As what a change may be offered; the best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub(super) enum Standing {
    #[default]
    Sound,
    /// It is proposed only if no sound change helps.
    Guess,
    /// It is no fix, and has a line of its own.
    Mitigation,
}

/// What a simulation cannot show of a change.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Caveat {
    /// It rests on a fact about these names that the model does not state.
    Unknown(Fact, Vec<String>),
    /// It rests on something that no model states.
    Assumes(&'static str),
    /// It rests on an invented figure.
    Guesses(&'static str),
    /// It gives up work.
    Drops(&'static str),
    /// It switches a protection off.
    Unprotects,
    /// It responds with less instead of failing.
    Hides,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Fact {
    Stateless,
    Reads,
    Idempotent,
    Threaded,
    /// The users are clients whose policy can be changed.
    OwnClients,
}

impl fmt::Display for Caveat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unknown(fact, names) => {
                let (all, verb) = (
                    listed(names.iter().map(|name| format!("`{name}`")).collect()),
                    if names.len() == 1 { "is" } else { "are" },
                );
                match fact {
                    Fact::Stateless => write!(f, "assumes that {all} {verb} stateless"),
                    Fact::Reads => write!(f, "assumes that calls of {all} only read"),
                    Fact::Idempotent => write!(f, "assumes that calls of {all} are idempotent"),
                    Fact::Threaded => write!(f, "assumes that {all} {verb} not single-threaded"),
                    Fact::OwnClients => f.write_str("assumes that the clients can be changed"),
                }
            }
            Self::Assumes(fact) | Self::Guesses(fact) => write!(f, "assumes that {fact}"),
            Self::Drops(what) => f.write_str(what),
            Self::Unprotects => f.write_str("removes a protection"),
            Self::Hides => f.write_str("users get degraded responses instead of errors"),
        }
    }
}

#[derive(Clone, Debug)]
pub(super) struct Step {
    pub(super) lever: Arc<Lever>,
    pub(super) rung: usize,
}

impl Step {
    pub(super) fn edit(&self) -> &Edit {
        &self.lever.rungs[self.rung]
    }
}

/// What any search changes to fix a model.
#[derive(Clone, Debug, Default)]
pub(crate) struct Change {
    /// In the order in which they are made.
    pub(super) steps: Vec<Step>,
    /// What its test has shown to get worse with it.
    pub(super) price: Vec<String>,
}

impl FromIterator<Step> for Change {
    fn from_iter<Steps: IntoIterator<Item = Step>>(steps: Steps) -> Self {
        Self {
            steps: Vec::from_iter(steps),
            price: Vec::new(),
        }
    }
}

impl Change {
    /// A change that no search has found, and what it assumes.
    pub(crate) fn given(words: String, sets: Vec<Set>, assumes: Option<&'static str>) -> Self {
        let lever = Arc::new(Lever {
            rungs: vec![Edit {
                words: [words, String::new()],
                sets,
                reach: 1.0,
            }],
            caveats: Vec::from_iter(assumes.map(Caveat::Assumes)),
            ..Lever::default()
        });
        Self::from_iter([Step { lever, rung: 0 }])
    }

    /// A change that includes some `parts`, and so has their drawbacks beside its own.
    pub(crate) fn of_parts<'p>(
        words: String,
        sets: Vec<Set>,
        parts: impl Iterator<Item = &'p Self>,
        drawback: Option<String>,
    ) -> Self {
        let mut whole = Self::given(words, sets, None);
        let drawbacks = parts.flat_map(Self::drawbacks);
        whole.price = drawbacks.chain(drawback).unique().collect();
        whole
    }

    /// As a result has it.
    pub(crate) fn fix(&self, advice: Advice) -> Fix {
        Fix {
            change: self.words(),
            advice,
            drawbacks: self.drawbacks(),
        }
    }

    /// The setting that it gives another value, if that is all it does. Of one that is written at several places, the nearest.
    pub(crate) fn setting(&self) -> Option<&Moved> {
        let is_one = self.levers().map(Lever::kind_of_move).all_equal();
        self.levers().last().filter(|_| is_one)?.moves.as_ref()
    }

    pub(crate) fn sets(&self) -> Vec<Set> {
        let sets = self.steps.iter().flat_map(|step| &step.edit().sets);
        sets.cloned().unique_by(Set::to_string).collect()
    }

    /// Its sets, and those of the proofs of its levers.
    pub(crate) fn sets_without_luck(&self) -> Vec<Set> {
        let proofs = self.levers().flat_map(|lever| lever.proof.clone());
        proofs.chain(self.sets()).collect()
    }

    pub(crate) fn levers(&self) -> impl Iterator<Item = &Lever> + Clone {
        self.steps.iter().map(|step| &*step.lever)
    }

    /// The mechanisms that it moves.
    pub(crate) fn kind(&self) -> Vec<&str> {
        self.levers()
            .map(|lever| lever.id.block())
            .ordered()
            .dedup()
            .collect()
    }

    /// Each lever at its next amount; `None` if all are at their last.
    pub(crate) fn stronger(&self) -> Option<Self> {
        let mut next = self.clone();
        for step in &mut next.steps {
            step.rung = (step.rung + 1).min(step.lever.rungs.len() - 1);
        }
        (next.sets() != self.sets()).then_some(next)
    }

    /// The first of its next amounts that about doubles or halves a value, or else the last.
    pub(super) fn doubled(&self) -> Option<Self> {
        let is_far = |next: &Self| {
            self.steps.iter().zip(&next.steps).any(|(old, new)| {
                new.edit().reach == 1.0 || new.edit().reach > 1.6 * old.edit().reach
            })
        };
        std::iter::successors(self.stronger(), Self::stronger).find_or_last(is_far)
    }

    /// One clause for each thing that it does, however many owners it does it to.
    pub(crate) fn clauses(&self) -> Vec<String> {
        let clause = |words: &[String; 2]| {
            let steps = self.steps.iter().filter(|step| step.edit().words == *words);
            let subjects = listed(
                steps
                    .map(|step| step.lever.subject.clone())
                    .ordered()
                    .collect(),
            );
            let parts = [&*words[0], &subjects, &words[1]];
            parts.iter().filter(|part| !part.is_empty()).join(" ")
        };
        let words = self.steps.iter().map(|step| &step.edit().words);
        words.unique().map(clause).collect()
    }

    pub(crate) fn words(&self) -> String {
        let mut clauses = self.clauses();
        let last = clauses.pop().unwrap_or_default();
        if clauses.is_empty() {
            last
        } else {
            format!("{}, and {last}", clauses.join(", "))
        }
    }

    pub(super) fn effort(&self) -> Effort {
        let efforts = self.levers().map(|lever| lever.effort);
        efforts.max().unwrap_or_default()
    }

    /// Each once, with all names that it is about.
    pub(super) fn caveats(&self) -> impl Iterator<Item = Caveat> {
        let caveats = self.levers().flat_map(|lever| lever.caveats.clone());
        caveats
            .ordered()
            .dedup()
            .coalesce(|first, next| match (first, next) {
                (Caveat::Unknown(fact, names), Caveat::Unknown(same, more)) if fact == same => Ok(
                    Caveat::Unknown(fact, names.into_iter().chain(more).unique().collect()),
                ),
                others => Err(others),
            })
    }

    /// Its price, and what it assumes.
    pub(crate) fn drawbacks(&self) -> Vec<String> {
        let caveats = self.caveats().map(|caveat| caveat.to_string());
        self.price.iter().cloned().chain(caveats).collect()
    }

    pub(super) fn standing(&self) -> Standing {
        self.levers().map(Lever::standing).max().unwrap_or_default()
    }

    /// Whether it only changes settings that take nothing away, and adds no capacity.
    pub(super) fn is_policy(&self) -> bool {
        self.effort() == Effort::Setting
            && self.standing() == Standing::Sound
            && !self.hides()
            && !self.levers().any(|lever| lever.is_resource)
    }

    /// Whether it takes faster code or a faster platform.
    pub(super) fn is_cut(&self) -> bool {
        self.levers().any(|lever| matches!(lever.id, Id::Cut(_)))
    }

    pub(super) fn unprotects(&self) -> bool {
        self.caveats().contains(&Caveat::Unprotects)
    }

    pub(super) fn hides(&self) -> bool {
        self.caveats().contains(&Caveat::Hides)
    }

    /// Why it may lose data, if it goes on without calls that are not known to only read.
    pub(crate) fn skips_a_write(&self) -> Option<String> {
        let hiding = self
            .levers()
            .filter(|lever| lever.caveats.contains(&Caveat::Hides));
        hiding.flat_map(|lever| &lever.caveats).find_map(|caveat| match caveat {
            Caveat::Unknown(Fact::Reads, names) => Some(format!(
                "it skips calls of `{}`, which may write; if they only read, say so in `endpoint_kinds`",
                names.join("`, `")
            )),
            _ => None,
        })
    }

    /// Its sets, merged so that none lies within another: those would have no patch.
    pub(crate) fn folded(&self, bench: &Bench<'_>) -> Vec<Set> {
        let (all, mut sets) = (self.sets(), self.sets());
        let holds = |outer: &Set, inner: &Set| {
            outer.path != inner.path && is_within(&inner.path, &outer.path)
        };
        sets.retain(|set| !all.iter().any(|outer| holds(outer, set)));
        for set in &mut sets {
            if all.iter().any(|inner| holds(set, inner))
                && let Some(value) = bench
                    .loaded(&all)
                    .and_then(|changed| changed.sources.value(&set.path))
            {
                set.value = value;
            }
        }
        sets
    }

    /// Whether it changes everything that another one changes, by whatever amount.
    pub(super) fn includes(&self, other: &Self) -> bool {
        let covers = |own: &Lever, theirs: &Lever| {
            let is_same_key = matches!(own.id, Id::Raise(_) | Id::Lower(_))
                || matches!(theirs.id, Id::Raise(_) | Id::Lower(_));
            (own.id == theirs.id || is_same_key)
                && theirs.paths().all(|path| own.paths().contains(&path))
        };
        (other.levers()).all(|theirs| self.levers().any(|own| covers(own, theirs)))
    }
}

/// `a, b and c`, or `a, b, c and 4 more`.
pub(crate) fn listed(mut words: Vec<String>) -> String {
    if words.len() > MAX_NAMED {
        let more = words.split_off(MAX_NAMED - 1).len();
        words.push(format!("{more} more"));
    }
    match words.pop() {
        Some(last) if !words.is_empty() => format!("{} and {last}", words.join(", ")),
        last => last.unwrap_or_default(),
    }
}
