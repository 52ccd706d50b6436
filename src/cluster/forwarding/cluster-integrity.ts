import { create, fromBinary, type MessageInitShape, type MessageShape, toBinary } from "@bufbuild/protobuf";
import { type AskedCall, type ForwardedCall, type Given, mapped, plain, type Plain } from "./call-codecs.ts";
import type { ClusterCopies } from "./cluster-copies.ts";
import type { CallTerms } from "./cluster-parts.ts";
import type { ClusterReads } from "./cluster-reads.ts";
import type { ProfileName } from "../../core/hasher.ts";
import { checkContextId } from "../../core/validate.ts";
import type { Holder } from "../../core/shared-pool.ts";
import type { InclusionProof } from "../../gen/converge/context/v1/context_pb.ts";
import { IntegrityService, TreeProfile } from "../../gen/converge/ledger/v1/integrity_pb.ts";
import {
  ProveAnswerSchema,
  ProveRequestSchema,
  TileAnswerSchema,
  type TileRequest,
  TileRequestSchema,
} from "../../gen/converge/peer/v1/forward_pb.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";
import type {
  Consistency,
  ContextEvidence,
  Cosigned,
  CosignedEvidence,
  Evidence,
  ExtractSeal,
  Inclusion,
  Integrity,
  LogKeys,
  LogName,
  SignedCheckpoint,
  Tile,
  TreeHead,
  VerifyStep,
} from "../../record/proofs/integrity.ts";
import { createIntegrityService } from "../../api/rpc/integrity-service.ts";
import { inclusionMessage } from "../../api/rpc/messages.ts";

/**
 * What can be proven, by a node that keeps the context: a node signs only what it has. The log of logs is each node's own.
 * A copy that lacks what is asked for leaves that to the home.
 */
export class ClusterIntegrity implements Integrity {
  readonly #local: Integrity;
  readonly #reads: ClusterReads;
  readonly #copies: ClusterCopies;
  readonly #terms: CallTerms;

  constructor(local: Integrity, reads: ClusterReads, copies: ClusterCopies, terms: CallTerms) {
    this.#local = local;
    this.#reads = reads;
    this.#copies = copies;
    this.#terms = terms;
  }

  treeHead(log: LogName, size: bigint | undefined, profile: ProfileName, holder?: Holder): Promise<TreeHead> {
    const call = proofCall("treeHead", headOf);
    return this.#ask(log, call, treeOf(size, profile), () =>
      this.#local.treeHead(log, size, profile, holder),
    );
  }

  inclusion(
    contextId: string,
    sequence: bigint,
    size: bigint | undefined,
    profile: ProfileName,
    holder?: Holder,
  ): Promise<Inclusion> {
    const local = (): Promise<Inclusion> => this.#local.inclusion(contextId, sequence, size, profile, holder);
    const call = proofCall("inclusion", ({ proof, leafHash }) => inclusionOf(proof, leafHash));
    return this.#ask(context(contextId), call, { ...treeOf(size, profile), sequence }, local);
  }

  evidence(contextId: string, sequence: bigint): Promise<Evidence> {
    const local = (): Promise<Evidence> => this.#local.evidence(contextId, sequence);
    const call = proofCall("evidence", (answer) => evidenceOf(answer, answer.leafHash));
    return this.#ask(context(contextId), call, { sequence, checkpoint: true }, local, sequence);
  }

  async consistency(
    log: LogName,
    firstSize: bigint,
    secondSize: bigint | undefined,
    known?: string,
  ): Promise<Consistency> {
    // Only who signed it can tell whether it is lost, whoever answers the rest.
    if (known !== undefined) await this.#local.consistency(log, 0n, undefined, known);
    const local = (): Promise<Consistency> => this.#local.consistency(log, firstSize, secondSize);
    const call = proofCall("consistency", (answer): Consistency => ({
      first: { size: answer.firstSize, root: answer.firstRoot },
      second: { size: answer.secondSize, root: answer.secondRoot },
      hashes: answer.hashes,
    }));
    return await this.#ask(log, call, { firstSize, secondSize }, local);
  }

  checkpoint(log: LogName): Promise<SignedCheckpoint> {
    return this.#ask(log, askedCheckpoint, {}, () => this.#local.checkpoint(log), 1n);
  }

  contextEvidence(contextId: string): Promise<ContextEvidence> {
    const call = proofCall("contextEvidence", (answer) => ({
      ...evidenceOf(answer, noHash),
      generation: answer.generation,
      head: headOf(answer),
    }));
    return this.#ask(context(contextId), call, {}, () => this.#local.contextEvidence(contextId), 1n);
  }

  cosignedEvidence(
    contextId: string,
    sequence: bigint,
    cosigned: Cosigned,
    holder?: Holder,
  ): Promise<CosignedEvidence> {
    const local = (): Promise<CosignedEvidence> =>
      this.#local.cosignedEvidence(contextId, sequence, cosigned, holder);
    const call = proofCall("cosignedEvidence", ({ evidence, policy }) => ({ evidence, policy }));
    const asked = { sequence, unwitnessed: cosigned === "none", cosignContext: cosigned === "context" };
    return this.#ask(context(contextId), call, asked, local, sequence);
  }

  sealExtract(reading: string): Promise<ExtractSeal> {
    return this.#local.sealExtract(reading);
  }

  verify(log: LogName, signal: AbortSignal | undefined, holder?: Holder): AsyncGenerator<VerifyStep, void> {
    return log.kind === "node"
      ? this.#local.verify(log, signal, holder)
      : this.#copies.verify(log.contextId, signal, holder);
  }

  verifierKeys(log: LogName): Promise<LogKeys> {
    return this.#ask(log, askedKeys, {}, () => this.#local.verifierKeys(log), 1n);
  }

  tile(log: LogName, tile: { level: number; index: number; width: number }): Promise<Tile> {
    return this.#ask(log, forwardedTile, { ...tile, entries: false }, () => this.#local.tile(log, tile));
  }

  entryBundle(log: LogName, bundle: { index: number; width: number }): Promise<Tile> {
    const local = (): Promise<Tile> => this.#local.entryBundle(log, bundle);
    return this.#ask(log, forwardedTile, { ...bundle, level: 0, entries: true }, local);
  }

  /** What a node signs, or says of its keys, is this one's if it keeps the context, once it has the entry `signs`. */
  async #ask<Asked extends object, Output>(
    log: LogName,
    call: AskedCall<NoInfer<Asked> & ContextCall, Output>,
    asked: Asked,
    local: () => Promise<Output>,
    signs?: bigint,
  ): Promise<Output> {
    if (log.kind === "node") return await local();
    const { contextId } = log;
    checkContextId(contextId);
    const reading = { contextId, call, input: { ...asked, contextId }, local };
    return await this.#reads.atCopyOrHome(reading, this.#terms, signs);
  }
}

