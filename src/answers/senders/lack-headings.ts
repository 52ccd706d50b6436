/** The only kind whose count is of traces, and so no share of the sender's conversations. */
export const unrelatedKind = "unrelated";

/** By the kind of a lack. Any other kind is its own heading. */
export const lackHeadings: Readonly<Record<string, string>> = {
  text: "no text",
  user: "no user",
  "conversation-id": "no conversation id",
  tokens: "no tokens",
  cache: "no cached tokens",
  model: "no model",
  format: "no known format",
  messages: "no messages",
  access: "no access",
  missing: "incomplete",
  shared: "shared id",
  [unrelatedKind]: "unrelated spans",
};
