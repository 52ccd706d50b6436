/**
 * Finds the parts that a provider refuses, so that the next question is asked without them. No provider names the part reliably. So
 * each request after a refusal lacks the likeliest parts that explain all refusals so far, and the first that gets an answer settles it.
 *
 * @module
 */

import { isToolPart, type UiPart } from "../../../core/ui-message/message.ts";
import type { Run } from "../../../core/ui-message/run.ts";
import { causeIn, failureKindOf, speaksOfFiles } from "./failure-kind.ts";
import { isFilePart } from "./file-address.ts";
import type { ChatNode, ChatTree } from "./tree.ts";

interface Suspect {
  readonly key: string;
  readonly node: string;
  readonly part: UiPart;
  /** The last two are the other parts of a question or an answer. */
  readonly kind: "file" | "result" | "question" | "answer";
  /** Among all suspects. */
  readonly position: number;
}

interface Refusal {
  /** The number of suspects that came before it. */
  readonly end: number;
  readonly withheld: ReadonlySet<string>;
  readonly isCertain: boolean;
  readonly cause: string;
}

/** Failures of an unknown kind may be an outage. It takes this many in a row to suspect files and results, and words. */
const unknownFailuresMin = { files: 2, words: 4 };
/** A user may well send the refused words again, so the questions alone are tried twice. */
const triesOfQuestions = 2;

export function partKey(node: string, at: number): string {
  return `${node}:${at}`;
}

/** Returns the keys of the parts that the model does not get of the branch which ends at `end`. */
export function withheldParts(tree: ChatTree, end: string | undefined): ReadonlySet<string> {
  const path = tree.pathTo(end);
  // A page may drop a failed answer before it asks again.
  const dropped = path.map(({ node, message }, at) =>
    message.role === "user" && path[at + 1]?.message.role === "user"
      ? tree.childrenOf(node).findLast((child) => child.run !== undefined)?.run
      : undefined,
  );
  const search = new Search();
  const runs = [...dropped, ...path.flatMap((node) => node.runs.map(({ run }) => run))];
  if (!runs.some((run) => run?.ending === "failed" || run?.withheld !== undefined)) return new Set();
  for (const [at, node] of path.entries()) {
    search.add(node);
    const run = dropped[at];
    if (run !== undefined) search.addFailure(run);
  }
  return search.withheld();
}

class Search {
  readonly #suspects: Suspect[] = [];
  /** The number of suspects before the last call that a model has answered. */
  #accepted = 0;
  /** Since that call. */
  #refusals: Refusal[] = [];
  #settled: ReadonlySet<string> = new Set();
  /** An answer came without these, but the failures before it may have been an outage. So the model gets them once more. */
  #doubted: ReadonlySet<string> = new Set();

  add(node: ChatNode): void {
    const { role, parts } = node.message;
    if (role === "user") return this.#addParts(node, 0, parts.length);
    if (role !== "assistant") return;
    const saved = { run: undefined, end: node.runs[0]?.run.firstPart ?? parts.length };
    let from = 0;
    for (const { run, end } of [saved, ...node.runs]) {
      const own = parts.slice(from, end);
      const spoken = own.findLastIndex(isOutput);
      const step =
        from +
        Math.max(
          0,
          own.findLastIndex(({ type }, at) => type === "step-start" && at < spoken),
        );
      this.#addParts(node, from, step);
      if (spoken !== -1) this.#accept(run);
      this.#addParts(node, step, end);
      // A call that has begun to answer was not refused. The next call of its run may have been.
      const isCutOff = spoken !== -1 && !own.slice(step - from).some(hasResult);
      if (run !== undefined && !isCutOff) this.addFailure(run);
      from = Math.max(from, end);
    }
  }

