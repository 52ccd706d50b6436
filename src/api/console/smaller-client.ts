/**
 * Takes out of the page what the client brings along and the console never calls, which a bundler cannot see by itself.
 *
 * @module
 */

import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { FileDescriptorProtoSchema } from "@bufbuild/protobuf/wkt";

/** Their exports become functions that do nothing. The type of `ledger` in console/shell/server.ts keeps pages from using them. */
const unused = [
  // The client speaks binary protobuf.
  /protobuf[\\/]dist[\\/]esm[\\/](?:from|to)-json\.js$/,
  // Only calls that send a stream use a WebSocket, and the client has none.
  /connect-web[\\/]dist[\\/]esm[\\/]connect-websocket\.js$/,
  // Types check the console's options.
  /src[\\/]client[\\/](?:checked-client|options|option-rules)\.ts$/,
  // The page has one address.
  /src[\\/]client[\\/](?:node-transport|failover)\.ts$/,
  /src[\\/]client[\\/](?:consume|group-calls|erasure-calls|export-user|latest|watch-all|member-watch|price-calls|tell-waits|value-calls)\.ts$/,
];

/** Messages of the calls that only those files make, or that the client never makes. */
const unusedMessages = [
  /^(?:WatchContexts|Follow|AppendMany|AppendResult$|AppendStream|LoadStream|LoadOptions$|Export|FilePiece$)/,
  /^(?:ListPrices|SetPrice|RemovePrices|LoadPriceList|UnloadPriceList)Re/,
  /^(?:GetLatest|ScanEntries)Re/,
  /^(?:Join|WatchMembers|ForgetMember|MemberChange$|Compact)|GossipKey/,
];

/** In the tables of filters. Only commands, HTTP and MCP show them. */
const helpTexts = /\bhelp:\s+"(?:[^"\\]|\\.)*"/g;

export const smallerClient: Bun.BunPlugin = {
  name: "smaller client",
  setup(build) {
    for (const filter of unused) build.onLoad({ filter }, ({ path }) => exporting(path, "() => {}"));
    // The page writes only payloads of its own making, and parses only the ledger's records.
    build.onLoad({ filter: /client[\\/]json-text\.ts$/ }, ({ path }) =>
      exporting(path, "(value) => JSON.stringify(value)"),
    );
    build.onLoad({ filter: /client[\\/]long-numbers\.ts$/ }, ({ path }) => exporting(path, "JSON.parse"));
    build.onLoad({ filter: /discovery_pb\.ts$/ }, ({ path }) => exporting(path, "{ methods: [] }"));
    build.onLoad({ filter: /src[\\/]core[\\/]filters[\\/]tables\.ts$/ }, async ({ path }) => ({
      loader: "ts",
      contents: (await Bun.file(path).text()).replaceAll(helpTexts, 'help: ""'),
    }));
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
  for (const message of file.messageType.filter(({ name }) =>
    unusedMessages.some((names) => names.test(name)),
  )) {
    message.field = [];
    message.oneofDecl = [];
  }
  return Buffer.from(toBinary(FileDescriptorProtoSchema, file)).toString("latin1");
}

async function exporting(path: string, value: string): Promise<Bun.OnLoadResult> {
  const { exports } = new Bun.Transpiler({ loader: "ts" }).scan(await Bun.file(path).text());
  return { loader: "js", contents: exports.map((name) => `export const ${name} = ${value};`).join("\n") };
}
