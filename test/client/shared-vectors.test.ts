/** The rules that both clients share. python/tests/vectors runs the same files. */

import { expect, test } from "bun:test";
import { encodeName, idOf, nameOf } from "../../src/adapters/names.ts";
import { payloadOf } from "../../src/client/entry.ts";
import { randomKey } from "../../src/client/random-id.ts";
import { splitValue } from "../../src/client/split-value.ts";
import { vectorMetadata } from "../../src/client/vector.ts";
import { encodeResumeToken } from "../../src/core/cursor.ts";
import { defined } from "../../src/core/defined.ts";
import { idempotentId, mayBeKnown } from "../../src/core/entry-id.ts";
import { parseTime } from "../../src/core/time-text.ts";
import { referenceHasher } from "../hash/reference-hasher.ts";
import { evidenceVerdict } from "../support/evidence-verdict.ts";
import evidence from "../vectors/evidence.json" with { type: "json" };
import idempotency from "../vectors/idempotency.json" with { type: "json" };
import names from "../vectors/names.json" with { type: "json" };
import payloads from "../vectors/payloads.json" with { type: "json" };
import quantized from "../vectors/quantized-vectors.json" with { type: "json" };
import resumeTokens from "../vectors/resume-tokens.json" with { type: "json" };
import splitValues from "../vectors/split-values.json" with { type: "json" };
import timeTexts from "../vectors/time-texts.json" with { type: "json" };

test.each(names.names)("the name $name", ({ id, name }) => {
  expect([encodeName(id), idOf(name)]).toEqual([name, id]);
});

test.each(names.long)("the name of $times times $unit", async ({ unit, times, length_max, name }) => {
  const id = unit.repeat(times);
  expect([await nameOf(id, length_max), idOf(name)]).toEqual([name, name.includes("~") ? undefined : id]);
});

test.each(names.not_names)("%j is no name", (text) => {
  expect(idOf(text)).toBeUndefined();
});

test.each(resumeTokens.cases)("the resume token after $sequence", ({ sequence, content_hash, token }) => {
  expect(encodeResumeToken(sequence, Uint8Array.fromHex(content_hash)).toHex()).toBe(token);
});

test.each(idempotency.cases)("the idempotent id $id", ({ context, idempotency_key, id, salted }) => {
  expect(idempotentId(context, idempotency_key, referenceHasher)).toBe(id);
  expect(mayBeKnown(idempotency_key)).toBe(salted);
});

test("the form of a random key", () => {
  expect(randomKey()).toMatch(new RegExp(idempotency.random_key));
});

test.each(payloads.cases)("the payload $payload", ({ value, payload, metadata }) => {
  const made = payloadOf(value);
  expect([made.payload.toHex(), made.metadata]).toEqual([payload, defined(metadata)]);
});

test.each(splitValues.cases)("splitting $name", async ({ runs, idempotency_key, metadata, entries }) => {
  const payload = Buffer.concat(
    runs.map(([unit, times]) => Buffer.from(String(unit).repeat(Number(times)), "hex")),
  );
  const value = { key: "value", payload, idempotencyKey: idempotency_key, metadata: defined(metadata) };
  const made = await Array.fromAsync(splitValue(value));
  const parts = made.length === 1 ? made : made.slice(0, -1);
  const described = made.map((entry) => ({
    key: entry.key,
    idempotency_key: entry.idempotencyKey,
    metadata: entry.metadata,
    ...(parts.includes(entry)
      ? { bytes: entry.payload.length }
      : { text: Buffer.from(entry.payload).toString() }),
  }));
  expect(described as unknown).toEqual(entries);
  expect(Buffer.concat(parts.map((part) => part.payload)).equals(payload)).toBe(true);
});

test.each(timeTexts.cases)("the time $text", ({ text, ns }) => {
  expect(parseTime(text, timeTexts.now_ms)?.toString() ?? null).toBe(ns);
});

test.each(quantized.cases)("the vector of $embedding", ({ embedding, vector }) => {
  if (vector === null) expect(() => vectorMetadata(embedding, "m")).toThrow("the vector has");
  else expect(vectorMetadata(embedding, "m")).toEqual({ vector, "vector-model": "m" });
});

test.each(evidence.cases)("evidence: $name", async ({ proven, refused, ...input }) => {
  expect(await evidenceVerdict(input)).toEqual({ proven, refused });
});
