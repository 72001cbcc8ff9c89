"""Records what the original libraries decide for random settings and overlapping calls.

The Rust test `originals` gives the same requests to the presets. See README.md.
"""

import argparse
import heapq
import json
import random
import subprocess
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

from . import libraries, library_settings
from .driver import Tree

AGENT = "com/netflix/,com/alibaba/,com/google/common/,org/springframework/"
JAVA = [*libraries.JAVA, f"-javaagent:{libraries.JARS}/own.jar={AGENT}", "Originals"]
GO = [str(libraries.PLUGINS / "gobreaker/run")]
FAILURES = ["error", "error", "timeout", "unavailable", "cancelled"]
WAITS = [200, 1000, 2000, 5000, 10_000]
PHASES = 10


class Draws(random.Random):
    def some(self, **settings: object) -> Tree:
        """Each of these settings, or not."""
        return {key: value for key, value in settings.items() if self.random() < 0.5}

    def exceptions(self) -> list[str]:
        return self.sample(sorted(library_settings.OUTCOMES), self.randint(1, 2))


def resilience4j_breaker(draw: Draws, rate: int) -> Tree:
    is_timed, ignored = draw.random() < 0.5, draw.exceptions()[:1]
    recorded = [name for name in library_settings.OUTCOMES if name not in ignored]
    own = {
        "slidingWindowType": "TIME_BASED" if is_timed else "COUNT_BASED",
        "slidingWindowSize": draw.randint(1, 30 if is_timed else 100),
        "minimumNumberOfCalls": draw.choice([1, 5, 10, 20, 100]),
        "failureRateThreshold": draw.randint(5, 100),
        "permittedNumberOfCallsInHalfOpenState": draw.randint(1, 10),
        "waitDurationInOpenState": draw.choice(WAITS),
    }
    own |= draw.some(
        slowCallDurationThreshold=draw.choice([50, 200, 1000]),
        slowCallRateThreshold=draw.randint(10, 100),
        automaticTransitionFromOpenToHalfOpenEnabled=True,
        maxWaitDurationInHalfOpenState=draw.choice([100, 500, 1000, 5000]),
        transitionToStateAfterWaitDuration=draw.choice(["OPEN", "CLOSED"]),
        enableExponentialBackoff=True,
        exponentialBackoffMultiplier=draw.choice([1.3, 1.5, 2]),
        exponentialMaxWaitDurationInOpenState=draw.choice([10_000, 20_000]),
        ignoreExceptions=ignored,
        recordExceptions=draw.sample(recorded, draw.randint(1, 2)),
    )
    return {"circuitbreaker": own}


def resilience4j_retry(draw: Draws, rate: int) -> Tree:
    wait = draw.choice([50, 100, 500, 1000])
    own = {"maxAttempts": draw.randint(1, 7), "waitDuration": wait} | draw.some(
        enableExponentialBackoff=True,
        exponentialBackoffMultiplier=draw.choice([1.3, 1.5, 2, 3]),
        exponentialMaxWaitDuration=wait * draw.choice([1, 2, 5, 10]),
        enableRandomizedWait=True,
        randomizedWaitFactor=draw.choice([0.2, 0.5, 0.75]),
        **{draw.choice(["retryExceptions", "ignoreExceptions"]): draw.exceptions()},
    )
    return {"retry": own}


def near(draw: Draws, rate: int) -> int:
    return max(3, int(rate * draw.uniform(0.4, 1.5)))


def resilience4j_limiter(draw: Draws, rate: int) -> Tree:
    own = {
        "limitForPeriod": near(draw, rate),
        "limitRefreshPeriod": draw.choice([500, 1000, 3000]),
        "timeoutDuration": draw.choice([0, 25, 500, 5000]),
    }
    return {"ratelimiter": own}


