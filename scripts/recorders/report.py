"""The output of a recorder: see `Report` in test/console/recording.ts."""

import json
from collections.abc import Iterable


def report(name: str, context: str, lines: Iterable[str]) -> None:
    print(json.dumps({"name": name, "context": context, "reported": list(lines)}))


def compact(value: object) -> str:
    return value if isinstance(value, str) else json.dumps(value, separators=(",", ":"))
