//! `cost`: how many tokens a request takes at a rate limit.

use crate::language::distribution::Logarithm;
use crate::language::quantity::{Count, Number};
use crate::language::reader::{Reader, ShortOrMap};
use crate::language::shape::{choice, record};
use crate::types::TokenCost;

type Tokens = Count<1, 1_000_000_000>;

/// A number of tokens, or their distribution.
pub(crate) type Cost = ShortOrMap<Tokens, CostShape>;

choice! {
    /// A distribution of tokens.
    "a distribution of tokens": CostShape {
        /// Uniform between two ends.
        "uniform" => Uniform(UniformCost),
        /// Lognormal, with a long right tail.
        "lognormal" => Lognormal(LognormalCost),
    }
}

record! {
    /// Tokens that are uniform between two ends.
    UniformCost {
        /// The smallest number.
        required low: Tokens,
        /// The largest number.
        required high: Tokens,
    }
}

record! {
    /// Tokens with a lognormal distribution.
    LognormalCost {
        /// The mean.
        required mean: Tokens,
        /// The coefficient of variation: standard deviation divided by mean.
        required cv: Number,
    }
}

pub(super) fn resolve(cost: &Cost, cx: &mut Reader<'_>) -> Option<TokenCost> {
    match cost {
        Cost::Short(tokens) => Some(TokenCost::Constant(tokens.0)),
        Cost::Map(CostShape::Lognormal(it)) => {
            let Logarithm { mu, sigma } = Logarithm::of_lognormal(it.mean.0.into(), &it.cv, cx)?;
            Some(TokenCost::Lognormal { mu, sigma })
        }
        Cost::Map(CostShape::Uniform(it)) if it.low.0 > it.high.0 => {
            cx.problem(
                it.high.span,
                format!("`high` is below `low`, which is {}", it.low.0),
            );
            None
        }
        Cost::Map(CostShape::Uniform(it)) => Some(TokenCost::Uniform {
            low: it.low.0,
            high: it.high.0,
        }),
    }
}