def hystrix(draw: Draws, rate: int) -> Tree:
    own = {"coreSize": draw.choice([10, 100, 1000])} | draw.some(
        requestVolumeThreshold=draw.randint(1, 50),
        errorThresholdPercentage=draw.randint(5, 100),
        sleepWindowInMilliseconds=draw.choice(WAITS),
        rollingStatsTimeInMilliseconds=draw.choice([2000, 5000, 20_000]),
        healthSnapshotIntervalInMilliseconds=draw.choice([100, 250, 1000]),
    )
    return {"hystrix": own}


def sentinel_limiter(draw: Draws, rate: int) -> Tree:
    own = draw.some(warmUpPeriodSec=draw.randint(1, 20), maxQueueingTimeMs=draw.choice(WAITS[:3]))
    return {"flow": {"count": near(draw, rate)} | own}


def sentinel_breaker(draw: Draws, rate: int) -> Tree:
    grade = draw.randint(0, 2)
    count = [draw.choice([50, 200, 1000]), draw.randint(5, 95) / 100, draw.randint(1, 30)][grade]
    own = {"grade": grade, "count": count, "timeWindow": draw.randint(1, 10)} | draw.some(
        minRequestAmount=draw.randint(1, 20),
        statIntervalMs=draw.choice([500, 5000, 10_000]),
        slowRatioThreshold=draw.randint(1, 10) / 10,
    )
    return {"degrade": own}


def gobreaker(draw: Draws, rate: int) -> Tree:
    own = draw.some(
        MaxRequests=draw.randint(1, 10),
        IsExcluded=[draw.choice(["error", "unavailable"])],
    ) | {"Timeout": f"{draw.choice(WAITS)}ms"}
    if draw.random() < 0.3:
        return own | {"ConsecutiveFailures": draw.randint(1, 10)}
    limits: list[Tree] = [
        {"FailureRatio": draw.randint(5, 100) / 100},
        {"TotalFailures": draw.randint(1, 30)},
    ]
    own |= draw.choice(limits) | {"MinRequests": draw.randint(1, 20)}
    if draw.random() < 0.8:
        own["Interval"] = f"{draw.choice([2000, 5000, 10_000, 60_000])}ms"
        own |= draw.some(BucketPeriod=f"{draw.choice([100, 500, 1000])}ms")
    return own


def spring_retry(draw: Draws, rate: int) -> Tree:
    own: Tree = {"maxAttempts": draw.randint(1, 7), "delay": draw.choice([50, 100, 500, 2000])}
    if draw.random() < 0.8:
        own["multiplier"] = draw.choice([1.3, 1.5, 2, 3])
        own |= draw.some(maxDelay=own["delay"] * draw.choice([1, 2, 5, 10]), random=True)
    return {"spring_retry": own}


def spring_framework(draw: Draws, rate: int) -> Tree:
    delay = draw.choice([50, 100, 500, 2000])
    own = {"maxRetries": draw.randint(0, 6), "delay": delay} | draw.some(
        multiplier=draw.choice([1.3, 1.5, 2, 3]),
        maxDelay=delay * draw.choice([1, 2, 5, 10]),
        jitter=draw.randint(1, delay),
    )
    return {"spring_framework": own}


def guava(draw: Draws, rate: int) -> Tree:
    times = {"warmupPeriod": draw.choice(WAITS), "timeout": draw.choice([0, 100, 1000])}
    return {"guava": {"rate": near(draw, rate)} | times}


@dataclass(frozen=True)
class Family:
    settings: Callable[[Draws, int], Tree]
    layers: Callable[[Tree], list[Tree]]


def hystrix_layers(settings: Tree) -> list[Tree]:
    breaker, _timeout, pool = library_settings.hystrix(settings["hystrix"])
    return [breaker, pool]


FAMILIES = [
    Family(resilience4j_breaker, library_settings.resilience4j),
    Family(resilience4j_retry, library_settings.resilience4j),
    Family(resilience4j_limiter, library_settings.resilience4j),
    Family(hystrix, hystrix_layers),
    Family(sentinel_limiter, library_settings.sentinel),
    Family(sentinel_breaker, library_settings.sentinel),
    Family(gobreaker, library_settings.gobreaker),
    Family(spring_retry, lambda own: library_settings.spring_retry(own["spring_retry"])),
    Family(
        spring_framework, lambda own: library_settings.spring_framework(own["spring_framework"])
    ),
    Family(guava, lambda own: library_settings.guava(own["guava"])),
]


