//! Groups of counters that are added over replications, and subtracted between two times.

use policy::Outcome;

/// Whole numbers, or arrays of them.
pub trait Counter: Copy {
    fn plus(self, other: Self) -> Self;
    fn minus(self, other: Self) -> Self;
}

macro_rules! whole_numbers {
    ($($type:ty),*) => {$(
        impl Counter for $type {
            #[inline(always)]
            fn plus(self, other: Self) -> Self {
                self + other
            }

            #[inline(always)]
            fn minus(self, other: Self) -> Self {
                self - other
            }
        }
    )*};
}
whole_numbers!(u64, u128, i64);

impl<const N: usize> Counter for [u64; N] {
    fn plus(self, other: Self) -> Self {
        std::array::from_fn(|i| self[i] + other[i])
    }

    /// Each window takes this for each edge, and an iterator is slow without optimisation.
    fn minus(mut self, other: Self) -> Self {
        let mut at = 0;
        while at < N {
            self[at] -= other[at];
            at += 1;
        }
        self
    }
}

/// Declares a struct of counters.
macro_rules! counters {
    ($(#[$about:meta])* $name:ident { $($(#[$doc:meta])* $field:ident: $type:ty),* $(,)? }) => {
        $(#[$about])*
        #[allow(unreachable_pub, reason = "only some groups are read by other crates")]
        #[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
        pub struct $name {
            $($(#[$doc])* pub $field: $type),*
        }

        #[allow(unreachable_pub, reason = "as above")]
        impl $name {
            pub fn add(&mut self, other: &Self) {
                $(self.$field = $crate::counters::Counter::plus(self.$field, other.$field);)*
            }

            /// The increase since an earlier time.
            pub fn since(&self, earlier: &Self) -> Self {
                Self {
                    $($field: $crate::counters::Counter::minus(self.$field, earlier.$field)),*
                }
            }
        }
    };
}
pub(crate) use counters;

/// How many calls ended with each outcome, by the number of the outcome.
pub type Ended = [u64; Outcome::ALL.len()];

/// The calls that were answered, including degraded answers.
pub fn succeeded(ended: &Ended) -> u64 {
    ended[Outcome::Success as usize] + ended[Outcome::Degraded as usize]
}
