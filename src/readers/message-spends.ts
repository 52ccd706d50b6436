import type { Spend } from "../gen/converge/ledger/v1/prices_pb.ts";
import { isCall, type PricedStep, type Pricer } from "./prices/pricer.ts";
import { spendOf } from "./prices/spend-sum.ts";
import type { Message } from "./message.ts";
import type { Step } from "./steps.ts";

/** Returns undefined for a message that is no call, and for a call that is paid for by a later message's total. */
export type MessageSpends = (message: Message) => Spend | undefined;

/** Of an answer in several messages, the one with the tokens has the spend. */
export function messageSpends(steps: readonly Step[], pricer: Pricer): MessageSpends {
  const calls = new Map<Message, PricedStep>();
  for (const step of steps) {
    const priced = pricedStepOf(step);
    if (isCall(priced) && step.isCostInTotal !== true)
      calls.set(step.continuation?.find(({ tokens }) => tokens !== undefined) ?? step.message, priced);
  }
  return (message) => {
    const call = calls.get(message);
    return call && spendOf(pricer, [call]);
  };
}

export function pricedStepOf({
  kind,
  model,
  tokens,
  cost,
  isCostInTotal,
  isStopped,
  message,
}: Step): PricedStep {
  return {
    kind,
    model,
    tokens,
    cost,
    isCostInTotal,
    isStopped,
    timeMs: Number((message.timeNs ?? 0n) / 1_000_000n),
  };
}
