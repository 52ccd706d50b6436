"""Sets the operator's own prices."""

import json
import math
from datetime import date

import pytest

from converge_ledger import Ledger, Price


def test_an_own_price_applies_until_it_is_removed(ledger: Ledger, prefix: str) -> None:
    model = prefix + "support-7b"
    usage = {"prompt_tokens": 1_000_000, "completion_tokens": 200}
    ledger.append(prefix + "chat", "message", {"role": "assistant", "content": "Hi", "model": model, "usage": usage})
    price = ledger.set_price(model, input=2, output=0, cache_write=3, from_day=date(2025, 3, 1))
    assert price == Price(model, date(2025, 3, 1), input=2, output=0, cached=None, cache_write=3)
    assert price in ledger.prices().prices
    assert ledger.usage(prefix).totals.spend.total == 2
    assert ledger.remove_prices(model, from_day="2025-03-02") == []
    assert ledger.remove_prices(model) == [price]
    assert ledger.usage(prefix).totals.spend.total is None


def test_the_built_in_price_of_a_model(ledger: Ledger) -> None:
    assert ledger.prices("gpt-4o").listed == Price("gpt-4o", None, input=2.5, output=10, cached=1.25, cache_write=2.5)
    assert ledger.prices("support-7b").listed is None


@pytest.mark.parametrize("rate", [-1, math.nan, math.inf, True])
def test_a_wrong_rate_is_refused(ledger: Ledger, rate: float) -> None:
    with pytest.raises(ValueError, match="output is"):
        ledger.set_price("support-7b", input=1, output=rate)


def test_a_deployment_follows_a_loaded_list(ledger: Ledger, prefix: str) -> None:
    model = {"id": "m-1", "match": {"equals": "m-1"}, "prices": {"input_mtok": 3, "output_image_mtok": 9}}
    load = ledger.load_price_list(json.dumps([{"id": "acme", "models": [model]}]))
    assert (load.added_models, ledger.prices().loaded) == (1, load.loaded)
    price = ledger.set_price(prefix + "prod", like="acme/m-1")
    assert (price.like, price.input, price.image_output) == ("acme/m-1", 3, 9)
    ledger.remove_prices(prefix + "prod")
    assert [ledger.unload_price_list(), ledger.unload_price_list()] == [load.loaded, None]


def test_a_missing_rate_is_named(ledger: Ledger, prefix: str) -> None:
    model = prefix + "support-7b"
    usage = {"input_tokens": 10, "cache_read_input_tokens": 90, "output_tokens": 5}
    ledger.append(prefix + "chat", "message", {"role": "assistant", "content": "Hi", "model": model, "usage": usage})
    assert ledger.set_price(model, input=2, output=4, cache_write_1h=6).cache_write_1h == 6
    (usage_of_model,) = ledger.usage(prefix).models
    assert usage_of_model.needed_rates == usage_of_model.spend.missing_rates == ("cached",)
