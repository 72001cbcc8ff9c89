"""Stands in for a volume of photos: JPEG files of several sizes."""

import io
import random

from PIL import Image

WIDTHS = [480, 560, 640, 720, 800, 880, 960, 1200]


def encode(image: Image.Image, kind: str) -> bytes:
    file = io.BytesIO()
    image.save(file, kind, quality=85)
    return file.getvalue()


def invent(width: int) -> bytes:
    colours = Image.frombytes("RGB", (160, 120), random.Random(width).randbytes(160 * 120 * 3))
    return encode(colours.resize((width, width * 3 // 4)), "JPEG")


ORIGINALS = [invent(width) for width in WIDTHS]


def original(photo: int) -> Image.Image:
    return Image.open(io.BytesIO(ORIGINALS[photo % len(ORIGINALS)]))
