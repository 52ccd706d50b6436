"""An agent that answers questions from what it finds in the ledger, over gRPC. README.md says how to start it.

Everything that it knows is in the ledger, so it can be stopped at any time, and continues where it was.
"""

import os
import sys
import time

import grpc
from converge.context.v1 import context_pb2 as messages
from converge.context.v1.context_pb2_grpc import ContextServiceStub

CONTEXT = "demo"
address = sys.argv[1] if len(sys.argv) > 1 else "127.0.0.1:50051"
channel = grpc.insecure_channel(
    address,
    [
        # An entry has up to 4 MiB, which is more than grpcio takes with its other fields.
        ("grpc.max_receive_message_length", -1),
        # While the server is away, look for it every second.
        ("grpc.max_reconnect_backoff_ms", 1000),
    ],
)
ledger = ContextServiceStub(channel)
token = os.environ.get("CONVERGE_LEDGER_TOKEN")
AUTH = [("authorization", f"Bearer {token}")] if token else []

# What calls answer while the server restarts.
RESTARTING = (grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.DEADLINE_EXCEEDED)


def call(method, request):
    """Calls the ledger; repeats the call for a minute while the server restarts."""
    give_up = time.monotonic() + 60
    while True:
        try:
            return method(request, metadata=AUTH, timeout=10, wait_for_ready=True)
        except grpc.RpcError as error:
            if error.code() not in RESTARTING or time.monotonic() > give_up:
                raise
            time.sleep(0.5)


def facts():
    """Yields all facts, however many there are: a page of about 1 MiB at a time."""
    page = messages.GetResponse(more=True)
    while page.more:
        request = messages.GetRequest(
            context_id=CONTEXT, key="facts", max_bytes=1 << 20, resume_token=page.resume_token
        )
        page = call(ledger.Get, request)
        for entry in page.entries:
            yield entry.payload.decode(errors="replace")


def questions(after):
    """Yields the questions after a sequence, then new ones as they come, also across restarts of the server."""
    while True:
        try:
            request = messages.WatchRequest(context_id=CONTEXT, key="questions", from_sequence=after)
            for event in ledger.Watch(request, metadata=AUTH, wait_for_ready=True):
                after = event.entry.sequence
                yield event.entry
        except grpc.RpcError as error:
            if error.code() not in RESTARTING:
                raise
        time.sleep(0.5)


def think(question):
    """Returns the fact that has the most words of the question. Your agent would ask a model here."""
    words = set(question.lower().strip("?").split())
    return max(facts(), key=lambda fact: len(words & set(fact.lower().split())), default="I know nothing yet")


# Where was I? The newest answer says which question it belongs to.
request = messages.GetRequest(context_id=CONTEXT, key="answers", newest_first=True, limit=1)
newest = call(ledger.Get, request).entries
answered = int(newest[0].metadata["question"]) if newest else 0
print(f"waiting for questions after entry {answered}", flush=True)

for question in questions(after=answered):
    text = question.payload.decode(errors="replace")
    answer = think(text)
    request = messages.AppendRequest(
        context_id=CONTEXT,
        key="answers",
        payload=answer.encode(),
        metadata={"question": str(question.sequence)},
        # However often this is sent, the ledger stores one answer to each question.
        idempotency_key=f"answer-{question.sequence}",
    )
    call(ledger.Append, request)
    print(f"{text} {answer}", flush=True)