  addFailure(run: Run): void {
    const kind = failureKindOf(run);
    if (kind === undefined || kind === "passing") return;
    this.#refusals.push({
      end: this.#suspects.length,
      withheld: new Set(run.withheld),
      isCertain: kind === "refusal",
      cause: causeIn(run),
    });
  }

  withheld(): ReadonlySet<string> {
    const explains = (guess: readonly Suspect[]): boolean =>
      this.#refusals.every(({ end, withheld }) =>
        guess.some(({ key, position }) => position < end && !withheld.has(key)),
      );
    const guess = this.#guesses().find(explains) ?? [];
    return new Set([...this.#settled, ...guess.map(({ key }) => key)]);
  }

  /** The likeliest first. Words that a model has answered are never among them. */
  #guesses(): Suspect[][] {
    const refusals = this.#refusals;
    const last = refusals.at(-1);
    if (last === undefined) return [];
    const all = this.#suspects.slice(0, last.end).filter(({ key }) => !this.#settled.has(key));
    const guesses = [all.filter(({ key }) => this.#doubted.has(key))];
    const isCertain = refusals.some((refusal) => refusal.isCertain);
    if (!isCertain && refusals.length < unknownFailuresMin.files) return guesses;
    const unanswered = all.filter(({ position }) => position >= this.#accepted);
    const files = ofKind(all, "file");
    const [newFiles, results] = [ofKind(unanswered, "file"), ofKind(unanswered, "result")];
    guesses.push(
      withAddressIn(last.cause, [...files, ...ofKind(all, "result")]),
      withTypeIn(last.cause, newFiles.length > 0 ? newFiles : files),
      ...[...Map.groupBy(newFiles, ({ node }) => node).values()].toReversed(),
      newFiles,
      results,
    );
    // An address may have expired, or the chat has changed its model.
    if (speaksOfFiles(last.cause) || !isCertain) guesses.push(files.filter(hasAddress), files);
    if (!isCertain && refusals.length < unknownFailuresMin.words) return guesses;
    const questions = ofKind(unanswered, "question");
    const tries = refusals.filter(({ withheld }) => questions.some(({ key }) => withheld.has(key))).length;
    if (tries % (triesOfQuestions + 1) < triesOfQuestions) guesses.push(questions);
    return [...guesses, [...files, ...unanswered]];
  }

  #accept(run: Run | undefined): void {
    if (run !== undefined) {
      const withheld = new Set(run.withheld);
      const guessed = [...withheld].filter((key) => !this.#settled.has(key));
      const isProven =
        this.#refusals.some(({ isCertain }) => isCertain) || guessed.every((key) => this.#doubted.has(key));
      if (isProven) this.#settled = withheld;
      this.#doubted = new Set(isProven ? [] : guessed);
    }
    this.#accepted = this.#suspects.length;
    this.#refusals = [];
  }

  #addParts({ node, message: { role, parts } }: ChatNode, from: number, to: number): void {
    for (const [offset, part] of parts.slice(from, to).entries()) {
      const kind = kindOf(part, role);
      if (kind !== undefined)
        this.#suspects.push({
          key: partKey(node, from + offset),
          node,
          part,
          kind,
          position: this.#suspects.length,
        });
    }
  }
}

function kindOf(part: UiPart, role: string): Suspect["kind"] | undefined {
  if (isFilePart(part)) return "file";
  if (role === "user") return "question";
  if (isToolPart(part)) return hasResult(part) ? "result" : undefined;
  return part.type === "step-start" ? undefined : "answer";
}

function ofKind(suspects: readonly Suspect[], wanted: Suspect["kind"]): Suspect[] {
  return suspects.filter(({ kind }) => kind === wanted);
}

/** An application may send data and sources ahead of the model's answer. */
function isOutput(part: UiPart): boolean {
  return isToolPart(part) || isFilePart(part) || (typeof part["text"] === "string" && part["text"] !== "");
}

function hasResult({ state }: UiPart): boolean {
  return state === "output-available" || state === "output-error";
}

function hasAddress({ part: { url } }: Suspect): boolean {
  return typeof url === "string" && !url.startsWith("data:");
}

function withAddressIn(cause: string, suspects: readonly Suspect[]): Suspect[] {
  const addresses = (cause.match(/\bhttps?:\/\/[^\s"'<>]+/g) ?? []).map((text) =>
    text.replace(/[.,:;)]$/, ""),
  );
  if (addresses.length === 0) return [];
  return suspects.filter(({ part }) => {
    const text = JSON.stringify(part["url"] ?? part["output"] ?? "");
    return addresses.some((address) => text.includes(`${address}"`));
  });
}

/** A cause with several media types lists those that are allowed. */
function withTypeIn(cause: string, files: readonly Suspect[]): Suspect[] {
  const types = new Set(cause.match(/\b(?:application|audio|image|text|video)\/[\w.+-]*\w/g));
  return types.size === 1 ? files.filter(({ part }) => types.has(String(part["mediaType"]))) : [];
}
