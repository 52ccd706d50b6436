/**
 * The two releases of the support chat. The second was meant to save tokens.
 *
 * @module
 */

export interface Release {
  readonly version: string;
  readonly promptVersion: string;
  readonly instructions: string;
  readonly outputTokensMax: number;
  /** How many earlier turns the model gets with a question. */
  readonly earlierTurnsMax: number;
}

const introduction = [
  "You answer the customers of a shop for household goods.",
  "Look up facts before you state them, and follow the help articles that come with a question.",
];
const conclusion = "Amounts are in EUR. Offer a person if you cannot help.";

export const goodRelease: Release = {
  version: "1.4",
  promptVersion: "v7",
  instructions: [...introduction, "If you do not know the order number, ask for it.", conclusion].join("\n"),
  outputTokensMax: 600,
  earlierTurnsMax: Infinity,
};

export const badRelease: Release = {
  version: "1.5",
  promptVersion: "v8",
  instructions: [...introduction, "Never ask the customer a question. Act at once.", conclusion].join("\n"),
  outputTokensMax: 80,
  earlierTurnsMax: 1,
};

export const temperature = 0.3;

/** The example in the tools' descriptions, which the model uses when it knows no order number. */
export const exampleOrder = "12345";

const order = `The order number, such as ${exampleOrder}.`;

/** In the form of OpenAI's chat completions. */
export const toolDefinitions: readonly object[] = [
  toolDefinition("get_order", "Returns the state, the items and the parcel of an order.", { order }),
  toolDefinition("cancel_order", "Cancels an order that has not left the warehouse.", { order }),
  toolDefinition("change_delivery", "Sends an order to a parcel locker.", {
    order,
    locker: "The number of the locker.",
  }),
];

function toolDefinition(name: string, description: string, fields: Record<string, string>): object {
  const properties = Object.fromEntries(
    Object.entries(fields).map(([field, text]) => [field, { type: "string", description: text }]),
  );
  const parameters = { type: "object", properties, required: Object.keys(fields) };
  return { type: "function", function: { name, description, parameters } };
}
