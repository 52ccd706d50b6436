import { expect, test } from "bun:test";
import { clientProtos } from "../../src/cli/proto/client-protos.ts";
import * as services from "../../src/client/services.ts";

test.each(Object.keys(clientProtos))("converge-ledger/services has every export of %s", async (path) => {
  const generated = (await import(`../../src/gen/${path.replace(/\.proto$/, "_pb.ts")}`)) as object;
  const exported = new Map<string, unknown>(Object.entries(services));
  expect(Object.entries(generated).filter(([name, value]) => exported.get(name) !== value)).toEqual([]);
});
