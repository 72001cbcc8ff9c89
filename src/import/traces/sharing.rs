//! Finds what services on one machine did to each other: how many cores they had, if no file says it, how much of their
//! own time needs one, and how long their work would have taken alone.
//!
//! A few hundred requests at a quarter of the capacity are enough to detect one shared core. The replay assumes that cores
//! were shared evenly, whatever the services request.

use super::Traces;
use super::parts::Part;
use recordings::contention::{Dependence, Piece, REFUTING_Z_SCORE, SIGNIFICANT_Z_SCORE};
use recordings::crowd::{Crowd, Group, Guess};
use recordings::spans::{Name, Place};
use sorted::SortedMap;

use super::work::{AllWork, Pieces, Work};
use system::{CpuShare, Origin, Sourced, System};

/// The numbers of cores that are tried. With more, traces seldom show a crowd.
const CORES: [f64; 6] = [1.0, 2.0, 3.0, 4.0, 6.0, 8.0];

/// A share with a larger standard error is not measured.
const EXACT: f64 = 0.2;
/// More pieces take longer, and do not make the result better.
const ENOUGH: usize = 30_000;
/// Even a handler that sleeps receives and answers its requests.
const MIN_SHARE: f64 = 0.01;
/// Where a process by itself refutes all shares above this one, that counts on its machine, too. Weaker evidence may come
/// from the delays that other services cause.
const MOSTLY_WAITING: f64 = 0.4;
const ROUNDS: usize = 4;
/// Work outside of spans is taken to need no more than this share of a machine.
const MOST_OUTSIDE: f64 = 0.25;
/// A machine is calm with fewer requests in their own time for each core, on average.
const CALM: f64 = 0.6;

/// The own time of the services on one machine.
struct Guests {
    crowd: Crowd,
    /// The service and the process of each group.
    places: Vec<(Name, Place)>,
    services: Vec<Guest>,
}

struct Guest {
    name: Name,
    /// The share of its own time that needs a core: at least, and if nothing shows it.
    least: f64,
    usual: f64,
    /// Whether the user has given the usual share.
    is_declared: bool,
    /// The nanoseconds of its own time, and their pieces.
    time: f64,
    pieces: usize,
    /// Whether its requests slow each other down as on cores that no file states.
    has_few_cores: bool,
}

/// A machine whose cores are known, and on which requests have met.
pub(super) struct Shared(Guests, Guess);

/// The shares that explain the times best with some number of cores.
struct Fit {
    guess: Guess,
    /// By service: the standard error of its share.
    errors: Vec<f64>,
    /// How much the work still varies.
    spread: f64,
    /// Whether requests that only compute would have slowed each other down more.
    is_too_slow: bool,
}

