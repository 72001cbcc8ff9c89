//! The instances among which a balancer picks.

/// The instances that can be picked, ascending. Leaving a few of them out takes no longer with more instances.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Usable<'a> {
    /// Every instance there is.
    All,
    /// These, by index, ascending.
    Some(&'a [u32]),
    /// These, but for those at some [`positions`](Self::positions) among them.
    Except(&'a Self, &'a [u32]),
}

impl Usable<'_> {
    /// How many there are, out of `instances`.
    #[inline(always)]
    pub fn len(self, instances: u32) -> u32 {
        match self {
            Self::All => instances,
            Self::Some(list) => list.len() as u32,
            Self::Except(among, gaps) => among.len_except(gaps, instances),
        }
    }

    #[inline(never)]
    fn len_except(self, gaps: &[u32], instances: u32) -> u32 {
        self.len(instances) - gaps.len() as u32
    }

    /// The instance at a position below `len`.
    #[inline(always)]
    pub fn at(self, position: u32) -> u32 {
        match self {
            Self::All => position,
            Self::Some(list) => list[position as usize],
            Self::Except(among, gaps) => among.at_except(gaps, position),
        }
    }

    #[inline(never)]
    fn at_except(self, gaps: &[u32], position: u32) -> u32 {
        let skip = |position, gap: &u32| position + u32::from(*gap <= position);
        self.at(gaps.iter().fold(position, skip))
    }

    /// The position of an instance, or else that of the next one after it.
    pub(super) fn search(self, instance: u32) -> Result<u32, u32> {
        let narrow = |position: usize| position as u32;
        match self {
            Self::All => Ok(instance),
            Self::Some(list) => list.binary_search(&instance).map(narrow).map_err(narrow),
            Self::Except(among, gaps) => {
                let found = among.search(instance);
                let (Ok(position) | Err(position)) = found;
                match (found, gaps.binary_search(&position)) {
                    (Ok(_), Err(before)) => Ok(position - narrow(before)),
                    (_, Ok(before) | Err(before)) => Err(position - narrow(before)),
                }
            }
        }
    }

    /// Whether an instance that exists is one of them.
    #[inline]
    pub fn contains(self, instance: u32) -> bool {
        self.search(instance).is_ok()
    }

    /// The positions of those of `some` that are usable, ascending and each once.
    pub fn positions(self, instances: u32, some: &[u32]) -> Vec<u32> {
        let existing = some.iter().filter(|it| **it < instances);
        let mut positions = Vec::from_iter(existing.filter_map(|it| self.search(*it).ok()));
        positions.sort_unstable();
        positions.dedup();
        positions
    }

    /// All of them, out of `instances`.
    pub fn list(self, instances: u32) -> Vec<u32> {
        (0..self.len(instances)).map(|it| self.at(it)).collect()
    }
}

impl<'a> Usable<'a> {
    /// These, but for those at some [`positions`](Self::positions).
    pub fn except(&'a self, gaps: &'a [u32]) -> Self {
        if gaps.is_empty() {
            *self
        } else {
            Self::Except(self, gaps)
        }
    }

    /// The list from which they are taken, or `None` for all instances, and the instances that are left out of it.
    pub(super) fn split(self) -> (Option<&'a [u32]>, Vec<u32>) {
        match self {
            Self::All => (None, Vec::new()),
            Self::Some(list) => (Some(list), Vec::new()),
            Self::Except(among, gaps) => {
                let (list, mut left_out) = among.split();
                left_out.extend(gaps.iter().map(|gap| among.at(*gap)));
                (list, left_out)
            }
        }
    }
}

impl<'a> From<Option<&'a [u32]>> for Usable<'a> {
    fn from(list: Option<&'a [u32]>) -> Self {
        list.map_or(Self::All, Self::Some)
    }
}
