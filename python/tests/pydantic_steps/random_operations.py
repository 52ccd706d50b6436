"""The inputs of the comparisons with the framework's own stores."""

from pydantic_steps.agents import chat, gardener
from support.samples import seeds

SEEDS = seeds(1, release=2, long=40)
IDS = ["", "a", "a/b", "a%2Fb", "..", "蕨 🌿", "x" * 2000, "x" * 2000 + "y"]


async def real_messages():
    return (await chat(gardener(), ["fern", "moss", "ivy"]))[-1].all_messages()
