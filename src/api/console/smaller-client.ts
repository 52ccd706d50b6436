/**
 * Takes out of the page what the client brings along and the console never calls, which a bundler cannot see by itself.
 *
 * @module
 */

import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { FileDescriptorProtoSchema } from "@bufbuild/protobuf/wkt";
import { limits } from "../../core/limits.ts";
import { reasons } from "../../core/reasons.ts";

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

const limitsImport = /^import \{ limits \} from "(?:\.|[./]+(?:src\/)?core)\/limits\.ts";$/m;

const reasonsTable = /(?<=^export const reasons = )\{[^]*?^\}/m;
/** The folders of `src/` from which the page has code that refuses something. */
const refusingFolders = ["client", "core", "readers", "answers/evidence", "indexes/search/text"];

export const smallerClient: Bun.BunPlugin = {
  name: "smaller client",
  setup(build) {
    for (const filter of unused) build.onLoad({ filter }, ({ path }) => exporting(path, "() => {}"));
    // The page writes only payloads of its own making.
    build.onLoad({ filter: /client[\\/]json-text\.ts$/ }, ({ path }) =>
      exporting(path, "(value) => JSON.stringify(value)"),
    );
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
    build.onLoad({ filter: /src[\\/]core[\\/]reasons\.ts$/ }, async ({ path }) => {
      const table = JSON.stringify(await reasonsOfThePage());
      return { loader: "ts", contents: (await Bun.file(path).text()).replace(reasonsTable, () => table) };
    });
    // With each limit as a number where it is used, the table of all is left out.
    build.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      const text = await Bun.file(path).text();
      if (!limitsImport.test(text)) return undefined;
      return { loader: "ts", contents: text.replaceAll(/(?<![\w./])limits\.(\w+)/g, limitText) };
    });
  },
};

/** The server's errors bring their remedies along, so the page needs only the reasons that its own code names. */
async function reasonsOfThePage(): Promise<object> {
  const named = new Set<string>();
  for (const folder of refusingFolders)
    for await (const path of new Bun.Glob("**/*.ts").scan({
      cwd: `${import.meta.dir}/../../${folder}`,
      absolute: true,
    }))
      for (const [name] of (await Bun.file(path).text()).matchAll(/(?<=")[A-Z][A-Z\d_]+(?=")/g))
        named.add(name);
  return Object.fromEntries(
    Object.entries(reasons).map(([code, table]) => [
      code,
      Object.fromEntries(Object.entries(table).filter(([reason]) => named.has(reason))),
    ]),
  );
}

function limitText(use: string, name: string): string {
  return Object.hasOwn(limits, name) ? `(${limits[name as keyof typeof limits]})` : use;
}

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
