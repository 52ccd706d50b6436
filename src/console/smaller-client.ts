/**
 * Takes out of the page what the client brings along and the console never calls, which a bundler cannot see by itself.
 *
 * @module
 */

import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { FileDescriptorProtoSchema } from "@bufbuild/protobuf/wkt";

const limitsFile = /src[\\/]core[\\/]limits\.ts$/;

/** Their exports become functions that do nothing. The type of `ledger` in console/shell/server.ts keeps pages from using them. */
const unused = [
  // The client speaks binary protobuf.
  /protobuf[\\/]dist[\\/]esm[\\/](?:from|to)-json\.js$/,
  /src[\\/]client[\\/]node-transport\.ts$/,
  /src[\\/]client[\\/](?:consume|consumer-calls|count|scan|search|group-calls|erasure-calls|value-calls|watch-all|member-watch|tell-waits)\.ts$/,
];

/** Messages of the calls that only those files make, or that the client never makes. */
const unusedMessages =
  /^(?:Scan|Search|FoundEntry$|Selection$|FieldFilter$|Count|Totals$|GroupValue$|FieldSum$|WatchContexts|Follow|AppendMany|AppendResult$|AppendStream|LoadStream|LoadOptions$)/;

export const smallerClient: Bun.BunPlugin = {
  name: "smaller client",
  setup(build) {
    for (const filter of unused) build.onLoad({ filter }, ({ path }) => exporting(path, "() => {}"));
    build.onLoad({ filter: /(?:consumer|discovery|erasure)_pb\.ts$/ }, ({ path }) =>
      exporting(path, "{ methods: [] }"),
    );
    build.onLoad({ filter: /src[\\/]core[\\/]reasons\.ts$/ }, ({ path }) => ownReasons(path));
    build.onLoad({ filter: limitsFile }, ({ path }) => ownLimits(path));
    // Descriptors compress to half the size when they are not in base64.
    build.onLoad({ filter: /_pb\.ts$/ }, async ({ path }) => ({
      loader: "ts",
      contents: (await Bun.file(path).text()).replace(
        /(?<=fileDesc\()"([^"]+)"/,
        (_, base64: string) => `/*@__PURE__*/ btoa(${JSON.stringify(withoutUnusedFields(base64))})`,
      ),
    }));
  },
};

/** Returns the bytes of a descriptor as text. Unused messages stay without their fields, because code finds messages by position. */
function withoutUnusedFields(base64: string): string {
  const file = fromBinary(FileDescriptorProtoSchema, Buffer.from(base64, "base64"));
  for (const message of file.messageType.filter(({ name }) => unusedMessages.test(name))) {
    message.field = [];
    message.oneofDecl = [];
  }
  return Buffer.from(toBinary(FileDescriptorProtoSchema, file)).toString("latin1");
}

/** The server sends the remedies of its errors, so the table needs only the rows that code in the page names. */
async function ownReasons(path: string): Promise<Bun.OnLoadResult> {
  const code = await pageCode();
  const row = /^ {4}([A-Z][A-Z\d_]+):.*(?:\n {4}[ \]].*)*/gm;
  const table = await Bun.file(path).text();
  return {
    loader: "ts",
    contents: table.replace(row, (text, reason: string) => (code.includes(`"${reason}"`) ? text : "")),
  };
}

/** Most limits are those of the server alone. */
async function ownLimits(path: string): Promise<Bun.OnLoadResult> {
  const code = await pageCode();
  const table = await Bun.file(path).text();
  const row = /^ {2}(\w+): .*,$/gm;
  return {
    loader: "ts",
    contents: table.replace(row, (text, name: string) => (code.includes(name) ? text : "")),
  };
}

/** Returns the text of all files that the page may import, but for the table of limits. */
async function pageCode(): Promise<string> {
  const folders = ["console", "src/client", "src/core", "src/hash", "src/proofs/merkle", "src/proofs/tlog"];
  const sources = folders.flatMap((folder) => [
    ...new Bun.Glob("**/*.{ts,tsx}").scanSync({ cwd: `${import.meta.dir}/../../${folder}`, absolute: true }),
  ]);
  return (
    await Promise.all(
      sources.filter((source) => !limitsFile.test(source)).map((source) => Bun.file(source).text()),
    )
  ).join("");
}

async function exporting(path: string, value: string): Promise<Bun.OnLoadResult> {
  const { exports } = new Bun.Transpiler({ loader: "ts" }).scan(await Bun.file(path).text());
  return { loader: "js", contents: exports.map((name) => `export const ${name} = ${value};`).join("\n") };
}
