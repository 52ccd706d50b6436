import { describe, expect, spyOn, test } from "bun:test";
import * as fc from "fast-check";
import { createHash } from "node:crypto";
import type { Place } from "../../src/record/backup/places/place.ts";
import { readFailure, readListPage } from "../../src/record/backup/places/s3-answers.ts";
import type { S3Clock } from "../../src/record/backup/places/s3-client.ts";
import { s3Place } from "../../src/record/backup/places/s3-place.ts";
import { s3Settings } from "../../src/record/backup/places/s3-settings.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { failureText, fileNames } from "./memory-server.ts";

const text = encodeUtf8("text");
const env = {
  AWS_ENDPOINT_URL: "http://127.0.0.1:1",
  AWS_ACCESS_KEY_ID: "tester",
  AWS_SECRET_ACCESS_KEY: "test-secret",
};

interface Sent {
  readonly url: URL;
  readonly headers: Headers;
  readonly signal: AbortSignal;
  readonly atMs: number;
}

interface Bucket extends Disposable {
  readonly place: Place;
  readonly requests: Sent[];
  readonly notices: string[];
  readonly interrupt: AbortController;
  readonly clock: S3Clock;
}

/** Jumps to the next timer whenever the event loop has had a turn. */
function jumpingClock(): S3Clock {
  const timers = new Set<{ readonly atMs: number; readonly callback: () => void }>();
  let nowMs = 0;
  let jumping: NodeJS.Immediate | undefined;
  const jump = (): void => {
    const [next] = [...timers].sort((a, b) => a.atMs - b.atMs);
    if (next === undefined) return;
    timers.delete(next);
    nowMs = next.atMs;
    jumping = setImmediate(jump);
    next.callback();
  };
  return {
    monotonicMs: () => nowMs,
    after(delayMs, callback) {
      const timer = { atMs: nowMs + delayMs, callback };
      timers.add(timer);
      clearImmediate(jumping);
      jumping = setImmediate(jump);
      return () => void timers.delete(timer);
    },
  };
}

/** Replaces the network: `answer` gets every request. */
function bucket(answer: (request: Sent) => Response | Promise<Response>, more = {}): Bucket {
  const [clock, interrupt] = [jumpingClock(), new AbortController()];
  const requests: Sent[] = [];
  const notices: string[] = [];
  const send = async (url: URL, { headers, signal }: Sent): Promise<Response> => {
    const request = { url, headers, signal, atMs: clock.monotonicMs() };
    requests.push(request);
    return await answer(request);
  };
  const spy = spyOn(globalThis, "fetch").mockImplementation(send as unknown as typeof fetch);
  const waiting = { signal: interrupt.signal, notice: (message: string) => void notices.push(message) };
  const place = s3Place("s3://b/p", { ...env, ...more }, waiting, clock);
  return { place, requests, notices, interrupt, clock, [Symbol.dispose]: () => spy.mockRestore() };
}

function refusal(status: number, code: string, headers = {}): Response {
  return new Response(`<Error><Code>${code}</Code><Message>refused</Message></Error>`, { status, headers });
}

function silence({ signal }: Sent): Promise<Response> {
  return new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
}

function listOf(keys: readonly string[], more = ""): string {
  const rows = keys.map((key) => `<Contents><Key>${Bun.escapeHTML(key)}</Key><Size>1</Size></Contents>`);
  return `<ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">${more}${rows.join("")}</ListBucketResult>`;
}

