// The parts of the application that are the same with every library: its tools, its loop of turns and its log.

import { z } from "zod";
import scenario from "./scenario.json" with { type: "json" };

export const findOrder = {
  description: "Finds an order.",
  inputSchema: z.object({ order: z.number() }),
  execute: ({ order }) => Promise.resolve(scenario.orders[order]),
};

export const refundOrder = {
  description: "Refunds an order.",
  inputSchema: z.object({ order: z.number() }),
  async execute() {
    await log("failed tool", "refund_order");
    throw new Error("the gateway is down");
  },
};

export const searchPolicy = {
  description: "Searches the policy.",
  inputSchema: z.object({ query: z.string() }),
  execute: () => Promise.resolve(scenario.policies.join("\n")),
};

/** Asks each question, and goes on after a crash as a web server does. */
export async function converse(turn) {
  for (const question of scenario.questions) {
    await log("question", question);
    try {
      await log("answer", await turn(question));
    } catch (error) {
      console.error(`The turn has crashed: ${error.message}`);
      await log("crash", error.message);
    }
  }
}

async function log(kind, text) {
  await fetch(process.env.RUN_LOG_URL, { method: "POST", body: JSON.stringify({ kind, text }) });
}
