"""Balancers in Python, against closed forms and built-in ones."""

from collections.abc import Callable
from typing import Any

import pytest

import stormglass
from stormglass import Attempt, Balancer, Experiment, Instance, Model, ModelError, Request

#: One request every 10 ms, of which each takes 25 ms.
STEADY = {
    "run": {"duration": "2s", "warmup": "0s"},
    "services": {"web": {"instances": 3, "endpoints": {"page": [{"compute": "25ms"}]}}},
    "workloads": {
        "users": {"target": "web.page", "arrivals": {"deterministic": {"rate": "100/s"}}}
    },
}


class Idlest(Balancer):
    def pick(self, request: Request, candidates: list[Instance]) -> Instance:
        return min(candidates, key=lambda it: it.in_flight)


class Drawn(Balancer):
    def __init__(self, among: int) -> None:
        self.among = among

    def pick(self, request: Request, candidates: list[Instance]) -> Instance:
        return candidates[int(request.random() * self.among)]


def using(balancer: type[Balancer], **settings: object) -> Model:
    own = {"services.web.balancer": {"custom": {"implementation": "mine", "with": settings}}}
    return Model.from_dict(STEADY).with_(own, policies={"mine": balancer})


def watched(changes: dict[str, object]) -> tuple[list[Any], list[Attempt]]:
    """What a balancer sees that always picks the first candidate."""
    picks, attempts = [], []

    class First(Balancer):
        def pick(self, request: Request, candidates: list[Instance]) -> Instance:
            picks.append((request, {it.number: (it.zone, it.in_flight) for it in candidates}))
            return candidates[0]

        def record(self, instance: Instance, attempt: Attempt) -> None:
            attempts.append(attempt)

    using(First).with_(changes).run()
    return picks, attempts


def test_it_does_what_least_requests_does() -> None:
    # With a single place at each instance, ties make no difference.
    losing = {
        "services.web.queue.capacity": 0,
        "run.duration": "20s",
        "workloads.users.arrivals": {"poisson": {"rate": "80/s"}},
    }
    own = using(Idlest).with_(losing)
    run = own.run(replications=8)
    built_in = own.with_({"services.web.balancer": "least_requests"}).run(replications=8)
    assert run.workloads == built_in.workloads
    # Erlang B for 3 servers and a load of 2; about four standard errors of 12,800 requests.
    assert float(run["users.failed.rejected"]) == pytest.approx(4 / 19, abs=0.02)


def test_it_hears_latencies_and_queues() -> None:
    picks, attempts = watched({"run.duration": "1s"})
    # Request n arrives after 10 n ms, and ends after 25 (n + 1) ms.
    assert [seen[0][1] for _, seen in picks[:5]] == [0, 1, 2, 2, 3]
    assert [it.latency for it in attempts[:3]] == pytest.approx([0.025, 0.040, 0.055])
    assert attempts[0].now - picks[0][0].now == pytest.approx(0.025)
    # After 75 ms, eight have come, three have left, and one is being served.
    assert (attempts[2].outcome, attempts[2].queued) == ("success", 4)
    assert (picks[0][0].key, picks[0][0].zone) == (None, None)


def test_it_sees_zones_and_keys() -> None:
    front = {"zone": "b", "workers": 999, "endpoints": {"get": [{"call": "web.page"}]}}
    picks, _ = watched(
        {
            "zones": {"a": {}, "b": {}},
            "services.front": front,
            "workloads.users.target": "front.get",
            "workloads.users.keys": {"count": 3},
        }
    )
    assert {(it.zone, it.key) for it, _ in picks} == {("b", 0), ("b", 1), ("b", 2)}
    assert [zone for zone, _ in picks[0][1].values()] == ["a", "b", "a"]


