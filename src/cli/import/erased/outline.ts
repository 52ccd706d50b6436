/**
 * The facts about a whole transcript that relate it to others, and that tell its new messages from copies.
 *
 * @module
 */

import { isAcknowledgement } from "../../../readers/formats/gemini/messages.ts";
import { objectsIn } from "../../../readers/formats/words.ts";
import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { TranscriptFile } from "../../hook/transcript-file.ts";
import { idsOf, isCompaction, sessionsIn, textOf, timeMsOf } from "./lines.ts";

/** Codex gives copied lines the time of the copying, which takes no longer than this. */
const copyingMsMax = 2000;

export class Outline {
  readonly path: string;
  firstLine: JsonObject | undefined;
  /** Of all lines. */
  readonly ids = new Set<string>();
  /** For the lines that a fork has given a new id: the former one. */
  readonly formerIds = new Map<string, string>();
  readonly sessions = new Set<string>();
  /** The lines for which it has a title. They may be another conversation's. */
  readonly titledIds = new Set<string>();
  /** The texts of the summaries that only a neighbouring line shows to be one. */
  readonly summaries = new Set<string>();
  /** The ids of Gemini CLI's messages, but for those that a compaction has copied. */
  readonly originalIds = new Set<unknown>();
  /** The lines of Codex up to this time may be copies from another thread. */
  copiesUntilMs = -Infinity;
  /** The earliest time of a line, and not in the future. */
  startMs = Date.now();
  /** False while it has only the lines that come before the copies of a fork. */
  hasBegun = false;
  compactions = 0;
  /** False once a line has a member that only Claude Code or Codex writes. */
  isGemini = true;
  #isAfterSummary = false;
  #lastText = "";
  #threads = 0;

  private constructor(path: string) {
    this.path = path;
  }

  static async of(path: string): Promise<Outline> {
    const outline = new Outline(path);
    for await (const line of linesOf(path)) outline.#add(line);
    return outline;
  }

  #add(line: JsonObject): void {
    this.firstLine ??= line;
    const [id, formerId] = idsOf(line);
    if (id !== undefined) this.ids.add(id);
    if (id !== undefined && formerId !== undefined) {
      this.ids.add(formerId);
      this.formerIds.set(id, formerId);
    }
    for (const session of sessionsIn(line)) this.sessions.add(session);
    if (timeMsOf(line) < this.startMs) this.startMs = timeMsOf(line);
    this.hasBegun ||= id !== undefined || line["type"] === "response_item";
    const titledId = line["type"] === "summary" ? firstText(line["leafUuid"]) : undefined;
    if (titledId !== undefined) this.titledIds.add(titledId);
    if (isCompaction(line)) this.compactions += 1;
    if ("payload" in line || "uuid" in line) this.isGemini = false;
    if ("payload" in line) this.#addCodex(line);
    else if (!("uuid" in line)) this.#addGemini(line);
  }

  #addCodex(line: JsonObject): void {
    const { type } = line;
    const payload = asObject(line["payload"]);
    if (type === "session_meta") {
      this.#threads += 1;
      const isFork = this.#threads > 1 || firstText(payload["forked_from_id"]) !== undefined;
      if (isFork && !payload["history_base"])
        this.copiesUntilMs = Math.max(this.copiesUntilMs, timeMsOf(line) + copyingMsMax);
    }
    if (payload["role"] === "assistant") this.#lastText = textOf(line);
    if (type !== "compacted") return;
    // The summary is logged as an answer first.
    if (textOf(line).endsWith(this.#lastText)) this.summaries.add(this.#lastText);
    this.summaries.add(textOf(line));
  }

  #addGemini(line: JsonObject): void {
    const { id, $set } = line;
    for (const message of objectsIn(asObject($set)["messages"])) this.#noteSummary(message);
    if (id === undefined) this.#isAfterSummary = false;
    else this.#noteSummary(line);
    if (id !== undefined && !this.#isAfterSummary) this.originalIds.add(id);
  }

  #noteSummary(message: JsonObject): void {
    if (isAcknowledgement(message)) {
      this.summaries.add(this.#lastText);
      this.#isAfterSummary = true;
    }
    this.#lastText = textOf(message);
  }
}

export async function* linesOf(path: string): AsyncGenerator<JsonObject, void> {
  using file = await TranscriptFile.open(path);
  for (const text of file.texts()) yield asObject(unlessThrown((): unknown => JSON.parse(text)));
}
