import type { SenderGuide } from "../sender-guide.ts";

export const pydanticAiGuide: SenderGuide = {
  remedies: {
    user: "put user_id into the metadata of the conversation or run (see docs/guide/pydantic-ai.md)",
    tokens: "store the run's own messages, of a model that reports its usage",
  },
  ownPart: /(?<=^|\/)(?:(?:conversations|histories|runs|parents|scopes)\/[^/]+|index)$/,
};
