"""Lists and reads the conversations that real frameworks have recorded."""

import asyncio
import json
from compression import zstd
from pathlib import Path

import pytest

from converge_ledger import Ledger, LedgerError, NewEntry, Transcript

RECORDINGS = Path(__file__).parents[3] / "test/recordings"


@pytest.fixture
def filled(ledger: Ledger, prefix: str) -> Ledger:
    for name in "langgraph-python", "adk":
        [file] = RECORDINGS.glob(f"*/history.{name}.jsonl.zst")
        _, *lines = map(json.loads, zstd.decompress(file.read_bytes()).splitlines())
        ledger.append_batch(prefix + name, [NewEntry(line["key"], line["text"], line["metadata"]) for line in lines])
    return ledger


def test_steps_of_a_period(ledger: Ledger, prefix: str) -> None:
    for timestamp in "2025-03-31T23:00:00Z", "2025-05-02T10:00:00Z":
        ledger.append(prefix + "chat", "message", {"role": "user", "content": "gazebo", "timestamp": timestamp})
    assert [hit.entry.sequence for hit in ledger.search("gazebo", prefix=prefix, during="2025-03")] == [1]
    assert [each.sequence for each in ledger.scan(prefix=prefix, during="2025-04..", time_field="step.time")] == [2]
    [day] = ledger.count(prefix=prefix, during="2025-04", time_zone="+09:00", group_by=["day", "step.kind"]).groups
    assert (day.group["day"], day.count) == ("2025-04-01", 1)
    with pytest.raises(ValueError, match="own times"):
        ledger.count(during="1w")
    with pytest.raises(ValueError, match="only one period"):
        ledger.search(during="1w", since="1d")
    with pytest.raises(ValueError, match="no time zone"):
        ledger.search(during="1w", time_zone="Mars")


def test_list(filled: Ledger, prefix: str) -> None:
    def sources(**filters: object) -> list[str]:
        return [each.source for each in filled.conversations(prefix, **filters)]

    assert sources() == sources(limit=None, since="1h") == ["adk", "langgraph"]
    assert sources(limit=1) == sources(user="user") == ["adk"]
    assert sources(source="langgraph", failed=True, by_id=True) == ["langgraph"]
    assert sources(until="1h") == sources(during="2001-03", time_zone="Asia/Tokyo") == sources(waiting=True) == []
    tokens = [each.input_tokens + each.output_tokens for each in filled.conversations(prefix, sort="tokens")]
    assert tokens == sorted(tokens, reverse=True)
    assert sources(during="2001-03..") == ["adk", "langgraph"]
    assert all(each.last_answer and each.ended for each in filled.conversations(prefix))
    with pytest.raises(ValueError, match="user is empty"):
        sources(user="")


def test_words_cost_and_counts(ledger: Ledger, prefix: str) -> None:
    for name, tokens in ("dear", 9000), ("cheap", 10):
        answer = {"role": "assistant", "content": f"A {name} gazebo", "model": "gpt-4o"}
        ledger.append(prefix + name, "message", {**answer, "usage": {"input_tokens": tokens, "output_tokens": 1}})
    dear, cheap = ledger.conversations(prefix, text="gazebo", model="gpt-4o", sort="cost")
    assert (dear.match.role, dear.match.excerpt) == ("assistant", "A dear gazebo")
    assert dear.spend.total > cheap.spend.total
    counts = ledger.count_conversations(prefix, text="cheap gazebo")
    assert (counts.all.count, counts.all.at_least, counts.failed.count) == (1, False, 0)


def test_senders(ledger: Ledger, prefix: str) -> None:
    ledger.append(prefix + "chats/1", "message", '{"role":"user","content":"Is it raining?"}')
    found = ledger.senders(prefix, since="1h")
    [sender] = found.senders
    assert (sender.source, sender.prefix, sender.conversations, found.sampled) == ("plain", prefix + "chats/", 1, False)
    assert [(lack.kind, lack.count, lack.example) for lack in sender.lacks] == [("user", 1, prefix + "chats/1")]


