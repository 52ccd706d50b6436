"""Answers the requests of protocol.ts with the `converge_ledger` on PYTHONPATH, as application.ts does."""

import asyncio
import gc
import io
import json
import os
import signal
import sys
import threading
import traceback
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, redirect_stderr, redirect_stdout
from functools import cache
from typing import Any

from graph import Json, PlannedError, Run, build_graph, digest, question
from langchain_core.messages import BaseMessage
from langgraph.channels import NamedBarrierValue, NamedBarrierValueAfterFinish
from langgraph.checkpoint.postgres import PostgresSaver
from langgraph.errors import EmptyInputError
from langgraph.types import Command, Interrupt, Send, StateSnapshot

from converge_ledger.langgraph import LedgerSaver


class Calls:
    """The savers' calls that store something."""

    def __init__(self) -> None:
        self._changed = threading.Condition()
        self._running = 0
        self.plan_kill(None)

    def plan_kill(self, kill: Json | None) -> None:
        self._kill, self._returned = kill, 0

    def kill_now(self) -> None:
        kill, self._kill = self._kill, None
        for pid in kill["pids"] if kill else ():
            os.kill(pid, signal.SIGKILL)

    def wait(self) -> None:
        with self._changed:
            self._changed.wait_for(lambda: self._running == 0)

    @contextmanager
    def track(self, *, is_put: bool) -> Iterator[None]:
        with self._changed:
            self._running += 1
        try:
            yield
        finally:
            with self._changed:
                self._running -= 1
                if is_put or self._returned:
                    self._returned += 1
                if self._kill and self._returned == self._kill["afterCalls"]:
                    self.kill_now()
                self._changed.notify_all()


class Order:
    """LangGraph stores a checkpoint and its writes from several threads, so timing would decide which comes first."""

    def __init__(self) -> None:
        self._is_written = threading.Event()
        self.plan(None)

    def plan(self, channel: str | None) -> None:
        self._channel = channel
        if channel is None:
            self._is_written.set()
        else:
            self._is_written.clear()

    def note_stored(self, writes: Any) -> None:
        if any(channel == self._channel for channel, _ in writes):
            self._is_written.set()

    def wait_for_write(self) -> None:
        if not self._is_written.wait(timeout=60):
            raise TimeoutError(f"no write to the channel {self._channel} was stored")


calls = Calls()
order = Order()
connections = ExitStack()


class TrackedLedgerSaver(LedgerSaver):
    def put(self, *arguments: Any) -> Any:
        order.wait_for_write()
        return super().put(*arguments)

    async def aput(self, *arguments: Any) -> Any:
        with calls.track(is_put=True):
            return await super().aput(*arguments)

    async def aput_writes(self, config: Any, writes: Any, task_id: str, task_path: str = "") -> None:
        with calls.track(is_put=False):
            await super().aput_writes(config, writes, task_id, task_path)
        order.note_stored(writes)


class TrackedPostgresSaver(PostgresSaver):
    def put(self, *arguments: Any) -> Any:
        with calls.track(is_put=True):
            return super().put(*arguments)

    def put_writes(self, config: Any, writes: Any, task_id: str, task_path: str = "") -> None:
        with calls.track(is_put=False):
            super().put_writes(config, writes, task_id, task_path)


@cache
def postgres_saver(url: str) -> PostgresSaver:
    saver = connections.enter_context(TrackedPostgresSaver.from_conn_string(url))
    saver.setup()
    return saver


@cache
def ledger_saver(url: str, prefix: str, _name: str, share_lists: bool) -> LedgerSaver:
    return TrackedLedgerSaver(url, prefix=prefix, **({} if share_lists else {"share_lists": False}))


def saver_of(plan: Json, prefix: str) -> Any:
    if plan["url"].startswith("postgres"):
        return postgres_saver(plan["url"])
    return ledger_saver(plan["url"], prefix, plan["name"], plan.get("shareLists", True))


def summary(value: Any) -> Any:
    match value:
        case BaseMessage():
            return f"{value.type} {value.id} {digest(value.content)}"
        case Send():
            return {"node": value.node, "args": summary(value.arg)}
        case Interrupt():
            return {"id": value.id, "value": value.value}
        case dict():
            return {key: summary(each) for key, each in sorted(value.items())}
        case tuple() if hasattr(value, "_asdict"):
            return summary(value._asdict())
        case list() | tuple():
            return [summary(each) for each in value]
        case set():
            return sorted(value)
        case str() if len(value) > 100:
            return digest(value)
    return value


