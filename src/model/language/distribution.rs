//! Distributions of durations: from the parameters that people know (a mean and a coefficient of
//! variation, a median and a p99) to those that a sampler needs.

use crate::language::columns::{Column, TimeUnit};
use crate::language::defs::Defs;
use crate::language::quantity::{Count, Number, PositiveDuration, PositiveNumber};
use crate::language::reader::{List, Reader, Spanned, Value};
use crate::language::shape::{choice, record};
use crate::syntax::problem::Span;
use crate::syntax::quantity::parse_duration;
use crate::syntax::tree::{Node, NodeKind};
use crate::types::Distribution;
use clock::Duration;
use serde_json::{Value as Json, json};
use sorted::Order;
use table::Decimal;

/// The 90th, 95th and 99th percentiles of the standard normal distribution.
const Z_90: f64 = 1.281_551_565_544_600_4;
const Z_95: f64 = 1.644_853_626_951_472_2;
const Z_99: f64 = 2.326_347_874_040_841;

const EXTREME: &str = "this coefficient of variation is too extreme to compute with";

impl Value for Distribution {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let advice = match &node.kind {
            NodeKind::Map(_) => return DistributionShape::read(node, cx)?.resolve(cx),
            NodeKind::Scalar(scalar) => match parse_duration(&scalar.text) {
                Ok(duration) => return Some(Self::Constant(duration)),
                Err(advice) => advice,
            },
            _ => "write a duration such as `5ms`, or a map such as `{exponential: {mean: 5ms}}`"
                .to_owned(),
        };
        cx.expected("a duration or a distribution", node)
            .help(advice);
        None
    }

    fn schema(defs: &mut Defs) -> Json {
        defs.named("Distribution", &|defs| {
            json!({
                "description": "A distribution of durations; a single duration is a constant.",
                "oneOf": [Duration::schema(defs), DistributionShape::schema(defs)],
                "examples": ["5ms", {"exponential": {"mean": "5ms"}}, {"lognormal": {"p50": "4ms", "p99": "30ms"}}],
            })
        })
    }
}

impl Distribution {
    /// Whether every draw is 0.
    pub(crate) fn always_zero(&self) -> bool {
        match self {
            Self::Constant(duration) => duration.is_zero(),
            Self::Uniform { high, .. } => *high == 0.0,
            Self::Normal { mean, sd } => *mean == 0.0 && *sd == 0.0,
            Self::Mixture(parts) => parts.iter().all(|(_, part)| part.always_zero()),
            Self::Empirical(values) => values.last().is_none_or(|v| *v == 0.0),
            _ => false,
        }
    }
}

/// A distribution that is not always 0.
pub(crate) struct NonZero(pub(crate) Distribution);

impl Value for NonZero {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let distribution = Distribution::read(node, cx)?;
        if distribution.always_zero() {
            cx.problem(node.span, "this duration must not always be 0");
            return None;
        }
        Some(Self(distribution))
    }

    fn schema(defs: &mut Defs) -> Json {
        Distribution::schema(defs)
    }
}

choice! {
    /// A distribution of durations.
    "a distribution": DistributionShape {
        /// Exponential: the time until the next of many independent events.
        "exponential" => Exponential(ExponentialShape),
        /// Uniform between two ends.
        "uniform" => Uniform(UniformShape),
        /// Normal, truncated at 0: negative values are drawn again.
        "normal" => Normal(NormalShape),
        /// Lognormal, with the long right tail that service times often have; by mean and coefficient
        /// of variation, or by the median and a high percentile.
        "lognormal" => Lognormal(LognormalShape),
        /// Gamma: between constant (cv 0) and exponential (cv 1), or more variable.
        "gamma" => Gamma(MeanAndCv),
        /// Erlang: the sum of k exponentials with this mean.
        "erlang" => Erlang(ErlangShape),
        /// Weibull: lifetimes with wear (shape above 1) or early failures (below 1).
        "weibull" => Weibull(WeibullShape),
        /// Pareto: a power-law tail, optionally cut at a maximum.
        "pareto" => Pareto(ParetoShape),
        /// Two exponentials with balanced means; at least as variable as one (cv from 1).
        "hyperexponential" => Hyperexponential(MeanAndCv),
        /// One of several distributions, by weight.
        "mixture" => Mixture(List<MixturePart, 1>),
        /// Measured values from a CSV file, by inverse-CDF sampling with linear interpolation.
        "empirical" => Empirical(EmpiricalShape),
    }
}

record! {
    /// The exponential distribution.
    ExponentialShape {
        /// The mean, above 0.
        required mean: PositiveDuration,
    }
}

record! {
    /// The uniform distribution.
    UniformShape {
        /// The smallest value.
        required low: Duration,
        /// The largest value.
        required high: Duration,
    }
}

