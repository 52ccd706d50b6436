import type { MessageInitShape } from "@bufbuild/protobuf";
import type { HandlerContext } from "@connectrpc/connect";
import type { LinkState } from "../causes/walk-port.ts";
import type { Walker } from "../causes/walker.ts";
import {
  LinkState as LinkStateMessage,
  type WalkCausesRequest,
  type WalkCausesResponseSchema,
} from "../gen/converge/ledger/v1/causes_pb.ts";
import type { ByteBudget } from "./byte-budget.ts";
import { passOf } from "./guard.ts";

export interface WalkParts {
  readonly walker: Walker;
  readonly answers: ByteBudget;
}

const stateMessages: Readonly<Record<LinkState, LinkStateMessage>> = {
  stored: LinkStateMessage.STORED,
  erased: LinkStateMessage.ERASED,
  forbidden: LinkStateMessage.FORBIDDEN,
  missing: LinkStateMessage.MISSING,
  differs: LinkStateMessage.DIFFERS,
  unavailable: LinkStateMessage.UNAVAILABLE,
};

/** Answers LedgerService/WalkCauses. Rejects with LedgerError. */
export async function walkCauses(
  { walker, answers }: WalkParts,
  { contextId, sequence, effects, inferred, depth, limit }: WalkCausesRequest,
  context: HandlerContext,
): Promise<MessageInitShape<typeof WalkCausesResponseSchema>> {
  const pass = passOf(context);
  using account = answers.of(pass.caller).open();
  const hold = (bytes: number): void => account.add(bytes);
  const request = { contextId, sequence: Number(sequence), effects, inferred, depth, limit, hold };
  const result = await walker.walk(pass, request, context.signal);
  return {
    ...result,
    entries: result.entries.map(({ summary, ...entry }) => ({
      ...entry,
      ...summary,
      sequence: BigInt(entry.sequence),
      state: stateMessages[entry.state],
      links: [...entry.links],
      inferred: [...entry.inferred],
    })),
    inferred,
    gaps: [...result.gaps],
  };
}
