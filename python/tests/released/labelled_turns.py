"""The labels that adapters store beside a framework's own data."""

from converge_ledger.langgraph import LedgerSaver
from converge_ledger.openai_agents import LedgerSession
from released.scenario import AWKWARD_NAME, Scenario
from saver import graphs
from saver.graphs import on, said


class LabelledTurns(Scenario):
    since = "0.6.0"

    async def write(self) -> None:
        await self._add_turns("1.4")

    async def read(self) -> object:
        return [
            list(message.labels)
            for prefix in ("langgraph/", "openai/")
            for message in (await self.ledger.conversation(f"{prefix}{self.writer}-labelled")).messages
            if message.role == "user"
        ]

    async def resume(self) -> None:
        await self._add_turns("1.5")

    async def _add_turns(self, release: str) -> None:
        """Adds a turn to a thread and to a session."""
        name, tags = f"{self.writer}-labelled", ["beta", AWKWARD_NAME]
        await graphs.agent(LedgerSaver(self.ledger)).ainvoke(
            said("Oslo"), {**on(name), "tags": tags, "metadata": {"release": release, "plan": "pro"}}
        )
        session = LedgerSession(name, self.ledger, labels={"release": release, "tags": tags, "plan": "pro"})
        await session.add_items([{"role": "user", "content": "Oslo"}])
