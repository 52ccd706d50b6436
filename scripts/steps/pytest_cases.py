"""A pytest plugin that appends a line of JSON for each case to cases.jsonl in the folder PYTEST_CASES_FOLDER."""

import json
import os
from pathlib import Path

import pytest

_folder = Path(os.environ["PYTEST_CASES_FOLDER"])
_phases: list[pytest.TestReport] = []


def pytest_collectreport(report: pytest.CollectReport) -> None:
    """Report a module that cannot be imported, or is skipped as a whole, as one case."""
    if not report.passed:
        _write_case(report)


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    """Report a case after its teardown, by the worst of its setup, call and teardown."""
    _phases.append(report)
    if report.when == "teardown":
        _write_case(max(_phases, key=lambda phase: (phase.failed, phase.skipped)))
        _phases.clear()


def pytest_sessionfinish() -> None:
    """Leave a sign that no case has ended the process."""
    (_folder / "finished").touch()


def _write_case(report: pytest.CollectReport | pytest.TestReport) -> None:
    case = {"name": report.nodeid, "outcome": report.outcome, "detail": _detail(report)}
    with (_folder / "cases.jsonl").open("a", encoding="utf-8") as file:
        file.write(json.dumps(case) + "\n")


def _detail(report: pytest.CollectReport | pytest.TestReport) -> str:
    if report.failed:
        return "\n".join([report.longreprtext, *(f"--- {title}\n{text}" for title, text in report.sections)])
    if hasattr(report, "wasxfail"):
        return f"expected to fail: {report.wasxfail}"
    if isinstance(report.longrepr, tuple):
        return report.longrepr[2].removeprefix("Skipped: ")
    return ""
