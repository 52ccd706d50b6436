/** The cases of test/vectors/chains.json. `bun test/chains/chain-cases.ts` writes that file. */

import { causesText } from "../../src/core/causes.ts";
import { causesMetadataName } from "../../src/core/entry.ts";
import { erasureRecord } from "../../src/core/erasure.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { type ChainFile, type ErasedLine, formatChain } from "../../src/core/tlog/chain-file.ts";
import {
  nodeKeys,
  policy,
  restoredKey,
  type SignedEntry,
  SignedLedger,
  type Signing,
} from "./signed-ledger.ts";

export interface ChainOptions {
  readonly keys?: readonly string[];
  readonly policy?: string;
  readonly accept_generation?: number | Readonly<Record<string, number>>;
  readonly require_cosigned_context?: boolean;
  readonly accept_incomplete?: boolean;
  readonly payload?: string;
}

export type Verdict =
  | { readonly refused: string }
  | { readonly entries: string[]; readonly erased: string[]; readonly unproven: string[] };

const ledger = new SignedLedger();
const erasure = (from: number, to: number) =>
  erasureRecord({ from, to, lastAtNs: 1n, isWhole: false, erasedAtNs: 2n, by: "admin", reason: "asked" });
const secret = ledger.add("research/é @1", "secret");
const fact = ledger.add(secret.contextId, "");
const unrelated = ledger.add(secret.contextId, "unrelated");
const record = ledger.add(secret.contextId, "", [], erasure(1, 1));
const imitation = ledger.add(secret.contextId, "", [], { ...erasure(1, 2), metadata: [] });
const laterRecord = ledger.add(secret.contextId, "", [], erasure(3, 3));
const plan = ledger.add("plans", "plan", [secret, fact]);
const action = ledger.add("payments", "refunded", [plan, fact]);
const early = ledger.add("early", "early", [fact], { lamport: 2n });
const replaced = { ...fact, contentHash: unrelated.contentHash };
const restored = ledger.add("restored", "restored", [fact, replaced]);
const misplaced = ledger.add("misplaced", "misplaced", [{ ...fact, sequence: 3 }]);
const link = causesText([plan]);
const oddLinks = [
  "",
  "x",
  link.toUpperCase(),
  `${link}\r`,
  link.replace("@", "@0"),
  `${link}${"0".repeat(16)}`,
];
const loaded = ledger.add("loaded", "loaded", [], { metadata: [[causesMetadataName, oddLinks.join("\n")]] });

const fork = new SignedLedger();
fork.add(secret.contextId, "secret");
fork.add(secret.contextId, "");
const forkedRecord = fork.add(secret.contextId, "", [], erasure(1, 1));

function erased(entry: SignedEntry, by: SignedEntry): ErasedLine {
  return { ...entry, recordSequence: by.sequence, hashes: ledger.line(entry).hashes };
}

/** The first entry is the subject. The last one of each context gets the evidence. */
function chainOf(
  entries: readonly [SignedEntry, ...SignedEntry[]],
  signing: Record<string, Signing> = {},
): ChainFile {
  const last = new Map(entries.map((entry) => [entry.contextId, entry]));
  return {
    subject: entries[0],
    evidence: [...last.values()].map((entry) => ledger.evidence(entry, signing[entry.contextId])),
    entries: entries.map((entry) => ledger.line(entry)),
    erased: [],
    unproven: [],
  };
}

const members = [action, plan, fact, record] as const;
const withErased = (file: ChainFile): ChainFile => ({ ...file, erased: [erased(secret, record)] });
const whole = withErased(chainOf(members, { plans: { node: 1 } }));
export const wholeText = formatChain(whole);
const withoutFact = withErased(chainOf([action, plan, record]));
const hidden: ChainFile = { ...withoutFact, unproven: [{ ...fact, claim: "forbidden" }] };
const later = withErased(chainOf(members, { plans: { generation: 2 }, payments: { generation: 3 } }));
const changedPlan = ledger.line({
  ...plan,
  record: Buffer.from(Buffer.from(plan.record).toString("latin1").replace("@1@2", "@1@3"), "latin1"),
});

