//! Keys that may be absent: their plain values, and how they override the settings of a preset.

use super::{List, Nullable, Spanned};
use crate::syntax::problem::Span;
use crate::types::{Acks, Distribution, Partitioner, Portion, WhenFull};
use clock::Duration;
use policy::OutcomeSet;
use policy::config::{
    Alignment, AllFailed, Counts, EjectionRules, EndOfOpen, Late, Opens, Released,
};

/// A value as the model holds it, without the type that checked its range: a `Count` is a `u32`.
pub(crate) trait Plain {
    type Value;

    fn plain(&self) -> Self::Value;
}

macro_rules! plain {
    ($($same:ty),*) => {
        $(impl Plain for $same {
            type Value = Self;
            fn plain(&self) -> Self { self.clone() }
        })*
    };
}

plain! {
    bool, Duration, Distribution, Portion, WhenFull, Acks, Partitioner,
    Alignment, AllFailed, Counts, EjectionRules, EndOfOpen, Late, Opens, Released
}

impl<T: Plain> Plain for Nullable<T> {
    type Value = Option<T::Value>;

    fn plain(&self) -> Self::Value {
        self.0.as_ref().map(T::plain)
    }
}

impl<const MIN: usize> Plain for List<OutcomeSet, MIN> {
    type Value = OutcomeSet;

    fn plain(&self) -> OutcomeSet {
        let kinds = self.0.iter().copied();
        kinds.fold(OutcomeSet::NONE, OutcomeSet::union)
    }
}

/// A key that may be absent.
pub(crate) trait OptionalKey<T> {
    fn span(&self) -> Option<Span>;

    fn plain(&self) -> Option<T::Value>
    where
        T: Plain;
}

impl<T> OptionalKey<T> for Option<Spanned<T>> {
    fn span(&self) -> Option<Span> {
        self.as_ref().map(|key| key.span)
    }

    fn plain(&self) -> Option<T::Value>
    where
        T: Plain,
    {
        self.as_ref().map(|key| key.value.plain())
    }
}

/// `apply_keys!(shape => config: a, b)` sets the fields `a` and `b` of `config` to the keys of the same names, where
/// the model has them.
macro_rules! apply_keys {
    ($shape:expr => $config:ident: $($key:ident),+) => {
        $(if let Some(value) = $crate::language::reader::OptionalKey::plain(&$shape.$key) {
            $config.$key = value;
        })+
    };
}
pub(crate) use apply_keys;
