"""Converts uploads in the background."""

import hashlib
import os

import loopback
from celery import Celery
from library import encode, original
from redis import Redis

loopback.install()
app = Celery("photos", broker=os.environ["CELERY_BROKER_URL"])
store = Redis.from_url(os.environ["REDIS_URL"])


@app.task(name="convert", ignore_result=True)
def convert(photo: int) -> None:
    image = original(photo)
    image.thumbnail((500, 500))
    store.set(f"webp:{photo}", hashlib.sha256(encode(image, "WEBP")).hexdigest())
