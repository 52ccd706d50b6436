"""Lists, sets and removes the operator's own prices, and loads the price list."""

import base64
import math
from dataclasses import dataclass
from datetime import date
from decimal import Decimal

from .._wire.protobuf import Message
from .._wire.transport import Transport
from .arguments import checked_text, optional_text
from .decode import decode

_SERVICE = "/converge.ledger.v1.PriceService/"


@dataclass(frozen=True, slots=True)
class Price:
    """In US dollars for a million tokens."""

    model: str
    from_day: date | None
    """The first day, in UTC. None means all time."""
    input: float
    output: float
    cached: float | None
    """Of input that is read from the cache. None means the rate of `input`, also in `cache_write`."""
    cache_write: float | None
    cache_write_1h: float | None = None
    audio_input: float | None = None
    audio_output: float | None = None
    image_input: float | None = None
    image_output: float | None = None
    video_output: float | None = None
    web_search: float | None = None
    """For a thousand searches."""
    like: str | None = None
    """The model whose prices apply. The rates are then its current ones."""


@dataclass(frozen=True, slots=True)
class LoadedPriceList:
    date: str
    """The day on which it was loaded."""
    models: int


@dataclass(frozen=True, slots=True)
class PriceListLoad:
    loaded: LoadedPriceList
    added_models: int
    """The models that the built-in list lacks."""
    lacked_models: int
    """The models that only the built-in list has."""


@dataclass(frozen=True, slots=True)
class PriceList:
    prices: tuple[Price, ...]
    """The operator's own."""
    listed: Price | None
    """The current rates of the price list for a small call, if a model was named and the list has it."""
    list_date: str
    """Of the newer of the two lists."""
    built_in_date: str = ""
    loaded: LoadedPriceList | None = None


async def list_prices(transport: Transport, model: str | None) -> PriceList:
    answer = await transport.call(_SERVICE + "ListPrices", {"model": optional_text("model", model)})
    return decode(PriceList, answer)


async def set_price(
    transport: Transport, model: str, from_day: date | str | None, like: str | None, **rates: float | None
) -> Price:
    given: Message = {name: _checked_rate(name, rate) for name, rate in rates.items() if rate is not None}
    if like is not None:
        given["like"] = checked_text("like", like)
    elif not given.keys() >= {"input", "output"}:
        raise TypeError("set_price() needs input and output, or like")
    answer = await transport.call(_SERVICE + "SetPrice", {"price": {**_subject_of(model, from_day), **given}})
    return decode(Price, answer["price"])


async def remove_prices(transport: Transport, model: str, from_day: date | str | None) -> list[Price]:
    answer = await transport.call(_SERVICE + "RemovePrices", _subject_of(model, from_day))
    return [decode(Price, each) for each in answer.get("removed", ())]


async def load_price_list(transport: Transport, data: bytes | str) -> PriceListLoad:
    if not isinstance(data, (bytes, str)):
        raise TypeError(f"data is a {type(data).__name__}: give the contents of the file, as bytes or str")
    encoded = base64.b64encode(data.encode() if isinstance(data, str) else data).decode()
    return decode(PriceListLoad, await transport.call(_SERVICE + "LoadPriceList", {"data": encoded}))


async def unload_price_list(transport: Transport) -> LoadedPriceList | None:
    answer = await transport.call(_SERVICE + "UnloadPriceList", {})
    return decode(LoadedPriceList, answer["removed"]) if "removed" in answer else None


def _subject_of(model: str, from_day: date | str | None) -> Message:
    if from_day == "":
        raise ValueError("from_day is empty: give a day such as 2026-03-01, or leave it out")
    day = from_day.isoformat() if isinstance(from_day, date) else optional_text("from_day", from_day)
    return {"model": checked_text("model", model), "from": day}


def _checked_rate(name: str, rate: object) -> float:
    if isinstance(rate, bool) or not isinstance(rate, (int, float, Decimal)) or not math.isfinite(rate) or rate < 0:
        raise ValueError(f"{name} is {rate!r}: give US dollars for a million tokens, such as 2.5")
    return float(rate)
