/**
 * Who signed a timestamp: CMS (RFC 5652) as RFC 3161 and RFC 5816 use it. Revocation is not checked.
 *
 * @module
 */

import { constants, createHash, verify, X509Certificate } from "node:crypto";
import { asError, LedgerError } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { withoutControls } from "../../core/utf8.ts";
import { type DerElement, DerReader, smallInteger, tags } from "../../core/tlog/der.ts";
import { readTimestamp, sha256Oid, type Timestamp, tstInfoOid } from "../../core/tlog/timestamp.ts";

const oids = {
  contentType: "2a864886f70d010903",
  messageDigest: "2a864886f70d010904",
  signingCertificate: "2a864886f70d010910020c",
  signingCertificateV2: "2a864886f70d010910022f",
  rsaPss: "2a864886f70d01010a",
  timeStamping: "2b06010505070308",
  subjectKeyId: "551d0e",
  keyUsage: "551d0f",
  subjectAltName: "551d11",
  basicConstraints: "551d13",
  policies: "551d20",
  extendedKeyUsage: "551d25",
} as const;

const hashes: ReadonlyMap<string, string> = new Map([
  [sha256Oid, "sha256"],
  ["608648016503040202", "sha384"],
  ["608648016503040203", "sha512"],
]);

/** Those without a hash have the signer's digest algorithm. */
const signatureAlgorithms: ReadonlyMap<string, { readonly key: string; readonly hash?: string }> = new Map([
  ["2a864886f70d010101", { key: "rsa" }],
  [oids.rsaPss, { key: "rsa" }],
  ["2a864886f70d01010b", { key: "rsa", hash: "sha256" }],
  ["2a864886f70d01010c", { key: "rsa", hash: "sha384" }],
  ["2a864886f70d01010d", { key: "rsa", hash: "sha512" }],
  ["2a8648ce3d0201", { key: "ec" }],
  ["2a8648ce3d040302", { key: "ec", hash: "sha256" }],
  ["2a8648ce3d040303", { key: "ec", hash: "sha384" }],
  ["2a8648ce3d040304", { key: "ec", hash: "sha512" }],
]);

/** Any other extension that is critical, such as name constraints, limits a certificate in a way that is not checked here. */
const understoodExtensions: ReadonlySet<string> = new Set([
  oids.keyUsage,
  oids.subjectAltName,
  oids.basicConstraints,
  oids.policies,
  oids.extendedKeyUsage,
]);

/** In a token. Finding a chain may verify each of them with each other. */
const certificatesMax = 16;

/**
 * Verifies the signature of a TimeStampResp, and returns the subject of its signer. Anyone can have made that certificate
 * unless `roots` (PEM) is given: then it must be one of them, or have a chain to one, as of the time of the stamp.
 * Throws TIMESTAMP_INVALID, and TIMESTAMP_MALFORMED where {@link readTimestamp} does.
 */
export function verifyTimestamp(response: Uint8Array, roots?: string): { readonly authority: string } {
  const stamp = readTimestamp(response);
  const trusted = roots === undefined ? [] : readRoots(roots);
  try {
    const known = [...trusted, ...certificatesOf(stamp)];
    const signer = verifySignature(stamp, known);
    if (!isForTimestamps(signer))
      throw invalid(`is signed by ${nameOf(signer)}, whose extended key usage is not timeStamping`);
    const fault = faultOf(signer, stamp.generatedMs);
    if (fault !== undefined) throw invalid(`is signed by ${nameOf(signer)}, which ${fault}`);
    if (roots !== undefined) verifyChain(signer, known, trusted, stamp.generatedMs);
    return { authority: nameOf(signer) };
  } catch (error) {
    if (error instanceof LedgerError && error.facts.reason === "TIMESTAMP_INVALID") throw error;
    throw invalid(`has a signature or certificate that cannot be read: ${asError(error).message}`, error);
  }
}

/** Returns the certificates of a PEM text, at least one. Throws TIMESTAMP_INVALID. */
export function readRoots(pem: string): readonly X509Certificate[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]*(?:-----END CERTIFICATE-----)?/g);
  if (blocks === null) throw invalid("roots have no certificate in PEM form");
  return blocks.map((block, index) => {
    try {
      return new X509Certificate(block);
    } catch (error) {
      throw invalid(`roots have a certificate that cannot be read: number ${index + 1}`, error);
    }
  });
}

