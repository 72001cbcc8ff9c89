"""The site: albums, previews and uploads."""

import gzip
import hashlib
import os

import loopback
import requests
from celery import Celery
from flask import Flask, Response, render_template, request
from redis import Redis
from requests.adapters import HTTPAdapter, Retry

loopback.install()
app = Flask(__name__)
jobs = Celery("photos", broker=os.environ["CELERY_BROKER_URL"])
store = Redis.from_url(os.environ["REDIS_URL"])
imaging = requests.Session()
retry = Retry(total=int(os.environ["IMAGING_RETRIES"]))
imaging.mount("http://", HTTPAdapter(max_retries=retry, pool_maxsize=32))
TIMEOUT_S = int(os.environ["IMAGING_TIMEOUT_MS"]) / 1000


def signature(photo: int) -> str:
    return hashlib.sha256(f"photo:{photo}".encode()).hexdigest()


@app.get("/health")
def health() -> str:
    return "ok"


@app.get("/albums/<int:album>")
def show_album(album: int) -> Response:
    views = store.incr(f"views:{album}")
    photos = [(photo, signature(photo)) for photo in range(album, album + 100 + album % 400)]
    page = render_template("album.html", album=album, views=views, photos=photos)
    return Response(gzip.compress(page.encode()), headers={"Content-Encoding": "gzip"})


@app.get("/previews/<int:photo>")
def preview(photo: int) -> Response:
    try:
        answer = imaging.get(f"{os.environ['IMAGING_URL']}/resize/{photo}", timeout=TIMEOUT_S)
        answer.raise_for_status()
    except requests.RequestException:
        return Response("no preview", 503)
    return Response(answer.content, mimetype="image/jpeg")


@app.post("/uploads")
def upload() -> Response:
    photo = request.get_json()["item"]
    store.set(f"photo:{photo}", signature(photo))
    jobs.send_task("convert", [photo], ignore_result=True)
    return Response(status=202)
