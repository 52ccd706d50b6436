/**
 * Our readers of DER, CMS and certificate chains against those of PKI.js, on stamps that OpenSSL has made.
 *
 * @module
 */

import { describe, expect, test } from "bun:test";
import { X509Certificate } from "node:crypto";
import { Certificate, SignedData, TimeStampReq, TimeStampResp, TSTInfo } from "pkijs";
import { verifyTimestamp } from "../../src/record/proofs/timestamp-signature.ts";
import { answersRequest, readTimestamp, timestampRequest } from "../../src/core/tlog/timestamp.ts";
import { type AuthorityOptions, hasOpenssl, startAuthority } from "../support/timestamp-authority.ts";

const data = new TextEncoder().encode("a checkpoint\n");
const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", data));
const nonce = new Uint8Array(8).fill(0x19);
const request = timestampRequest(digest, nonce);
const ca = "basicConstraints=critical,CA:true\nkeyUsage=keyCertSign,cRLSign";

interface Verdicts {
  readonly ours: boolean;
  readonly pkijs: boolean;
}

async function verdicts(response: Uint8Array, root: string): Promise<Verdicts> {
  const trustedCerts = [Certificate.fromBER(new Uint8Array(new X509Certificate(root).raw))];
  return {
    ours: await accepts(() => {
      verifyTimestamp(response, root);
      return answersRequest(readTimestamp(response), digest, nonce);
    }),
    pkijs: await accepts(() =>
      tokenOf(response).verify({ signer: 0, data: data.buffer, trustedCerts, checkChain: true }),
    ),
  };
}

async function accepts(verify: () => boolean | Promise<boolean>): Promise<boolean> {
  try {
    return await verify();
  } catch {
    return false;
  }
}

function tokenOf(response: Uint8Array): SignedData {
  return new SignedData({ schema: TimeStampResp.fromBER(new Uint8Array(response)).timeStampToken?.content });
}

function flipped(bytes: Uint8Array, at: number): Uint8Array {
  return bytes.map((byte, index) => (index === at ? byte ^ 1 : byte));
}

test("PKI.js reads our request", () => {
  const read = TimeStampReq.fromBER(new Uint8Array(request));
  expect(read.messageImprint.hashAlgorithm.algorithmId).toBe("2.16.840.1.101.3.4.2.1");
  expect(read.messageImprint.hashedMessage.valueBlock.valueHexView).toEqual(digest);
  expect(read.nonce?.valueBlock.valueHexView).toEqual(nonce);
  expect(read.certReq).toBeTrue();
});

describe.skipIf(!hasOpenssl)("PKI.js and our verifier (needs openssl)", () => {
  test.each<AuthorityOptions>([
    {},
    { key: "rsa" },
    { digest: "sha384", certificateDigest: "sha512" },
    { key: "rsa", digest: "sha512", intermediates: [ca, ca] },
  ])(
    "accept a stamp with the same time, and refuse it changed or under another root: %j",
    async (options) => {
      await using authority = await startAuthority(options);
      await using stranger = await startAuthority();
      const root = await Bun.file(authority.caFile).text();
      const response = await authority.stamp(request);
      expect(await verdicts(response, root)).toEqual({ ours: true, pkijs: true });

      const content = tokenOf(response).encapContentInfo.eContent?.getValue() ?? new ArrayBuffer(0);
      const { generatedMs, signed } = readTimestamp(response);
      expect(Buffer.from(signed)).toEqual(Buffer.from(content));
      expect(generatedMs).toBe(TSTInfo.fromBER(content).genTime.getTime());

      const bytes = Buffer.from(response);
      const time = new Date(generatedMs).toISOString().replaceAll(/\D/g, "").slice(0, 14);
      const refusals = {
        "another root": await verdicts(response, await Bun.file(stranger.caFile).text()),
        "other data": await verdicts(
          await authority.stamp(timestampRequest(flipped(digest, 0), nonce)),
          root,
        ),
        "a changed digest": await verdicts(flipped(response, bytes.indexOf(digest)), root),
        "a changed time": await verdicts(flipped(response, bytes.indexOf(time) + time.length - 1), root),
        "a changed signature": await verdicts(flipped(response, response.length - 1), root),
      };
      for (const [fault, found] of Object.entries(refusals))
        expect({ fault, ...found }).toEqual({ fault, ours: false, pkijs: false });
    },
  );

  test("refuse a chain through a certificate that is no CA", async () => {
    await using authority = await startAuthority({ intermediates: ["basicConstraints=CA:false"] });
    const root = await Bun.file(authority.caFile).text();
    expect(await verdicts(await authority.stamp(request), root)).toEqual({ ours: false, pkijs: false });
  });
});
