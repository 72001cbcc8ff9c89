"""Runs the cells of a sweep on a Dask cluster, in batches.

Only the client writes files. Dask repeats the batches of a worker that dies.
"""

from __future__ import annotations

import logging
import pickle
import queue
import random
import sys
import time
import warnings
import zlib
from collections.abc import Callable, Generator, Iterator
from contextlib import contextmanager
from typing import Any, NoReturn

from . import _native, _work
from ._code import Code, Policies
from .errors import ClusterError

try:
    import cloudpickle
    import distributed
    from distributed.comm.addressing import resolve_address
except ModuleNotFoundError as error:
    raise ModuleNotFoundError("Dask is not installed: pip install distributed") from error

#: A batch is meant to take this long. A worker that dies loses the work on its current one.
_BATCH_S = 1.0
#: On large clusters batches take longer, so that the scheduler gets no more in a second.
_MAX_BATCHES_PER_S = 50
#: The last batches are shorter, but still long beside the cost of a task.
_MIN_BATCH_S = 0.1
#: Limits the size of a reply.
_MAX_CELLS = 500
#: Batches that are submitted for each thread: one runs, and the next is there in time.
_AHEAD = 2
#: So many are submitted even without workers, so that an adaptive cluster grows.
_MIN_SUBMITTED = 4
_COUNT_THREADS_S = 2.0


def spread(
    client: Any, batches: _native.Batches, policies: Policies, revision: str
) -> Generator[int]:
    """Runs and stores all cells. Gives the number of finished ones several times a second."""
    if not batches:
        return
    on_worker = _on_worker(_work.BUILD)
    # Refuses before anything runs. Workers that come later are checked by their first batch.
    for worker, (found, _) in client.run(on_worker, on_error="ignore").items():
        if found:
            _refuse(worker, found)
    # A task, unlike scattered data, is restored if the workers that have it die.
    payload = zlib.compress(pickle.dumps((batches.shared(), _pickled(policies), revision)), 1)
    shared = client.submit(bytes, payload, pure=False)
    plan = _Plan(len(batches), lambda: sum(client.nthreads().values()))
    running: dict[Any, int] = {}
    ended: queue.SimpleQueue[Any] = queue.SimpleQueue()
    try:
        while running or plan.left:
            while plan.left and len(running) < plan.window():
                numbers = plan.take()
                future = client.submit(on_worker, shared, batches.batch(numbers), pure=False)
                running[future] = len(numbers)
                future.add_done_callback(ended.put)
            try:
                future = ended.get(timeout=2 * _work.STEP_S)
            except queue.Empty:
                if client.status == "closed":
                    raise _failure("the connection to the scheduler is lost") from None
            else:
                reply, seconds = _result(client, future)
                batches.keep(zlib.decompress(reply).decode())
                plan.finish(running.pop(future), seconds)
                future.release()
            yield plan.finished
    finally:
        for future in (*running, shared):
            future.release()


def spread_at(address: str, batches: _native.Batches) -> Generator[int]:
    """`spread` for the command."""
    if not batches:
        return
    # Errors become one line of the command.
    logging.getLogger("distributed").setLevel(logging.CRITICAL)
    logging.getLogger("distributed.client").setLevel(logging.CRITICAL)
    with connected(address) as client:
        yield from spread(client, batches, {}, "")


@contextmanager
def connected(to: object) -> Iterator[distributed.Client]:
    """A client as it is, or one of its own for an address or a cluster."""
    if isinstance(to, distributed.Client):
        yield to
        return
    address = getattr(to, "scheduler_address", to)
    if not isinstance(address, str):
        raise TypeError(f"`client` is {to!r}; give a Client of Dask, or a scheduler's address")
    try:
        # A client with a malformed address would take a minute to close.
        resolve_address(address)
        client = distributed.Client(to, set_as_default=False)
    except (OSError, ValueError) as error:
        raise ClusterError(f"cannot reach a Dask scheduler at `{address}`: {error}") from error
    with client:
        if not client.nthreads():
            print(f"note: waiting for workers to join {address}", file=sys.stderr)
        yield client


