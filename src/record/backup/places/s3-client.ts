/**
 * Signed requests to one bucket. Every attempt has a deadline, and a request that fails for a passing reason is repeated.
 *
 * @module
 */

import { AwsV4Signer } from "aws4fetch";
import { hash } from "node:crypto";
import { proxyBypass } from "../../../client/proxy-bypass.ts";
import { type Backoff, backoffMs } from "../../../core/backoff.ts";
import { defined } from "../../../core/defined.ts";
import { asError } from "../../../core/errors.ts";
import type { Clock } from "../../../core/ports.ts";
import { delayUnlessAborted } from "../../../system/tasks/delay.ts";
import type { Waiting } from "./place.ts";
import { readFailure, type S3Failure } from "./s3-answers.ts";
import type { S3Settings } from "./s3-settings.ts";

export type S3Clock = Pick<Clock, "after" | "monotonicMs">;

export interface S3Request {
  readonly action: keyof typeof methods;
  /** Below the prefix; empty for a list. */
  readonly name: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** Replaces the signal of the client. */
  readonly signal?: AbortSignal | undefined;
}

interface FailedAttempt extends S3Failure {
  readonly kind: "refused" | "silent" | "unreachable";
  readonly retryAfterMs?: number;
}

const methods = { list: "GET", read: "GET", write: "PUT", delete: "DELETE" } as const;

/** A request is repeated until both are reached. */
const patience = { ms: 120_000, attempts: 3 };
/** An endpoint that has never answered is probably mistyped. */
const unreachableAttempts = 5;
const backoff: Backoff = { firstMs: 400, maxMs: 10_000 };
const retryAfterMsMax = 60_000;
/** Until the answer begins, and between two parts of it. */
const silenceMs = 20_000;
/** The progress of an upload is not visible, so it gets time for this rate, and twice as much after each missed deadline. */
const uploadBytesPerMs = 256;
/** Before a slow request is reported, and between two reports. */
const noticeMs = 10_000;

/** How services such as Alibaba OSS and Tencent COS refuse a bucket in the path. */
const wantsBucketInHost = /^(?:SecondLevel|PathStyle)DomainForbidden|virtual[- ]?(?:host|style)/i;

export class S3Client {
  readonly #settings: S3Settings;
  readonly #waiting: Waiting;
  readonly #clock: S3Clock;
  readonly #signingKeys = new Map<string, ArrayBuffer>();
  #hasAnswered = false;
  #hasBucketInHost = false;
  #noticedAtMs = -Infinity;

  constructor(settings: S3Settings, waiting: Waiting, clock: S3Clock) {
    this.#settings = settings;
    this.#waiting = waiting;
    this.#clock = clock;
  }