record! {
    /// The normal distribution, truncated at 0.
    NormalShape {
        /// The mean before truncation.
        required mean: Duration,
        /// The standard deviation before truncation.
        required sd: Duration,
    }
}

record! {
    /// The lognormal distribution: `mean` and `cv`, or `p50` and one of `p90`, `p95` and `p99`.
    LognormalShape {
        /// The mean.
        optional mean: PositiveDuration,
        /// The coefficient of variation: standard deviation divided by mean.
        optional cv: Number,
        /// The median.
        optional p50: PositiveDuration,
        /// The 90th percentile.
        optional p90: PositiveDuration,
        /// The 95th percentile.
        optional p95: PositiveDuration,
        /// The 99th percentile.
        optional p99: PositiveDuration,
    }
    one_of { "mean", "p50" }
    one_of { "cv", "p90", "p95", "p99" }
    requires { "cv" => "mean", "p90" => "p50", "p95" => "p50", "p99" => "p50" }
}

record! {
    /// A mean and a coefficient of variation.
    MeanAndCv {
        /// The mean, above 0.
        required mean: PositiveDuration,
        /// The coefficient of variation: standard deviation divided by mean.
        required cv: PositiveNumber,
    }
}

record! {
    /// The Erlang distribution.
    ErlangShape {
        /// The number of exponentials that are summed.
        required k: Count<1, 10_000>,
        /// The mean of the sum.
        required mean: PositiveDuration,
    }
}

record! {
    /// The Weibull distribution.
    WeibullShape {
        /// The scale: 63.2 % of values are below it.
        required scale: PositiveDuration,
        /// The shape; 1 is exponential.
        required shape: PositiveNumber,
    }
}

record! {
    /// The Pareto distribution.
    ParetoShape {
        /// The smallest value, above 0.
        required minimum: PositiveDuration,
        /// The exponent of the tail; the mean is infinite at 1 and below.
        required shape: PositiveNumber,
        /// Where the tail is cut; above the minimum.
        optional maximum: PositiveDuration,
    }
}

record! {
    /// One part of a mixture.
    MixturePart {
        /// Its weight, above 0; its probability is its share of the sum of weights.
        required weight: PositiveNumber,
        /// Its distribution.
        required value: Distribution,
    }
}

record! {
    /// Measured durations from a CSV file.
    EmpiricalShape {
        /// The CSV file, relative to the model file.
        required file: String,
        /// The column's name in the header, or its number, counted from 1.
        required column: String,
        /// The unit of the numbers; a cell may have a unit of its own, such as `12 ms`.
        required unit: TimeUnit,
        /// The decimal sign, `point` or `comma`; found from the file when absent.
        optional decimal: Decimal,
    }
}

fn ns(duration: &Spanned<PositiveDuration>) -> f64 {
    duration.0.as_nanos() as f64
}

impl DistributionShape {
    /// The distribution with the parameters of a sampler.
    fn resolve(self, cx: &mut Reader<'_>) -> Option<Distribution> {
        Some(match self {
            Self::Exponential(shape) => Distribution::Exponential {
                mean: ns(&shape.mean),
            },
            Self::Uniform(shape) => {
                let (low, high) = (&shape.low, &shape.high);
                if low.value > high.value {
                    below(("high", high.span), ("low", low.span), low.value, cx);
                    return None;
                }
                Distribution::Uniform {
                    low: low.as_nanos() as f64,
                    high: high.as_nanos() as f64,
                }
            }
            Self::Normal(shape) => Distribution::Normal {
                mean: shape.mean.as_nanos() as f64,
                sd: shape.sd.as_nanos() as f64,
            },
            Self::Lognormal(shape) => lognormal(&shape, cx)?,
            Self::Gamma(shape) => gamma(&shape, cx)?,
            Self::Erlang(shape) => Distribution::Erlang {
                k: shape.k.0,
                mean: ns(&shape.mean),
            },
            Self::Weibull(shape) => Distribution::Weibull {
                scale: ns(&shape.scale),
                shape: shape.shape.0,
            },
            Self::Pareto(shape) => pareto(&shape, cx)?,
            Self::Hyperexponential(shape) => hyperexponential(&shape, cx)?,
            Self::Mixture(parts) => mixture(parts, cx)?,
            Self::Empirical(shape) => {
                let column = Column {
                    file: &shape.file,
                    name: &shape.column,
                    decimal: shape.decimal.as_ref().map(|decimal| decimal.value),
                };
                let mut values =
                    column.read(cx, |cells| super::measured::durations(cells, shape.unit.0))?;
                values.order_by(f64::total_cmp);
                Distribution::Empirical(values)
            }
        })
    }
}

