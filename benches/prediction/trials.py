"""Tries advice on the real system, in turns with the system as it is."""

import statistics
import time
from collections import Counter
from dataclasses import dataclass, field

from .advice import Promise, ask
from .apply import apply
from .load import Outcome, percentile
from .model import Json, Model
from .rig import Rig, open_rig
from .system import Compose, Objectives, Scenario, Settings, find

SKIP_S = 2


@dataclass
class Side:
    """The turns of one variant."""

    objectives: Objectives
    turns: list[list[Outcome]] = field(default_factory=list)
    cpu_ms: list[float] = field(default_factory=list)
    backlog: int = 0

    def worst(self, turns: list[list[Outcome]]) -> tuple[float, float]:
        """The lowest availability and the highest p95 of a type of request."""
        outcomes = [o for turn in turns for o in turn]
        types = [[o for o in outcomes if o.request == r] for r in {o.request for o in outcomes}]
        return (
            min(statistics.fmean(o.is_ok for o in each) for each in types),
            max(percentile([o.latency_ms for o in each if o.is_ok], 0.95) or 0 for each in types),
        )

    def meets(self, turns: list[list[Outcome]]) -> bool:
        availability, p95 = self.worst(turns)
        return availability >= self.objectives.availability and p95 <= self.objectives.p95_ms

    def in_time(self) -> list[float]:
        """By turn, the share of requests that succeed within the objective for p95."""
        limit = self.objectives.p95_ms
        return [statistics.fmean(o.is_ok and o.latency_ms <= limit for o in t) for t in self.turns]

    def good(self) -> float:
        return statistics.fmean(o.is_ok for turn in self.turns for o in turn)

    def __str__(self) -> str:
        availability, p95 = self.worst(self.turns)
        in_time = " and ".join(f"{100 * share:.0f}" for share in self.in_time())
        lag = max(o.lag_ms for turn in self.turns for o in turn)
        return (
            f"{100 * availability:.1f} % available, p95 {p95:.0f} ms, {in_time} % in time, "
            f"{self.backlog} jobs left; {statistics.fmean(self.cpu_ms):.0f} ms of CPU each, "
            f"lag {lag:.0f} ms"
        )


def take_turns(rig: Rig, settings: Settings, rate: float, seconds: int) -> tuple[Side, Side]:
    """Today's system, the changed one twice, and today's again; both get the same requests.
    After a collapse of the changed one, there is no second turn."""
    assert rig.system.objectives
    today = Side(rig.system.objectives)
    changed = Side(rig.system.objectives) if settings else today
    order = [(today, {}), (changed, settings)] if settings else [(today, settings)]
    for turn in (1, 2):
        for side, each in order:
            scenario = Scenario(f"    {'advised' if each else 'today'}", rate, seconds, SKIP_S)
            run = rig.variant(each).run(scenario, f"advice:{rate}:{turn}")
            side.turns.append([o for o in run.outcomes if o.at_s >= SKIP_S])
            side.cpu_ms.append(run.cpu_ms_per_request)
            side.backlog = max(side.backlog, run.backlog)
        if changed.in_time()[0] < 0.5:
            break
        order.reverse()
    print(f"  today at {rate:.0f}/s: {today}")
    if settings:
        print(f"  changed at {rate:.0f}/s: {changed}")
    return today, changed


def test(rig: Rig, promise: Promise, settings: Settings, seconds: int) -> str:
    if promise.kind == "capacity":
        rates = [rig.variant(each).throughput(seconds / 2) for each in ({}, settings, settings, {})]
        old, new = (rates[0] + rates[3]) / 2, (rates[1] + rates[2]) / 2
        print(f"  clients that never pause: today {old:.1f}/s, changed {new:.1f}/s")
        if max(rates[1:3]) < 0.9 * min(rates[0], rates[3]):
            return "did harm"
        if new < promise.rate:
            return "did not come true"
    today, changed = take_turns(rig, settings, promise.rate, seconds)
    is_met = changed.meets(changed.turns)
    if len({changed.meets([turn]) for turn in changed.turns}) > 1:
        print("  a close call: the objectives were met in one turn, and missed in the other")
    if promise.kind == "misses":
        return "did not come true" if is_met else "came true"
    if all(new < old - 0.05 for old, new in zip(today.in_time(), changed.in_time(), strict=True)):
        return "did harm"
    if promise.kind == "no harm":
        return "did no harm, gain not tested"
    if promise.kind == "goodput":
        old, new = promise.rate * today.good(), promise.rate * changed.good()
        print(f"  good answers: today {old:.1f}/s, changed {new:.1f}/s")
        is_met = new - old >= promise.gain / 2
    return "came true" if is_met else "did not come true"


def score_advice(model: Model, name: str, measured: Json, deadline: float, is_first: bool) -> None:
    """Runs get shorter if the time is short, but no promise is left out."""
    system = find(name)
    assert system.objectives and isinstance(system.start, Compose)
    print(
        f"\nadvice for {100 * system.objectives.availability:g} % and a p95 of "
        f"{system.objectives.p95_ms} ms; figures are those of the worst type of request"
    )
    verdicts: Counter[str] = Counter()
    with open_rig(name, is_first) as rig:
        promises = ask(model, system, measured)
        plans = [(p, *apply(model, rig.app, system.start, p.settings)) for p in promises]
        for promise, settings, _, obstacles in plans:
            if promise.kind in ("capacity", "goodput", "no harm") and not (settings or obstacles):
                obstacles.append("it changes no setting of the real system")
        runs = [
            0 if obstacles or promise.kind == "none" else 4 if settings else 2
            for promise, settings, _, obstacles in plans
        ]
        for index, (promise, settings, edits, obstacles) in enumerate(plans):
            print(f"{promise.source}: {promise.words}", flush=True)
            if promise.kind == "none":
                verdict = "no advice"
            elif obstacles:
                print(f"  obstacles: {'; '.join(obstacles)}")
                verdict = "cannot be applied"
            else:
                print(f"  change: {', '.join(edits) or 'none'}", flush=True)
                each = (deadline - time.monotonic()) / sum(runs[index:]) - 5  # Starts take time.
                verdict = test(rig, promise, settings, min(max(int(each), 8), 30))
                rig.stop_changed()
            print(f"  → {verdict}", flush=True)
            verdicts[verdict] += 1
    print(f"advice: {'; '.join(f'{verdict} {count}' for verdict, count in verdicts.items())}")
