import asyncio

from common import ms
from fastapi import FastAPI

app = FastAPI()


@app.get("/health")
async def health() -> str:
    return "ok"


@app.get("/reviews/{i}")
async def reviews(i: int) -> dict[str, int]:
    await asyncio.sleep(ms(60) / 1000)
    return {"id": i, "stars": 4}
