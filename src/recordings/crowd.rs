//! How much the requests on one machine slow each other down, if it has so many cores and each service needs one for a
//! share of its own time. The cores are shared evenly among those that need them, as Linux does over some milliseconds.

use super::contention::{Dependence, Piece};
use super::occupancy::Integral;
use std::collections::BTreeMap;

/// A process, or an instance: requests that together get no more than some cores.
#[derive(Clone, Copy, Debug)]
pub struct Group {
    /// Its service, by its position in [`Guess::shares`].
    pub service: usize,
    pub most_cores: f64,
}

/// What a machine may be like.
#[derive(Clone, Debug)]
pub struct Guess {
    pub cores: f64,
    /// By service: the share of its own time that needs a core.
    pub shares: Vec<f64>,
    /// The requests that need a core and are in no trace, on average.
    pub unseen: f64,
}

/// The own time of all services on one machine.
pub struct Crowd {
    pub groups: Vec<Group>,
    /// Ordered by start, each with its group.
    pub pieces: Vec<(Piece, usize)>,
    /// When a piece ends or begins (`true`), with its position.
    changes: Vec<(u64, bool, usize)>,
}

/// What happened to the pieces, if a guess is right.
pub struct Replay {
    /// By group: the time that each of its pieces lost.
    pub lost: Vec<Integral>,
    /// By piece: the others that needed a core when it began.
    met: Vec<f64>,
}

impl Crowd {
    pub fn new(groups: Vec<Group>, mut pieces: Vec<(Piece, usize)>) -> Self {
        pieces.retain(|(piece, _)| piece.stay.end > piece.stay.start);
        pieces.sort_unstable();
        let ends = |(at, (piece, _)): (usize, &(Piece, usize))| {
            [(piece.stay.start, true, at), (piece.stay.end, false, at)]
        };
        let mut changes = Vec::from_iter(pieces.iter().enumerate().flat_map(ends));
        changes.sort_unstable();
        Self {
            groups,
            pieces,
            changes,
        }
    }

    /// The same with no more than so many pieces.
    pub fn first(&self, count: usize) -> Self {
        let pieces = self.pieces[..count.min(self.pieces.len())].to_vec();
        Self::new(self.groups.clone(), pieces)
    }

    /// By piece: those that were in progress when it began: of its own service, of other services and traces, and all.
    pub fn present(&self, services: usize) -> Vec<[u32; 3]> {
        let (mut counts, mut all) = (vec![0_u32; services], 0);
        let mut present = vec![[0; 3]; self.pieces.len()];
        let mut traces: BTreeMap<u32, u32> = BTreeMap::new();
        for (_, begins, at) in &self.changes {
            let own = &mut counts[self.groups[self.pieces[*at].1].service];
            let beside = traces.entry(self.pieces[*at].0.stay.trace).or_default();
            if *begins {
                present[*at] = [*own, (all - *own).min(all - *beside), all];
                (*own, *beside, all) = (*own + 1, *beside + 1, all + 1);
            } else {
                (*own, *beside, all) = (*own - 1, *beside - 1, all - 1);
            }
        }
        present
    }

    pub fn replay(&self, guess: &Guess) -> Replay {
        let mut replay = Replay {
            lost: vec![Integral::default(); self.groups.len()],
            met: vec![0.0; self.pieces.len()],
        };
        let mut active: Vec<Active> = Vec::new();
        for (time, begins, at) in &self.changes {
            let group = self.pieces[*at].1;
            let known = active.iter().position(|one| one.group == group);
            match known {
                _ if *begins => {
                    replay.met[*at] = active.iter().map(Active::cores).sum();
                    let Group {
                        service,
                        most_cores,
                    } = self.groups[group];
                    match known {
                        Some(known) => active[known].count += 1.0,
                        None => active.push(Active::new(group, guess.shares[service], most_cores)),
                    }
                }
                Some(known) if active[known].count > 1.0 => active[known].count -= 1.0,
                Some(known) => replay.lost[active.swap_remove(known).group].set(*time, 0.0),
                None => {}
            }
            settle(&mut active, guess);
            for one in &active {
                replay.lost[one.group].set(*time, 1.0 - one.speed());
            }
        }
        replay
    }

