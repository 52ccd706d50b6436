import { expect, test } from "bun:test";
import { existsSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { goCache, goPackages } from "../../scripts/steps/go-programs.ts";
import { outputOf } from "../../scripts/steps/run.ts";
import { clientProtos } from "../../src/cli/proto/client-protos.ts";
import { startServerProcess } from "../support/server-process.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

const hasPeers =
  ["go", "protoc", "protoc-gen-go"].every((name) => Bun.which(name) !== null) &&
  existsSync(`${goPackages}/src/google.golang.org/genproto`);

test.skipIf(!hasPeers)(
  "a Go program calls the ledger with what protoc-gen-go makes of the files (needs protoc-gen-go)",
  async () => {
    using folder = temporaryDirectory();
    await using server = await startServerProcess();
    await mkdir(`${folder.path}/src`);
    const files = Object.keys(clientProtos).filter((path) => path.startsWith("converge/"));
    await outputOf(["protoc", "-I", "proto", `--go_out=${folder.path}/src`, ...files]);
    const env = {
      ...goCache,
      GO111MODULE: "off",
      GOFLAGS: "",
      GOPATH: `${folder.path}:${goPackages}`,
      GOPROXY: "off",
    };
    expect(await outputOf(["go", "run", "test/interop/go-client/main.go", server.url], { env })).toBe(
      "1 orders/1\n",
    );
  },
  300_000,
);
