import type { SenderGuide } from "../sender-guide.ts";

export const aiSdkGuide: SenderGuide = {
  remedies: {
    user: "return userId from the messageMetadata of the stream (see docs/adapters.md)",
    tokens:
      "return the totalUsage of the finish part from the messageMetadata of the stream (see docs/adapters.md)",
  },
};
