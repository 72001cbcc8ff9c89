//! Whether a queue that began empty is still filling when its measurement begins.
//!
//! Ten runs of a single queue are too noisy to show a rise of 10 % directly. But they show how slow the queue is, in two ways: by the
//! time that it took to fill, and by how long it keeps its level afterwards. That time says how much of the rise is left.

/// The queue has filled when the mean latency since the start of the run reaches this share of the measured one.
const FILLED: f64 = 0.75;
/// Fewer departures give no latency.
const MIN_DEPARTURES: u128 = 5;
/// With more than this share of the variance in the steps between parts, neighbouring parts are nearly independent.
const INDEPENDENT: f64 = 0.7;
/// For the means of parts of an Ornstein-Uhlenbeck process, that share is about this × a part ÷ the time constant.
const STEP_SHARE_PER_PART: f64 = 0.6;
/// A larger estimate of the bias is reported. This separates true biases above 10 % from those below 2 % best, on M/M/c queues.
const MAX_BIAS: f64 = 0.048;
/// It is added for a single run, whose estimate is noisier, and divided by the number of runs.
const MAX_BIAS_OF_NOISE: f64 = 0.07;
/// Levels are counted in so many parts of a request.
const PARTS_OF_A_REQUEST: u128 = 1000;

/// The totals of a queue since the start of a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Reading {
    /// Its level × nanoseconds.
    pub area: u128,
    /// The requests that have left it.
    pub departures: u128,
}

/// Sums over runs of one queue. They are whole numbers, so the order of the runs does not matter.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Transient {
    runs: u32,
    readings: Vec<Reading>,
    /// Over the mean levels of the parts between readings: their sum, their squares, and the squares of their steps.
    levels: u128,
    squares: u128,
    steps: u128,
}

impl Transient {
    /// One run. Its readings are equally far apart, from the end of the warm-up to that of the run, which is `measured_ns` later.
    pub fn of(readings: Vec<Reading>, measured_ns: u64) -> Self {
        let mut sums = Self {
            runs: 1,
            ..Self::default()
        };
        let part = (u128::from(measured_ns) / (readings.len().max(2) - 1) as u128).max(1);
        let mut before = None;
        for pair in readings.windows(2) {
            let level = pair[1].area.saturating_sub(pair[0].area) * PARTS_OF_A_REQUEST / part;
            sums.levels += level;
            sums.squares += level * level;
            sums.steps += before
                .replace(level)
                .map_or(0, |before| level.abs_diff(before).pow(2));
        }
        Self { readings, ..sums }
    }

    /// Adds other runs. If one of them ended early, nothing is known.
    pub fn add(&mut self, other: &Self) {
        if self.readings.len() != other.readings.len() {
            self.readings.clear();
        }
        for (own, other) in self.readings.iter_mut().zip(&other.readings) {
            own.area += other.area;
            own.departures += other.departures;
        }
        self.runs += other.runs;
        self.levels += other.levels;
        self.squares += other.squares;
        self.steps += other.steps;
    }

    /// Whether the rise after the warm-up is likely to lower the mean latency by more than a few percent. Both times have the same unit.
    pub fn still_rises(&self, warmup: f64, measured: f64) -> bool {
        let Some((filling, memory)) = self
            .time_to_fill(warmup, measured)
            .zip(self.memory(measured))
        else {
            return false;
        };
        let constant = libm::sqrt(filling * memory);
        // The mean of exp(-t ÷ constant) over the measured time.
        let left = libm::exp(-warmup / constant) - libm::exp(-(warmup + measured) / constant);
        left * constant / measured > MAX_BIAS + MAX_BIAS_OF_NOISE / f64::from(self.runs)
    }

    /// Latencies are areas ÷ departures (Little's law).
    fn time_to_fill(&self, warmup: f64, measured: f64) -> Option<f64> {
        let (first, last) = (self.readings.first()?, self.readings.last()?);
        let departures = (last.departures.checked_sub(first.departures))
            .filter(|count| *count >= MIN_DEPARTURES)?;
        let latency = last.area.checked_sub(first.area)? as f64 / departures as f64;
        let part = measured / (self.readings.len() - 1) as f64;
        let mut was_below = false;
        for (number, reading) in self.readings.iter().enumerate() {
            if reading.departures < MIN_DEPARTURES {
                continue;
            }
            let time = warmup + part * number as f64;
            let share = reading.area as f64 / reading.departures as f64 / latency;
            if share >= FILLED && was_below {
                return Some(time);
            } else if share >= FILLED {
                // It has filled before this reading. What the mean still lacks was lost by then.
                return (share < 1.0).then(|| time * (1.0 - share) / (1.0 - FILLED));
            }
            was_below = true;
        }
        Some(warmup + measured)
    }

    /// The time constant of its level, from von Neumann's ratio; `None` if it is too short to show in the parts.
    fn memory(&self, measured: f64) -> Option<f64> {
        let (runs, parts) = (f64::from(self.runs), self.readings.len() as f64 - 1.0);
        let mean = self.levels as f64 / (runs * parts);
        let variance = self.squares as f64 / (runs * parts) - mean * mean;
        let step_share = self.steps as f64 / (runs * (parts - 1.0)) / 2.0 / variance;
        (step_share > 0.0 && step_share < INDEPENDENT)
            .then(|| STEP_SHARE_PER_PART * measured / parts / step_share)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Ten runs of 1,000 s after the warm-up, with 100 departures a second and the level `500 (1 - exp(-t ÷ constant))`.
    fn rises(constant: f64, warmup: f64) -> bool {
        let reading = |part: u32| {
            let time = warmup + 1000.0 * f64::from(part) / 32.0;
            let area = 500.0 * (time - constant * (1.0 - libm::exp(-time / constant)));
            Reading {
                area: (area * 1e9) as u128,
                departures: (100.0 * time) as u128,
            }
        };
        let run = Transient::of((0..=32).map(reading).collect(), 1_000_000_000_000);
        let mut all = run.clone();
        (1..10).for_each(|_| all.add(&run));
        all.still_rises(warmup, 1000.0)
    }

    /// The biases are 19.9 %, 17.5 %, 0.2 % and 0.0001 %.
    #[test]
    fn a_slow_rise_is_found_unless_the_warm_up_covers_it() {
        assert!(rises(200.0, 0.0) && rises(300.0, 150.0));
        assert!(!rises(2.0, 0.0) && !rises(20.0, 200.0));
    }

    #[test]
    fn a_queue_without_traffic_does_not_rise() {
        assert!(!Transient::of(vec![Reading::default(); 33], 1000).still_rises(0.0, 1.0));
        assert!(!Transient::of(Vec::new(), 0).still_rises(0.0, 0.0));
    }
}