function invalid(fault: string, cause?: unknown): LedgerError {
  return refused("TIMESTAMP_INVALID", `Timestamp ${fault}`, {}, { cause });
}

function nameOf(certificate: X509Certificate): string {
  return withoutControls(certificate.subject.replaceAll("\n", ", "));
}

function certificatesOf(stamp: Timestamp): X509Certificate[] {
  const certificates: X509Certificate[] = [];
  for (const reader = new DerReader(stamp.certificates); !reader.done;) {
    const { tag, bytes } = reader.take();
    // Other tags are attribute certificates.
    if (tag === tags.sequence) certificates.push(new X509Certificate(bytes));
    if (certificates.length > certificatesMax) throw invalid(`has more than ${certificatesMax} certificates`);
  }
  return certificates;
}

/** Returns the signer's certificate. */
function verifySignature(stamp: Timestamp, known: readonly X509Certificate[]): X509Certificate {
  const info = new DerReader(stamp.signer);
  info.take(tags.integer); // version
  const id = info.take();
  const hash = hashOf(info.enter());
  const signed = info.take(tags.around);
  const algorithm = info.enter();
  const signature = info.take(tags.octets).content;
  info.optional(tags.around + 1); // unsignedAttrs
  info.end();

  const attributes = attributesOf(signed);
  if (attributes.get(oids.contentType)?.oid() !== tstInfoOid)
    throw invalid("has a signature that is not for a timestamp");
  const digest = attributes.get(oids.messageDigest)?.take(tags.octets).content;
  if (digest === undefined || !sameBytes(digest, createHash(hash).update(stamp.signed).digest()))
    throw invalid("says something other than what was signed");
  const signer = signerOf(attributes, known);
  if (!identifies(id, signer)) throw invalid("names two different certificates as its signer");

  const oid = algorithm.oid();
  const expected = signatureAlgorithms.get(oid);
  const key = signer.publicKey;
  if (expected === undefined || expected.key !== key.asymmetricKeyType || (expected.hash ?? hash) !== hash)
    throw invalid("has a signature algorithm that is not RSA or ECDSA, or does not fit its key and digest");
  const padding =
    oid === oids.rsaPss
      ? { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_AUTO }
      : {};
  // The attributes are signed with the tag of a SET: RFC 5652, 5.4.
  const message = Uint8Array.from(signed.bytes).fill(tags.set, 0, 1);
  if (!verify(hash, message, { key, ...padding }, signature))
    throw invalid(`has a signature that is not by ${nameOf(signer)}`);
  return signer;
}

function hashOf(algorithm: DerReader): string {
  const hash = hashes.get(algorithm.oid());
  if (hash === undefined) throw invalid("is signed with a digest other than SHA-256, SHA-384 and SHA-512");
  return hash;
}

/** Returns the values of signed attributes by their object identifier. */
function attributesOf(signed: DerElement): ReadonlyMap<string, DerReader> {
  const attributes = new Map<string, DerReader>();
  for (const reader = new DerReader(signed.content); !reader.done;) {
    const attribute = reader.enter();
    const oid = attribute.oid();
    if (attributes.has(oid)) throw invalid("has a signed attribute twice");
    attributes.set(oid, attribute.enterLast(tags.set));
  }
  return attributes;
}

/** Returns the certificate whose hash is the first of the ESS signing certificate attribute: RFC 5035. */
function signerOf(
  attributes: ReadonlyMap<string, DerReader>,
  known: readonly X509Certificate[],
): X509Certificate {
  const v2 = attributes.get(oids.signingCertificateV2);
  const id = (v2 ?? attributes.get(oids.signingCertificate))?.enterLast().enter().enter();
  if (id === undefined) throw invalid("does not say which certificate signed it");
  const algorithm = v2 && id.optional(tags.sequence);
  const implied = v2 === undefined ? "sha1" : "sha256";
  const hash = algorithm === undefined ? implied : hashOf(new DerReader(algorithm.content));
  const wanted = id.take(tags.octets).content;
  const signer = known.find(({ raw }) => sameBytes(createHash(hash).update(raw).digest(), wanted));
  if (signer === undefined) throw invalid("comes without the certificate that signed it");
  return signer;
}

