"""A value is stored as it is, or refused with its path; a number that is read keeps its digits."""

import json
import math
import random
import re
import struct
from datetime import date
from decimal import Decimal

import pytest

from converge_ledger import Ledger
from converge_ledger._client.json_values import json_bytes, parse_json

CIRCLE: list[object] = []
CIRCLE.append(CIRCLE)


@pytest.mark.parametrize(
    ("value", "error", "told"),
    [
        (math.nan, ValueError, " is nan"),
        ((1, -math.inf), ValueError, "[1] is -inf"),
        ({1, 2}, TypeError, " is of type set"),
        (b"a", TypeError, " is of type bytes"),
        (date(2026, 1, 1), TypeError, " is of type date"),
        ({(1, 2): "a"}, TypeError, " has a key of type tuple"),
        ({1: "a", "1": "b"}, ValueError, " has the keys 1 and '1'"),
        ({"null": "a", None: "b"}, ValueError, " has the keys None and 'null'"),
        ({True: "a", "true": "b"}, ValueError, " has the keys True and 'true'"),
        ({-1e-7: "a", "-1e-07": "b"}, ValueError, " has the keys -1e-07 and '-1e-07'"),
        (CIRCLE, ValueError, "[0] contains itself"),
    ],
)
def test_a_value_is_refused_with_its_path(value: object, error: type[Exception], told: str) -> None:
    with pytest.raises(error, match=re.escape(f"value['rows'][0]{told}")):
        json_bytes({"rows": [value]})


def test_keys_that_stay_apart_are_stored() -> None:
    shared = {1: "a", "2": "b"}
    assert json_bytes([shared, shared]) == b'[{"1":"a","2":"b"},{"1":"a","2":"b"}]'


def test_every_float_is_read_as_a_float() -> None:
    drawn = struct.unpack("2000d", random.Random(1).randbytes(16_000))
    for number in filter(math.isfinite, [*drawn, 19.9, 0.0, 1e22]):
        read = parse_json(f"[{json.dumps(number)},{number:.16e}]")
        assert [(type(each), each) for each in read] == [(float, number)] * 2


def test_a_number_that_is_read_and_appended_again_is_never_rounded(ledger: Ledger, prefix: str) -> None:
    ledger.append(prefix, "k", '{"id":9007199254740993,"price":19.90}')
    ledger.append(prefix, "k", "[0.12345678901234567890123,1e400]")
    whole, long = [entry.json() for entry in ledger.get(prefix)]
    assert json_bytes(whole) == b'{"id":9007199254740993,"price":19.9}'
    assert long == [Decimal("0.12345678901234567890123"), Decimal("1e400")]
    with pytest.raises(TypeError, match=r"value\[0\] is of type Decimal.*append its payload"):
        ledger.append(prefix, "k", long)
