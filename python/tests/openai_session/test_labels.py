import pytest
from agents import Agent, Runner
from agents.testing import ScriptedModel, assistant_message

from converge_ledger.openai_agents import LedgerSession


async def test_a_session_labels_the_turns_that_it_stores(ledger, prefix):
    for release in "1.4", "1.5":
        labels = {"release": release, "environment": None, "tags": ["beta"], "trial": False}
        session = LedgerSession("s", ledger, prefix=prefix, labels=labels)
        agent = Agent(name="gardener", model=ScriptedModel([[assistant_message(f"No, in {release}")]]))
        await Runner.run(agent, "Is it dry?", session=session)

    assert [message.labels for message in ledger.conversation(session.context).messages] == [
        [f"release={release}", "tag=beta", "trial=false"] for release in ("1.4", "1.4", "1.5", "1.5")
    ]


@pytest.mark.parametrize(
    ("labels", "text"),
    [
        ("release=1", "labels is no mapping"),
        ({"a=b": 1}, "labels has the unusable name 'a=b'"),
        ({"n" * 65: 1}, "1 to 64 characters"),
        ({"note": "x" * 129}, "at most 128 characters"),
        ({"cart": {"a": 1}}, "the label cart has an unusable value"),
        ({"tags": list(range(33))}, "labels has 33 values: give at most 32"),
    ],
)
def test_unusable_labels_are_refused(ledger, labels, text):
    with pytest.raises(TypeError, match=text):
        LedgerSession("s", ledger, labels=labels)