impl Traces {
    /// Replaces what each service lost by itself with what it lost on its machine, where the cores are known or show.
    /// Returns the machines on which that made a difference.
    pub(super) fn share_machines(
        &self,
        pieces: &SortedMap<Name, Pieces>,
        work: &mut AllWork,
        system: &mut System,
    ) -> Vec<Shared> {
        let mut machines: SortedMap<String, Vec<(Name, Place)>> = SortedMap::new();
        for (service, places) in pieces {
            for place in places.keys() {
                if let Some(machine) = self.machine_of(*service, *place, system) {
                    machines
                        .entry(machine.to_owned())
                        .or_default()
                        .push((*service, *place));
                }
            }
        }
        let is_long = Vec::from_iter(self.parts.iter().map(Part::is_long));
        let mut shared = Vec::new();
        for at in 0..system.machines.len() {
            let Some(places) = machines.get(&system.machines[at].name) else {
                continue;
            };
            let guests = self.guests(places, pieces, &is_long, system);
            let sample = guests.crowd.first(ENOUGH);
            let present = sample.present(guests.services.len());
            let peak = present.iter().map(|[.., all]| all + 1).max();
            let is_crowded = |cores: &f64| f64::from(peak.unwrap_or(0)) > *cores;
            let by_gaps = self.cores_by_gaps(places, system);
            let machine = &mut system.machines[at];
            let fit = match &machine.cores {
                Some(cores) => Some(cores.value)
                    .filter(is_crowded)
                    .map(|cores| guests.fit(&sample, cores, self.seen)),
                None => {
                    let fits = CORES.into_iter().filter(is_crowded);
                    let fits = fits.map(|cores| guests.fit(&sample, cores, self.seen));
                    let sureness = guests.slowdown(&sample, &present, work);
                    let has_few_cores = guests.services.iter().any(|it| it.has_few_cores);
                    let fit = if sureness > SIGNIFICANT_Z_SCORE {
                        best(fits)
                    } else if sureness > REFUTING_Z_SCORE && has_few_cores {
                        // What looks like cores of one service may be those of all.
                        best(fits).filter(|fit| fit.spread < guests.spread_apart(&sample, work))
                    } else {
                        None
                    };
                    let fit =
                        fit.or_else(|| by_gaps.map(|cores| guests.fit(&sample, cores, self.seen)));
                    let why = "no file states them, but services slow each other down as if they shared this many";
                    machine.cores =
                        (fit.as_ref()).map(|fit| Sourced::assumed(fit.guess.cores, why));
                    fit
                }
            };

            if let Some(fit) = fit {
                guests.set_lost(&fit.guess, work);
                self.add_shares(&guests, &fit, system);
                shared.push(Shared(guests, fit.guess));
            }
        }
        shared
    }

    /// Work outside of spans has stretched the spans, too, and would count twice. So the times are replayed once more,
    /// without the cores that it took. On a calm machine that is less than what no gap shows, such as the export of traces.
    pub(super) fn share_with_outside_work(
        &self,
        Shared(guests, guess): Shared,
        work: &mut AllWork,
    ) {
        let own = guests.services.iter().map(|it| it.time / 1e9).sum::<f64>();
        if own / self.stats.seconds / self.seen < CALM * guess.cores {
            return;
        }
        let outside = |(name, _): &(Name, Place)| {
            let (work, processes) = (work.services.get(name)?, self.processes.get(name)?);
            let each = (work.around + work.turn) as f64 / 1e9;
            Some(each * processes.requests as f64 / processes.all.len() as f64)
        };
        let taken =
            guests.places.iter().filter_map(outside).sum::<f64>() / self.stats.seconds / self.seen;
        let cores = guess.cores - taken.min(MOST_OUTSIDE * guess.cores);
        guests.set_lost(&Guess { cores, ..guess }, work);
    }

