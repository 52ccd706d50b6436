import { isUtf8 } from "node:buffer";
import { fstatSync, readFileSync } from "node:fs";
import { unlessThrown } from "../core/unless-thrown.ts";
import { encodeUtf8 } from "../core/utf8.ts";
import type { LocalMemory } from "../api/mcp/local-memory.ts";

/** Where a command's output goes. */
export interface Sink {
  readonly isTerminal: boolean;
  /** The width of a terminal that tells it. */
  readonly columns?: number | undefined;
  /** Resolves when more may be written. Throws {@link ClosedPipeError} once nobody reads any more. */
  write(data: string | Uint8Array): Promise<void>;
}

/** What the command line needs from its process. */
export interface CliIo {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The command line as bytes, if some of it is not UTF-8 and has lost characters as text. */
  readonly rawArguments?: readonly Uint8Array[] | undefined;
  /** The program and first arguments that start this command line again, from any folder and without a PATH. */
  readonly ownCommand?: readonly string[];
  /** Set if commands call the local memory in place of the server that their settings name. */
  readonly memory?: LocalMemory;
  readonly stdin: {
    readonly isTerminal: boolean;
    /** True for a regular file, which has an end. */
    readonly isFile: boolean;
    /** Yields everything, unchanged. */
    bytes(): AsyncIterable<Uint8Array>;
    /** Ends a reading that waits for more, which would keep the process alive. */
    close(): void;
  };
  /** Data, and nothing else. */
  readonly stdout: Sink;
  /** Errors, notices and progress. */
  readonly stderr: Sink;
  /** Calls back on a signal, Ctrl-C unless given, instead of ending the process, until the returned function is called. */
  onInterrupt(callback: () => void, signal?: "SIGINT" | "SIGTERM"): () => void;
}

/** The reader of standard output went away, as `head` does: no reason to complain. */
export class ClosedPipeError extends Error {
  override readonly name = "ClosedPipeError";
}

/** Returns the terminal, pipes or files that a process was started with. */
export function processIo(host: NodeJS.Process): CliIo {
  return {
    env: host.env,
    rawArguments: rawArguments(host.argv),
    ownCommand: ownCommand(host),
    stdin: stdinOf(host),
    stdout: streamSink(host.stdout),
    stderr: streamSink(host.stderr),
    onInterrupt: (callback, signal = "SIGINT") => {
      host.once(signal, callback);
      return () => host.removeListener(signal, callback);
    },
  };
}

export function ownCommand({ argv, env, execArgv, execPath }: NodeJS.Process): readonly string[] {
  if (Bun.isStandaloneExecutable) return [execPath];
  // bin/converge-ledger.js sets these.
  const [runtime, script] = [env["CONVERGE_LAUNCHER_RUNTIME"], env["CONVERGE_LAUNCHER_SCRIPT"]];
  return runtime && script ? [runtime, script] : [execPath, ...execArgv, ...argv.slice(1, 2)];
}

function stdinOf(host: NodeJS.Process): CliIo["stdin"] {
  let reading = false;
  return {
    isTerminal: host.stdin.isTTY ?? false,
    get isFile() {
      return fstatSync(0).isFile();
    },
    bytes: () => {
      reading = true;
      return host.stdin;
    },
    close: () => {
      if (reading) host.stdin.destroy();
    },
  };
}

function streamSink(stream: NodeJS.WriteStream): Sink {
  let failure: Error | undefined;
  // A stream whose errors nobody listens to would end the process.
  stream.on("error", (error) => {
    failure = error;
  });
  return {
    isTerminal: stream.isTTY ?? false,
    columns: stream.columns || undefined,
    write: async (data) => {
      if (failure !== undefined) throw closedOr(failure);
      await new Promise<void>((resolve, reject) => {
        stream.write(data, (error) => {
          if (error) reject(closedOr(error));
          else resolve();
        });
      });
    },
  };
}

function closedOr(error: Error): Error {
  const code = "code" in error ? error.code : undefined;
  return code === "EPIPE" || code === "ERR_STREAM_DESTROYED" ? new ClosedPipeError(error.message) : error;
}

const lost = "\u{FFFD}";

/**
 * Returns the arguments of this process as bytes if some are in another encoding than UTF-8, and so lost characters when they
 * became text. Only Linux tells them; elsewhere terminals write UTF-8.
 */
function rawArguments(args: readonly string[]): readonly Uint8Array[] | undefined {
  if (!args.some((text) => text.includes(lost))) return undefined;
  const line = unlessThrown(() => readFileSync("/proc/self/cmdline"));
  if (line === undefined || isUtf8(line)) return undefined;
  return line
    .toString("latin1")
    .split("\0")
    .map((part) => Buffer.from(part, "latin1"));
}

/** Returns the bytes of an argument as they were given. `raw` is what {@link rawArguments} has returned. */
export function argumentBytes(text: string, raw: readonly Uint8Array[] | undefined): Uint8Array {
  return raw?.findLast((bytes) => new TextDecoder().decode(bytes) === text) ?? encodeUtf8(text);
}
