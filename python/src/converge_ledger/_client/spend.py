"""The cost of model calls."""

from dataclasses import dataclass, field


@dataclass(frozen=True, slots=True)
class Spend:
    """In US dollars. A call has its reported cost, else an estimate from its tokens, else no price."""

    total: float | None
    """None if no call has a price."""
    estimated: float
    """The part of `total` that is estimated."""
    calls: int
    estimated_calls: int
    unpriced_calls: int
    list_date: str
    """Of the price list; empty unless an estimate comes from one."""
    missing_rates: tuple[str, ...] = field(default=(), repr=False)
    """The rates that estimated calls need and their prices lack: fields of `Price`, and tiers such as `@flex`."""
    stopped_calls: int = field(default=0, repr=False)
    """Of `unpriced_calls`, those that were stopped before they reported tokens."""
