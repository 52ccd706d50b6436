import type { SenderGuide } from "../sender-guide.ts";

export const openAiAgentsGuide: SenderGuide = {
  remedies: {
    user: "the SDK's sessions store no user; send traces too, and name the user there (see docs/opentelemetry.md)",
    tokens: "the SDK's sessions store no usage; send traces too (see docs/opentelemetry.md)",
  },
};
