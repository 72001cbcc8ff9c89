//! Items of several tenants, who take turns.

use std::collections::{BTreeMap, VecDeque};

/// A line of items for each tenant. A tenant whose line was empty comes after all that wait.
#[derive(Clone, Debug)]
pub(crate) struct Fair<T> {
    /// No line is empty.
    lines: BTreeMap<u32, VecDeque<T>>,
    /// The tenants with a line, the next one first.
    turns: VecDeque<u32>,
    len: usize,
}

impl<T> Fair<T> {
    pub(crate) fn new() -> Self {
        Self {
            lines: BTreeMap::new(),
            turns: VecDeque::new(),
            len: 0,
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.len
    }

    pub(crate) fn line(&self, tenant: u32) -> Option<&VecDeque<T>> {
        self.lines.get(&tenant)
    }

    pub(crate) fn lines(&self) -> impl Iterator<Item = &VecDeque<T>> {
        self.lines.values()
    }

    pub(crate) fn push(&mut self, tenant: u32, item: T) {
        let line = self.lines.entry(tenant).or_default();
        if line.is_empty() {
            self.turns.push_back(tenant);
        }
        line.push_back(item);
        self.len += 1;
    }

    pub(crate) fn peek(&self) -> Option<&T> {
        self.lines[self.turns.front()?].front()
    }

    pub(crate) fn pop(&mut self) -> Option<T> {
        let (item, was_last) = self.remove_next()?;
        if !was_last {
            self.turns.rotate_left(1);
        }
        Some(item)
    }

    /// Removes the next items as long as they are `gone`. That costs their tenant no turn.
    pub(crate) fn trim(&mut self, mut gone: impl FnMut(&T) -> bool) {
        while let Some(tenant) = self.turns.front()
            && self.lines[tenant].front().is_some_and(&mut gone)
        {
            self.remove_next();
        }
    }

    pub(crate) fn retain(&mut self, mut keep: impl FnMut(&T) -> bool) {
        self.lines.retain(|_, line| {
            line.retain(&mut keep);
            !line.is_empty()
        });
        self.turns.retain(|tenant| self.lines.contains_key(tenant));
        self.len = self.lines.values().map(VecDeque::len).sum();
    }

    /// Returns the next item, and whether it was the last of its tenant.
    fn remove_next(&mut self) -> Option<(T, bool)> {
        let tenant = *self.turns.front()?;
        let line = self.lines.get_mut(&tenant)?;
        let (item, was_last) = (line.pop_front()?, line.is_empty());
        self.len -= 1;
        if was_last {
            self.lines.remove(&tenant);
            self.turns.pop_front();
        }
        Some((item, was_last))
    }
}