def exchanges(
    ask: Callable[[str], str], draw: Draws, rate: int, calls: int, is_random: bool
) -> Iterator[str]:
    """Sends calls in phases of different load, latency and failures. Yields what was said."""
    # With whole milliseconds, events coincide with each other and with the library's deadlines.
    unit = draw.choice([1, 10**6])
    latency: dict[int, tuple[float, float]] = {}
    failing: dict[int, float] = {}
    events: list[tuple[int, int, str]] = []
    time = 0.0
    for phase in range(PHASES):
        speed, share = draw.choice([0.3, 1, 1, 3]), draw.choice([0, 0, 0.05, 0.3, 0.6, 1])
        shape = (draw.choice([2e7, 2e7, 1e8, 3e8, 1.5e9]), draw.choice([0.1, 0.5, 1]))
        for call in range(1 + phase * calls // PHASES, 1 + (phase + 1) * calls // PHASES):
            time += draw.expovariate(rate * speed / 1e9)
            events.append((int(time) // unit * unit, call, "admit"))
            latency[call], failing[call] = shape, share
    while events:
        now, call, verb = heapq.heappop(events)
        request = f"{verb} 1 {call} {now} {draw.getrandbits(64) if is_random else 0}"
        if verb == "end":
            request += f" {draw.choice(FAILURES) if draw.random() < failing[call] else 'success'}"
        decision, *rest = ask(request).split()
        wait = int(rest[0]) if decision in ("wait", "retry") else None
        yield f"{request} -> {decision}" + ("" if wait is None else f" {wait}")
        if decision in ("pass", "wait", "retry"):
            median, sigma = latency[call]
            lasts = int(1e6 + median * draw.lognormvariate(0, sigma)) // unit * unit
            heapq.heappush(events, (now + (wait or 0) + lasts, call, "end"))


def record(family: Family, seeds: range, calls: int) -> Iterator[str]:
    command = GO if family.settings is gobreaker else JAVA
    with subprocess.Popen(
        command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0
    ) as plugin:
        assert plugin.stdin and plugin.stdout
        requests, responses = plugin.stdin, plugin.stdout

        def ask(request: str) -> str:
            requests.write(f"{request}\n".encode())
            return responses.read(4096).decode()

        responses.readline()
        for seed in seeds:
            draw = Draws(f"{family.settings.__name__} {seed}")
            rate = draw.choice([5, 20, 50, 100])
            settings = family.settings(draw, rate)
            new = " ".join(["new 1", *library_settings.words(settings)])
            if not (made := ask(new)).startswith("ok"):
                raise SystemExit(f"{new}: {made}")
            yield f"{new} -> {json.dumps(family.layers(settings))}"
            yield from exchanges(ask, draw, rate, calls, "random" in made)
            requests.write(b"drop 1\n")


def main() -> None:
    names = [family.settings.__name__ for family in FAMILIES]
    parser = argparse.ArgumentParser(prog="python3 -m servers.decisions", description=__doc__)
    parser.add_argument("out", type=Path, help="the folder for the recordings")
    parser.add_argument("--only", choices=names, nargs="+", default=names)
    parser.add_argument("--configurations", type=int, default=100)
    parser.add_argument("--calls", type=int, default=2000)
    parser.add_argument("--first-seed", type=int, default=0)
    options = parser.parse_args()
    libraries.install()
    options.out.mkdir(parents=True, exist_ok=True)
    seeds = range(options.first_seed, options.first_seed + options.configurations)
    for name, family in zip(names, FAMILIES, strict=True):
        if name in options.only:
            lines = (f"{line}\n" for line in record(family, seeds, options.calls))
            (options.out / f"{name}.txt").write_text("".join(lines))


if __name__ == "__main__":
    main()
