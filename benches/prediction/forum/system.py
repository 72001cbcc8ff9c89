"""A forum: two Express services, a BullMQ worker and Redis, all on one core."""

from ..system import Compose, Knob, Objectives, Request, System, loads, traced

API = 28700
CAPACITY = 36.3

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
    traced=traced(CAPACITY),
    scenarios=loads(CAPACITY, "auth", 2),
)
