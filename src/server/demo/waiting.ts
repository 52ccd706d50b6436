/**
 * A thread that waits for a person's approval of a refund.
 *
 * @module
 */

import type { Step } from "./agents.ts";
import { playScript } from "./conversation.ts";
import { interruptedSteps } from "./layouts/langgraph.ts";
import type { SeededRandom } from "./random.ts";
import { getOrder, type Order } from "./work/order.ts";
import { tool } from "./work/script.ts";

export function waitingRefund(order: Order, startMs: number, random: SeededRandom): Step[] {
  const { id, product, total, customer } = order;
  const refund = tool("refund_order", { order: id, amount: total, currency: "EUR" }, {});
  const turn = {
    question: `The ${product} from order ${id} arrived broken. I would like my money back.`,
    rounds: [[getOrder(order, "delivered")], [refund]],
    answer: "",
  };
  const conversation = playScript({ agent: "support", user: customer, turns: [turn] }, startMs, random);
  return interruptedSteps(conversation, refund, random);
}
