import { mkdir, readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { errorCode, systemErrorText } from "../../core/errors.ts";
import { defineCommand, type Grammar } from "../command.ts";
import { OutputError, UsageError } from "../errors.ts";
import { jsonOption } from "../options.ts";
import { newFile, standardOutput } from "../output.ts";

const grammar = {
  description: "write the .proto files that clients in other languages are generated from",
  options: {
    "-o, --output <DIR>": "write the files below this folder, which is made; without it they are listed",
    "--force": "replace files of the same names that have other content",
    ...jsonOption,
  },
  examples: `
Examples:
  converge-ledger proto -o proto
  python3 -m grpc_tools.protoc -I proto --python_out=. --grpc_python_out=. $(converge-ledger proto)

The first line writes the files below the folder proto. The second generates a Python client from them, with grpcio-tools.
Other files in the folder stay as they are.`,
} as const satisfies Grammar;

/** `proto`: lists the protobuf files that clients are generated from, or writes them to a folder. It prints their paths, one a line. */
export const protoCommand = defineCommand(grammar, async ({ io }, { output, force, json }) => {
  const { clientProtos } = await import("../proto/client-protos.ts");
  const shown =
    output === undefined ? Object.keys(clientProtos) : await writeBelow(output, clientProtos, force === true);
  await io.stdout.write(shown.map((file) => `${json ? JSON.stringify({ file }) : file}\n`).join(""));
});

/** Writes nothing at all if one of the files may not be written, and returns the paths of all. */
async function writeBelow(
  folder: string,
  protos: Readonly<Record<string, string>>,
  replace: boolean,
): Promise<string[]> {
  if (folder === "" || standardOutput.has(folder))
    throw new UsageError("--output takes a folder for several files; without it their names are printed");
  const files = Object.entries(protos).map(([path, text]) => ({ path: join(folder, path), text }));
  const found = await Promise.all(files.map(({ path }) => textOf(path)));
  const missing = files.filter(({ text }, index) => found[index] !== text);
  const other = files.find(({ text }, index) => found[index] !== undefined && found[index] !== text);
  if (other !== undefined && !replace)
    throw new Error(
      `${other.path} exists and has other content; choose another folder, or use --force to replace it`,
    );
  for (const { path, text } of missing) {
    await mkdir(dirname(path), { recursive: true }).catch((error: unknown) => {
      throw new Error(`cannot make the folder ${dirname(path)}: ${systemErrorText(error)}`, { cause: error });
    });
    await using file = await newFile(path, async () => {});
    await file.write(Buffer.from(text));
    await file.publish();
  }
  return files.map(({ path }) => path);
}

/** Returns undefined if there is no such file, nor a folder for it. */
async function textOf(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, "utf8");
  } catch (error) {
    if (["ENOENT", "ENOTDIR"].includes(errorCode(error))) return undefined;
    throw new OutputError(path, error);
  }
}
