"""The runs of a conversation or of a parent: copies of their records, so that a list takes one read."""

from pydantic import TypeAdapter
from pydantic_ai_harness.step_persistence import RunRecord

from converge_ledger import AsyncLedger, Entry
from converge_ledger._adapters.names import name_of
from converge_ledger._adapters.surrogates import json_value
from converge_ledger._adapters.user import user_metadata

from ._entries import read_json

RUN_KEY = "run"
_RUN = TypeAdapter(RunRecord)


def dump_run(record: RunRecord) -> object:
    return json_value(_RUN, record)


async def read_run(ledger: AsyncLedger, entry: Entry) -> RunRecord:
    return _RUN.validate_python(await read_json(ledger, entry))


async def list_run(ledger: AsyncLedger, context: str, record: RunRecord, user: str | None) -> int:
    """Adds a run to an index, and returns the sequence of its entry."""
    metadata = {"run": name_of(record.run_id), **user_metadata(user)}
    return (await ledger.put(context, RUN_KEY, dump_run(record), metadata=metadata)).sequence


async def withdraw_run(ledger: AsyncLedger, context: str, sequence: int) -> None:
    """Takes back the entry of a registration that another process came before."""
    await ledger.append(context, RUN_KEY, {}, metadata={"withdraws": str(sequence)})


async def listed_runs(ledger: AsyncLedger, context: str) -> list[RunRecord]:
    entries = [entry async for entry in ledger.get(context, key=RUN_KEY)]
    withdrawn = {entry.metadata.get("withdraws") for entry in entries}
    # A registration that was interrupted and repeated has two entries.
    runs = {
        entry.metadata["run"]: entry
        for entry in entries
        if "run" in entry.metadata and str(entry.sequence) not in withdrawn
    }
    return [await read_run(ledger, entry) for entry in runs.values()]


async def entries_listing(ledger: AsyncLedger, context: str, run_name: str) -> list[Entry]:
    return [entry async for entry in ledger.get(context, key=RUN_KEY) if entry.metadata.get("run") == run_name]
