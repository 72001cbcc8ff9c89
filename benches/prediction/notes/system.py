"""Notes: a FastAPI service before Kinto, which runs under uWSGI on PostgreSQL."""

import json
import urllib.request

from ..cluster import Cluster
from ..system import Request, Scenario, Slow, System

WEB, KINTO = range(28430, 28432)


def put(path: str, body: object) -> None:
    url, headers = f"http://127.0.0.1:{KINTO}/v1{path}", {"Content-Type": "application/json"}
    request = urllib.request.Request(url, json.dumps(body).encode(), headers, method="PUT")
    urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=60).close()


def start(cluster: Cluster) -> None:
    database = {"postgresql://notes@postgres:5432/notes": cluster.database_url()}
    settings = cluster.configure("kinto.ini", database)
    cluster.run("kinto", "migrate", "--ini", settings)
    server = cluster.configure("uwsgi.ini", {":8888": f"127.0.0.1:{KINTO}"})
    cluster.start(
        "kinto",
        KINTO,
        f"opentelemetry-instrument uwsgi --ini {server}",
        OTEL_SERVICE_NAME="kinto",
        KINTO_INI=str(settings),
    )
    put("/buckets/app", {"permissions": {"write": ["system.Everyone"]}})
    for collection in ("notes", "drafts"):
        put(f"/buckets/app/collections/{collection}", {})
    for note in range(100):
        put(f"/buckets/app/collections/notes/records/n{note}", {"data": {"text": "note " * 40}})
    cluster.sql((cluster.app / "disk.sql").read_text())
    cluster.start(
        "web",
        WEB,
        f"opentelemetry-instrument uvicorn web:app --no-access-log --host 127.0.0.1 --port {WEB}",
        OTEL_SERVICE_NAME="web",
        KINTO_URL=f"http://kinto:{KINTO}/v1",
        KINTO_TIMEOUT_SECONDS="2.5",
    )


SYSTEM = System(
    start=start,
    port=WEB,
    probes=[f"http://127.0.0.1:{WEB}/health", f"http://127.0.0.1:{KINTO}/v1/__lbheartbeat__"],
    requests=[
        Request("GET /notes/:id", 0.55),
        Request("GET /recent", 0.25),
        Request("POST /drafts", 0.2),
    ],
    clients=20,
    bottleneck="the six connections of kinto to PostgreSQL (a pool of three in each process)",
    traced={"calm": Scenario("calm", 8, 60), "busy": Scenario("busy", 32, 60)},
    scenarios=[
        Scenario("calm25", 10, 40, skip_s=0),
        Scenario("load60", 24, 40),
        Scenario("busy80", 32, 40),
        Scenario("load120", 51, 30),
        Scenario("load150", 63, 30),
        Scenario("db2x", 12, 35, slow=Slow(2, at_s=0, for_s=35)),
        Scenario("db4x", 24, 35, slow=Slow(4, at_s=5, for_s=25)),
    ],
)