    fn guests(
        &self,
        places: &[(Name, Place)],
        pieces: &SortedMap<Name, Pieces>,
        is_long: &[bool],
        system: &System,
    ) -> Guests {
        let (mut groups, mut members, mut all, mut services) =
            (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        for places in places.chunk_by(|a, b| a.0 == b.0) {
            let name = places[0].0;
            let Some(service) = system.find(&self.naming.services[&name]) else {
                continue;
            };
            // How many processes or instances look like one.
            let (instances, processes) = (service.instance_count(), self.processes.get(&name));
            let has_own_cores = service.runtime.own_cores().is_some();
            let hidden = processes.map_or(instances, |all| all.hidden(instances, &service.runtime));
            let stated = service.cores.iter().filter(|_| service.is_never_throttled);
            let most_cores = stated.fold(
                if has_own_cores { 1.0 } else { f64::INFINITY },
                |most, it| most.min(it.value),
            );
            let (mut time, mut short, first) = (0.0, 0.0, all.len());
            for (_, place) in places {
                for piece in &pieces[&name][place] {
                    let length = (piece.stay.end - piece.stay.start) as f64;
                    let step = piece.step.filter(|step| is_long[*step]);
                    time += length;
                    short += if piece.step == step { 0.0 } else { length };
                    all.push((Piece { step, ..*piece }, groups.len()));
                }
                groups.push(Group {
                    service: services.len(),
                    most_cores: most_cores * f64::from(hidden),
                });
                members.push((name, *place));
            }
            let least = match service.cpu {
                CpuShare::InTurn(_) | CpuShare::All => 1.0,
                _ => short / time.max(1.0),
            };
            // Requests that overlap in one process and do not stretch each other are waiting, on any machine.
            let own = Some(&service.cpu).filter(
                |cpu| matches!(cpu, CpuShare::Unknown { high, .. } if *high <= MOSTLY_WAITING),
            );
            let likely = own.unwrap_or(&CpuShare::default()).likely(service.is_store);
            let usual = (least + (1.0 - least) * likely).max(MIN_SHARE);
            let declared = service.cpu.declared();
            let mut cores = service.cores.iter();
            let has_few_cores = cores.any(|cores| cores.origin.is_assumed());
            services.push(Guest {
                has_few_cores,
                name,
                least,
                usual: declared.unwrap_or(usual),
                is_declared: declared.is_some(),
                time,
                pieces: all.len() - first,
            });
        }
        Guests {
            crowd: Crowd::new(groups, all),
            places: members,
            services,
        }
    }

    fn add_shares(&self, guests: &Guests, fit: &Fit, system: &mut System) {
        for ((guest, share), error) in guests
            .services
            .iter()
            .zip(&fit.guess.shares)
            .zip(&fit.errors)
        {
            let service = system.service(&self.naming.services[&guest.name]);
            // The machine explains what looked like cores of its own.
            service.cores.take_if(|cores| cores.origin.is_assumed());
            let runtime = &service.runtime;
            let is_loop =
                runtime.is_event_loop() && runtime.threads.is_none() && service.cpu_used.is_none();
            service.cpu = match &service.cpu {
                CpuShare::InTurn(_) | CpuShare::All => continue,
                _ if guest.is_declared => continue,
                // Its spans seldom overlap in calm traces, so they cannot show it.
                CpuShare::Unknown { .. } if *error <= EXACT && *share >= 1.0 && is_loop => {
                    CpuShare::InTurn(Origin::Default(
                        "an event loop computes for one request at a time".into(),
                    ))
                }
                _ if *error <= EXACT => {
                    CpuShare::Shared(Sourced::new(*share, Origin::Measured(guest.pieces)))
                }
                _ => CpuShare::Likely {
                    share: *share,
                    low: if self.processes.contains_key(&guest.name) {
                        guest.least
                    } else {
                        0.0
                    },
                },
            };
        }
    }
}

/// The fit that leaves the least spread. More cores are not tried once it grows.
fn best(fits: impl Iterator<Item = Fit>) -> Option<Fit> {
    let mut best: Option<Fit> = None;
    for fit in fits {
        match &best {
            Some(best) if best.spread <= fit.spread && !best.is_too_slow => break,
            Some(best) if best.spread <= fit.spread => {}
            _ => best = Some(fit),
        }
    }
    best
}

impl Guests {
    fn set_lost(&self, guess: &Guess, work: &mut AllWork) {
        for ((name, place), lost) in self.places.iter().zip(self.crowd.replay(guess).lost) {
            work.services
                .entry(*name)
                .or_default()
                .set_lost(*place, lost);
        }
    }

    /// How surely work takes longer if it begins while other services work, beyond what a service does to itself. Parts
    /// of one trace are no evidence: a heavy request makes all of them long.
    fn slowdown(&self, sample: &Crowd, present: &[[u32; 3]], work: &AllWork) -> f64 {
        // The time of a service without spans has its caller's delays in it.
        let points = self.points(sample, work, |at, work| {
            let [own, others, _] = present[at];
            (own == 0 && work.has_spans).then_some(f64::from(others + 1))
        });
        points.sureness()
    }

