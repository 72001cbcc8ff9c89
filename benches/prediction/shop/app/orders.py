import itertools
import os

import requests
import sqlalchemy
from common import ms, work
from flask import Flask, jsonify, request
from flask.typing import ResponseReturnValue

app = Flask(__name__)
engine = sqlalchemy.create_engine(
    os.environ["DATABASE_URL"],
    pool_size=int(os.environ["DB_POOL_SIZE"]),
    max_overflow=int(os.environ["DB_MAX_OVERFLOW"]),
    pool_timeout=float(os.environ["DB_POOL_TIMEOUT"]),
)
catalogs = itertools.cycle(os.environ["CATALOG_URL"].split(","))


@app.get("/health")
def health() -> str:
    return "ok"


@app.errorhandler(sqlalchemy.exc.TimeoutError)
def exhausted(error: Exception) -> ResponseReturnValue:
    return jsonify(error="pool"), 503


@app.errorhandler(requests.RequestException)
def upstream(error: Exception) -> ResponseReturnValue:
    return jsonify(error="catalog"), 502


@app.post("/orders")
def order() -> ResponseReturnValue:
    i = request.json["item"]
    requests.get(
        f"{next(catalogs)}/items/{i}", timeout=float(os.environ["CATALOG_TIMEOUT_MS"]) / 1000
    ).raise_for_status()
    with engine.begin() as c:  # the connection is held for the whole transaction
        c.execute(
            sqlalchemy.text("SELECT stock, work(:t) FROM items WHERE id = :i"),
            {"t": ms(40), "i": i},
        )
        work(30)
        c.execute(sqlalchemy.text("INSERT INTO orders SELECT :i, work(:t)"), {"t": ms(60), "i": i})
    work(10)
    return jsonify(ok=True), 201
