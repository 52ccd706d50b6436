import type { Caller } from "../access/caller.ts";
import type { Writes } from "../access/guarded-ledger.ts";
import { causesBytes } from "../../core/check-causes.ts";
import { mayBeKnown } from "../../core/entry-id.ts";
import { authorMetadataName, causesMetadataName, entryBytes } from "../../core/entry.ts";
import { utf8Length } from "../../core/utf8.ts";
import type { AppendInput } from "../../core/validate.ts";
import { saltBytes } from "../ledger/plan-entries.ts";
import type { AppendTerms } from "../ledger/ledger-api.ts";
import type { Appending, Quotas } from "./quotas.ts";

/** Returns the writes of one caller. Those that fall under no limit go straight to the ledger. */
export function limitedWrites(quotas: Quotas, caller: Caller, ledger: Writes): Writes {
  return {
    append(contextId, input, terms) {
      const accounts = quotas.accounts.of(caller, contextId);
      if (accounts.length === 0) return ledger.append(contextId, input, terms);
      return quotas.append({ caller, accounts }, sized(contextId, [input], terms), () =>
        ledger.append(contextId, input, terms),
      );
    },
    appendBatch(contextId, inputs, terms) {
      const accounts = quotas.accounts.of(caller, contextId);
      if (accounts.length === 0) return ledger.appendBatch(contextId, inputs, terms);
      return quotas.append({ caller, accounts }, sized(contextId, inputs, terms), () =>
        ledger.appendBatch(contextId, inputs, terms),
      );
    },
    load(input, chunks) {
      const accounts = quotas.accounts.of(caller, input.contextId);
      return accounts.length === 0
        ? ledger.load(input, chunks)
        : quotas.load({ caller, accounts }, input, chunks);
    },
  };
}

function sized(contextId: string, inputs: readonly AppendInput[], { author, salt }: AppendTerms): Appending {
  const authorBytes = author === undefined ? 0 : authorMetadataName.length + utf8Length(author);
  const sizes = inputs.map(
    ({ key, payload, metadata, idempotencyKey, causes }) =>
      entryBytes({ key, payload, metadata: [...metadata].filter(([name]) => name !== causesMetadataName) }) +
      authorBytes +
      causesBytes(causes) +
      (salt && mayBeKnown(idempotencyKey) ? saltBytes : 0),
  );
  return { contextId, inputs, sizes };
}
