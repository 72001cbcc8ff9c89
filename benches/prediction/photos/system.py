"""Photos: two Flask services, a Celery worker and Redis, all on one core."""

import math

from ..system import Compose, Knob, Objectives, Request, Scenario, System

WEB = 28500
NOT_IN_THE_IMAGE = "fastapi,httpx,psycopg2,pyramid,sqlalchemy"

SYSTEM = System(
    start=Compose(
        knobs={
            "web.workers": Knob("web", "--threads", lambda total: math.ceil(total / 2), most=512),
            "imaging.workers": Knob("imaging", "--workers", most=32),
            "worker.workers": Knob("worker", "--concurrency", most=32),
            "imaging.timeout_ms": Knob("web", "IMAGING_TIMEOUT_MS"),
            "imaging.attempts": Knob("web", "IMAGING_RETRIES", lambda attempts: attempts - 1),
        },
        queue=(1, "celery"),
        variables={"OTEL_PYTHON_DISABLED_INSTRUMENTATIONS": NOT_IN_THE_IMAGE},
    ),
    needs_postgres=False,
    port=WEB,
    probes=[f"http://127.0.0.1:{WEB}/health"],
    requests=[
        Request("GET /albums/:id", 0.4),
        Request("GET /previews/:id", 0.42),
        Request("POST /uploads", 0.18),
    ],
    clients=5,
    bottleneck="the core that all services share",
    objectives=Objectives(availability=0.99, p95_ms=500),
    traced={"calm": Scenario("calm", 8, 50), "busy": Scenario("busy", 23, 25)},
    scenarios=[
        Scenario("calm", 8, 18, skip_s=0),
        Scenario("load50", 17, 18, 2),
        Scenario("load65", 22, 20, 2),
        Scenario("load80", 27, 20, 2),
        Scenario("instances2", 27, 20, 2, change={"imaging.instances": 2}, baseline="load80"),
        Scenario("load110", 37, 15, 3),
        Scenario("timeout3s", 37, 15, 3, change={"imaging.timeout_ms": 3000}, baseline="load110"),
        Scenario("load150", 50, 10, 3),
    ],
)
