import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { hindranceOf } from "../../src/client/hindrance.ts";
import type { ResponseHead } from "../../src/client/node-http.ts";
import { ResponseParser } from "../../src/client/response-parser.ts";

const seeded = { seed: 1, numRuns: 300 };
const ok = "HTTP/1.1 200 OK\r\n";
const chunked = `${ok}transfer-encoding: chunked\r\n\r\n`;

/** `text` has one character for each byte. */
function parse(text: string, pieceBytes = text.length) {
  const heads: ResponseHead[] = [];
  let body = "";
  const parser = new ResponseParser({
    head: (head) => void heads.push(head),
    chunk: (bytes) => void (body += Buffer.from(bytes).toString("latin1")),
  });
  const bytes = Buffer.from(text, "latin1");
  for (let at = 0; at < bytes.length; at += pieceBytes) parser.read(bytes.subarray(at, at + pieceBytes));
  return { heads, body, part: parser.part, keepsAlive: parser.keepsAlive };
}

const piece = fc.string({
  unit: fc.constantFrom("\r", "\n", "0", "a", "\0", "\xff"),
  minLength: 1,
  maxLength: 40,
});
const responses = fc
  .record({
    interim: fc.constantFrom(
      "",
      "HTTP/1.1 100 Continue\r\n\r\n",
      "HTTP/1.1 103 Hints\r\ncontent-length: 5\r\n\r\n",
    ),
    status: fc.constantFrom(200, 404, 503),
    framing: fc.constantFrom("length", "chunks", "none"),
    connection: fc.constantFrom("keep-alive", "Close"),
    extension: fc.constantFrom("", ";a=b"),
    trailer: fc.constantFrom("", "a: b\r\n"),
    pieces: fc.array(piece, { maxLength: 4 }),
  })
  .map(({ interim, status, framing, connection, extension, trailer, pieces }) => {
    const body = pieces.join("");
    const headers = [
      ["Content-Type", "a/\xe9"],
      ["connection", connection],
    ];
    if (framing === "length") headers.push(["Content-Length", String(body.length)]);
    if (framing === "chunks") headers.push(["transfer-encoding", "Chunked"]);
    const chunks = pieces.map((each) => `${each.length.toString(16)}${extension}\r\n${each}\r\n`);
    const rest = framing === "chunks" ? `${chunks.join("")}0\r\n${trailer}\r\n` : body;
    const lines = headers.map(([name, value]) => `${name}: ${value}\r\n`).join("");
    const parsed: ReturnType<typeof parse> = {
      heads: [{ status, contentType: "a/\xe9", rawHeaders: headers.flat() }],
      body,
      part: framing === "none" ? "unbounded" : "end",
      keepsAlive: connection !== "Close",
    };
    return { text: `${interim}HTTP/1.1 ${status} Any\r\n${lines}\r\n${rest}`, parsed };
  });

test("a response is read wherever its bytes are cut, and is complete only with its last byte", async () => {
  await fc.assert(
    fc.property(
      responses,
      fc.integer({ min: 1, max: 200 }),
      fc.nat(),
      ({ text, parsed }, pieceBytes, cut) => {
        expect(parse(text, pieceBytes)).toEqual(parsed);
        for (const end of [cut % text.length, -1]) expect(parse(text.slice(0, end)).part).not.toBe("end");
      },
    ),
    seeded,
  );
});

test("a damaged response has the same outcome wherever its bytes are cut", async () => {
  const outcome = (text: string, pieceBytes?: number): unknown => {
    try {
      return parse(text, pieceBytes);
    } catch (error) {
      return hindranceOf(error) === "other-protocol" ? "refused" : expect.unreachable(String(error));
    }
  };
  await fc.assert(
    fc.property(
      responses,
      fc.nat(),
      piece,
      fc.integer({ min: 1, max: 50 }),
      ({ text }, place, damage, pieceBytes) => {
        const at = place % text.length;
        const damaged = text.slice(0, at) + damage + text.slice(at + 1);
        expect(outcome(damaged, pieceBytes)).toEqual(outcome(damaged));
      },
    ),
    seeded,
  );
});

test.each([
  ["another protocol without a line break", "\0\0\x12\x04"],
  ["a status that is no number", "HTTP/1.1 OK\r\n"],
  ["a header without a name", `${ok}: a\r\n`],
  ["endless headers", ok + "a: b\r\n".repeat(20_000)],
  ["two lengths", `${ok}content-length: 1\r\ncontent-length: 2\r\n\r\n`],
  ["a negative length", `${ok}content-length: -1\r\n\r\n`],
  ["a length and chunks", `${ok}content-length: 1\r\ntransfer-encoding: chunked\r\n\r\n`],
  ["a size that is no number", `${chunked}1x\r\n`],
  ["a chunk that is longer than its size", `${chunked}1\r\nab\r\n`],
])("%s is refused", (_, text) => expect(() => parse(text)).toThrow("Parse Error"));

test("a stream may have any number of chunks", () => {
  expect(parse(chunked + "1\r\na\r\n".repeat(20_000)).body).toHaveLength(20_000);
});

test("a connection is not used again after HTTP/1.0, or after bytes that no request has asked for", () => {
  const texts = ["HTTP/1.1 204\r\n\r\n", "HTTP/1.0 204\r\n\r\n", "HTTP/1.1 204\r\n\r\nH"];
  expect(texts.map((text) => parse(text).keepsAlive)).toEqual([true, false, false]);
});
