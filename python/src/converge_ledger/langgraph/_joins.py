"""
LangGraph adds to the set of a join in place, even while earlier checkpoints wait to be stored. A run from such a
checkpoint would start the joining node too early. So a join whose version is unchanged keeps its parent's value.
"""

from collections.abc import Mapping
from typing import Any

from langgraph.checkpoint.base import ChannelVersions, Checkpoint

from ._layout import Stored


def joins_of(checkpoint: Checkpoint) -> dict[str, Any]:
    """Returns copies, by channel."""
    joins: dict[str, Any] = {}
    for channel, value in checkpoint["channel_values"].items():
        if not channel.startswith("join:"):
            continue
        if type(value) is set:
            joins[channel] = value.copy()
        elif type(value) is tuple and len(value) == 2 and type(value[0]) is set:
            # The join of a deferred node also tells whether the run has finished.
            joins[channel] = value[0].copy(), value[1]
    return joins


def with_unchanged_joins(whole: Stored, joins: Mapping[str, Any], versions: ChannelVersions) -> Stored:
    """`joins` and `versions` are those of the parent."""
    checkpoint = whole["checkpoint"].copy()
    values = checkpoint["channel_values"] = checkpoint["channel_values"].copy()
    for channel in joins.keys() & values.keys() & versions.keys():
        if checkpoint["channel_versions"].get(channel) == versions[channel]:
            values[channel] = joins[channel]
    return {**whole, "checkpoint": checkpoint}
