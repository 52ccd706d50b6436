import type { SenderGuide } from "../sender-guide.ts";
import { isTreeEntry } from "./chat-tree.ts";

export const aiSdkGuide: SenderGuide = {
  showsUserFolder: isTreeEntry,
  remedies: {
    user: "give userId in the options of record (see docs/guide/adapters.md)",
    tokens:
      "return the totalUsage of the finish part from the messageMetadata of the stream (see docs/guide/adapters.md)",
    model: "return modelId beside totalUsage from the messageMetadata of the stream",
  },
};
