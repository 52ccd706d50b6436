import { parse } from "node:path";
import { isTranscriptPath, isTurn } from "../../readers/formats/claude/import.ts";
import { Fields } from "../../readers/formats/record-fields.ts";
import { TranscriptFile } from "../hook/transcript-file.ts";
import type { Session } from "../session.ts";
import { hasEntries } from "./is-stored.ts";

/** The place where an agent has worked, as far as the first lines of its transcript tell. */
export interface TranscriptHead {
  readonly folder?: string | undefined;
  /** Gemini CLI's SHA-256 of the folder. */
  readonly projectHash?: string | undefined;
}

const headLinesMax = 1000;
const sampleBytes = 4096;

/** Returns undefined unless the file is the transcript of a coding agent. Throws if it cannot be read. */
export async function readTranscriptHead(path: string): Promise<TranscriptHead | undefined> {
  if (!(await mayBeTranscript(path))) return undefined;
  using file = await TranscriptFile.open(path);
  let count = 0;
  for await (const { json } of file.records()) {
    const line = new Fields(json);
    count += 1;
    if (isTurn(line)) return { folder: line.text("cwd") };
    if (count === 1 && line.text("type") === "session_meta") return { folder: line.text("payload.cwd") };
    if (count === 1 && line.members.has("sessionId") && line.members.has("projectHash"))
      return { projectHash: line.text("projectHash") };
    if (count === headLinesMax || !line.members.has("type")) break;
  }
  return isTranscriptPath(path) ? {} : undefined;
}

/** Other files may be one huge line, or have another encoding. */
async function mayBeTranscript(path: string): Promise<boolean> {
  if (!/\.jsonl?$/.test(path)) return path.endsWith(".jsonl.zst");
  const sample = Buffer.from(await Bun.file(path).slice(0, sampleBytes).arrayBuffer()).toString("latin1");
  if (path.endsWith(".jsonl")) return !/^(?:\[|\xff\xfe|\xfe\xff|[^\0]\0|\0[^\0])/.test(sample);
  return /^\s*\{/.test(sample) && sample.includes('"projectHash"') && sample.includes('"messages"');
}

/** Tells if version 0.4.0 has imported an older chat of Gemini CLI: as one record, in a context with the name of its file. */
export async function isStoredWhole(
  reading: Pick<Session, "client" | "signal">,
  path: string,
  prefix = "",
): Promise<boolean> {
  return path.endsWith(".json") && (await hasEntries(reading, prefix + parse(path).name));
}