describe("the settings", () => {
  test.each(["s3://", "s3://user:secret@bucket", "s3://bucket/a?b", "s3://bucket/../a", "s3://bucket//a"])(
    "refuse the address %s",
    (address) => expect(() => s3Settings(address, env)).toThrow("an S3 address is"),
  );

  test.each([
    ["AWS_ACCESS_KEY_ID", "", "needs credentials"],
    ["AWS_SECRET_ACCESS_KEY", "", "needs credentials"],
    ["S3_ACCESS_KEY_ID", "other", "set both S3_ACCESS_KEY_ID and S3_SECRET_ACCESS_KEY"],
    ["AWS_SESSION_TOKEN", "a\nb", "AWS_SESSION_TOKEN has characters"],
    ["AWS_ENDPOINT_URL", "no URL", "is no URL"],
    ["AWS_REGION", "example.org/", "is no name of a region"],
  ])("refuse %s=%p", (name, value, message) => {
    expect(() => s3Settings("s3://bucket", { ...env, [name]: value })).toThrow(message);
  });

  test.each([
    ["", "", "https://s3.us-east-1.amazonaws.com", "us-east-1"],
    ["", "eu-west-1", "https://s3.eu-west-1.amazonaws.com", "eu-west-1"],
    ["https://s3.eu-west-1.amazonaws.com/", "", "https://s3.eu-west-1.amazonaws.com", "eu-west-1"],
    ["https://example.org/storage/", "", "https://example.org/storage", "auto"],
  ])("complete the endpoint %p and the region %p", (AWS_ENDPOINT_URL, AWS_REGION, endpoint, region) => {
    expect(s3Settings("s3://b", { ...env, AWS_ENDPOINT_URL, AWS_REGION })).toMatchObject({
      endpoint,
      region,
    });
  });

  test.each([
    [{ AWS_SESSION_TOKEN: "aws", S3_SESSION_TOKEN: "s3" }, "aws"],
    [{ AWS_SESSION_TOKEN: "aws", S3_ACCESS_KEY_ID: "a", S3_SECRET_ACCESS_KEY: "b" }, null],
    [{ S3_SESSION_TOKEN: "s3", S3_ACCESS_KEY_ID: "a", S3_SECRET_ACCESS_KEY: "b" }, "s3"],
  ])("%j send the session token %p", async (more, token) => {
    using s3 = bucket(() => new Response(), more);
    await s3.place.read("a");
    expect(s3.requests[0]?.headers.get("x-amz-security-token")).toBe(token);
  });
});

describe("a request", () => {
  test("that uploads has signed checksums, and is never taken for private", async () => {
    using s3 = bucket(() => new Response());
    await s3.place.write("a", text);
    expect(s3.requests[0]?.headers.toJSON()).toMatchObject({
      "content-md5": createHash("md5").update(text).digest("base64"),
      "x-amz-content-sha256": createHash("sha256").update(text).digest("hex"),
      authorization: expect.stringContaining("SignedHeaders=content-md5;host;x-amz-content-sha256"),
    });
    expect(await s3.place.isPrivate("a")).toBe(false);
  });

  test.each(["SecondLevelDomainForbidden", "PathStyleDomainForbidden"])(
    "names the bucket in the host from the refusal %s on",
    async (code) => {
      const answer = ({ url }: Sent): Response =>
        url.host === "s3.example.org" ? refusal(403, code) : new Response("found");
      using s3 = bucket(answer, { AWS_ENDPOINT_URL: "https://s3.example.org" });
      await Promise.all([s3.place.write("a", text), s3.place.write("a", text)]);
      expect(await s3.place.read("a")).toEqual(encodeUtf8("found"));
      const [first, , third, , last] = s3.requests.map(({ url }) => url.href);
      const [, name = "", key] = /\.org\/([^/]+)\/(.*)/.exec(first ?? "") ?? [];
      expect([third, last]).toEqual([0, 1].map(() => `https://${name}.s3.example.org/${key}`));
    },
  );

  test.each([
    [403, "AccessDenied"],
    [404, "NoSuchBucket"],
    [301, "PermanentRedirect"],
    [501, "NotImplemented"],
  ])("is not repeated after %d %s", async (status, code) => {
    using s3 = bucket(() => refusal(status, code));
    expect(await failureText(s3.place.read("a"))).toContain(`(${code}); check the bucket`);
    expect(s3.requests).toHaveLength(1);
  });

  test("for a missing object is no failure", async () => {
    using s3 = bucket(() => refusal(404, "NoSuchKey"));
    await s3.place.remove(["a"]);
    expect(await s3.place.read("a")).toBeUndefined();
  });

  test.each([
    [503, "SlowDown"],
    [429, "TooManyRequests"],
    [400, "RequestTimeout"],
    [400, "BadDigest"],
  ])("outlasts 100 s of %d %s", async (status, code) => {
    using s3 = bucket(({ atMs }) => (atMs < 100_000 ? refusal(status, code) : new Response()));
    await s3.place.write("a", text);
    expect(s3.requests.length).toBeWithin(10, 30);
    expect(s3.notices[0]).toBe(`cannot write s3://b/p/a: refused (${code}); trying again`);
  });

  test("waits with jitter, and as long as Retry-After says", async () => {
    const pauses: number[] = [];
    for (const random of [0, 0.99]) {
      using _ = spyOn(Math, "random").mockReturnValue(random);
      const slowDown = refusal(503, "SlowDown", { "retry-after": "30" });
      using s3 = bucket(({ atMs }) => (atMs === 0 ? slowDown : new Response()));
      await s3.place.read("a");
      pauses.push(s3.clock.monotonicMs());
    }
    expect(pauses).toEqual([30_200, 30_398]);
  });

  test("to a silent bucket is reported and repeated, and ends without blaming the credentials", async () => {
    using s3 = bucket(silence);
    expect(await failureText(s3.place.list())).toMatch(/does not answer \(Timeout\); gave up .* answers$/);
    expect(s3.notices[0]).toBe("waiting to list s3://b/p/");
    expect(s3.clock.monotonicMs()).toBeWithin(120_000, 150_000);
  });

  test("is repeated if its answer stops half way, and not while the answer moves", async () => {
    using s3 = bucket(({ atMs, signal }) => {
      const start = (stream: ReadableStreamDefaultController): void => {
        signal.addEventListener("abort", () => stream.error(signal.reason));
        const parts = atMs === 0 ? [1] : [1, 2, 3];
        for (const part of parts) s3.clock.after(15_000 * part, () => stream.enqueue(text));
        if (atMs > 0) s3.clock.after(50_000, () => stream.close());
      };
      return new Response(new ReadableStream({ start }));
    });
    expect(await s3.place.read("a")).toHaveLength(3 * text.length);
    expect(s3.requests).toHaveLength(2);
  });

  test("to an endpoint that has never answered fails soon, and to one that went away late", async () => {
    let isUp = false;
    using s3 = bucket(() => (isUp ? new Response() : Promise.reject(new Error("refused"))));
    expect(await failureText(s3.place.read("a"))).toContain("check the bucket, AWS_ENDPOINT_URL");
    expect(s3.clock.monotonicMs()).toBeLessThan(10_000);
    isUp = true;
    await s3.place.read("a");
    isUp = false;
    expect(await failureText(s3.place.read("a"))).toContain("gave up");
  });

  test.each(["silent", "busy"])("to a %s bucket ends at an interrupt", async (kind) => {
    using s3 = bucket((request) => {
      s3.clock.after(1, () => s3.interrupt.abort(new Error("interrupted")));
      return kind === "silent" ? silence(request) : refusal(503, "SlowDown");
    });
    expect(await failureText(s3.place.write("a", text))).toBe("Error: interrupted");
    expect([s3.requests.length, s3.clock.monotonicMs()]).toEqual([1, 1]);
  });

  test("with a signal of its own is sent after an interrupt", async () => {
    using s3 = bucket(() => new Response());
    s3.interrupt.abort();
    await s3.place.remove(["a"], new AbortController().signal);
    expect(s3.requests).toHaveLength(1);
  });
});