def test_a_hedge_goes_elsewhere_and_its_loser_has_no_outcome() -> None:
    hedged = {"policies.p": [{"hedge": {"delay": "5ms"}}], "workloads.users.policy": "p"}
    picks, attempts = watched({**hedged, "run.load": "10/s"})
    assert [list(seen) for _, seen in picks[:3]] == [[0, 1, 2], [1, 2], [0, 1, 2]]
    assert [(it.outcome, it.queued) for it in attempts[:2]] == [("success", 0), (None, None)]


def test_full_and_ejected_instances_are_no_candidates() -> None:
    picks, _ = watched({"services.web.balancer.max_per_instance": 1})
    assert [list(seen) for _, seen in picks[:4]] == [[0, 1, 2], [1, 2], [2], [0]]
    crash = {"at": "0s", "crash": {"instance": "web-1"}}
    picks, attempts = watched(
        {"faults.new": crash, "services.web.outlier_ejection": {"max_ejection": "50%"}}
    )
    assert (attempts[1].outcome, list(picks[-1][1])) == ("unavailable", [1, 2])


def test_it_picks_the_participants_of_transactions() -> None:
    latencies = []

    class Timed(Idlest):
        def record(self, instance: Instance, attempt: Attempt) -> None:
            latencies.append(attempt.latency)

    model = Model.example("two_phase_commit")
    own = {"custom": {"implementation": "timed"}}
    model.with_({"services.payment.balancer": own}, policies={"timed": Timed}).run(
        duration="2s", warmup="0s", replications=1
    )
    assert min(latencies) > 0


def test_every_kind_of_question_takes_it() -> None:
    model = using(Drawn, among=3).with_({"run.load": "200/s"})
    one, two = (model.run(replications=4, threads=it).fingerprint for it in (1, 2))
    assert one == two != model.run(replications=4, seed=99).fingerprint
    # Each overloaded instance answers 40 requests a second.
    among = "services.web.balancer.custom.with.among"
    cells = stormglass.sweep(Experiment(model, {among: [1, 2]}, replications=1)).cells
    assert [float(it["users.throughput"]) for it in cells] == pytest.approx([40, 80], abs=2)
    compared = model.compare({"one": {among: 1}}, replications=2, metrics="users.throughput")
    assert compared.differences[0]["mean"] == pytest.approx(-80, abs=4)
    # 2.5 instances are busy.
    roomy = using(Idlest).with_({"slo.latency.p50": "30ms", "services.web.instances": 6})
    assert roomy.size().settings == {"services.web.instances": 3}


def test_mistakes_reach_the_caller() -> None:
    def picking(pick: Callable[[Any, list[Instance]], object]) -> Model:
        return using(type("Mine", (Balancer,), {"pick": lambda self, _, among: pick(self, among)}))

    with pytest.raises(TypeError, match=r"`Mine.pick` returned 0 at .* \[<Instance 0>, "):
        picking(lambda _, among: 0).run()
    sticky = picking(lambda self, among: vars(self).setdefault("first", among[0]))
    with pytest.raises(ValueError, match=r"returned <Instance 0> .* \[<Instance 1>, "):
        sticky.with_({"services.web.balancer.max_per_instance": 1}).run()
    with pytest.raises(IndexError):
        picking(lambda _, among: among[3]).run(duration="10000h")
    with pytest.raises(ModelError, match="amnog"):
        using(Drawn, amnog=2)
    for path, value, words in (
        (".custom.implementation", "mien", "did you mean `mine`"),
        (".slow_start", "1s", "does not work with a `custom`"),
        ("", "{zone_aware: {within: {custom: {implementation: mine}}}}", "within another"),
    ):
        with pytest.raises(ModelError, match=words):
            using(Idlest).with_({f"services.web.balancer{path}": value})


def test_a_candidate_has_its_true_load() -> None:
    loads = []

    class First(Balancer):
        def pick(self, request: Request, candidates: list[Instance]) -> Instance:
            loads.append([it.load for it in candidates])
            return candidates[0]

    using(First).run()
    assert loads[:4] == [[0, 0, 0], [1, 0, 0], [2, 0, 0], [2, 0, 0]]
