"""Writes the data file of the installed genai-prices, and the costs that it calculates for seeded random calls.

Usage: export.py DATA_FILE COSTS_FILE DAY_OF_PUBLICATION
"""

import dataclasses
import json
import random
import sys
from collections.abc import Iterator
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from pathlib import Path

from genai_prices import Usage, calc_price
from genai_prices.data import providers
from genai_prices.types import ModelInfo, ModelPrice, Provider

TIERS = {
    "priority": {"service_tier": "priority"},
    "flex": {"service_tier": "flex"},
    "ultrafast": {"service_tier": "ultrafast"},
    "scale": {"service_tier": "scale"},
    "batch": {"processing": "batch"},
    "fast": {"service_tier": "fast", "speed": "fast"},
}
"""The library's context for each tier of a call."""

FIRST_TIME = datetime(2025, 1, 1, tzinfo=UTC)
COMMON_RATES = {"input_mtok", "output_mtok", "cache_read_mtok", "cache_write_mtok"}


def as_json(value: object) -> object:
    if isinstance(value, Decimal):
        return float(value)
    if isinstance(value, date | time):
        return value.isoformat()
    if isinstance(value, ModelPrice):
        return vars(value)
    if dataclasses.is_dataclass(value):
        return {field.name.rstrip("_"): getattr(value, field.name) for field in dataclasses.fields(value)}
    raise TypeError(f"{value!r} has no form in JSON")


def random_usage(rng: random.Random) -> dict[str, int]:
    """Returns counts that agree with each other. Each part is missing in most calls."""

    def part() -> int:
        return rng.choice([0, 0, 0, 0, rng.randrange(1000), rng.randrange(150_000)])

    usage = {"input_tokens": 1 + rng.randrange(2000) + part(), "output_tokens": rng.randrange(2000)}
    wholes = {
        "cache_read_tokens": ["input_tokens"],
        "cache_write_tokens": ["input_tokens"],
        "cache_write_1h_tokens": ["input_tokens", "cache_write_tokens"],
        "output_reasoning_tokens": ["output_tokens"],
    }
    for modality in ("audio", "image", "video"):
        wholes[f"input_{modality}_tokens"] = ["input_tokens"]
        wholes[f"cache_{modality}_read_tokens"] = ["input_tokens", "cache_read_tokens", f"input_{modality}_tokens"]
        wholes[f"output_{modality}_tokens"] = ["output_tokens"]
    for name, others in wholes.items():
        count = part()
        for each in (name, *others):
            usage[each] = usage.get(each, 0) + count
    usage["web_searches"] = rng.choice([0, 0, 0, 1, 3])
    return usage


def texts_of(clause: object) -> Iterator[str]:
    """Yields the texts that a model's rule of matching names."""
    for operand in vars(clause).values():
        if isinstance(operand, str):
            yield operand
        else:
            for inner in operand:
                yield from texts_of(inner)


def calls_of(provider: Provider, model: ModelInfo, last_time: datetime) -> Iterator[list[object]]:
    """Yields the provider, model, time, tier, usage and cost. A model with further rates gets more calls."""
    rng = random.Random(f"{provider.id}/{model.id}")
    # The id of some models is none of their names.
    names = [name for name in (model.id, *texts_of(model.match)) if provider.find_model(name) is model]
    rates = vars(model.get_prices(last_time))
    if not names or (rates and not any(key.endswith("_mtok") for key in rates)):
        return
    is_plain = isinstance(model.prices, ModelPrice) and rates.keys() <= COMMON_RATES
    for at in range(16 if model.price_variants else 1 if is_plain else 4):
        earliest = FIRST_TIME if at % 2 else last_time - timedelta(days=180)
        when = earliest + timedelta(minutes=30 * rng.randrange((last_time - earliest).days * 48))
        tier = rng.choice(["", *TIERS] if model.price_variants else ["", "", "", *TIERS])
        usage = random_usage(rng)
        name = rng.choice(names)
        price = calc_price(
            Usage(**usage), name, provider_id=provider.id, genai_request_timestamp=when, price_context=TIERS.get(tier)
        )
        counts = {kind: count for kind, count in usage.items() if count > 0}
        yield [provider.id, name, int(when.timestamp()), tier, counts, price.total_price]


def main(data_file: str, costs_file: str, published: str) -> None:
    Path(data_file).write_text(json.dumps(providers, default=as_json), "utf-8")
    last_time = datetime.fromisoformat(published).replace(tzinfo=UTC) + timedelta(days=90)
    models = [(provider, model) for provider in providers for model in provider.models]
    calls = [call for provider, model in models for call in calls_of(provider, model, last_time)]
    Path(costs_file).write_text(json.dumps(calls, default=as_json, separators=(",", ":")), "utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
