import { deltaChannelHistoryTests, validate } from "@langchain/langgraph-checkpoint-validation";
import { MemorySaver } from "@langchain/langgraph-checkpoint";
import { LedgerSaver } from "../../../src/adapters/langgraph/index.ts";

const initializer = {
  checkpointerName: "LedgerSaver",
  createCheckpointer: () =>
    new LedgerSaver({
      url: process.env["LEDGER_URL"] ?? "",
      prefix: `${crypto.randomUUID()}/`,
      // The suite has a copy of LangGraph of its own, and a serializer knows only the classes of its copy.
      serde: new MemorySaver().serde,
    }),
};

validate(initializer);
deltaChannelHistoryTests(initializer);
