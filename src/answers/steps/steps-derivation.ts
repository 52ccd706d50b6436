import { type Derivation, derivation } from "../../readers/derivation.ts";
import { ownerFinder } from "../../readers/members.ts";
import { noRelatives } from "../../readers/rows/row.ts";
import { conversationSteps, keptText } from "../../readers/rows/step-rows.ts";
import type { Half } from "../../readers/rows/step-values.ts";

export const rowBytes = 1024;

/** The steps of a conversation, without its relatives. */
export const stepsDerivation: Derivation<Half> = derivation({
  name: "steps",
  isLean: true,
  async derive(conversation, { reads }, port) {
    const ownerOf = ownerFinder(() => port.outlines(reads));
    const { rows: steps, notices } = await conversationSteps(conversation, { ownerOf }, port.options.pause);
    const { id, source, users } = conversation;
    return [
      { id, source, users: users.map(keptText), steps, notices, ...noRelatives },
      steps.length * rowBytes,
    ];
  },
});
