/**
 * The attributes in which instrumentations name the conversation of a span or log record.
 *
 * @module
 */

type Attributes = Readonly<Record<string, unknown>>;

export const genAiConversationAttribute = "gen_ai.conversation.id";

/** OpenLLMetry and the AI SDK pass on properties whose names the application chooses. */
export const propertyPrefixes = [
  "traceloop.association.properties.",
  "ai.telemetry.metadata.",
  "ai.settings.context.",
];
const propertyNames = ["conversation", "session", "thread", "chat"].flatMap((name) => [
  `${name}_id`,
  `${name}Id`,
]);

const otherAttributes: readonly string[] = [
  "session.id",
  ...propertyPrefixes.flatMap((prefix) => propertyNames.map((name) => prefix + name)),
];

/** `gen_ai.conversation.id` comes first, and of each attribute that of the record before that of its resource. */
export function conversationOf(
  record: Attributes | undefined,
  resource: Attributes | undefined,
): string | undefined {
  for (const names of [[genAiConversationAttribute], otherAttributes])
    for (const attributes of [record, resource])
      for (const name of names) {
        const value = attributes?.[name];
        if (typeof value === "number" || (typeof value === "string" && value !== "")) return String(value);
      }
  return undefined;
}
