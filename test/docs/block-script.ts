/**
 * What a reader does with a block: types its lines into a shell, or saves it as a file and runs that.
 *
 * @module
 */

import { pythonWith } from "../support/python.ts";
import type { CodeBlock } from "./code-blocks.ts";

/** Commands that go on until Ctrl-C. */
const endless =
  /^[^#]*(?:\bconverge-ledger serve\b|\bconverge-ledger tail [^#|]*-\w*f\b|\bconverge-ledger [^#|]*--watch\b|\bgroups join\b|\bcurl -N\b|\bendlessly\b)/;
/** Loops of programs that do. */
const endlessLoop = /for await [^\n]*\.(?:entries|watch|watchAll|join)\(|\.consume\(/;
const programs = /^(?:ts|js|python)$/;

/** Tells if a test can run blocks of a language, which then has to. */
export function isRunnable({ language }: CodeBlock): boolean {
  return language === "sh" || language === "toml" || programs.test(language);
}

export function startsServer({ language, text, first }: CodeBlock): boolean {
  return /^(?:npx )?converge-ledger serve\b/m.test(`${first}${language === "sh" ? text : ""}`);
}

/** Tells if a block runs a command that needs the server stopped. */
export function needsStoppedServer({ text }: CodeBlock): boolean {
  return /^converge-ledger keygen [^#\n]*--restored/m.test(text);
}

const python = await pythonWith("json, urllib.request");
const grpcPython = await pythonWith("grpc, google.protobuf");

/** Returns a program that a block needs and this machine does not have. */
export function lacks({ language, text, first }: CodeBlock): string | undefined {
  const needed = [
    ...(language === "js" || /^npx /m.test(text) ? ["node"] : []),
    ...(/^sh \S*check\.sh /m.test(text) ? ["go", "sha256sum"] : []),
    ...(text.includes("--go_out") ? ["protoc-gen-go"] : []),
    ...["curl", "jq", "protoc"].filter((name) =>
      new RegExp(`(?:^|\\| |\\$\\()${name} `, "m").test(first + text),
    ),
  ];
  if (language === "python" && python === undefined) return "python3";
  if (/^import grpc$/m.test(text) && (grpcPython === undefined || Bun.which("protoc") === null))
    return "python3-grpcio and protoc";
  return needed.find((name) => Bun.which(name) === null);
}

export interface BlockCommand {
  /** What is typed into a shell. */
  readonly shell: string;
  /** The lines that make a client, which later blocks of the page need. */
  readonly imports: string;
}

/** Returns how to run a block; `save` writes it into a file first if it is a program. */
export async function commandOf(
  { language, text, line }: CodeBlock,
  imports: string,
  save: (name: string, text: string) => Promise<void>,
): Promise<BlockCommand> {
  if (language === "sh") return { shell: text, imports: "" };
  const name = `line-${line}.${{ js: "mjs", python: "py" }[language] ?? language}`;
  const isModule = language === "ts" || language === "js";
  const isWhole = !isModule || /import .*(?:createLedgerClient|grpc)/.test(text);
  await save(name, isWhole ? text : `${imports}\n${text}`);
  const runner =
    { js: "node", ts: `"${process.execPath}"`, toml: "converge-ledger config --config" }[language] ??
    (text.includes("import grpc") ? grpcPython : python);
  const wait = isModule && endlessLoop.test(text) ? "endlessly " : "";
  const made = text
    .split("\n")
    .filter((each) => /^import .*"converge-ledger"|= createLedgerClient\(/.test(each));
  return { shell: `${wait}${runner} ${name}\n`, imports: isModule ? made.join("\n") : "" };
}

/** Returns the commands as one script that ends at the first failure. Of endless ones it waits for what they print first. */
export function scriptOf(commands: string, line: number): string {
  const lines = commands.match(/(?:[^\\\n]|\\[^])+/g) ?? [];
  const steps = lines.map((command, index) => {
    if (!endless.test(command)) return command;
    const output = `line-${line}-${index}.out`;
    const first = /\bserve\b/.test(command) ? "^ready in" : ".";
    return `{ ${command}\n} > ${output} 2>&1 &\nprinted '${first}' ${output}`;
  });
  return `${prelude}\n${steps.join("\n")}\n`;
}

const prelude = `set -euo pipefail
endlessly() { "$@"; }
curl() { command curl --silent --show-error --fail-with-body "$@"; }
printed() {
  until grep -qE "$1" "$2"; do
    # The program may have printed and ended since that look.
    if ! kill -0 $! 2> /dev/null && ! grep -qE "$1" "$2"; then cat "$2"; exit 1; fi
    sleep 0.05
  done
}`;