    /// How much the work varies if services only slow themselves down.
    fn spread_apart(&self, sample: &Crowd, work: &AllWork) -> f64 {
        self.points(sample, work, |_, _| Some(1.0)).spread()
    }

    /// How the work that each service has by itself depends on a crowd, in the pieces that have one.
    fn points(
        &self,
        sample: &Crowd,
        work: &AllWork,
        crowd: impl Fn(usize, &Work) -> Option<f64>,
    ) -> Dependence {
        let point = |(at, (piece, group)): (usize, &(Piece, usize))| {
            let (name, place) = self.places[*group];
            let work = work.services.get(&name)?;
            let time = (piece.stay.end - piece.stay.start) as f64;
            let alone = time - work.lost(place, piece.stay.start, piece.stay.end);
            Some(Dependence::point(
                piece.step?,
                crowd(at, work)?,
                alone,
                time,
            ))
        };
        Dependence::of(sample.pieces.iter().enumerate().filter_map(point).collect())
    }

    /// The shares with which no service's work depends on the crowd. `seen` is the share of the requests in the traces.
    fn fit(&self, sample: &Crowd, cores: f64, seen: f64) -> Fit {
        let stays = || self.crowd.pieces.iter().map(|(piece, _)| piece.stay);
        let length = stays().map(|it| it.end).max().unwrap_or(0)
            - stays().map(|it| it.start).min().unwrap_or(0);
        let unseen = |shares: &[f64]| {
            let times = self
                .services
                .iter()
                .zip(shares)
                .map(|(guest, share)| guest.time * share);
            times.sum::<f64>() / length.max(1) as f64 * (1.0 / seen - 1.0)
        };
        let shares = Vec::from_iter(self.services.iter().map(|guest| guest.usual));
        let mut fit = Fit {
            errors: vec![f64::INFINITY; shares.len()],
            guess: Guess {
                cores,
                unseen: unseen(&shares),
                shares,
            },
            spread: 0.0,
            is_too_slow: false,
        };
        for round in 0..=ROUNDS {
            let found = sample.dependences(&fit.guess);
            let left = found
                .iter()
                .fold(Dependence::default(), |sum, [_, left]| sum.with(left));
            fit.spread = left.spread();
            fit.is_too_slow |= round == 0 && left.sureness() < -REFUTING_Z_SCORE;
            // A sample hides most of the crowd.
            if round == ROUNDS || seen < 1.0 {
                break;
            }
            let before = fit.guess.shares.clone();
            for (at, (guest, [raw, left])) in self.services.iter().zip(found).enumerate() {
                // A small share stretches nothing, so its replay cannot take back what an earlier one has refuted.
                if let Some(better) = guest.share(before[at], &raw, &left) {
                    (fit.guess.shares[at], fit.errors[at]) = better;
                }
            }
            if before == fit.guess.shares {
                break;
            }
        }
        fit
    }
}

impl Guest {
    /// A better share than the one that turned the dependence `raw` into `left`, and its standard error. `None` if
    /// that says nothing against the usual one.
    fn share(&self, tried: f64, raw: &Dependence, left: &Dependence) -> Option<(f64, f64)> {
        let slope = (raw.sum - left.sum) / tried;
        if self.is_declared || slope <= 0.0 || left.error() == 0.0 {
            return None;
        }
        let (long, error) = ((raw.sum / slope).clamp(0.0, 1.0), left.error() / slope);
        let is_refuted = |share: f64| (share - long).abs() > REFUTING_Z_SCORE * error;
        let share = match long {
            _ if error > EXACT && !is_refuted(self.usual) => return None,
            // Handlers seldom sleep, and Linux prefers a process that has just woken.
            0.7.. => 1.0,
            0.5.. if !is_refuted(1.0) => 1.0,
            _ => self.least + (1.0 - self.least) * long,
        };
        Some((share.max(MIN_SHARE), error))
    }
}
