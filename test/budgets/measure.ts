import { expect } from "bun:test";
import { type CountedServer, type Engine, startCountedServer } from "./counted-server.ts";
import { storeCrowd, talk } from "./crowd.ts";
import { prepareScene, reads, writes } from "./operations.ts";
import type { Work } from "./work.ts";

export type Row = keyof typeof reads | keyof typeof writes | "40 idle seconds" | "100 turns of a crowd";

/** The work of a write is counted for so long. */
const windowMs = 40_000;
/** The part of it that the write must leave for its background work. */
const backgroundMsMin = 20_000;

/** Runs all operations on a new server. The work of a write is returned less that of an idle server in the same time. */
export async function measure(engine: Engine): Promise<Record<Row, Work>> {
  await using server = await startCountedServer(engine);
  const scene = await prepareScene(server);
  await server.advance(windowMs);
  const measured: Record<string, Work> = {};
  for (const [name, read] of Object.entries(reads))
    measured[name] = await server.workDuring(() => read(scene));
  // Work that the reads have left to a timer shows here.
  const idle = await server.workDuring(() => server.advance(windowMs));
  measured["40 idle seconds"] = idle;
  for (const [name, write] of Object.entries(writes)) {
    const endMs = Date.now() + windowMs;
    const work = await server.workDuring(async () => {
      await write(scene);
      await server.advance(0);
      expect(Date.now(), `${name} leaves time for its background work`).toBeLessThan(endMs - backgroundMsMin);
      await server.advance(endMs - Date.now());
    });
    await expectCaughtUp(server, name);
    work.subtract(idle);
    measured[name] = work;
  }
  const crowd = await storeCrowd(scene);
  await server.advance(windowMs);
  measured["100 turns of a crowd"] = await server.workDuring(async () => {
    await talk(scene, crowd);
    await server.advance(backgroundMsMin);
  });
  await expectCaughtUp(server, "the crowd's turns");
  return measured;
}

/** Work that is only put off must not pass as saved. */
async function expectCaughtUp({ url }: CountedServer, name: string): Promise<void> {
  const metrics = await (await fetch(`${url}/metrics`)).text();
  for (const part of ["search_index", "catalog"]) {
    const lag = new RegExp(`^converge_ledger_${part}_lag\\w* (.+)$`, "m").exec(metrics)?.[1];
    expect(lag, `the lag of ${part} after ${name}`).toBe("0");
  }
}