function context(contextId: string): LogName {
  return { kind: "context", contextId };
}

/**
 * The methods of the service for clients by the names that nodes have for them: another node answers as that does. What it signs
 * is passed on as it is.
 */
const provers = {
  treeHead: "getTreeHead",
  inclusion: "proveInclusion",
  evidence: "proveInclusion",
  consistency: "proveConsistency",
  checkpoint: "getCheckpoint",
  contextEvidence: "proveContext",
  cosignedEvidence: "proveCosigned",
  verifierKeys: "getVerifierKeys",
} as const;
export const proverNames = Object.keys(provers) as (keyof typeof provers)[];
const { method } = IntegrityService;
type Prover<Name extends keyof typeof provers> = (typeof method)[(typeof provers)[Name]];
type Proven<Name extends keyof typeof provers> = Plain<MessageShape<Prover<Name>["output"]>>;

/** Answers a call by name with what `integrity` proves. */
export async function prove(
  integrity: Integrity,
  name: keyof typeof provers,
  body: Uint8Array,
): Promise<Uint8Array> {
  const { input, output } = method[provers[name]];
  const answer = createIntegrityService(integrity)[provers[name]] as (
    question: unknown,
  ) => Promise<MessageInitShape<typeof output>>;
  return toBinary(output, create(output, await answer(fromBinary(input, body))));
}

/** Returns the call of a name, which takes the fields of its request. */
function proofCall<Name extends keyof typeof provers, Output>(
  name: Name,
  toOutput: (answer: Proven<Name>) => Output,
): AskedCall<Given<MessageShape<Prover<Name>["input"]>>, Output> {
  const schemas: Prover<Name> = method[provers[name]];
  const { decode } = plain<Prover<Name>["output"]>(schemas.output);
  const answer = { decode: (body: Uint8Array) => toOutput(decode(body)) };
  return { method: name, question: plain<Prover<Name>["input"]>(schemas.input), answer };
}

export const askedCheckpoint = proofCall(
  "checkpoint",
  ({ checkpoint: note, origin, treeSize: size, root }): SignedCheckpoint => ({ note, origin, size, root }),
);

export const askedKeys = proofCall("verifierKeys", ({ origin, verifierKeys }): LogKeys => ({
  origin,
  keys: verifierKeys,
}));

export interface ContextCall {
  readonly contextId: string;
}

export interface ProveCall extends ContextCall {
  readonly leaves: readonly Pick<StoredEntry, "sequence" | "contentHash">[];
}

export const forwardedProve: ForwardedCall<ProveCall, readonly Inclusion[]> = {
  method: "prove",
  question: plain(ProveRequestSchema),
  answer: mapped(
    ProveAnswerSchema,
    // Only what clients get: who asks knows the leaves.
    (inclusions) => ({ proofs: inclusions.map(inclusionMessage) }),
    ({ proofs }) => proofs.map((proof) => inclusionOf(proof, noHash)),
  ),
};

/** Asks for a tile of hashes, or with `entries` for an entry bundle, which has no level. */
export const forwardedTile: ForwardedCall<Plain<TileRequest>, Tile> = {
  method: "tile",
  question: plain(TileRequestSchema),
  answer: mapped(
    TileAnswerSchema,
    ({ bytes, isFull }) => ({ content: bytes, full: isFull }),
    ({ content, full }) => ({ bytes: content, isFull: full }),
  ),
};

const noHash = new Uint8Array();

function treeOf(treeSize: bigint | undefined, profile: ProfileName) {
  return { treeSize, profile: profile === "seed" ? TreeProfile.SEED : TreeProfile.RFC6962 };
}

function headOf({ treeSize, root }: { readonly treeSize: number; readonly root: Uint8Array }): TreeHead {
  return { size: treeSize, root };
}

function inclusionOf(proof: Plain<InclusionProof> | undefined, leaf: Uint8Array): Inclusion {
  const { leafIndex: index = 0, treeSize: size = 0, root = noHash, hashes = [] } = proof ?? {};
  return { index, size, root, leaf, hashes };
}

/** The checkpoint of evidence is of the tree that the proof is in; its first line is the origin. */
function evidenceOf(answer: Proven<"evidence" | "contextEvidence">, leaf: Uint8Array): Evidence {
  const { proof, record, checkpoint: note } = answer;
  const inclusion = inclusionOf(proof, leaf);
  const { size, root } = inclusion;
  const end = note.indexOf("\n");
  return { inclusion, record, checkpoint: { size, root, origin: end < 0 ? note : note.slice(0, end), note } };
}