def _pickled(policies: Policies) -> bytes:
    """With the code of the user's own modules, which a worker may lack or have in an old state."""
    names = {name for it in policies.values() for name in Code(it).modules}
    modules = [sys.modules[it] for it in names - cloudpickle.list_registry_pickle_by_value()]
    for module in modules:
        cloudpickle.register_pickle_by_value(module)
    try:
        return bytes(cloudpickle.dumps(dict(policies)))
    except (TypeError, pickle.PicklingError) as error:
        why = f"the code of the policies cannot be sent ({error}); workers run their own copies"
    finally:
        for module in modules:
            cloudpickle.unregister_pickle_by_value(module)
    by_name = bytes(cloudpickle.dumps(dict(policies)))
    warnings.warn(why, RuntimeWarning, stacklevel=4)
    return by_name


class _Plan:
    """Which cells go into the next batch."""

    def __init__(self, cells: int, count_threads: Callable[[], int]) -> None:
        # Neighbours cost about the same: shuffled, the first batches tell the cost of the others.
        self.left = random.Random(0).sample(range(cells), cells)
        self.finished = 0
        self.seconds = 0.0
        self._count_threads = count_threads
        self._threads, self._due = 0, 0.0

    def window(self) -> int:
        """How many batches are submitted at a time."""
        if time.monotonic() >= self._due:
            self._threads = self._count_threads()
            self._due = time.monotonic() + _COUNT_THREADS_S
        return max(_AHEAD * self._threads, _MIN_SUBMITTED)

    def take(self) -> list[int]:
        """Single cells until their cost is known, and few at the end, so that all end together."""
        wanted_s = max(_BATCH_S, self._threads / _MAX_BATCHES_PER_S)
        per_s = self.finished / self.seconds if self.seconds else 0
        by_rest = max(len(self.left) / (2 * self.window()), _MIN_BATCH_S * per_s)
        most = min(4 * self.finished, _MAX_CELLS, len(self.left))
        size = max(1, int(min(wanted_s * per_s, by_rest, most)))
        return [self.left.pop() for _ in range(size)]

    def finish(self, cells: int, seconds: float) -> None:
        self.finished += cells
        self.seconds += seconds


def _on_worker(build: str) -> Callable[..., tuple[str | None, Any]]:
    """What workers run. It returns what the worker has if that is not this build, and the reply.

    It is nested, and so travels as code: the scheduler needs no stormglass, and a worker with
    another one or none can say so.
    """

    def stormglass(*batch: Any) -> tuple[str | None, Any]:
        try:
            from stormglass._work import BUILD
        except ImportError as error:
            return f"no stormglass that works ({error})", None
        if build != BUILD:
            return f"the build {BUILD}", None
        from stormglass._dask import run_batch  # noqa: PLW0406

        return None, batch and run_batch(*batch)

    return stormglass


def run_batch(shared: bytes, batch: str) -> tuple[bytes, float]:
    """On a worker: the results of a batch, and the seconds that they took."""
    began = time.monotonic()
    files, policies, revision = pickle.loads(zlib.decompress(shared))
    worker = distributed.get_worker()
    state = worker.state.tasks.get(worker.get_current_task())

    def stop_if_unwanted(_: float) -> None:
        if state and state.state == "cancelled":
            raise distributed.Reschedule

    task = _native.Project("", {}, [], pickle.loads(policies), revision).run_batch(files, batch)
    reply = _work.wait(task, stop_if_unwanted)
    return zlib.compress(reply.encode(), 1), time.monotonic() - began


def _result(client: Any, future: Any) -> tuple[bytes, float]:
    try:
        found, reply = future.result()
    except distributed.KilledWorker as error:
        why = "several workers died in the same cells; they may have too little memory"
        raise _failure(why) from error
    except ModuleNotFoundError as error:
        why = f"a worker lacks a module that a policy needs ({error}): install it on all workers"
        raise _failure(why) from error
    except (distributed.CancelledError, OSError) as error:
        if future.status == "error":  # The batch itself has raised it.
            raise
        raise _failure(f"the cluster has dropped a batch ({error})") from error
    if found:
        _refuse(", ".join(client.who_has([future])[future.key]), found)
    results, seconds = reply
    return results, seconds


def _refuse(worker: str, found: str) -> NoReturn:
    raise ClusterError(
        f"the worker {worker} is refused: it has {found}, and this client has the build "
        f"{_work.BUILD}; install the same wheel on all machines, and restart the workers",
        "system",
    )


def _failure(why: str) -> ClusterError:
    return ClusterError(f"{why}; finished cells are kept, and the same sweep continues", "system")