function identifies(id: DerElement, certificate: X509Certificate): boolean {
  const { issuer, serial, extensions } = fieldsOf(certificate);
  if (id.tag === tags.sequence) return sameBytes(id.content, Uint8Array.from([...issuer, ...serial]));
  const keyId = extensions.get(oids.subjectKeyId)?.value.take(tags.octets).content;
  return id.tag === tags.plain && keyId !== undefined && sameBytes(id.content, keyId);
}

interface Extension {
  readonly critical: boolean;
  readonly value: DerReader;
}

/** What X509Certificate does not tell. */
interface Fields {
  readonly serial: Uint8Array;
  readonly signatureAlgorithm: string;
  readonly issuer: Uint8Array;
  readonly extensions: ReadonlyMap<string, Extension>;
}

function fieldsOf(certificate: X509Certificate): Fields {
  const body = new DerReader(certificate.raw).enter().enter();
  body.optional(tags.around); // version
  const serial = body.take(tags.integer).bytes;
  const signatureAlgorithm = body.enter().oid();
  const issuer = body.take(tags.sequence).bytes;
  const extensions = new Map<string, Extension>();
  while (!body.done) {
    const { tag, content } = body.take();
    if (tag !== tags.around + 3) continue;
    for (const list = new DerReader(content).enterLast(); !list.done;) {
      const extension = list.enter();
      const oid = extension.oid();
      const critical = (extension.optional(tags.boolean)?.content[0] ?? 0) !== 0;
      extensions.set(oid, { critical, value: extension.enterLast(tags.octets) });
    }
  }
  return { serial, signatureAlgorithm, issuer, extensions };
}

/** RFC 3161, 2.3: a key that has another use as well does not count. */
function isForTimestamps(certificate: X509Certificate): boolean {
  const usages = fieldsOf(certificate).extensions.get(oids.extendedKeyUsage)?.value.enterLast();
  return usages?.oid() === oids.timeStamping && usages.done;
}

function faultOf(certificate: X509Certificate, timeMs: number): string | undefined {
  // Certificates count in seconds, and their last one is included.
  const second = Math.floor(timeMs / 1000) * 1000;
  if (!(Date.parse(certificate.validFrom) <= second && second <= Date.parse(certificate.validTo)))
    return `is not valid at ${new Date(timeMs).toISOString()}`;
  for (const [oid, { critical }] of fieldsOf(certificate).extensions)
    if (critical && !understoodExtensions.has(oid)) return "has a critical extension that is not supported";
  return undefined;
}

/** Goes up one level at a time, so that each certificate is reached once, and by a shortest way. */
function verifyChain(
  signer: X509Certificate,
  known: readonly X509Certificate[],
  trusted: readonly X509Certificate[],
  timeMs: number,
): void {
  const depths = new Map([[signer, 0]]);
  let why = "";
  for (const [subject, depth] of depths) {
    if (trusted.some(({ raw }) => sameBytes(raw, subject.raw))) return;
    for (const issuer of known) {
      if (depths.has(issuer) || !subject.checkIssued(issuer) || !subject.verify(issuer.publicKey)) continue;
      const fault = faultOf(issuer, timeMs) ?? issuingFault(issuer, subject, depth);
      if (fault === undefined) depths.set(issuer, depth + 1);
      else why = `: ${nameOf(issuer)} ${fault}`;
    }
  }
  throw invalid(`is signed by ${nameOf(signer)}, which has no chain to one of the given roots${why}`);
}

/** `between`: how many certificates there are between `issuer` and the signer. */
function issuingFault(
  issuer: X509Certificate,
  subject: X509Certificate,
  between: number,
): string | undefined {
  const { extensions } = fieldsOf(issuer);
  const constraints = extensions.get(oids.basicConstraints)?.value.enterLast();
  if (!issuer.ca || constraints?.optional(tags.boolean) === undefined) return "is not a CA";
  const pathLength = constraints.optional(tags.integer);
  if (pathLength !== undefined && smallInteger(pathLength) < between)
    return "has more CAs below it than its limit allows";
  if (!signatureAlgorithms.has(fieldsOf(subject).signatureAlgorithm))
    return "has signed with an algorithm other than RSA or ECDSA with SHA-256, SHA-384 or SHA-512";
  return undefined;
}