  /** Returns the body of the answer; undefined if the object to read or delete is missing. Rejects with an Error for people. */
  async send(request: S3Request): Promise<Uint8Array | undefined> {
    const { action, signal = this.#waiting.signal } = request;
    const beganMs = this.#clock.monotonicMs();
    for (let attempts = 1, missedDeadlines = 0; ; attempts += 1) {
      const hadBucketInHost = this.#hasBucketInHost;
      const outcome = await this.#attempt(request, missedDeadlines, signal);
      if (outcome instanceof Uint8Array) return outcome;
      const { kind, code, message, isTransient, retryAfterMs = 0 } = outcome;
      if (!hadBucketInHost && wantsBucketInHost.test(`${code} ${message}`)) {
        this.#hasBucketInHost = true;
        continue;
      }
      if ((action === "read" || action === "delete") && ["NoSuchKey", "HTTP 404"].includes(code))
        return undefined;
      const problem = `cannot ${this.#describe(request)}: ${message} (${code})`;
      const isUnknownHost = kind === "unreachable" && !this.#hasAnswered && attempts >= unreachableAttempts;
      if (!isTransient || isUnknownHost)
        throw new Error(`${problem}; check the bucket, AWS_ENDPOINT_URL, AWS_REGION and the credentials`);
      const waitedMs = this.#clock.monotonicMs() - beganMs;
      if (waitedMs >= patience.ms && attempts >= patience.attempts)
        throw new Error(
          `${problem}; gave up after ${attempts} attempts in ${Math.round(waitedMs / 1000)} s. Run the command again when the bucket answers`,
        );
      if (kind === "silent") missedDeadlines += 1;
      this.#notice(`${problem}; trying again`);
      await delayUnlessAborted(this.#clock, retryAfterMs + backoffMs(backoff, attempts, Math.random), signal);
      signal.throwIfAborted();
    }
  }

  async #attempt(
    request: S3Request,
    missedDeadlines: number,
    signal: AbortSignal,
  ): Promise<Uint8Array | FailedAttempt> {
    const { body } = request;
    const { url, method, headers } = await this.#sign(request);
    signal.throwIfAborted();
    const deadline = new AbortController();
    const allowedMs = silenceMs + Math.ceil((body?.length ?? 0) / uploadBytesPerMs) * 2 ** missedDeadlines;
    let cancelDeadline = this.#clock.after(allowedMs, () => deadline.abort());
    const cancelNotice = this.#clock.after(noticeMs, () =>
      this.#notice(`waiting to ${this.#describe(request)}`),
    );
    try {
      const response = await fetch(url, {
        ...proxyBypass(url),
        method,
        headers,
        body: (body as Uint8Array<ArrayBuffer> | undefined) ?? null,
        // Another host must not get the session token.
        redirect: "manual",
        signal: AbortSignal.any([signal, deadline.signal]),
      });
      this.#hasAnswered = true;
      const chunks: Uint8Array[] = [];
      for await (const chunk of response.body ?? []) {
        chunks.push(chunk);
        cancelDeadline();
        cancelDeadline = this.#clock.after(silenceMs, () => deadline.abort());
      }
      const answer = Buffer.concat(chunks);
      if (response.ok) return answer;
      return { ...readFailure(response.status, answer), kind: "refused", retryAfterMs: retryAfter(response) };
    } catch (thrown) {
      signal.throwIfAborted();
      if (deadline.signal.aborted)
        return { kind: "silent", code: "Timeout", message: "the bucket does not answer", isTransient: true };
      const error = asError(thrown);
      const code = "code" in error ? String(error.code) : error.name;
      return { kind: "unreachable", code, message: error.message, isTransient: true };
    } finally {
      cancelDeadline();
      cancelNotice();
    }
  }

  #sign({ action, name, query = {}, body }: S3Request): ReturnType<AwsV4Signer["sign"]> {
    const { endpoint, bucket, prefix, region, credentials } = this.#settings;
    const { accessKeyId, secretAccessKey, sessionToken } = credentials;
    const key = action === "list" ? "" : prefix + name;
    const search = Object.entries(query)
      .map(([parameter, value]) => `${parameter}=${uriEncode(value)}`)
      .sort()
      .join("&");
    const headers = new Headers({ "x-amz-content-sha256": hash("sha256", body ?? "", "hex") });
    // A bucket with Object Lock refuses an upload without a checksum; this is the one that every provider knows.
    if (body !== undefined) headers.set("content-md5", hash("md5", body, "base64"));
    const bucketUrl = this.#hasBucketInHost
      ? endpoint.replace("://", `://${bucket}.`)
      : `${endpoint}/${bucket}`;
    return new AwsV4Signer({
      method: methods[action],
      url: `${bucketUrl}/${key.split("/").map(uriEncode).join("/")}${search && `?${search}`}`,
      headers,
      service: "s3",
      region,
      accessKeyId,
      secretAccessKey,
      cache: this.#signingKeys,
      ...defined({ sessionToken }),
    }).sign();
  }

  #notice(message: string): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#noticedAtMs < noticeMs) return;
    this.#noticedAtMs = nowMs;
    this.#waiting.notice(message);
  }

  #describe({ action, name }: S3Request): string {
    return `${action} s3://${this.#settings.bucket}/${this.#settings.prefix}${name}`;
  }
}

function retryAfter({ headers }: Response): number {
  const seconds = /^\d+$/.exec(headers.get("retry-after") ?? "")?.[0] ?? 0;
  return Math.min(1000 * Number(seconds), retryAfterMsMax);
}

/** Encodes all but the unreserved characters of RFC 3986, as the signature does. */
function uriEncode(text: string): string {
  return encodeURIComponent(text).replace(
    /[!'()*]/g,
    (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}
