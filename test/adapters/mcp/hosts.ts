import { Client, StreamableHTTPClientTransport } from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";
import { Client as OldClient } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport as OldStdio } from "@modelcontextprotocol/sdk/client/stdio.js";
import { StreamableHTTPClientTransport as OldHttp } from "@modelcontextprotocol/sdk/client/streamableHttp.js";
import { builtExecutable } from "../../support/built-executable.ts";
import { until } from "../../support/until.ts";
import { compilerSettings } from "../../support/server-process.ts";

export interface Answer {
  readonly entries: { ref: string; sequence: number; text?: string; base64?: string; read_on?: object }[];
  readonly contexts: { context: string }[];
  readonly next?: object;
  readonly note?: string;
  readonly evidence: string;
  readonly keys: [string];
}

export interface Host extends AsyncDisposable {
  readonly client: Client | OldClient;
  /** Such as lines of standard output that are not protocol. */
  readonly errors: readonly Error[];
  call(name: string, given?: Record<string, unknown>, signal?: AbortSignal): Promise<Answer>;
  kill(): void;
}

/** One server in the settings of a host, and the folder where the host starts it. */
export interface StdioServer {
  readonly command: string;
  readonly args: string[];
  readonly env: Record<string, string>;
  readonly cwd: string;
}

/** Connects an official client of one protocol generation to an address, to a server of its settings, or to `mcp` with this environment. */
export async function connect(
  generation: 2025 | 2026,
  to: URL | StdioServer | { HOME: string; [name: string]: string },
): Promise<Host> {
  const info = { name: "test", version: "1" };
  const [client, Http, Stdio] =
    generation === 2025
      ? [new OldClient(info), OldHttp, OldStdio]
      : [
          new Client(info, { versionNegotiation: { mode: { pin: "2026-07-28" } } }),
          StreamableHTTPClientTransport,
          StdioClientTransport,
        ];
  const settings = compilerSettings as Record<string, string>;
  const transport =
    to instanceof URL
      ? new Http(to)
      : new Stdio(
          "HOME" in to
            ? { command: await builtExecutable(), args: ["mcp"], env: { ...settings, ...to } }
            : to,
        );
  const errors: Error[] = [];
  client.onerror = (error) => errors.push(error);
  await (client as OldClient).connect(transport);
  return {
    client,
    errors,
    async call(name, given = {}, signal = new AbortController().signal) {
      const request = { name, arguments: given };
      const result = await (client instanceof Client
        ? client.callTool(request, { signal })
        : client.callTool(request, undefined, { signal }));
      const [{ text }] = result.content as [{ text: string }];
      if (result.isError === true) throw new Error(text);
      return JSON.parse(text) as Answer;
    },
    kill() {
      if ("pid" in transport && transport.pid !== null) process.kill(transport.pid, "SIGKILL");
    },
    [Symbol.asyncDispose]: () => client.close(),
  };
}

/** Starts the server of a setting that `mcp --print-config` has printed, as hosts do: in another folder, and with no program on the PATH. */
export async function connectAsPrinted(
  printed: string,
  home: string,
  filledIn: Record<string, string> = {},
): Promise<Host> {
  const { command, args, env } = serverOf(printed);
  return await connect(2025, {
    command,
    args,
    env: { ...compilerSettings, HOME: home, PATH: `${home}/empty`, ...env, ...filledIn },
    cwd: home,
  });
}

export function serverOf(printed: string): Pick<StdioServer, "command" | "args"> & Partial<StdioServer> {
  return (JSON.parse(printed) as { mcpServers: { ledger: StdioServer } }).mcpServers.ledger;
}

export async function untilWatchers(
  url: string,
  count: number,
  headers: Record<string, string> = {},
): Promise<void> {
  await until(`${count} watchers`, async () =>
    (await (await fetch(`${url}/metrics`, { headers })).text()).includes(
      `watchers{protocol="connect"} ${count}\n`,
    ),
  );
}
