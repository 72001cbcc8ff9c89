"""A shop: a Node gateway, three Python services, Redis and PostgreSQL. Its work is mostly sleep."""

from ..cluster import Cluster
from ..system import Crash, Request, Scenario, Slow, System

GATEWAY, CATALOG_1, CATALOG_2, ORDERS, REVIEWS = range(28410, 28415)
REDIS = 28416
GUNICORN = "opentelemetry-instrument gunicorn --no-control-socket"


def start(cluster: Cluster) -> None:
    cluster.sql((cluster.app / "schema.sql").read_text())
    redis = f"redis-server --port {REDIS} --bind 127.0.0.1 --dir {cluster.work}"
    cluster.start("redis", REDIS, redis)
    cached = [text for item in range(0, 1000, 2) for text in (f"item:{item}", f"item {item}")]
    cluster.run("redis-cli", "-h", "127.0.0.1", "-p", REDIS, "MSET", *cached)
    catalogs = f"http://catalog:{CATALOG_1},http://catalog:{CATALOG_2}"
    for name, port in (("catalog-1", CATALOG_1), ("catalog-2", CATALOG_2)):
        cluster.start(
            name,
            port,
            f"{GUNICORN} --workers 2 --bind 127.0.0.1:{port} catalog:app",
            OTEL_SERVICE_NAME="catalog",
            DATABASE_URL=cluster.database_url(),
            REDIS_URL=f"redis://redis:{REDIS}/0",
        )
    cluster.start(
        "orders",
        ORDERS,
        f"{GUNICORN} --workers 1 --threads 8 --bind 127.0.0.1:{ORDERS} orders:app",
        OTEL_SERVICE_NAME="orders",
        DATABASE_URL=cluster.database_url(),
        DB_POOL_SIZE="2",
        DB_MAX_OVERFLOW="0",
        DB_POOL_TIMEOUT="1",
        CATALOG_URL=catalogs,
        CATALOG_TIMEOUT_MS="2000",
    )
    uvicorn = f"uvicorn --no-access-log --host 127.0.0.1 --port {REVIEWS} reviews:app"
    cluster.start(
        "reviews", REVIEWS, f"opentelemetry-instrument {uvicorn}", OTEL_SERVICE_NAME="reviews"
    )
    cluster.start(
        "gateway",
        GATEWAY,
        "node --require @opentelemetry/auto-instrumentations-node/register gateway/server.js",
        OTEL_SERVICE_NAME="gateway",
        PORT=str(GATEWAY),
        CATALOG_URL=catalogs,
        CATALOG_TIMEOUT_MS="1000",
        CATALOG_RETRIES="1",
        CATALOG_RETRY_DELAY_MS="50",
        REVIEWS_URL=f"http://reviews:{REVIEWS}",
        REVIEWS_TIMEOUT_MS="1000",
        ORDERS_URL=f"http://orders:{ORDERS}",
        ORDERS_TIMEOUT_MS="3000",
    )


SYSTEM = System(
    start=start,
    port=GATEWAY,
    probes=[f"http://127.0.0.1:{port}/health" for port in range(GATEWAY, REVIEWS + 1)],
    requests=[Request("GET /product/:id", 0.7), Request("POST /checkout", 0.3)],
    clients=14,
    bottleneck="the four sync workers of catalog",
    traced={"calm": Scenario("calm", 10, 90), "busy": Scenario("busy", 32, 70)},
    scenarios=[
        Scenario("calm25", 10, 90, skip_s=0),
        Scenario("load60", 24, 50),
        Scenario("busy80", 32, 70),
        Scenario("load85", 34, 60),
        Scenario("load95", 38, 60),
        Scenario("load115", 46, 40),
        Scenario("db4x", 24, 50, skip_s=10, slow=Slow(4, at_s=10, for_s=20)),
        Scenario("kill", 18, 45, crash=Crash("catalog-2", at_s=5)),
    ],
)
