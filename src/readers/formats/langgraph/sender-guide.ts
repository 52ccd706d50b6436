import type { SenderGuide } from "../sender-guide.ts";

export const langGraphGuide: SenderGuide = {
  remedies: {
    user: "put user_id into the run's context, config or state, and use an adapter newer than 0.4.0 (see docs/guide/langgraph.md)",
    tokens:
      "keep the model's own message, with its usage_metadata, in the state; if ChatOpenAI streams, set stream_usage=True",
    model:
      'set response_metadata.model_name of each answer, which LangChain for JavaScript leaves out with streamMode "messages" (see docs/reference/langgraph.md#answers-without-a-model)',
  },
};
