import { expect, test } from "bun:test";
import { checks, goVet } from "../../scripts/steps/checks.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

test.skipIf(Bun.which("go") === null)(
  "the project's checks run go vet, which finds a wrong format (needs go)",
  async () => {
    expect(checks.map(({ name }) => name)).toContain("go vet of the exported checker");
    using folder = temporaryDirectory();
    await Bun.write(
      `${folder.path}/main.go`,
      'package main\n\nimport "fmt"\n\nfunc main() { fmt.Printf("%d", "text") }\n',
    );
    expect(await goVet(folder.path)).toContain("wrong type");
  },
  240_000,
);
