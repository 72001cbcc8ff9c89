//! The combinations of values that the cells have.
//!
//! The points of a design depend only on the number of axes and points, and on a seed.

use itertools::Itertools;
use model::{Axis, Comparison, Constraint, Experiment, Sampling};
use rand_distr::{Distribution, StandardUniform, Uniform};
use rand_xoshiro::Xoshiro256PlusPlus;
use rand_xoshiro::rand_core::SeedableRng;
use std::iter::zip;
use trials::quantity::number;

/// The maximum number of cells in a sweep.
pub(crate) const MAX_CELLS: usize = 1_000_000;

/// The maximum length of a sequence of `sobol_burley`.
const SOBOL_SAMPLES: u32 = 1 << 16;

/// Whether a varied path is a condition under which a system runs, and no choice of its owner.
pub fn is_condition(path: &str) -> bool {
    let first = path.split('.').next().unwrap_or(path);
    ["workloads", "faults", "network", "run", "slo"].contains(&first)
        && !path.split('.').any(|key| key == "policy")
}

/// The values of each cell, by axis; cells that violate a constraint are left out.
///
/// # Errors
///
/// A message: too many cells, or a constraint with values that cannot be compared.
pub fn points(experiment: &Experiment, seed: u64) -> Result<Vec<Vec<String>>, String> {
    let axes = &experiment.vary;
    let all = match experiment.sampling {
        Sampling::Grid => grid(axes)?,
        Sampling::Zip => (0..axes[0].len())
            .map(|i| axes.iter().map(|axis| axis.value(i)).collect())
            .collect(),
        Sampling::LatinHypercube(samples) => {
            placed(axes, &latin_hypercube(axes.len(), samples, seed))
        }
        Sampling::Sobol(samples) => placed(axes, &sobol(axes.len(), samples, seed)?),
    };
    let mut kept = Vec::with_capacity(all.len());
    for point in all {
        let mut each = experiment.constraints.iter();
        if each.try_fold(true, |good, it| {
            holds(it, axes, &point).map(|it| good && it)
        })? {
            kept.push(point);
        }
    }
    Ok(kept)
}

fn grid(axes: &[Axis]) -> Result<Vec<Vec<String>>, String> {
    let count = axes.iter().map(Axis::len).try_fold(1, usize::checked_mul);
    if count.is_none_or(|count| count > MAX_CELLS) {
        return Err(format!("the grid has more than {MAX_CELLS} cells"));
    }
    let values = |axis: &Axis| Vec::from_iter((0..axis.len()).map(|at| axis.value(at)));
    Ok(axes.iter().map(values).multi_cartesian_product().collect())
}

fn placed(axes: &[Axis], places: &[Vec<f64>]) -> Vec<Vec<String>> {
    let values = |place: &Vec<f64>| zip(axes, place).map(|(axis, at)| axis.at(*at)).collect();
    places.iter().map(values).collect()
}

/// McKay, Beckman and Conover (1979): each axis is divided into as many parts as there are points, and each
/// part has one point, at a random position.
pub fn latin_hypercube(axes: usize, samples: u32, seed: u64) -> Vec<Vec<f64>> {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
    let n = samples as usize;
    let mut points = vec![vec![0.0; axes]; n];
    for axis in 0..axes {
        let mut parts: Vec<usize> = (0..n).collect();
        // Fisher and Yates.
        for last in (1..n).rev() {
            let other = Uniform::new_inclusive(0, last as u64).expect("0 is at most `last`");
            parts.swap(last, other.sample(&mut random) as usize);
        }
        for (point, part) in points.iter_mut().zip(parts) {
            let within: f64 = StandardUniform.sample(&mut random);
            point[axis] = (part as f64 + within) / n as f64;
        }
    }
    points
}

/// Sobol's sequence with Owen's scrambling, so that every seed gives equally good points.
pub fn sobol(axes: usize, samples: u32, seed: u64) -> Result<Vec<Vec<f64>>, String> {
    let most = sobol_burley::NUM_DIMENSIONS as usize;
    if axes > most {
        return Err(format!("`sobol` takes at most {most} axes"));
    }
    if samples > SOBOL_SAMPLES {
        return Err(format!("`sobol` takes at most {SOBOL_SAMPLES} samples"));
    }
    let seed = (seed ^ seed >> 32) as u32;
    let place = |i, axis: usize| f64::from(sobol_burley::sample(i, axis as u32, seed));
    let point = |i| (0..axes).map(|axis| place(i, axis)).collect();
    Ok((0..samples).map(point).collect())
}

pub(crate) fn holds(
    constraint: &Constraint,
    axes: &[Axis],
    point: &[String],
) -> Result<bool, String> {
    let value = |word: &str| {
        let axis = axes.iter().position(|axis| axis.path == word);
        axis.map_or_else(|| word.to_owned(), |axis| point[axis].clone())
    };
    let (left, right) = (value(&constraint.left), value(&constraint.right));
    let order = match (number(&left), number(&right)) {
        (Some(left), Some(right)) => left.partial_cmp(&right),
        _ if matches!(constraint.order, Comparison::Same | Comparison::Other) => {
            Some(left.cmp(&right))
        }
        _ => None,
    };
    let Some(order) = order else {
        return Err(format!(
            "a constraint compares `{left}` and `{right}`, which are not both quantities"
        ));
    };
    Ok(match constraint.order {
        Comparison::Less => order.is_lt(),
        Comparison::AtMost => order.is_le(),
        Comparison::More => order.is_gt(),
        Comparison::AtLeast => order.is_ge(),
        Comparison::Same => order.is_eq(),
        Comparison::Other => order.is_ne(),
    })
}
