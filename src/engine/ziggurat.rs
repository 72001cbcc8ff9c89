//! Exponential and normal variates by the ziggurat method (Marsaglia and Tsang, 2000), 256 layers.
//!
//! This is our own implementation, because results must not change with the machine's mathematics library
//! or with features of other crates: the tables are computed by the compiler with additions
//! and multiplications only, and the rare paths use `libm` and our own `exp`. One draw of 64 bits decides 98.9 % of
//! the exponential and 99.3 % of the normal variates: 8 bits choose the layer, one the sign, and 53
//! the place in the layer.

use crate::exp::exp;
use crate::random::Bits;

/// Where the exponential's tail begins, and the area of each of its layers, for 256 layers.
const EXP_R: f64 = 7.697_117_470_131_05;
const EXP_V: f64 = 0.003_949_659_822_581_557;
/// The same for the normal.
const NORMAL_R: f64 = 3.654_152_885_361_009;
const NORMAL_V: f64 = 0.004_928_673_233_974_655;

/// The layers from the base up. Layer `i` reaches from 0 to `x[i]`; left of `x[i + 1]` it lies wholly
/// under the density. `x[0]` is not an edge but the width that gives the base (with the tail folded
/// in) the area of the others.
struct Layers {
    x: [f64; 257],
    /// The density at `x`; at the top it is 1.
    f: [f64; 257],
    /// By layer: the number of places that are left of `x[i + 1]`, and the width of one.
    inner: [(u64, f64); 256],
}

static EXP: Layers = layers(EXP_R, EXP_V, false);
static NORMAL: Layers = layers(NORMAL_R, NORMAL_V, true);

impl Layers {
    /// The layer that a draw chooses, and the place in it.
    #[inline(always)]
    fn place(&self, draw: u64) -> (usize, f64) {
        let layer = usize::from(draw as u8);
        (layer, fraction(draw) * self.x[layer])
    }

    /// The place that a draw chooses, if all of the layer is under the density there.
    #[inline(always)]
    fn inside(&self, draw: u64) -> Option<f64> {
        let (places, width) = self.inner[usize::from(draw as u8)];
        (draw >> 11 < places).then_some((draw >> 11) as i64 as f64 * width)
    }
}

/// An exponential variate of mean 1.
#[inline(always)]
pub fn standard_exponential(bits: &mut impl Bits) -> f64 {
    let draw = bits.next_u64();
    quick_exp1(draw).unwrap_or_else(|| exp1_rare(bits, draw))
}

/// The same, if its first draw decides it.
#[inline(always)]
pub(crate) fn quick_exp1(draw: u64) -> Option<f64> {
    EXP.inside(draw)
}

/// A normal variate of mean 0 and standard deviation 1.
#[inline]
pub fn normal(bits: &mut impl Bits) -> f64 {
    let draw = bits.next_u64();
    quick_normal(draw).unwrap_or_else(|| signed(normal_rare(bits, draw), draw))
}

/// The same, if its first draw decides it.
#[inline(always)]
pub(crate) fn quick_normal(draw: u64) -> Option<f64> {
    NORMAL.inside(draw).map(|x| signed(x, draw))
}

#[inline(always)]
fn signed(x: f64, draw: u64) -> f64 {
    f64::from_bits(x.to_bits() | (draw & 0x100) << 55)
}

/// The upper 53 bits as a number in [0, 1).
#[inline]
fn fraction(draw: u64) -> f64 {
    // Signed, because that conversion is one instruction.
    (draw >> 11) as i64 as f64 * (1.0 / (1_u64 << 53) as f64)
}

#[cold]
#[inline(never)]
fn exp1_rare(bits: &mut impl Bits, draw: u64) -> f64 {
    let (mut layer, mut x) = EXP.place(draw);
    let mut base = 0.0;
    loop {
        if layer == 0 {
            // The exponential is memoryless: its tail is the same distribution, shifted.
            base += EXP_R;
        } else {
            let (low, high) = (EXP.f[layer], EXP.f[layer + 1]);
            if low + (high - low) * bits.unit() < exp(-x) {
                return base + x;
            }
        }
        (layer, x) = EXP.place(bits.next_u64());
        if x < EXP.x[layer + 1] {
            return base + x;
        }
    }
}

#[cold]
#[inline(never)]
fn normal_rare(bits: &mut impl Bits, draw: u64) -> f64 {
    let (mut layer, mut x) = NORMAL.place(draw);
    loop {
        if layer == 0 {
            // Marsaglia's tail (1964).
            loop {
                let beyond = -libm::log(bits.open_unit()) / NORMAL_R;
                let y = -libm::log(bits.open_unit());
                if y + y > beyond * beyond {
                    return NORMAL_R + beyond;
                }
            }
        }
        let (low, high) = (NORMAL.f[layer], NORMAL.f[layer + 1]);
        if low + (high - low) * bits.unit() < exp(-0.5 * x * x) {
            return x;
        }
        (layer, x) = NORMAL.place(bits.next_u64());
        if x < NORMAL.x[layer + 1] {
            return x;
        }
    }
}

