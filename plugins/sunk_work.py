"""Admission control that prefers tasks in which work is already sunk.

While the oldest request in the queue has waited longer than `max_wait`, it rejects the first call
of a user's request. It admits every later call of a request that it has admitted before.
"""

import sys
from collections import OrderedDict

REMEMBERED = 10_000  # requests of users

max_wait: dict[str, int] = {}  # by object, in nanoseconds
begun: dict[str, OrderedDict[str, None]] = {}

print("stormglass-plugin 2 v1", flush=True)  # change v1 whenever you change a decision
for line in sys.stdin:
    match line.split():
        case ["admit", name, _, _, _, _, _, _, _, request, _, _, age]:
            passes = request in begun[name] or int(age) <= max_wait[name]
            if passes and request != "-":
                begun[name][request] = None
                if len(begun[name]) > REMEMBERED:
                    begun[name].popitem(last=False)
            print("pass" if passes else "reject", flush=True)
        case ["end", *_]:
            print("done", flush=True)
        case ["new", name, *pairs]:
            keys = dict(pair.removesuffix("ns").split("=") for pair in pairs)
            max_wait[name], begun[name] = int(keys["max_wait"]), OrderedDict()
            print("ok", flush=True)
        case ["drop", name]:
            del max_wait[name], begun[name]
