"""Gets the usage report."""

import pytest

from converge_ledger import Ledger


def test_report_of_a_month(ledger: Ledger, prefix: str) -> None:
    said = {"content": "Hello", "timestamp": "2025-03-14T23:30:00Z"}
    usage = {"prompt_tokens": 1000, "completion_tokens": 200}
    ledger.append(prefix + "chat", "message", {**said, "role": "user", "user_id": "user-7"})
    ledger.append(prefix + "chat", "message", {**said, "role": "assistant", "model": "gpt-4o", "usage": usage})
    report = ledger.usage(prefix, during="2025-03", time_zone="Europe/Berlin")
    assert (report.totals.conversations, report.totals.spend.total, report.totals.time_to_answer) == (1, 0.0045, None)
    assert [(each.day, each.model, each.tokens) for each in report.days] == [("2025-03-15", "gpt-4o", 1200)]
    assert [(each.id, each.conversations) for each in report.users] == [("user-7", 1)]
    assert report.previous is not None
    assert (report.previous.spend.total, report.previous.input_tokens) == (None, None)


def test_a_comparison_and_a_timeline(ledger: Ledger, prefix: str) -> None:
    for hour, release in [(10, "1.4"), (12, "1.5")]:
        said = {"content": "Hello", "timestamp": f"2025-03-14T{hour}:30:00Z", "labels": {"release": release}}
        ledger.append(prefix + "chat", "message", {**said, "role": "user"})
    report = ledger.usage(prefix, compare_by="release")
    assert report.comparison is not None
    assert [(each.value, each.outcomes.turns, each.new_failure_count) for each in report.comparison.values] == [
        ("1.5", 1, 0),
        ("1.4", 1, None),
    ]
    assert (report.label_names, report.timeline_unit) == (["release"], "hour")
    assert [each.outcomes.turns for each in report.timeline] == [1, 0, 1]
    assert [each.name for each in ledger.usage(prefix, label="release=1.5").timeline] == ["2025-03-14T12:00Z"]


def test_an_empty_user_is_refused(ledger: Ledger) -> None:
    with pytest.raises(ValueError, match="user is empty"):
        ledger.usage(user="")