/// Reports a key whose value is below that of another one.
fn below(this: (&str, Span), other: (&str, Span), least: Duration, cx: &mut Reader<'_>) {
    let ((key, at), (bound, bound_at)) = (this, other);
    cx.problem(at, format!("`{key}` is below `{bound}`, which is {least}"))
        .note(bound_at, format!("`{bound}` is here"));
}

/// The normal distribution that the logarithm of a lognormal value has.
pub(super) struct Logarithm {
    pub(super) mu: f64,
    pub(super) sigma: f64,
}

impl Logarithm {
    /// A lognormal of this mean and cv has sigma² = ln(1 + cv²), mu = ln(mean) - sigma²/2.
    pub(super) fn of_lognormal(
        mean: f64,
        cv: &Spanned<Number>,
        cx: &mut Reader<'_>,
    ) -> Option<Self> {
        let square = libm::log1p(cv.0 * cv.0);
        if !square.is_finite() {
            cx.invalid_value(cv.span, EXTREME);
            return None;
        }
        Some(Self {
            mu: libm::log(mean) - square / 2.0,
            sigma: square.sqrt(),
        })
    }
}

fn lognormal(shape: &LognormalShape, cx: &mut Reader<'_>) -> Option<Distribution> {
    if let (Some(mean), Some(cv)) = (&shape.mean, &shape.cv) {
        let Logarithm { mu, sigma } = Logarithm::of_lognormal(ns(mean), cv, cx)?;
        return Some(Distribution::Lognormal { mu, sigma });
    }
    let tails = [
        ("p90", &shape.p90, Z_90),
        ("p95", &shape.p95, Z_95),
        ("p99", &shape.p99, Z_99),
    ];
    let (key, tail, z) = tails
        .into_iter()
        .find_map(|(key, tail, z)| Some((key, tail.as_ref()?, z)))?;
    let p50 = shape.p50.as_ref()?;
    if tail.0 < p50.0 {
        below((key, tail.span), ("p50", p50.span), p50.0, cx);
        return None;
    }
    let (mu, top) = (libm::log(ns(p50)), libm::log(ns(tail)));
    Some(Distribution::Lognormal {
        mu,
        sigma: (top - mu) / z,
    })
}

fn gamma(shape: &MeanAndCv, cx: &mut Reader<'_>) -> Option<Distribution> {
    let square = shape.cv.0 * shape.cv.0;
    let (order, scale) = (1.0 / square, ns(&shape.mean) * square);
    if !(order > 0.0 && order.is_finite() && scale > 0.0 && scale.is_finite()) {
        cx.invalid_value(shape.cv.span, EXTREME);
        return None;
    }
    Some(Distribution::Gamma {
        shape: order,
        scale,
    })
}

fn pareto(shape: &ParetoShape, cx: &mut Reader<'_>) -> Option<Distribution> {
    let least = &shape.minimum;
    if let Some(maximum) = &shape.maximum
        && maximum.0 <= least.0
    {
        let message = format!("`maximum` must be above `minimum`, which is {}", least.0);
        cx.problem(maximum.span, message)
            .note(least.span, "`minimum` is here");
        return None;
    }
    Some(Distribution::Pareto {
        minimum: ns(least),
        shape: shape.shape.0,
        maximum: shape.maximum.as_ref().map(ns),
    })
}

fn hyperexponential(shape: &MeanAndCv, cx: &mut Reader<'_>) -> Option<Distribution> {
    let (mean, cv) = (ns(&shape.mean), shape.cv.0);
    if !(1.0..=1e4).contains(&cv) {
        let message = format!("expected a number from 1 to 10000, found `{cv}`");
        cx.invalid_value(shape.cv.span, message)
            .help("below 1 use `gamma` or `erlang`");
        return None;
    }
    // Balanced means: p = (1 + s)/2 with s² = (cv²-1)/(cv²+1); the other branch's probability
    // (1-s)/2 is written so that nothing cancels.
    let square = cv * cv;
    let s = ((square - 1.0) / (square + 1.0)).sqrt();
    let rest = 1.0 / ((square + 1.0) * (1.0 + s));
    let p = 1.0 - rest;
    Some(Distribution::Hyperexponential {
        p,
        mean1: mean / (2.0 * p),
        mean2: mean / (2.0 * rest),
    })
}

fn mixture(list: Spanned<List<MixturePart, 1>>, cx: &mut Reader<'_>) -> Option<Distribution> {
    let parts = list.value.0;
    let total: f64 = parts.iter().map(|part| part.weight.0).sum();
    if !total.is_finite() {
        cx.problem(list.span, "the sum of these weights is too large")
            .help("only their ratios matter: use smaller numbers");
        return None;
    }
    if parts.is_empty() {
        return None;
    }
    let parts = parts.into_iter();
    let parts = parts.map(|part| (part.weight.0, part.value.value));
    Some(Distribution::Mixture(parts.collect()))
}
