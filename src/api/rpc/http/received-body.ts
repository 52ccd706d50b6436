import { limits } from "../../../core/limits.ts";
import { gauge, overheadBytes } from "../../../core/memory-gauge.ts";
import { shares } from "../../../core/memory-shares.ts";
import { type Holder, noHolder } from "../../../core/shared-pool.ts";
import type { ByteAccount, ByteBudget } from "../byte-budget.ts";
import { uncountedBytesMax } from "../fast/plain-requests.ts";
import { markComplete } from "./complete-requests.ts";

/** Such a body is read however short memory is. It may ask for a read or an erasure. */
const shortBodyBytesMax = 1024;

/** What has been read of a request's body. */
export interface ReceivedBody {
  readonly bytes: Uint8Array;
  /** Reads what follows; undefined if nothing does. */
  readonly rest: Pick<ReadableStreamDefaultReader<Uint8Array>, "read" | "releaseLock"> | undefined;
}

/** Reads a body to its end, or up to the piece that gives it a length of which `isWanted` says no. */
async function readWhile(request: Request, isWanted: (length: number) => boolean): Promise<ReceivedBody> {
  const reader: ReceivedBody["rest"] = request.body?.getReader();
  const pieces: Uint8Array[] = [];
  let length = 0;
  while (reader !== undefined && isWanted(length)) {
    const { done, value } = await reader.read();
    if (done) {
      markComplete(request);
      return { bytes: Buffer.concat(pieces, length), rest: undefined };
    }
    pieces.push(value);
    length += value.length;
  }
  return { bytes: Buffer.concat(pieces, length), rest: reader };
}

/** Iterates over a whole body: what was read, then the rest. */
export async function* allOf({ bytes, rest }: ReceivedBody): AsyncGenerator<Uint8Array> {
  if (bytes.length > 0) yield bytes;
  for (;;) {
    const next = await rest?.read();
    if (next === undefined || next.done) return;
    yield next.value;
  }
}

/**
 * Reads bodies whole, as long as there is room for them in the budget of all. Up to `announcedBytes` together they are read in one
 * go, which takes half the time. How much of them has come does not show, so those beyond it are read and counted in pieces:
 * clients that announce much and send little take no room.
 */
export class BodyReader {
  readonly #budget: ByteBudget;
  #announcedBytes = 0;
  #turn: Promise<void> | undefined;

  constructor(budget: ByteBudget) {
    this.#budget = budget;
  }

  /** Returns the whole body, or, if it is over `bytesMax` or there is no room for it, what has come and the rest. */
  async read(
    request: Request,
    length: number | undefined,
    bytesMax: number,
    holder: Holder = noHolder,
  ): Promise<ReceivedBody> {
    if (length !== undefined && length <= uncountedBytesMax) {
      if (this.#announcedBytes + length > shares.announcedBytes)
        return await this.#small(request, length, holder);
    } else if (length === undefined || length > bytesMax || !this.#mayReadAtOnce(length))
      return await this.#inPieces(request, bytesMax, holder);
    this.#announcedBytes += length;
    try {
      const bytes = await request.bytes();
      markComplete(request);
      return { bytes, rest: undefined };
    } finally {
      this.#announcedBytes -= length;
    }
  }

  #mayReadAtOnce(length: number): boolean {
    return this.#announcedBytes + length <= shares.announcedBytes && gauge.hasSpareRoom(length, "shared");
  }

  /** A small body counts in the budget only while it is unfinished and memory is short. */
  async #small(request: Request, length: number, holder: Holder): Promise<ReceivedBody> {
    using account = this.#budget.of(holder).open();
    const isFree = (read: number): boolean => read === 0 || read === length || gauge.hasRoom(read, "watch");
    return await readWhile(request, (read) => isFree(read) || hasRoom(account, read));
  }

  async #inPieces(request: Request, bytesMax: number, holder: Holder): Promise<ReceivedBody> {
    using account = this.#budget.of(holder).open();
    return await readWhile(request, (length) => length <= bytesMax && hasRoom(account, length));
  }

  /** Resolves in the next turn of the event loop. A short body has arrived whole by then, and reading it in pieces costs a fifth. */
  nextTurn(): Promise<void> {
    return (this.#turn ??= new Promise((resolve) => {
      setImmediate(() => {
        this.#turn = undefined;
        resolve();
      });
    }));
  }
}

function hasRoom(account: ByteAccount, bytes: number): boolean {
  try {
    account.set(bytes);
    return true;
  } catch {
    return false;
  }
}

/** Tells whether a request may be read. Its body is in memory before a budget counts it, and for a while after a refusal. */
export function hasRoomForBody(request: Request): boolean {
  if (request.method !== "POST" || gauge.hasRoom(overheadBytes, "alone")) return true;
  return (announcedLength(request) ?? Number.POSITIVE_INFINITY) <= shortBodyBytesMax;
}

/** Returns the length that a request announces; undefined if it does not, or not as a number. */
export function announcedLength({ headers }: Request): number | undefined {
  const announced = headers.get("content-length");
  return announced === null ? undefined : Number(announced);
}

/**
 * Lets the rest of a request pass before it is refused, for as long as `ms` and while it keeps coming: many clients send all of a request before they look for
 * an answer, and take one that overtakes it for a broken connection. Never rejects.
 */
export async function letPass(
  read: () => Promise<{ readonly done?: boolean; readonly value?: Uint8Array | undefined }>,
  ms: number = limits.refusedRequestMsMax,
): Promise<void> {
  const late = Promise.withResolvers<void>();
  const giveUp = (): void => late.resolve();
  const timer = setTimeout(giveUp, ms);
  const silence = setTimeout(giveUp, limits.refusedRequestSilenceMs);
  let isOver = false;
  // One race for all pieces: a race for each would keep them in memory as long as `late` is pending.
  const drop = async (): Promise<void> => {
    for (let next = await read(); next.done !== true; next = await read()) {
      if (isOver) return;
      gauge.allocated(next.value?.length ?? 0);
      silence.refresh();
    }
  };
  try {
    await Promise.race([drop(), late.promise]);
  } catch {
    // The client has gone.
  } finally {
    isOver = true;
    clearTimeout(timer);
    clearTimeout(silence);
  }
}

/** Returns a refusal once its request has passed. */
export async function afterBody({ body }: Request, refusal: Response, ms?: number): Promise<Response> {
  if (body === null || body.locked) return refusal;
  const reader = body.getReader();
  await letPass(() => reader.read(), ms);
  reader.cancel().catch(reportError);
  return refusal;
}
