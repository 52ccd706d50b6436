import { projectRoot } from "./project.ts";
import { run } from "./run.ts";

/** Since version 1.20, Go compiles its standard library on first use. With these variables, all Go programs of the tests share that work. */
export const goCache = { GOCACHE: `${projectRoot}/dist/test/go-cache`, CGO_ENABLED: "0" } as const;

/** Compiles most of the standard library that the tests use. Beside other tests, this would exceed the time limit of a test. */
export async function warmGoCache(): Promise<void> {
  if (Bun.which("go") !== null)
    await run(["go", "build", "net/http", "encoding/json", "flag"], { env: goCache });
}
