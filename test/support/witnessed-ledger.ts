import { temporaryDirectory } from "../store/temporary-directory.ts";
import { type Ended, runExecutable, type ServerProcess, startServerProcess } from "./server-process.ts";

/** A ledger with one witness, `outsider`, which is another process of the executable. */
export interface WitnessedLedger extends AsyncDisposable {
  readonly server: ServerProcess;
  readonly witness: ServerProcess;
  /** Where commands run. It has the files `policy`, and `logs` for the witness. */
  readonly folder: string;
  /** What `server` was started with. */
  readonly flags: readonly string[];
  /** Runs a command that calls `server`, or any later server at its address. */
  readonly run: (...words: string[]) => Promise<Ended>;
}

/** `further` are flags of the ledger's `serve`. */
export async function startWitnessedLedger(further: readonly string[] = []): Promise<WitnessedLedger> {
  await using stack = new AsyncDisposableStack();
  const folder = stack.use(temporaryDirectory()).path;
  const [data, name] = [`${folder}/ledger`, ["--node-name", "ledger"]];
  const { stdout: key } = await runExecutable(["keygen", "--data", data, ...name]);
  await Bun.write(`${folder}/logs`, key);
  const witnessFlags = ["--witness-logs", `${folder}/logs`];
  const witness = stack.use(await startServerProcess({ data: `${folder}/outsider`, flags: witnessFlags }));
  await Bun.write(
    `${folder}/policy`,
    `log ${key}${await witnessLine("outsider", witness.url)}quorum outsider\n`,
  );
  const flags = [...name, "--witness-policy", `${folder}/policy`, "--witness-interval-ms", "200", ...further];
  const server = stack.use(await startServerProcess({ data, flags }));
  const started = stack.move();
  return {
    ...{ server, witness, folder, flags },
    run: (...words) => runExecutable(words, { cwd: folder, env: { CONVERGE_LEDGER_URL: server.url } }),
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}

/** The line of a policy for a server that is a witness. */
export async function witnessLine(name: string, url: string): Promise<string> {
  return `witness ${name} ${(await (await fetch(`${url}/witness/vkey`)).text()).trim()} ${url}\n`;
}