    /// By service: how its times depend on the crowd at their start, and how its work does if a guess is right. Later
    /// arrivals are no evidence: a long piece meets more of them anyway.
    pub fn dependences(&self, guess: &Guess) -> Vec<[Dependence; 2]> {
        let Replay { lost, met } = self.replay(guess);
        let mut points = vec![[Vec::new(), Vec::new()]; guess.shares.len()];
        for ((piece, group), met) in self.pieces.iter().zip(met) {
            let Some(step) = piece.step else { continue };
            let (start, end) = (piece.stay.start, piece.stay.end);
            let crowd = (1.0 + met + guess.unseen) / guess.cores;
            let time = (end - start) as f64;
            let [raw, left] = &mut points[self.groups[*group].service];
            raw.push(Dependence::point(step, crowd, time, time));
            left.push(Dependence::point(
                step,
                crowd,
                time - lost[*group].between(start, end),
                time,
            ));
        }
        points
            .into_iter()
            .map(|both| both.map(Dependence::of))
            .collect()
    }
}

/// A group that has pieces in progress.
struct Active {
    group: usize,
    count: f64,
    share: f64,
    most_cores: f64,
    /// How many times longer the CPU time of each piece takes.
    stretch: f64,
}

impl Active {
    fn new(group: usize, share: f64, most_cores: f64) -> Self {
        Self {
            group,
            count: 1.0,
            share,
            most_cores,
            stretch: 1.0,
        }
    }

    fn speed(&self) -> f64 {
        1.0 / (1.0 - self.share + self.share * self.stretch)
    }

    /// The share of the time in which one of its pieces needs a core.
    fn needing(&self) -> f64 {
        self.share * self.stretch * self.speed()
    }

    /// The cores that it asks for.
    fn cores(&self) -> f64 {
        (self.count * self.needing()).min(self.most_cores)
    }
}

/// Sets the stretch of all, by rounds of approximate mean value analysis (Schweitzer, 1979). One round is exact for two
/// pieces, and for any number that only compute.
fn settle(active: &mut [Active], guess: &Guess) {
    let count: f64 = active.iter().map(|one| one.count).sum();
    active.iter_mut().for_each(|one| one.stretch = 1.0);
    for _ in 0..if count > 2.0 { 3 } else { 1 } {
        let all: f64 = active.iter().map(Active::cores).sum();
        for one in &mut *active {
            let own = 1.0 + (one.count - 1.0) * one.needing();
            let asked = own.min(one.most_cores);
            let with_others = asked + all - one.cores() + guess.unseen;
            one.stretch = own / asked * (with_others / guess.cores).max(1.0);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::occupancy::Stay;
    use super::*;

    /// The work in pieces of 120 ns that are all in progress together, each in one of two groups.
    fn work(groups: &[usize], most_cores: f64, cores: f64, shares: [f64; 2]) -> Vec<f64> {
        let stay = Stay::new(0, 120, 0);
        let pieces = groups
            .iter()
            .map(|group| (Piece { stay, step: None }, *group));
        let all = [0, 1].map(|service| Group {
            service,
            most_cores,
        });
        let guess = Guess {
            cores,
            shares: shares.into(),
            unseen: 0.0,
        };
        let lost = Crowd::new(all.into(), pieces.collect()).replay(&guess).lost;
        lost.iter()
            .map(|lost| (120.0 - lost.between(0, 120)).round())
            .collect()
    }

    #[test]
    fn cores_are_shared_evenly_among_those_that_need_them() {
        assert_eq!(work(&[0, 0, 1], 9.0, 1.0, [1.0, 1.0]), [40.0, 40.0]);
        assert_eq!(work(&[0, 0, 1], 9.0, 2.0, [1.0, 1.0]), [80.0, 80.0]);
        // Two threads under one lock get as much as the other process.
        assert_eq!(work(&[0, 0, 1], 1.0, 1.0, [1.0, 1.0]), [30.0, 60.0]);
        // One that sleeps neither loses time nor takes any.
        assert_eq!(work(&[0, 1], 9.0, 1.0, [1.0, 0.0]), [120.0, 120.0]);
        // Each is in the other's way for half of its own half.
        assert_eq!(work(&[0, 1], 9.0, 1.0, [0.5, 0.5]), [96.0, 96.0]);
    }
}
