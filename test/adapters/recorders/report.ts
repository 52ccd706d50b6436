import type { Report } from "../../console/recording.ts";

export const url = process.env["CONVERGE_LEDGER_URL"] ?? "";

/** Gives a recording to scripts/recorders/run-recorders.ts. */
export function report(name: string, context: string, reported: readonly string[]): void {
  console.log(JSON.stringify({ name, context, reported } satisfies Report));
}

export function water({ plant }: { readonly plant: string }): string {
  if (plant === "cactus") throw new Error("too wet");
  return `watered the ${plant}`;
}

export const plants = ["fern", "cactus"];
export const plantSchema = {
  type: "object" as const,
  properties: { plant: { type: "string" as const } },
  required: ["plant" as const],
  additionalProperties: false as const,
};
