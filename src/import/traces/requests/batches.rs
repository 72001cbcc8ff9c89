//! A consumer may handle many messages in one span, while a model has a request for each.

use super::{Call, Request, Requests, time_out};

/// Of a larger batch, one request stands for several messages without calls, which saves memory.
const MAX_REQUESTS_WITHOUT_CALLS: usize = 32;

impl Requests {
    /// Replaces the last request by one for each of its messages. They follow each other, and share its time and its calls.
    pub(super) fn split_batch(&mut self, messages: usize) {
        let Some(batch) = self.all.pop() else { return };
        let mut rest = &self.calls[batch.calls_at()];
        let ends = ends_by_calls(&batch, rest, messages)
            .unwrap_or_else(|| ends_by_own_time(&batch, rest, messages));
        let most_merged = messages.div_ceil(MAX_REQUESTS_WITHOUT_CALLS);
        let (mut start, mut first_call) = (batch.start, batch.first_call);
        // The messages for which the last request stands, if it has no calls.
        let mut merged = 0;
        for (number, end) in (1..).zip(ends) {
            let is_own = |call: &&Call| number == messages || call.begin() < end;
            let (calls, later) = rest.split_at(rest.iter().take_while(is_own).count());
            if calls.is_empty()
                && (1..most_merged).contains(&merged)
                && let Some(last) = self.all.last_mut()
            {
                last.weight = last.weight.saturating_add(batch.weight);
                merged += 1;
            } else {
                // All messages of a failed batch fail, with or without a call of their own.
                let call_failed = calls.iter().any(|call| call.failed);
                self.all.push(Request {
                    start,
                    duration: end - start,
                    compute: end - start - time_out(start, end, calls),
                    failed: batch.unsuccessful && !call_failed,
                    tolerated: !batch.unsuccessful && call_failed,
                    first_call,
                    calls: calls.len() as u32,
                    ..batch
                });
                merged = usize::from(calls.is_empty());
            }
            (start, first_call, rest) = (end, first_call + calls.len() as u32, later);
        }
    }
}

/// When each message has ended, if all make the same number of calls, one message after the other.
fn ends_by_calls(batch: &Request, calls: &[Call], messages: usize) -> Option<Vec<u64>> {
    if calls.is_empty() || !calls.len().is_multiple_of(messages) {
        return None;
    }
    let (mut ends, mut end) = (Vec::with_capacity(messages), batch.start);
    for own in calls.chunks(calls.len() / messages) {
        if own[0].begin() < end {
            return None;
        }
        end = own.iter().map(|call| call.end).fold(end, u64::max);
        ends.push(end.min(batch.end()));
    }
    *ends.last_mut()? = batch.end();
    Some(ends)
}

/// The same if each has an equal share of the time without a call. A call for the whole batch then falls to one of them.
fn ends_by_own_time(batch: &Request, mut calls: &[Call], messages: usize) -> Vec<u64> {
    let (mut ends, mut now) = (Vec::with_capacity(messages), batch.start);
    for _ in 1..messages {
        let mut left = batch.compute / messages as u64;
        while let [call, later @ ..] = calls
            && call.begin() <= now + left
        {
            left -= call.begin().saturating_sub(now);
            (now, calls) = (now.max(call.end), later);
        }
        now += left;
        ends.push(now.min(batch.end()));
    }
    ends.push(batch.end());
    ends
}
