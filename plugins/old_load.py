"""A balancer with old information: the periodic update model of Mitzenmacher (2000).

A board shows the load of all instances, and is renewed every `period`. A request goes to the least
loaded of `choices` random instances, by that board. The instances must stay the same.
"""

import random
import sys
from dataclasses import dataclass, field


@dataclass
class Board:
    choices: int
    period: int  # in nanoseconds
    expires: int = 0
    rows: list[list[str]] = field(default_factory=list)  # NUMBER, LOAD, and the rest

    def pick(self, now: int, seed: int, candidates: str) -> str:
        if now >= self.expires:
            self.rows = [candidate.split(",", 2) for candidate in candidates.split()]
            self.expires = now + (self.period - now % self.period if self.period else 0)
        # The order of a sample is random, which breaks ties.
        sample = random.Random(seed).sample(self.rows, min(self.choices, len(self.rows)))
        return min(sample, key=lambda row: int(row[1]))[0]


boards: dict[str, Board] = {}
print("stormglass-plugin 1 v1", flush=True)  # change v1 whenever you change a decision
for line in sys.stdin:
    match line.split(maxsplit=6):
        case ["pick", name, now, seed, _, _, candidates]:
            print(boards[name].pick(int(now), int(seed), candidates), flush=True)
        case ["new", name, *pairs]:
            keys = dict(pair.removesuffix("ns").split("=") for pair in pairs)
            boards[name] = Board(int(keys["choices"]), int(keys["period"]))
            print("ok balancer", flush=True)
        case ["drop", name]:
            del boards[name]
