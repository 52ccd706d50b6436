/**
 * The functions for evidence as the package exports them: the hasher is optional, and a payload has any form that `append` takes.
 *
 * @module
 */

import type { Hasher } from "../core/hasher.ts";
import { loadPortableHasher } from "../hash/portable.ts";
import type { EntryReference } from "./causes.ts";
import * as chain from "./chain.ts";
import { type Payload, payloadOf } from "./entry.ts";
import * as evidence from "./evidence.ts";
import type { LedgerClient } from "./ledger-client.ts";
import * as makeChain from "./make-chain.ts";
import type { MadeEvidence } from "./make-evidence.ts";
import * as single from "./prove-entry.ts";
import { callback, checkOptions, flag, object, type OptionRules, signal } from "./options.ts";
import type { ProveOptions } from "./when-cosigned.ts";

type WithOptionalHasher<Options> = Omit<Options, "hasher"> & { readonly hasher?: Hasher | undefined };

type WithAnyPayload<Options> = Omit<Options, "payload"> & {
  /** The claimed payload of the entry. A JSON value is compared as `append` writes it. */
  readonly payload?: Payload | undefined;
};

const proveRules: OptionRules<ProveOptions> = {
  hasher: object,
  unwitnessed: flag,
  cosignContext: flag,
  onWait: callback,
  signal,
};
const proveChainRules: OptionRules<makeChain.ProveChainOptions> = { ...proveRules, depth: true, limit: true };
const verifyRules: OptionRules<evidence.VerifyEvidenceOptions> = {
  keys: true,
  policy: true,
  acceptGeneration: true,
  requireCosignedContext: flag,
  payload: true,
  hasher: object,
};
const verifyChainRules: OptionRules<chain.VerifyChainOptions> = { ...verifyRules, acceptIncomplete: flag };

let sharedHasher: Promise<Hasher> | undefined;

/**
 * Returns the evidence of an entry, as `converge-ledger prove` writes it. On a server with witnesses it waits until they have cosigned
 * the entry. Rejects with VerificationError if `entry` has another hash than the stored entry.
 */
export async function proveEntry(
  client: Pick<LedgerClient, "integrity">,
  entry: EntryReference,
  options: WithOptionalHasher<ProveOptions> = {},
): Promise<MadeEvidence> {
  checkOptions("proveEntry", options, proveRules);
  return await single.proveEntry(client, entry, { ...options, hasher: await hasherOf(options) });
}

/** Returns evidence of an entry and all its causes. A cause that cannot be proven is listed in `chain.unproven`. */
export async function proveChain(
  client: Pick<LedgerClient, "why" | "get" | "integrity">,
  entry: EntryReference,
  options: WithOptionalHasher<makeChain.ProveChainOptions> = {},
): Promise<makeChain.MadeChain> {
  checkOptions("proveChain", options, proveChainRules);
  return await makeChain.proveChain(client, entry, { ...options, hasher: await hasherOf(options) });
}

/** Returns the facts that evidence proves, without a server. Rejects with LedgerError if the evidence is not valid. */
export async function verifyEvidence(
  text: string,
  options: WithAnyPayload<WithOptionalHasher<evidence.VerifyEvidenceOptions>> = {},
): Promise<evidence.ProvenEvidence> {
  checkOptions("verifyEvidence", options, verifyRules);
  const { payload, ...rules } = options;
  return await evidence.verifyEvidence(text, {
    ...rules,
    ...inBytes(payload),
    hasher: await hasherOf(options),
  });
}

/** Like {@link verifyEvidence}, for evidence of a chain. `payload` is compared with that of the chain's subject. */
export async function verifyChain(
  text: string,
  options: WithAnyPayload<WithOptionalHasher<chain.VerifyChainOptions>> = {},
): Promise<chain.ProvenChain> {
  checkOptions("verifyChain", options, verifyChainRules);
  const { payload, ...rules } = options;
  return await chain.verifyChain(text, { ...rules, ...inBytes(payload), hasher: await hasherOf(options) });
}

async function hasherOf({ hasher }: { readonly hasher?: Hasher | undefined }): Promise<Hasher> {
  return hasher ?? (await (sharedHasher ??= loadPortableHasher()));
}

function inBytes(payload: Payload | undefined): { readonly payload?: Uint8Array } {
  return payload === undefined ? {} : { payload: payloadOf(payload).payload };
}
