/** The import of a dump is shown and counted like its source, in the layout of every adapter. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { dirname } from "node:path";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { clientTools } from "../cli/client-tools.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { memoryIo } from "../support/memory-io.ts";
import { withRepeats } from "../support/release-tier.ts";
import { patienceMs } from "../support/until.ts";
import { recordingFiles } from "./recordings.ts";
import { sampleOf, storeSample } from "./samples.ts";

setDefaultTimeout(4 * patienceMs);
const writer = new URL("../../src/server/store-writer.ts", import.meta.url);
const held = new AsyncDisposableStack();
afterAll(() => held.disposeAsync());
const source = held.use(await startInProcessServer(writer, { index: [] })).url;
const target = held.use(await startInProcessServer(writer, { index: [] })).url;

async function cli(url: string, args: readonly string[], input = ""): Promise<string> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url }, input });
  expect(await runCli(args, io, clientTools), io.written.err()).toBe(0);
  return io.written.out();
}

const formats = [...Map.groupBy(recordingFiles(), ({ path }) => dirname(path)).values()];
const files = withRepeats(
  formats.flatMap((own) => own.slice(0, 1)),
  formats.flatMap((own) => own.slice(1, 6)),
);

test.each(files.map(sampleOf))("%s, after an erasure", async (id, sample) => {
  await storeSample(source, sample);
  const [ours, copy] = [createLedgerClient({ url: source }), createLedgerClient({ url: target })];
  const [longest = ""] = [...sample].toSorted(([, a], [, b]) => b.length - a.length).map(([name]) => name);
  if ((sample.get(longest)?.length ?? 0) > 2) await ours.erase(longest, 2);
  let dumped = "";
  for (const contextId of sample.keys()) dumped += await cli(source, ["dump", contextId]);
  await cli(target, ["import", "--keep-secrets"], dumped);
  expect(await copy.conversation(id)).toEqual(await ours.conversation(id));
});