describe("a list", () => {
  const truncated = "<IsTruncated>true</IsTruncated>";

  test.each([
    ["NextContinuationToken", "continuation-token"],
    ["NextMarker", "marker"],
    ["Unknown", "marker"],
    ["Unknown", "start-after"],
  ])("with %s is continued by %s", async (element, parameter) => {
    using s3 = bucket(({ url }) => {
      const [key = "", ...rest] = ["p/a", "p/b", "p/c"].filter(
        (one) => one > (url.searchParams.get(parameter) ?? ""),
      );
      return new Response(
        listOf([key], rest.length > 0 ? `${truncated}<${element}>${key}</${element}>` : ""),
      );
    });
    expect(await fileNames(s3.place)).toEqual(["a", "b", "c"]);
  });

  test.each([
    [listOf(["p/a"], truncated), "truncates the list after 1 files"],
    ["<html>welcome</html>", "is no list"],
  ])("%p is not taken for the whole", async (body, message) => {
    using s3 = bucket(() => new Response(body));
    expect(await failureText(s3.place.list())).toContain(message);
  });

  test("has any keys, and is none if it is cut", async () => {
    const property = fc.property(fc.array(fc.string({ minLength: 1 })), fc.nat(), (keys, cut) => {
      const body = encodeUtf8(listOf(keys));
      expect(readListPage(body)?.objects.map(({ name }) => name)).toEqual(keys);
      const part = body.subarray(0, cut % body.length);
      expect([readListPage(part), readFailure(502, part).code]).toEqual([undefined, "HTTP 502"]);
    });
    await fc.assert(property, { seed: 1 });
  });
});
