import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { dirname, join } from "node:path";
import { hex } from "../../src/core/hex.ts";
import { limits } from "../../src/core/limits.ts";
import { readRoots, verifyTimestamp } from "../../src/record/proofs/timestamp-signature.ts";
import { DerReader, smallInteger, tags } from "../../src/core/tlog/der.ts";
import { answersRequest, readTimestamp, timestampRequest } from "../../src/core/tlog/timestamp.ts";
import {
  type Authority,
  type AuthorityOptions,
  hasOpenssl,
  makeCertificate,
  openssl,
  startAuthority,
} from "../support/timestamp-authority.ts";

const digest = new Uint8Array(32).fill(7);
const nonce = new Uint8Array(8).fill(0x99);
const request = timestampRequest(digest, nonce);
const signer = { authority: "O=Test, CN=signer" };
const ca = "basicConstraints=critical,CA:true";
const usage = "extendedKeyUsage=critical,timeStamping";

function refusal(reason: string, text: string): Error {
  return expect.objectContaining({
    message: expect.stringContaining(text) as string,
    facts: expect.objectContaining({ reason }) as object,
  }) as Error;
}

function sequence(...parts: readonly Uint8Array[]): Uint8Array {
  const content = Buffer.concat(parts);
  const { length } = content;
  const size =
    length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Uint8Array.from([tags.sequence, ...size, ...content]);
}

describe("DER", () => {
  test.each(["", "30", "300200", "3080", "30810100", "30820080", "1f0100", "30ff00"])(
    "refuses %p",
    (text) => {
      const bytes = Buffer.from(text === "30820080" ? text + "00".repeat(0x80) : text, "hex");
      expect(() => new DerReader(bytes).take()).toThrow(refusal("TIMESTAMP_MALFORMED", ""));
    },
  );

  test.each(["0200", "020180", "02020001", "02050100000000"])("refuses the number %p", (text) => {
    expect(() => smallInteger(new DerReader(Buffer.from(text, "hex")).take())).toThrow("has a number");
  });
});

