//! A binary heap as a future event list. It is slower than the ladder, and simple enough to test it.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::event_list::FutureEventList;

#[derive(Default)]
pub(crate) struct Heap(BinaryHeap<Reverse<u128>>);

impl FutureEventList for Heap {
    #[inline]
    fn push(&mut self, key: u128) {
        self.0.push(Reverse(key));
    }

    #[inline]
    fn pop(&mut self) -> Option<u128> {
        self.0.pop().map(|key| key.0)
    }

    fn len(&self) -> usize {
        self.0.len()
    }
}
