"""Makes the calls that programs make with Langfuse's SDK beside their spans, and prints the outcomes as JSON."""

import json
from collections.abc import Callable

from langfuse import get_client
from langfuse.api.core import ApiError

langfuse = get_client()


def outcome(call: Callable[[], object]) -> object:
    try:
        return call()
    except ApiError as error:
        return type(error).__name__


image = {"type": "image_url", "image_url": {"url": "data:image/png;base64,AAAA"}}
with langfuse.start_as_current_observation(name="look", input=[{"role": "user", "content": [image]}]):
    outcomes = {
        "isValid": outcome(langfuse.auth_check),
        "link": outcome(langfuse.get_trace_url),
        "health": langfuse.api.health.health().status,
        "prompt": langfuse.get_prompt("greeting", fallback="Hello.").prompt,
        "dataset": outcome(lambda: langfuse.get_dataset("orders")),
    }
langfuse.shutdown()
print(json.dumps(outcomes))
