"""Insurance quotes: nginx, two Node services and PostgreSQL. Bound by CPU."""

from ..cluster import POSTGRES, Cluster
from ..system import Request, Scenario, Slow, System

NGINX, API, TARIFFS = range(28420, 28423)
NODE = "node --require ./loopback.js --require @opentelemetry/auto-instrumentations-node/register"
MAIN = """daemon off; pid nginx.pid; error_log stderr; worker_processes 1;
events { worker_connections 1024; }
http {
    access_log off;
    client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp;
    uwsgi_temp_path tmp; scgi_temp_path tmp;
    include default.conf;
}"""


def start(cluster: Cluster) -> None:
    cluster.sql((cluster.app / "schema.sql").read_text())
    database = f"postgres://quotes@postgres:{POSTGRES}/quotes"
    cluster.start(
        "tariffs",
        TARIFFS,
        f"{NODE} tariffs.js",
        OTEL_SERVICE_NAME="tariffs",
        PORT=str(TARIFFS),
        DATABASE_URL=database,
    )
    cluster.start(
        "api",
        API,
        f"{NODE} api.js",
        OTEL_SERVICE_NAME="api",
        PORT=str(API),
        DATABASE_URL=database,
        PG_POOL_MAX="6",
        PG_CONNECTION_TIMEOUT_MS="2000",
        TARIFFS_URL=f"http://tariffs:{TARIFFS}",
        TARIFFS_TIMEOUT_MS="1500",
    )
    addresses = {"api:3000": f"127.0.0.1:{API}", "listen 80": f"listen 127.0.0.1:{NGINX}"}
    cluster.configure("default.conf", addresses)
    (cluster.work / "nginx.conf").write_text(MAIN)
    cluster.start("nginx", NGINX, f"nginx -e stderr -p {cluster.work} -c nginx.conf")


SYSTEM = System(
    start=start,
    port=NGINX,
    probes=[f"http://127.0.0.1:{port}/healthz" for port in (API, TARIFFS)],
    requests=[Request("GET /policies/:id", 0.65), Request("POST /quotes", 0.35)],
    clients=16,
    bottleneck="the event loop of api (one core)",
    traced={"calm": Scenario("calm", 10, 85), "busy": Scenario("busy", 30, 60)},
    scenarios=[
        Scenario("calm25", 10, 40, skip_s=0),
        Scenario("load60", 23, 40),
        Scenario("busy80", 30, 40),
        Scenario("load120", 47, 30),
        Scenario("load150", 58, 30),
        Scenario("db4x", 21, 35, slow=Slow(4, at_s=0, for_s=35)),
        Scenario("db15x", 21, 35, slow=Slow(15, at_s=5, for_s=25)),
    ],
)
