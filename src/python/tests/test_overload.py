"""A user's own overload control: the plugin of experiments/overload.yaml, and a layer in Python."""

import json
import sys
from pathlib import Path

import pytest
from conftest import Command

import stormglass

MODEL = """
run: {duration: 40s, warmup: 5s, replications: 1}
policies: {user: [deadline: 500ms]}
services:
  app:
    workers: 1000
    endpoints:
      task: [{repeat: {times: 3, steps: [wait: {exponential: {mean: 10ms}}, call: store.get]}}]
  store: {workers: 4, queue: {capacity: 16}, endpoints: {get: [compute: 20ms]}}
workloads: {users: {target: app.task, policy: user, arrivals: {deterministic: {rate: 250/s}}}}
"""


def test_the_plugin_wastes_no_work(command: Command, root: Path) -> None:
    Path("m.yaml").write_text(MODEL)
    plugin = f"--plugin=sunk={sys.executable} {root}/plugins/sunk_work.py"
    admission = "services.store.admission={custom: {implementation: sunk, with: {max_wait: 20ms}}}"
    run = json.loads(command("run", "m.yaml", plugin, "--set", admission, "--format=json").stdout)
    # The store serves 200 calls a second, and the tasks need 750.
    assert run["metrics"]["users.availability"]["mean"] == pytest.approx(200 / 750, rel=0.03)


def test_a_layer_sees_the_request_and_the_queue() -> None:
    seen: list[stormglass.Call] = []

    class Watch(stormglass.Policy):
        def record(self, call: stormglass.Call, outcome: stormglass.Outcome) -> None:
            if outcome == "success":
                seen.append(call)

    changes = {
        "run": "{duration: 1s, warmup: 0s, replications: 1}",
        "services.store.admission": "{custom: {implementation: watch}}",
    }
    stormglass.Model.from_yaml(MODEL).with_(changes, policies={"watch": Watch}).run()
    assert max(call.queue_length or 0 for call in seen) == 15
    assert 0.06 <= max(call.queue_age or 0 for call in seen) <= 0.08
    for call in seen:
        assert (call.endpoint, call.key, call.priority) == ("store.get", None, 0)
        assert call.user_request is not None
        assert call.user_started == pytest.approx(call.user_request / 250)
        assert call.deadline == pytest.approx(call.user_request / 250 + 0.5)
        assert call.queue_time == pytest.approx(call.now - call.started - 0.02, abs=1e-9)