def state_of(snapshot: StateSnapshot) -> Json:
    return {
        "id": snapshot.config["configurable"].get("checkpoint_id"),
        "step": (snapshot.metadata or {}).get("step"),
        "values": snapshot.values,
        "next": snapshot.next,
        "tasks": [
            {
                "name": task.name,
                "interrupts": task.interrupts,
                "state": state_of(task.state) if isinstance(task.state, StateSnapshot) else None,
            }
            for task in snapshot.tasks
        ],
    }


def checkpoint_of(stored: Any) -> Json:
    return {
        "namespace": stored.config["configurable"]["checkpoint_ns"],
        "step": stored.metadata["step"],
        "source": stored.metadata.get("source"),
        "values": stored.checkpoint["channel_values"],
        "writes": stored.pending_writes,
    }


def invoke(graph: Any, config: Json, operation: Json) -> Any:
    given: Any = None
    if "say" in operation:
        given = {"messages": [question(name) for name in operation["say"]]}
    elif operation.get("answer"):
        given = Command(resume=dict.fromkeys(operation["answer"], "yes"))
    can_await = isinstance(graph.checkpointer, LedgerSaver)
    calls.plan_kill(operation.get("kill"))
    order.plan(operation.get("putsAfterWriteTo"))
    try:
        if operation.get("isAsync") and can_await:
            return asyncio.run(graph.ainvoke(given, config, durability=operation["durability"]))["messages"]
        return graph.invoke(given, config, durability=operation["durability"])["messages"]
    except PlannedError:
        return "failed"
    except EmptyInputError:
        if "checkpointId" not in operation:
            raise
        # LangGraph cannot run again from every checkpoint, on any saver.
        return "no input"
    finally:
        calls.kill_now()
        order.plan(None)


def move(source: str, target: str, prefix: str) -> None:
    from converge_ledger.move import main

    output = io.StringIO()
    with redirect_stdout(output), redirect_stderr(output):
        code = main(["langgraph", source, target, "--prefix", prefix])
    if code != 0:
        raise RuntimeError(output.getvalue())


def perform(request: Json) -> Any:
    operation, thread = request["operation"], request["thread"]
    saver = saver_of(request["saver"], request["prefix"])
    # With another durability, LangGraph hands a checkpoint to the saver after later nodes have begun.
    edits_in_place = operation.get("durability") == "sync"
    graph = build_graph(request["graph"], Run(operation.get("fails", False), edits_in_place, calls.wait), saver)
    config = {"configurable": {"thread_id": thread}}
    if "checkpointId" in operation:
        config["configurable"] |= {"checkpoint_ns": "", "checkpoint_id": operation["checkpointId"]}
    match operation["kind"]:
        case "invoke":
            return invoke(graph, config, operation)
        case "state":
            return state_of(graph.get_state(config, subgraphs=True))
        case "history":
            return [state_of(each) for each in graph.get_state_history(config, limit=operation["limit"])]
        case "checkpoints":
            return [checkpoint_of(each) for each in saver.list(config)]
        case "update":
            messages = [*graph.get_state(config).values.get("messages", []), question(operation["say"])]
            graph.update_state(config, {"messages": messages}, operation["asNode"])
        case "prune":
            saver.prune([thread])
        case "delete":
            saver.delete_thread(thread)
        case "copy":
            saver.copy_thread(thread, operation["target"])
        case "move":
            move(request["saver"]["url"], operation["target"], request["prefix"])
    return None


def copy_joins_into_checkpoints() -> None:
    """LangGraph adds to a join's set while earlier checkpoints wait, so timing would decide what a saver stores."""
    NamedBarrierValue.checkpoint = lambda join: join.seen.copy()
    NamedBarrierValueAfterFinish.checkpoint = lambda join: (join.seen.copy(), join.finished)


copy_joins_into_checkpoints()
# The frameworks' lasting objects need no scans.
gc.freeze()
for line in sys.stdin:
    try:
        answer = {"result": summary(perform(json.loads(line)))}
    except Exception:
        answer = {"error": traceback.format_exc(limit=-5)}
    print(json.dumps(answer, default=repr), flush=True)