describe.skipIf(!hasOpenssl)("timestamps (needs openssl)", () => {
  let authority: Authority;
  let directory: string;
  let roots: string;
  let response: Uint8Array;

  beforeAll(async () => {
    authority = await startAuthority({ key: "rsa", accuracy: "secs:2, millisecs:500, microsecs:100" });
    directory = dirname(authority.caFile);
    roots = await Bun.file(authority.caFile).text();
    response = await authority.stamp(request);
  });
  afterAll(() => authority[Symbol.asyncDispose]());

  /** Signs what `openssl ts` would not. */
  async function signed(name: string, info: Uint8Array, ...flags: readonly string[]): Promise<Uint8Array> {
    const args = [
      ...["cms", "-sign", "-binary", "-nodetach", "-nosmimecap", "-outform", "DER"],
      ...["-econtent_type", "id-smime-ct-TSTInfo", "-signer", `${name}.pem`, "-inkey", `${name}.key`],
    ];
    const token = await openssl(directory, [...args, ...flags], info);
    return sequence(sequence(Uint8Array.of(tags.integer, 1, 0)), token);
  }

  function infoAt(time: string): Uint8Array {
    const fields: Uint8Array[] = [];
    for (const info = new DerReader(readTimestamp(response).signed).enter(); !info.done;) {
      const { tag, bytes } = info.take();
      fields.push(tag === tags.time ? Uint8Array.of(tag, time.length, ...Buffer.from(time)) : bytes);
    }
    return sequence(...fields);
  }

  async function infoNow(): Promise<Uint8Array> {
    return readTimestamp(await authority.stamp(request)).signed;
  }

  test.each(["9999999999999999", "0000000000000000", "0000800000000001", "007f000000000001"])(
    "OpenSSL answers and verifies a request with the nonce %s",
    async (text) => {
      const own = Buffer.from(text, "hex");
      const query = timestampRequest(digest, own);
      const before = authority.requests();
      const headers = { "content-type": "application/timestamp-query" };
      const answer = await fetch(authority.url, { method: "POST", headers, body: query.slice() });
      const bytes = new Uint8Array(await answer.arrayBuffer());
      expect(authority.requests()).toBe(before + 1);
      await Bun.write(join(directory, "own.tsq"), query);
      await Bun.write(join(directory, "own.tsr"), bytes);
      await openssl(directory, "ts -verify -queryfile own.tsq -in own.tsr -CAfile root.pem".split(" "));
      const stamp = readTimestamp(bytes);
      expect(Math.abs(stamp.generatedMs - Date.now())).toBeLessThan(60_000);
      expect(answersRequest(stamp, digest, own)).toBe(true);
      expect(answersRequest(stamp, new Uint8Array(32), own)).toBe(false);
      expect(answersRequest(stamp, digest, new Uint8Array(8).fill(1))).toBe(false);
    },
  );

  test("a stamp without a nonce answers no request; without a certificate it needs the signer among the roots", async () => {
    const query = await openssl(directory, ["ts", "-query", "-sha256", "-digest", hex(digest), "-no_nonce"]);
    const bare = await authority.stamp(query);
    expect(answersRequest(readTimestamp(bare), digest, nonce)).toBe(false);
    expect(() => verifyTimestamp(bare, roots)).toThrow("without the certificate");
    expect(verifyTimestamp(bare, await Bun.file(join(directory, "signer.pem")).text())).toEqual(signer);
  });

  test.each([
    ["20300102030405Z", "2030-01-02T03:04:07.501Z"],
    ["20300102030405.25Z", "2030-01-02T03:04:07.751Z"],
    ["20300102030405.0009Z", "2030-01-02T03:04:07.501Z"],
    ["20300102030405.0009001Z", "2030-01-02T03:04:07.502Z"],
  ])("%s and an accuracy of 2.5001 s is before %s", async (time, expected) => {
    expect(readTimestamp(await signed("signer", infoAt(time))).timeMs).toBe(Date.parse(expected));
  });

  test.each(["20300230030405Z", "20300102030405", "20300102030405+0100", "203001020304Z", ""])(
    "%p is no time",
    async (time) => {
      const bytes = await signed("signer", infoAt(time));
      expect(() => readTimestamp(bytes)).toThrow(refusal("TIMESTAMP_MALFORMED", "time that is not valid"));
    },
  );

  test.each([
    ["-sha384", "not granted (status 2): Message digest algorithm is not supported"],
    ["-sha512", "not SHA-256"],
  ])("the answer to a request with %s is refused", async (flag, text) => {
    const bytes = await authority.stamp(
      await openssl(directory, ["ts", "-query", flag, "-data", "root.pem"]),
    );
    expect(() => readTimestamp(bytes)).toThrow(refusal("TIMESTAMP_MALFORMED", text));
  });

  test("too many bytes, too few, and bytes after the end are refused", () => {
    expect(() => readTimestamp(new Uint8Array(limits.timestampBytesMax + 1))).toThrow("has more than");
    expect(() => readTimestamp(response.subarray(0, -1))).toThrow("is cut short");
    expect(() => readTimestamp(Uint8Array.from([...response, 0]))).toThrow("not laid out");
  });

  test.each<AuthorityOptions>([
    { certificateDigest: "sha1" },
    { digest: "sha384", certificateDigest: "sha512" },
    { digest: "sha512", intermediates: [`${ca},pathlen:1`, `${ca},pathlen:0`] },
  ])("verifies with its own root and no other: %j", async (options) => {
    await using other = await startAuthority(options);
    const bytes = await other.stamp(request);
    expect(verifyTimestamp(bytes)).toEqual(signer);
    expect(verifyTimestamp(bytes, roots + (await Bun.file(other.caFile).text()))).toEqual(signer);
    expect(() => verifyTimestamp(bytes, roots)).toThrow(refusal("TIMESTAMP_INVALID", "no chain"));
  });

  test.each<[AuthorityOptions, string]>([
    [{ intermediates: ["basicConstraints=CA:false"] }, "CN=intermediate0 is not a CA"],
    [{ intermediates: [`${ca}\nkeyUsage=digitalSignature`] }, "no chain"],
    [{ intermediates: [`${ca},pathlen:0`, ca] }, "more CAs below it"],
    [{ intermediates: [`${ca}\nnameConstraints=critical,permitted;DNS:a.test`] }, "critical extension"],
    [{ digest: "sha1" }, "a digest other than"],
  ])("refuses %j", async (options, text) => {
    await using other = await startAuthority(options);
    const [bytes, own] = await Promise.all([other.stamp(request), Bun.file(other.caFile).text()]);
    expect(() => verifyTimestamp(bytes, own)).toThrow(refusal("TIMESTAMP_INVALID", text));
  });

  test.each(["-md sha256", "-md sha512 -keyid", "-md sha384 -keyopt rsa_padding_mode:pss"])(
    "verifies RSA with %s",
    async (flags) => {
      const bytes = await signed("signer", readTimestamp(response).signed, "-cades", ...flags.split(" "));
      expect(verifyTimestamp(bytes, roots)).toEqual(signer);
    },
  );

  test.each(["basicConstraints=CA:false", "extendedKeyUsage=serverAuth", `${usage},serverAuth`])(
    "refuses a signer with %s",
    async (extensions) => {
      await makeCertificate(directory, "other", extensions, "root");
      const bytes = await signed("other", await infoNow(), "-cades");
      expect(() => verifyTimestamp(bytes)).toThrow(refusal("TIMESTAMP_INVALID", "is not timeStamping"));
    },
  );

  test("a root that the token brings is not trusted", async () => {
    await makeCertificate(directory, "stranger", ca);
    await makeCertificate(directory, "other", usage, "stranger");
    const bytes = await signed("other", await infoNow(), "-cades", "-certfile", "stranger.pem");
    expect(() => verifyTimestamp(bytes, roots)).toThrow("no chain");
  });

  test("an issuer must be valid at the time of the stamp", async () => {
    const short = await openssl(directory, "x509 -in root.pem -signkey root.key -days 1".split(" "));
    const later = new Date(Date.now() + 36 * 3_600_000).toISOString().replaceAll(/[-:T]|\.\d+/g, "");
    const bytes = await signed("signer", infoAt(later), "-cades");
    expect(verifyTimestamp(bytes, roots)).toEqual(signer);
    expect(() => verifyTimestamp(bytes, Buffer.from(short).toString())).toThrow("CN=root is not valid at");
  });

  test.each(["20000101000000Z", "29990101000000Z"])("the signer is not valid at %s", async (time) => {
    const bytes = await signed("signer", infoAt(time), "-cades");
    expect(() => verifyTimestamp(bytes)).toThrow(refusal("TIMESTAMP_INVALID", "is not valid at"));
  });

  test("the signature must name its certificate", async () => {
    const bytes = await signed("signer", readTimestamp(response).signed);
    expect(() => verifyTimestamp(bytes)).toThrow("does not say which certificate");
  });

  test("a changed digest and a changed signature are noticed", () => {
    const changed = (at: number): Uint8Array =>
      response.map((byte, index) => (index === at ? byte ^ 1 : byte));
    expect(verifyTimestamp(response, roots)).toEqual(signer);
    expect(() => verifyTimestamp(changed(Buffer.from(response).indexOf(digest)))).toThrow("what was signed");
    expect(() => verifyTimestamp(changed(response.length - 1))).toThrow("signature that is not by");
  });

  test("roots must be certificates", () => {
    expect(readRoots(`# two\r\n${roots}${roots.replaceAll("\n", "\r\n")}`)).toHaveLength(2);
    expect(() => verifyTimestamp(response, "")).toThrow(refusal("TIMESTAMP_INVALID", "no certificate"));
    expect(() => readRoots(roots + roots.slice(0, 100))).toThrow("cannot be read: number 2");
  });
});