def test_a_hit_has_its_steps(filled: Ledger, prefix: str) -> None:
    [hit] = filled.search(context=prefix + "adk", where={"step.status": "error", "step.kind": "tool"})
    assert [step["step.tool"] for step in hit.steps] == ["water"]


def test_read(filled: Ledger, prefix: str) -> None:
    chat = filled.conversation(prefix + "langgraph-python")
    assert (chat.first_question, chat.members[0].context) == ("Water the plants", chat.id)
    assert chat.input_tokens == sum(message.input_tokens for message in chat.messages) > 0
    assert chat.updated is not None
    calls = [part for message in chat.messages for part in message.parts if part.kind == "call"]
    assert [(call.name, call.failed) for call in calls[:2]] == [("water", False), ("water", True)]
    assert calls[0].result is not None
    assert calls[0].result.text == "watered the fern"

    async def read_newest() -> list[Transcript]:
        listed = filled.aio.conversations(prefix, source="langgraph")
        return [await filled.aio.conversation(each.id) async for each in listed]

    assert asyncio.run(read_newest()) == [chat]
    with pytest.raises(LedgerError) as refusal:
        filled.conversation(prefix + "nowhere")
    assert refusal.value.code == "NOT_FOUND"


def test_feedback(ledger: Ledger, prefix: str) -> None:
    chat = prefix + "rated"
    for role in "user", "assistant":
        ledger.append(chat, "message", {"role": role, "content": "Good morning."})
    score = ledger.add_feedback(chat, name="tone", score=0, message=ledger.conversation(chat).messages[0])
    thumb = ledger.add_feedback(chat, thumb="down")
    assert (score.score, thumb.score, thumb.thumb) == (0, None, "down")
    assert ledger.feedback(chat) == [score, thumb]
    assert [message.feedback for message in ledger.conversation(chat).messages] == [[score], [thumb]]
    [erasure] = ledger.erase_value(chat, 1)
    assert erasure.attachments == [("feedback", chat + "/@feedback", range(1, 2), "")]
    assert ledger.feedback(chat) == [thumb]


def test_message_ids_and_titles(ledger: Ledger, prefix: str) -> None:
    chat = prefix + "named"
    for message_id, role in ("q1", "user"), ("a1", "assistant"), ("q2", "user"), ("a2", "assistant"):
        ledger.append(chat, "message", {"id": message_id, "role": role, "content": f"Text of {message_id}."})
    thumb = ledger.add_feedback(chat, thumb="up", message_id="a1")
    assert (thumb.message_id, thumb.message and thumb.message.sequence) == ("a1", 2)
    assert [message.message_id for message in ledger.conversation(chat).messages] == ["q1", "a1", "q2", "a2"]
    with pytest.raises(LedgerError, match='no message for "a3"'):
        ledger.add_feedback(chat, thumb="up", message_id="a3")
    assert ledger.set_title(chat, " Morning\nround ") == ledger.conversation(chat).title == "Morning round"
    assert ledger.set_title(chat, "") == ledger.conversation(chat).title == ""


def test_input_of_an_answer(ledger: Ledger, prefix: str) -> None:
    for instructions, question in ("Be brief.", "Is it ripe?"), ("Be rude.", "When will it be?"):
        messages = [{"role": "system", "content": instructions}, {"role": "user", "content": question}]
        answer = {"message": {"role": "assistant", "content": f"No idea. {instructions}"}}
        ledger.append(prefix + "chat", "call", {"model": "m", "seed": 7, "messages": messages, "choices": [answer]})
    question_message, answer_message = ledger.conversation(prefix + "chat").messages[-2:]
    given = ledger.input(answer_message)
    assert given == ledger.input(prefix + "chat")
    assert (given.instructions, given.missing, given.parameters[0].value) == ("Be rude.", None, "7")
    assert given.changes is not None
    assert [line.kind for line in given.changes.instructions] == ["removed", "added"]
    assert given.history is not None
    assert [each.role for each in given.history.unsent] == ["user", "assistant"]
    with pytest.raises(LedgerError, match="no answer"):
        ledger.input(question_message)
