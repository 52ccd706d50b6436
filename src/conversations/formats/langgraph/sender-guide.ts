import type { SenderGuide } from "../sender-guide.ts";

export const langGraphGuide: SenderGuide = {
  remedies: {
    user: "add user_id to the graph's state and input; in Python, user_id in the config is enough (see docs/langgraph.md)",
    tokens:
      "keep the model's own message, with its usage_metadata, in the state; if ChatOpenAI streams, set stream_usage=True",
  },
};
