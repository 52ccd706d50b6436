import { generateKeyPairSync, sign } from "node:crypto";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { headLine } from "../../../src/cli/export/lines.ts";
import {
  GetVerifierKeysResponseSchema,
  ProveCosignedResponseSchema,
} from "../../../src/gen/converge/ledger/v1/integrity_pb.ts";
import { checkpointBody } from "../../../src/core/tlog/checkpoint.ts";
import { formatEvidence, leafHash, parseEvidence } from "../../../src/core/tlog/evidence.ts";
import { type HeadRecord, headRecord, parseHeadRecord } from "../../../src/core/tlog/records.ts";
import { formatNote } from "../../../src/core/tlog/signed-note.ts";
import { formatTwoSteps, parseTwoSteps } from "../../../src/core/tlog/two-steps.ts";
import { formatVerifierKey, keyIdOf } from "../../../src/core/tlog/verifier-key.ts";
import { expectedRoot } from "../../support/expected-tree.ts";
import { hasher } from "../../support/ledger-world.ts";

export interface Story {
  /** Returns the two records of the log of logs; the evidence is of the first. */
  readonly heads: (head: HeadRecord) => readonly [HeadRecord, HeadRecord];
  /** The name of the node that is asked. */
  readonly node?: string;
  /** Runs after the evidence was made. */
  readonly meanwhile?: () => Promise<unknown>;
  readonly bundle?: (bytes: Uint8Array) => Response;
}

export interface Operator extends AsyncDisposable {
  readonly url: string;
  /** As an export has it, once evidence was asked for. */
  nodeLog(): string;
}

/** Starts a proxy that shows the entries of a server under a log of logs of its own, `two-faced`. */
export function startOperator(upstream: string, story: Story): Operator {
  const origin = "two-faced";
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const key = publicKey.export({ type: "spki", format: "der" }).subarray(-32);
  const policy = `log ${formatVerifierKey(origin, key, hasher)}\nquorum none\n`;
  let records: Uint8Array[] = [];

  function retell(honest: string): string {
    const steps = parseTwoSteps(parseEvidence(honest).record);
    const heads = story.heads(parseHeadRecord(steps.headRecord));
    records = heads.map((head) => headRecord(head));
    const leaves = records.map((record) => leafHash(record, hasher));
    const text = checkpointBody({ origin, size: 2, root: expectedRoot(leaves) });
    const signature = sign(null, Buffer.from(text), privateKey);
    const checkpoint = formatNote(text, [{ name: origin, keyId: keyIdOf(origin, key, hasher), signature }]);
    const record = formatTwoSteps({ ...steps, headRecord: headRecord(heads[0]) });
    return formatEvidence({ record, index: 0, hashes: leaves.slice(1), checkpoint });
  }

  const answer = (bytes: Uint8Array): Response =>
    new Response(bytes.slice(), { headers: { "content-type": "application/proto" } });
  const server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    async fetch(request: Request): Promise<Response> {
      const { pathname } = new URL(request.url);
      if (pathname === "/tlog/node/tile/entries/000.p/2")
        return (story.bundle ?? answer)(
          Buffer.concat(records.flatMap((record) => [Uint8Array.of(0, record.length), record])),
        );
      if (pathname.endsWith("/GetVerifierKeys"))
        return answer(
          toBinary(
            GetVerifierKeysResponseSchema,
            create(GetVerifierKeysResponseSchema, { origin: story.node ?? origin }),
          ),
        );
      const headers = { "content-type": "application/proto" };
      const response = await fetch(`${upstream}${pathname}`, {
        method: "POST",
        headers,
        body: await request.arrayBuffer(),
      });
      const bytes = new Uint8Array(await response.arrayBuffer());
      if (!response.ok) return new Response(bytes, response);
      if (!pathname.endsWith("/ProveCosigned")) return answer(bytes);
      const honest = fromBinary(ProveCosignedResponseSchema, bytes);
      await story.meanwhile?.();
      return answer(
        toBinary(ProveCosignedResponseSchema, { ...honest, evidence: retell(honest.evidence), policy }),
      );
    },
  });
  return {
    url: server.url.origin,
    nodeLog: () => records.map((record) => headLine(parseHeadRecord(record))).join(""),
    [Symbol.asyncDispose]: () => server.stop(true),
  };
}
