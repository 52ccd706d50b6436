import type { SenderGuide } from "../sender-guide.ts";

export const adkGuide: SenderGuide = {
  remedies: {
    tokens:
      "use a model whose responses have usage_metadata, and keep it in callbacks that replace a response",
  },
  ownPart: /(?<=\/)(?:sessions\/[^/]+\/[^/]+|users\/[^/]+\/(?:state|memory)|state)$/,
};