/// Layers of area `v` above the edge `r`, each edge from the one below.
const fn layers(r: f64, v: f64, normal: bool) -> Layers {
    let mut x = [0.0; 257];
    let mut f = [0.0; 257];
    x[0] = v / density(r, normal);
    f[0] = 0.0;
    x[1] = r;
    f[1] = density(r, normal);
    let mut i = 2;
    while i < 256 {
        f[i] = f[i - 1] + v / x[i - 1];
        let exponent = -ln(f[i]);
        x[i] = if normal {
            sqrt(2.0 * exponent)
        } else {
            exponent
        };
        i += 1;
    }
    x[256] = 0.0;
    f[256] = 1.0;
    let (mut inner, mut i) = ([(0, 0.0); 256], 0);
    while i < 256 {
        let width = x[i] / (1_u64 << 53) as f64;
        let mut places = ((x[i + 1] / width) as u64).saturating_sub(4);
        while places as f64 * width < x[i + 1] {
            places += 1;
        }
        inner[i] = (places, width);
        i += 1;
    }
    Layers { x, f, inner }
}

const fn density(x: f64, normal: bool) -> f64 {
    exp_negative(if normal { 0.5 * x * x } else { x })
}

/// e^-x for 0 <= x < 64: Taylor's series of x/64, squared six times.
const fn exp_negative(x: f64) -> f64 {
    let step = x / 64.0;
    let mut sum = 1.0;
    let mut i = 20;
    while i > 0 {
        sum = 1.0 + sum * step / i as f64;
        i -= 1;
    }
    let mut squarings = 0;
    while squarings < 6 {
        sum *= sum;
        squarings += 1;
    }
    1.0 / sum
}

/// The logarithm of a number in (0, 1], by Halley's iteration on the exponential.
const fn ln(x: f64) -> f64 {
    let mut y = 0.0;
    let mut i = 0;
    while i < 60 {
        let e = exp_negative(-y);
        y += 2.0 * (x - e) / (x + e);
        i += 1;
    }
    y
}

/// By Newton's iteration.
const fn sqrt(x: f64) -> f64 {
    let mut y = if x > 1.0 { x } else { 1.0 };
    let mut i = 0;
    while i < 60 {
        y = 0.5 * (y + x / y);
        i += 1;
    }
    y
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(layers: &Layers, v: f64, density: fn(f64) -> f64) {
        for i in 1..256 {
            let (x, above) = (layers.x[i], layers.x[i + 1]);
            assert!(above < x);
            let area = x * (layers.f[i + 1] - layers.f[i]);
            assert!((area / v - 1.0).abs() < 1e-12, "layer {i} has {area}");
            // An error of the edge stays one of the edge: 1e-12 is far below what 10^9 draws show.
            assert!((density(x) / layers.f[i] - 1.0).abs() < 1e-12, "edge {i}");
        }
    }

    #[test]
    fn layers_have_equal_areas_and_end_on_the_density() {
        check(&EXP, EXP_V, |x| libm::exp(-x));
        check(&NORMAL, NORMAL_V, |x| libm::exp(-0.5 * x * x));
    }

    #[test]
    fn the_base_with_its_tail_has_the_area_of_a_layer() {
        // The tails: e^-r, and the normal's by the complementary error function.
        let exp_base = EXP_R * EXP.f[1] + libm::exp(-EXP_R);
        assert!((exp_base / EXP_V - 1.0).abs() < 1e-12);
        let tail =
            (std::f64::consts::PI / 2.0).sqrt() * libm::erfc(NORMAL_R / std::f64::consts::SQRT_2);
        let normal_base = NORMAL_R * NORMAL.f[1] + tail;
        assert!((normal_base / NORMAL_V - 1.0).abs() < 1e-12);
    }

    #[test]
    fn the_inner_part_of_a_layer_ends_at_the_edge_of_the_next() {
        for layers in [&EXP, &NORMAL] {
            for (layer, (places, _)) in (0..).zip(layers.inner) {
                for place in [0, places.saturating_sub(1), places] {
                    let draw = place << 11 | layer;
                    let (layer, x) = layers.place(draw);
                    assert_eq!(layers.inside(draw), (x < layers.x[layer + 1]).then_some(x));
                }
            }
        }
    }
}
