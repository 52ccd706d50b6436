"""Reads test/vectors. test/client/shared-vectors.test.ts runs the same files against the JavaScript client."""

import json
from pathlib import Path
from typing import Any


def read_vectors(name: str) -> dict[str, Any]:
    vectors: dict[str, Any] = json.loads((Path(__file__).parents[3] / f"test/vectors/{name}.json").read_bytes())
    return vectors
