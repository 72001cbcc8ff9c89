import os

import psycopg2
import redis
from common import ms, rng, work
from flask import Flask, jsonify
from flask.typing import ResponseReturnValue

app = Flask(__name__)
cache = redis.Redis.from_url(os.environ["REDIS_URL"])
db = psycopg2.connect(os.environ["DATABASE_URL"])
db.autocommit = True  # one per sync worker


@app.get("/health")
def health() -> str:
    return "ok"


@app.get("/items/<int:i>")
def item(i: int) -> ResponseReturnValue:
    name = cache.get(f"item:{i}")
    if name is None:  # even ids are cached, odd ids never: a steady hit ratio of 50 %
        with db.cursor() as c:
            c.execute("SELECT name, work(%s) FROM items WHERE id = %s", (ms(50), i))
            name = c.fetchone()[0]
    work(70)
    if rng.random() < 0.02:
        return jsonify(error="flaky"), 500
    return jsonify(id=i, name=str(name))
