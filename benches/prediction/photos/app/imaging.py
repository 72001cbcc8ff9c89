"""Makes previews on demand."""

from flask import Flask, Response
from library import encode, original
from PIL import Image, ImageFilter

app = Flask(__name__)


@app.get("/resize/<int:photo>")
def resize(photo: int) -> Response:
    image = original(photo)
    image.thumbnail((380, 380), Image.Resampling.LANCZOS, reducing_gap=None)
    return Response(encode(image.filter(ImageFilter.UnsharpMask()), "JPEG"), mimetype="image/jpeg")
