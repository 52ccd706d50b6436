import type { SenderGuide } from "../sender-guide.ts";

export const openAiAgentsGuide: SenderGuide = {
  remedies: {
    user: "give LedgerSession the option user_id, or userId in JavaScript (see docs/guide/adapters.md)",
    tokens: "the SDK's sessions store no usage; send traces too (see docs/guide/opentelemetry.md)",
  },
};
