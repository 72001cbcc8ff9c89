"""Photos: two Flask services, a Celery worker and Redis, all on one core."""

import math

from ..system import Compose, Knob, Objectives, Request, System, loads, traced

WEB = 28500
CAPACITY = 31.7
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
    traced=traced(CAPACITY),
    scenarios=loads(CAPACITY, "imaging", 3),
)
