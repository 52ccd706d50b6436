"""The logs and witnesses whose signatures count: https://c2sp.org/tlog-policy"""

import re
from collections.abc import Iterable
from dataclasses import dataclass, field

from .keys import LOG_KEY, WITNESS_KEY, VerifierKey, parse_verifier_key
from .limits import POLICY_LENGTH_MAX, POLICY_WITNESSES_MAX
from .refusal import VerificationError, cause_of, quote, refused
from .text import as_written, exceeds_length

_NO_QUORUM = "none"


@dataclass(frozen=True)
class Group:
    threshold: int
    #: Names of witnesses and of earlier groups.
    members: tuple[str, ...]


@dataclass(frozen=True)
class Policy:
    logs: list[VerifierKey] = field(default_factory=list)
    witnesses: dict[str, VerifierKey] = field(default_factory=dict)
    groups: dict[str, Group] = field(default_factory=dict)
    #: The name of a witness or a group.
    quorum: str = _NO_QUORUM

    def is_met_by(self, witnesses: Iterable[str]) -> bool:
        met = {_NO_QUORUM, *witnesses}
        for name, group in self.groups.items():
            if len(met.intersection(group.members)) >= group.threshold:
                met.add(name)
        return self.quorum in met

    @property
    def can_be_met_twice(self) -> bool:
        """Tells if two sets of witnesses without a common member can both meet the quorum."""
        twice = {_NO_QUORUM}
        # No witness or group is a member of two groups.
        for name, group in self.groups.items():
            if len(group.members) + len(twice.intersection(group.members)) >= 2 * group.threshold:
                twice.add(name)
        return self.quorum in twice


class _LineError(Exception):
    pass


class _PolicyReader:
    def __init__(self) -> None:
        self.logs: list[VerifierKey] = []
        self.witnesses: dict[str, VerifierKey] = {}
        self.groups: dict[str, Group] = {}
        self.quorum: str | None = None
        self._grouped: set[str] = set()

    def read(self, line: str) -> None:
        if re.search(r"[\x00-\x08\x0b-\x1f\x7f]", line):
            raise _LineError("the line has a control character")
        words: list[str] = re.findall(r"[^ \t]+", line)
        if not words or words[0].startswith("#"):
            return
        match words:
            case ["log", key, *address] if len(address) <= 1:
                self.logs.append(_key(key))
            case ["witness", name, key, *address] if len(address) <= 1:
                self._add_witness(name, _key(key, WITNESS_KEY))
            case ["group", name, threshold, *members] if members:
                self._add_group(name, Group(_threshold(threshold, len(members)), tuple(members)))
            case ["quorum", name]:
                self._set_quorum(name)
            case _:
                raise _LineError(
                    "expected log KEY, witness NAME KEY [URL], group NAME any|all|N MEMBER..., or quorum NAME"
                )

    def _add_witness(self, name: str, key: VerifierKey) -> None:
        if any(other.public_key == key.public_key for other in self.witnesses.values()):
            raise _LineError("an earlier witness has the same key")
        self._require_free(name)
        if len(self.witnesses) == POLICY_WITNESSES_MAX:
            raise _LineError(f"there are more than {POLICY_WITNESSES_MAX} witnesses")
        self.witnesses[name] = key

    def _add_group(self, name: str, group: Group) -> None:
        for member in group.members:
            self._require_defined(member)
            if member in self._grouped:
                raise _LineError(f"{quote(member)} is a member twice")
            self._grouped.add(member)
        self._require_free(name)
        self.groups[name] = group

    def _set_quorum(self, name: str) -> None:
        if self.quorum is not None:
            raise _LineError("there is a quorum already")
        if name != _NO_QUORUM:
            self._require_defined(name)
        self.quorum = name

    def _require_free(self, name: str) -> None:
        if name == _NO_QUORUM or name in self.witnesses or name in self.groups:
            raise _LineError(f"the name {quote(name)} is taken")

    def _require_defined(self, name: str) -> None:
        if name not in self.witnesses and name not in self.groups:
            raise _LineError(f"{quote(name)} is no witness or group of an earlier line")


def parse_policy(received: str) -> Policy:
    if exceeds_length(received, POLICY_LENGTH_MAX):
        raise _invalid(f"has more than {POLICY_LENGTH_MAX} characters")
    reader = _PolicyReader()
    for number, line in enumerate(as_written(received).split("\n"), start=1):
        try:
            reader.read(line)
        except _LineError as error:
            raise _invalid(f"is invalid on line {number}, {quote(line)}: {error}") from None
    if reader.quorum is None:
        raise _invalid("has no line `quorum NAME`")
    return Policy(reader.logs, reader.witnesses, reader.groups, reader.quorum)


def _key(text: str, key_type: int = LOG_KEY) -> VerifierKey:
    try:
        return parse_verifier_key(text, key_type)
    except VerificationError as error:
        raise _LineError(cause_of(error)) from None


def _threshold(word: str, members: int) -> int:
    # Unlike int(), float() takes any number of digits.
    number = float(word) if re.fullmatch("[0-9]+", word) else {"any": 1, "all": members}.get(word, 0)
    if not 1 <= number <= members:
        raise _LineError(f"{quote(word)} is not any, all, or a number from 1 to {members}")
    return int(number)


def _invalid(fault: str) -> VerificationError:
    return refused("POLICY_INVALID", f"the policy {fault}", field="policy")
