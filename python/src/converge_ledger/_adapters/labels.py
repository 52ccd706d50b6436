"""The labels of a turn, which adapters record in the metadata of entries: a list of `name=value` as JSON."""

import json
import re
from collections.abc import Iterable, Mapping, Sequence

LABELS = "labels"
"""The name in the metadata."""
LabelValue = str | int | float | bool | None
"""None and the empty string give no label, so a variable of the environment may be unset."""
Labels = Mapping[str, LabelValue | Sequence[LabelValue]]
"""Such as `{"environment": "staging", "release": "1.5", "tags": ["beta"]}`."""

LABELS_MAX = 32
NAME_LENGTH_MAX = 64
VALUE_LENGTH_MAX = 128
_UNPRINTABLE = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028\u2029\ud800-\udfff]")


def given_labels(option: Labels | None) -> dict[str, str]:
    """Checks a value of the option `labels`, and returns it as metadata."""
    if option is None:
        return {}
    if not isinstance(option, Mapping):
        raise TypeError('labels is no mapping: give names and values, such as {"release": "1.5"}')
    labels = [
        _checked_label(name, value)
        for name, values in option.items()
        for value in (values if isinstance(values, (list, tuple)) else [values])
        if value not in (None, "")
    ]
    if len(labels) > LABELS_MAX:
        raise TypeError(f"labels has {len(labels)} values: give at most {LABELS_MAX}")
    return _metadata_of(labels)


def tags_metadata(tags: Iterable[object]) -> dict[str, str]:
    """Takes the tags of a run, which must not fail because of them. The reader reports those beyond a limit."""
    texts = [tag for tag in tags if isinstance(tag, str)][: LABELS_MAX + 1]
    return _metadata_of([f"tag={_text_of(tag)}" if _fits(tag, VALUE_LENGTH_MAX) else "left-out=tag" for tag in texts])


def _checked_label(name: object, value: object) -> str:
    if not isinstance(name, str) or not name or "=" in name or not _fits(name, NAME_LENGTH_MAX):
        raise TypeError(
            f"labels has the unusable name {name!r:.200}: "
            f'give one line of 1 to {NAME_LENGTH_MAX} characters without "="'
        )
    if not isinstance(value, (str, int, float)) or not _fits(_text_of(value), VALUE_LENGTH_MAX):
        raise TypeError(
            f"the label {name} has an unusable value: "
            f"give a number, a boolean, or one line of at most {VALUE_LENGTH_MAX} characters"
        )
    return f"{_text_of(name)}={_text_of(value)}"


def _text_of(value: str | float) -> str:
    # Unlike `str`, both give the value of an enum's member.
    return str.__str__(value) if isinstance(value, str) else json.dumps(value)


def _fits(text: str, length_max: int) -> bool:
    """The server counts UTF-16 units."""
    return not _UNPRINTABLE.search(text) and len(text.encode("utf-16-le")) <= 2 * length_max


def _metadata_of(labels: list[str]) -> dict[str, str]:
    return {LABELS: json.dumps(labels, ensure_ascii=False, separators=(",", ":"))} if labels else {}
