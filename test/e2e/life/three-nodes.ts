import { forgetNode, untilCopied, untilJoined } from "../../cluster/support/healed.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { fileContents } from "../../support/file-contents.ts";
import { freePort } from "../../support/free-port.ts";
import { type ServerProcess, startServerProcess } from "../../support/server-process.ts";
import { lastLogLines, runCommand, stopCleanly } from "./commands.ts";
import type { AbsentNode, Deployment, Executables, Failure, RestoreOptions, Version } from "./deployment.ts";

/** A machine keeps its addresses when its node is replaced. */
interface Machine {
  readonly url: string;
  readonly gossip: string;
  /** The last one runs. */
  readonly servers: ServerProcess[];
  name: string;
  data: string;
  version: Version;
}

type Machines = readonly [Machine, Machine, Machine];

/** A cluster with the default settings, operated with the commands of the manual. The application uses the first node. */
export class ThreeNodes implements Deployment {
  readonly url: string;
  flags: readonly string[] = [];
  readonly #resources = new AsyncDisposableStack();
  readonly #folder = this.#resources.use(temporaryDirectory()).path;
  readonly #executables: Executables;
  readonly #machines: Machines;
  #names = 0;

  private constructor(executables: Executables, machines: Machines) {
    this.#executables = executables;
    this.#machines = machines;
    this.url = machines[0].url;
    for (const machine of machines) this.#renew(machine);
  }

  static async start(executables: Executables, version: Version): Promise<ThreeNodes> {
    const machine = async (): Promise<Machine> => ({
      url: `http://127.0.0.1:${await freePort()}`,
      gossip: `127.0.0.1:${await freePort()}`,
      servers: [],
      name: "",
      data: "",
      version,
    });
    await using unfinished = new AsyncDisposableStack();
    const cluster = unfinished.use(
      new ThreeNodes(executables, [await machine(), await machine(), await machine()]),
    );
    await cluster.#serve(cluster.#machines);
    unfinished.move();
    return cluster;
  }

  get urls(): string[] {
    return this.#machines.map(({ url }) => url);
  }

  async restart(): Promise<void> {
    await this.install(this.#machines[0].version);
  }

  /** All nodes at once, so that each loses what it knew only in memory. */
  async crash(): Promise<void> {
    await Promise.all(this.#machines.map(({ servers }) => servers.at(-1)?.kill()));
    await this.#serve(this.#machines);
  }

  /** One node after the other. */
  async install(version: Version, afterEach?: () => Promise<void>): Promise<void> {
    for (const machine of this.#machines) {
      await stopCleanly(machine.servers.at(-1));
      machine.version = version;
      await this.#serve([machine]);
      await afterEach?.();
    }
  }

  /** Returns the data directories. */
  async stop(): Promise<string[]> {
    for (const { servers } of this.#machines) await stopCleanly(servers.at(-1));
    return this.#machines.map(({ data }) => data);
  }

  async backUp(): Promise<void> {
    await this.#run(["backup", "backup", "--url", this.url]);
    await this.#run(["backup", "verify", "backup", "--url", this.url]);
  }

  async restore({ removals }: RestoreOptions): Promise<void> {
    const [first, ...others] = this.#machines;
    const { name, data: oldData } = first;
    const list = `${this.#folder}/removals.jsonl`;
    if (removals === "list") await Bun.write(list, await this.#run(["removals", "--url", this.url]));
    for (const machine of this.#machines) {
      await stopCleanly(machine.servers.at(-1));
      this.#renew(machine);
    }
    // The name belongs to the key, which the first node keeps.
    first.name = name;
    const named = ["--removals-from", removals === "list" ? list : oldData];
    const search = first.version === "current" ? ["--no-removal-search"] : [];
    const source = removals === "found" ? [] : [...search, ...(removals === "none" ? [] : named)];
    await this.#run([
      "restore",
      "backup",
      "--data",
      first.data,
      "--key-file",
      `${oldData}/node.key`,
      ...source,
    ]);
    await this.#launch(first, []);
    await this.#serve(others);
  }

  async changeKey(change: "rotate" | "retire"): Promise<void> {
    await this.#run(["keygen", "--data", this.#machines[0].data, `--${change}`]);
  }

  async compact(): Promise<void> {
    for (const url of this.urls) await this.#run(["compact", "--url", url]);
  }

  async failNode({ node, by }: Failure): Promise<AbsentNode> {
    const machine = this.#machines[node];
    const server = machine.servers.at(-1);
    if (by === "pause") server?.signal("SIGSTOP");
    else await server?.kill();
    return {
      name: machine.name,
      data: machine.data,
      otherUrls: this.urls.filter((url) => url !== machine.url),
      directories: () => this.#machines.map(({ data }) => data),
      bringBack: async () => {
        if (by === "pause") server?.signal("SIGCONT");
        else await this.#launch(machine);
      },
      replace: async () => {
        await server?.kill();
        await forgetNode(this.url, machine.name);
        this.#renew(machine);
        await this.#launch(machine);
      },
      untilJoined: () => untilJoined(this.urls),
    };
  }

  untilCopied(): Promise<void> {
    return untilCopied(this.urls);
  }

  async contents(): Promise<Map<string, Buffer>> {
    return new Map(
      this.#machines.flatMap(({ name, data }) =>
        Array.from(fileContents(data), ([file, bytes]) => [`${name}/${file}`, bytes] as const),
      ),
    );
  }

  log(): string {
    return this.#machines.map(({ name, servers }) => `${name}:\n${lastLogLines(servers)}`).join("\n");
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }

  /** Gives the machine a new name and an empty directory. */
  #renew(machine: Machine): void {
    machine.name = `node-${(this.#names += 1)}`;
    machine.data = `${this.#folder}/${machine.name}`;
  }

  async #serve(machines: readonly Machine[]): Promise<void> {
    for (const machine of machines) await this.#launch(machine);
    await untilJoined(this.urls);
  }

  async #launch(machine: Machine, seeds: readonly Machine[] = this.#machines): Promise<void> {
    const { url, gossip, name, data, version, servers } = machine;
    const server = await startServerProcess({
      data,
      httpPort: Number(new URL(url).port),
      flags: [
        "--node-name",
        name,
        "--gossip",
        gossip,
        ...seeds.flatMap((seed) => ["--join", seed.gossip]),
        ...this.flags,
      ],
      executable: this.#executables[version],
    });
    servers.push(this.#resources.use(server));
  }

  #run(args: readonly string[]): Promise<string> {
    return runCommand(this.#executables[this.#machines[0].version], args, this.#folder);
  }
}
