/**
 * The routes of a witness, and of what witnesses have cosigned of this node. [C2SP tlog-witness](https://c2sp.org/tlog-witness)
 *
 * @module
 */

import { limits } from "../../../core/limits.ts";
import { textIfUtf8 } from "../../../core/utf8.ts";
import { sizeType } from "../../../core/tlog/add-checkpoint.ts";
import type { WitnessAnswer } from "../../../record/witness/witness-answer.ts";
import { announcedLength, type BodyReader, letPass } from "./received-body.ts";
import { plainText } from "./refusals.ts";

export interface WitnessDoors {
  /** Set if this node is a witness. */
  readonly witness:
    | {
        readonly verifierKey: string;
        addCheckpoint(body: string): Promise<WitnessAnswer>;
        cosigned(originHash: string): Promise<string | undefined>;
      }
    | undefined;
  /** Returns the newest checkpoint of the log of logs that meets the quorum. */
  cosigned(): string | undefined;
}

export const witnessPaths = ["/add-checkpoint", "/witness/*", "/tlog/node/cosigned"];

/** Returns undefined if there can be nothing at the path. */
export async function serveWitness(
  doors: WitnessDoors | undefined,
  bodies: BodyReader,
  request: Request,
  path: string,
): Promise<Response | undefined> {
  const method = path === "/add-checkpoint" ? "POST" : "GET";
  if (request.method.replace("HEAD", "GET") !== method)
    return respond({ status: 405, text: `send a ${method}` }, { allow: method });
  if (path.startsWith("/tlog/"))
    return found(doors?.cosigned(), "no checkpoint is cosigned; see --witness-policy and /readyz");
  const witness = doors?.witness;
  if (witness === undefined)
    return respond({ status: 404, text: "this server is no witness; see --witness-logs" });
  if (path === "/witness/vkey") return respond({ status: 200, text: witness.verifierKey });
  if (method === "POST") {
    const body = await textOf(bodies, request);
    return respond(typeof body === "string" ? await witness.addCheckpoint(body) : body);
  }
  const originHash = /^\/witness\/([0-9a-f]{64})\/checkpoint$/.exec(path)?.[1];
  return originHash === undefined
    ? undefined
    : found(await witness.cosigned(originHash), "nothing of this log is cosigned here");
}

async function textOf(bodies: BodyReader, request: Request): Promise<string | WitnessAnswer> {
  const bytesMax = limits.witnessMessageBytesMax;
  const { bytes, rest } = await bodies.read(request, announcedLength(request), bytesMax);
  if (rest !== undefined) await letPass(() => rest.read());
  if (bytes.length > bytesMax) return { status: 413, text: `the request has more than ${bytesMax} bytes` };
  if (rest !== undefined) return { status: 503, text: "the server is busy; try again" };
  return textIfUtf8(bytes) ?? { status: 400, text: "the request is not UTF-8" };
}

function found(note: string | undefined, otherwise: string): Response {
  return respond(
    note === undefined ? { status: 404, text: otherwise } : { status: 200, text: note.slice(0, -1) },
  );
}

function respond({ status, text }: WitnessAnswer, further: Record<string, string> = {}): Response {
  const headers = { ...plainText, "x-content-type-options": "nosniff", ...further };
  if (status === 409) headers["content-type"] = sizeType;
  return new Response(`${text}\n`, { status, headers });
}