const research = `${secret.contextId}@`;
const proven = {
  entries: ["payments@1 refunded", "plans@1 plan", `${research}2 `],
  erased: [`${research}1 4 admin asked`],
  unproven: [],
};
const mismatch = (field: string): Verdict => ({ refused: `EVIDENCE_MISMATCH ${field}` });
const malformed = { refused: "EVIDENCE_MALFORMED" };
const notAccepted = { refused: "GENERATION_NOT_ACCEPTED" };
const keptOrigin = { ...chainOf([loaded]), evidence: [ledger.restoredEvidence(loaded)] };
const restoredPolicy = { policy: `log ${restoredKey}\n${policy}`, require_cosigned_context: true };
const lenient = { keys: nodeKeys, accept_incomplete: true };

const cases: readonly (readonly [
  name: string,
  file: ChainFile | string,
  verdict: Verdict,
  options?: ChainOptions,
])[] = [
  ["three contexts, two nodes, an empty payload and an erased cause", whole, proven],
  ["with a policy and the payload", whole, proven, { policy, payload: "refunded" }],
  ["saved on Windows", `\u{FEFF}${wholeText.replaceAll("\n", "\r\n")}`, proven],
  [
    "lines that are no links name no cause",
    chainOf([loaded]),
    { entries: ["loaded@1 loaded"], erased: [], unproven: [] },
  ],
  ["another payload is claimed", whole, mismatch("payload"), { policy, payload: "plan" }],
  ["the key of one node is lacking", whole, mismatch("key"), { keys: nodeKeys.slice(0, 1) }],
  [
    "one context is not cosigned",
    withErased(chainOf(members, { plans: { isCosigned: false } })),
    { refused: "QUORUM_NOT_MET" },
    { policy },
  ],
  [
    "cosigned contexts are required",
    whole,
    { refused: "CONTEXT_NOT_COSIGNED" },
    { policy, require_cosigned_context: true },
  ],
  [
    "one of two later generations is accepted",
    later,
    notAccepted,
    { policy, accept_generation: { payments: 3 } },
  ],
  [
    "both later generations are accepted",
    later,
    proven,
    { policy, accept_generation: { plans: 2, payments: 3 } },
  ],
  [
    "the generations are accepted for the wrong contexts",
    later,
    notAccepted,
    { policy, accept_generation: { plans: 3, payments: 2 } },
  ],
  [
    "a context has the history before its accepted generation",
    whole,
    notAccepted,
    { policy, accept_generation: { plans: 2 } },
  ],
  [
    "one generation is accepted for all, and one context is in it",
    withErased(chainOf(members, { plans: { generation: 2 } })),
    notAccepted,
    { policy, accept_generation: 2 },
  ],
  [
    "a generation is accepted for a context that is not in the chain",
    whole,
    proven,
    { policy, accept_generation: { other: 2 } },
  ],
  [
    "a restored context has kept its first origin",
    keptOrigin,
    { entries: ["loaded@1 loaded"], erased: [], unproven: [] },
    restoredPolicy,
  ],
  [
    "the new key has signed the history before the accepted generation",
    keptOrigin,
    notAccepted,
    { ...restoredPolicy, accept_generation: { loaded: 5 } },
  ],
  ["an entry is left out", withoutFact, mismatch("link"), lenient],
  ["an erased entry is left out", chainOf([action, plan, fact]), mismatch("link"), lenient],
  [
    "the subject is left out",
    { ...withErased(chainOf([plan, fact, record])), subject: action },
    mismatch("link"),
  ],
  ["an entry is called forbidden", hidden, { refused: "CHAIN_INCOMPLETE" }],
  [
    "the gap is accepted",
    hidden,
    { ...proven, entries: proven.entries.slice(0, 2), unproven: [`${research}2 forbidden`] },
    lenient,
  ],
  [
    "two links to one place, of which one differs",
    { ...chainOf([restored, fact]), unproven: [{ ...replaced, claim: "differs" }] },
    { entries: ["restored@1 restored", `${research}2 `], erased: [], unproven: [`${research}2 differs`] },
    lenient,
  ],
  [
    "an entry is called erased by a record of an earlier one",
    { ...withoutFact, erased: [erased(secret, record), erased(fact, record)] },
    mismatch("erasure"),
  ],
  [
    "an entry is called erased by a record of a later one",
    { ...chainOf([action, plan, fact, laterRecord]), erased: [erased(secret, laterRecord)] },
    mismatch("erasure"),
  ],
  [
    "an entry is called erased by a client's imitation of a record",
    { ...chainOf([action, plan, imitation]), erased: [erased(secret, imitation), erased(fact, imitation)] },
    mismatch("erasure"),
  ],
  ["the erasure record is left out", withErased(chainOf([action, plan, fact])), mismatch("erasure")],
  [
    "an erased entry has another hash",
    { ...whole, erased: [{ ...erased(secret, record), contentHash: fact.contentHash }] },
    mismatch("path"),
  ],
  ["an unrelated entry is added", withErased(chainOf([...members, unrelated])), mismatch("unrelated")],
  [
    "an unrelated gap is added",
    { ...whole, unproven: [{ ...unrelated, claim: "missing" }] },
    mismatch("unrelated"),
    lenient,
  ],
  [
    "evidence of an unrelated context is added",
    { ...whole, evidence: [...whole.evidence, ledger.evidence(early)] },
    mismatch("unrelated"),
  ],
  ["an entry is there twice", withErased(chainOf([...members, plan])), mismatch("unrelated")],
  [
    "a payload is changed",
    { ...whole, entries: whole.entries.with(1, { ...ledger.line(plan), payload: encodeUtf8("plam") }) },
    mismatch("payload"),
  ],
  ["a link is changed", { ...whole, entries: whole.entries.with(1, changedPlan) }, mismatch("path")],
  ["a link has the hash of the entry and another place", chainOf([misplaced, fact]), mismatch("link")],
  ["a cause has the Lamport time of its effect", chainOf([early, fact]), mismatch("lamport")],
  ["a context has no evidence", { ...whole, evidence: whole.evidence.slice(1) }, mismatch("context")],
  [
    "a context has two histories",
    { ...whole, evidence: [...whole.evidence, fork.evidence(forkedRecord)] },
    mismatch("context"),
  ],
  [
    "an entry is of another history",
    {
      ...whole,
      entries: whole.entries.with(3, fork.line(forkedRecord)),
      erased: [erased(secret, forkedRecord)],
    },
    mismatch("path"),
  ],
  ["a later version", wholeText.replace("/v1", "/v2"), malformed],
  ["cut off", wholeText.slice(0, -1), malformed],
  ["a further field", `${wholeText.slice(0, -1)} -\n`, malformed],
  ["an unknown line", `${wholeText}note trust me\n`, malformed],
  ["an unknown claim", formatChain(hidden).replace(" forbidden", " erased"), malformed, lenient],
  ["a name in another spelling", wholeText.replace("subject p", "subject %70"), malformed],
];

export const chainCases = cases.map(([name, file, verdict, options = { keys: nodeKeys }]) => ({
  name,
  text: typeof file === "string" ? file : formatChain(file),
  options,
  verdict,
}));

const lines = [...new Set(chainCases.flatMap(({ text }) => text.split("\n")))];
export const chainVectors = {
  about:
    "Evidence of chains, and what it proves or the reason for its refusal. The text of a case is its positions in `lines`, joined by line feeds.",
  lines,
  cases: chainCases.map(({ text, ...rest }) => ({
    ...rest,
    lines: text.split("\n").map((line) => lines.indexOf(line)),
  })),
};

if (import.meta.main) await Bun.write("test/vectors/chains.json", `${JSON.stringify(chainVectors)}\n`);
