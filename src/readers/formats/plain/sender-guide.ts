import type { Lack, SenderGuide } from "../sender-guide.ts";

export const plainGuide: SenderGuide = {
  remedies: {
    user: "give a message the field user_id, userId or user, which may also be in its metadata",
    tokens: 'give each answer the field usage, such as {"input_tokens":12,"output_tokens":5}',
    model: "give each answer the field model",
  },
};

export const noKnownFormat: Lack = {
  kind: "format",
  cause: "the first entries of these contexts are no messages of a known format",
  remedy:
    'if they are chats, store JSON such as {"role":"user","content":"Hello"}, or use an adapter (see docs/guide/adapters.md)',
};
