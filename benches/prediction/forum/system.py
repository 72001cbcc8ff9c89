"""A forum: two Express services, a BullMQ worker and Redis, all on one core."""

from ..system import Compose, Knob, Objectives, Request, Scenario, System

API = 28700

SYSTEM = System(
    start=Compose(
        knobs={
            "api.workers": Knob("api", "WEB_CONCURRENCY", most=8),
            "auth.workers": Knob("auth", "WEB_CONCURRENCY", most=8),
            "archiver.workers": Knob("archiver", "WORKER_CONCURRENCY"),
            "auth.timeout_ms": Knob("api", "AUTH_TIMEOUT_MS"),
            "auth.attempts": Knob("api", "AUTH_RETRIES", lambda attempts: attempts - 1),
        },
        queue=(0, "bull:archive:wait"),
    ),
    needs_postgres=False,
    port=API,
    probes=[f"http://127.0.0.1:{API}/health"],
    requests=[
        Request("GET /threads/:id", 0.5),
        Request("POST /login", 0.32),
        Request("POST /replies", 0.18),
    ],
    clients=5,
    bottleneck="the core that all services share",
    objectives=Objectives(availability=0.99, p95_ms=600),
    traced={"calm": Scenario("calm", 8, 50), "busy": Scenario("busy", 26, 25)},
    scenarios=[
        Scenario("calm", 8, 18, skip_s=0),
        Scenario("load50", 19, 18, 2),
        Scenario("load65", 24, 20, 2),
        Scenario("load80", 30, 20, 2),
        Scenario("instances2", 30, 20, 2, change={"auth.instances": 2}, baseline="load80"),
        Scenario("load110", 41, 15, 3),
        Scenario("timeout2s", 41, 15, 3, change={"auth.timeout_ms": 2000}, baseline="load110"),
        Scenario("load150", 56, 10, 3),
    ],
)
