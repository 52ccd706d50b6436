"""The counts of a move."""

from dataclasses import dataclass, field
from typing import Literal, NamedTuple

PROBLEMS_MAX = 1000


class Problem(NamedTuple):
    name: str
    reason: str


@dataclass
class Report:
    """The result of a move, or its state so far. Each unit is counted once in the fields from `same` to `failed`."""

    noun: str
    phase: Literal["copy", "compare", "done"] = "copy"
    read: int = 0
    """The units that the phase has gone through."""
    copied: int = 0
    """The units of which this run has written something."""
    removed: int = 0
    """The units that this run has deleted in the target."""
    same: int = 0
    ahead: int = 0
    """The target has gone on."""
    deleted: int = 0
    """Deleted in the target, and not copied again."""
    different: int = 0
    failed: int = 0
    problems: list[Problem] = field(default_factory=list)
    """The first 1,000 units that differ or have failed."""

    @property
    def ok(self) -> bool:
        return self.phase == "done" and not (self.different or self.failed)

    def __str__(self) -> str:
        if self.phase == "copy":
            return f"{self.noun} so far: {self.read:,} read, {self.copied:,} copied"
        if self.phase == "compare":
            return f"{self.noun} so far: {self.read:,} compared"
        removed = f", {self.removed:,} removed from the target" if self.removed else ""
        unusual = {"ahead in the target": self.ahead, "deleted in the target and left out": self.deleted}
        counts = {
            "the same": self.same,
            **{label: count for label, count in unusual.items() if count},
            "different": self.different,
            "failed": self.failed,
        }
        compared = ", ".join(f"{count:,} {label}" for label, count in counts.items())
        return f"{self.noun}: {self.copied:,} copied{removed}. Comparison: {compared}"
