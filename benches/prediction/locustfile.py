"""A closed load test. Users think for a second, so a step has as many as its rate in the plan."""

import json
import os
import random

from locust import HttpUser, LoadTestShape, between, task

PLAN = json.loads(os.environ["PLAN"])


class Visitor(HttpUser):
    host = PLAN["host"]
    wait_time = between(0.5, 1.5)

    @task
    def visit(self) -> None:
        method, name = random.choices(list(PLAN["shares"]), PLAN["shares"].values())[0].split()
        item = random.randrange(1000)
        body = None if method == "GET" else {"item": item}
        self.client.request(method, name.replace(":id", str(item)), name=name, json=body, timeout=5)


class Steps(LoadTestShape):
    def tick(self) -> tuple[int, float] | None:
        step = int(self.get_run_time() // PLAN["step_s"])
        return (PLAN["rates"][step], 5) if step < len(PLAN["rates"]) else None
