/**
 * The MCP server of both transports: tools and resources on a client of the ledger.
 *
 * @module
 */

import {
  ProtocolError,
  ProtocolErrorCode,
  ResourceNotFoundError,
  Server,
  type ServerContext,
} from "@modelcontextprotocol/server";
import { readFailure } from "../../client/index.ts";
import { quote } from "../../core/errors.ts";
import { safeJson, withoutControls } from "../../core/utf8.ts";
import { listContexts } from "./list-contexts.ts";
import { type Call, dataNotice } from "./tool.ts";
import { recall, tools } from "./tools.ts";

export interface McpParts extends Omit<Call, "signal"> {
  /** Of the program. */
  readonly version: string;
  /** Begin the contexts of the coding agents' conversations in the host's folder. */
  readonly projectPrefixes?: readonly string[];
}

const instructions = `A lasting memory, shared with other conversations and agents. A context is a named list of entries, numbered by sequence from 1. Before a task, ask recall with a query to see what is known. Use remember for what will matter later, and give as causes the refs of the entries that you relied on. The tool why shows what an entry rests on, or what was built on it. ${dataNotice}`;
const uriPrefix = "ledger://contexts/";
const mimeType = "application/json";
const template = {
  name: "context",
  uriTemplate: `${uriPrefix}{context}`,
  description: `The newest entries of a context. ${dataNotice}`,
  mimeType,
};

/** Uses the SDK's lower layer: the upper one cannot list resources in pages. */
export function createMcpServer({ version, projectPrefixes, ...parts }: McpParts): Server {
  const project = projectPrefixes
    ? ` For this project's earlier conversations with coding agents, in all its worktrees and subfolders, give recall or conversations the project ".". For those that changed a file, give conversations changed_file. For one agent in this folder alone, give one of the prefixes ${projectPrefixes.join(", ")}`
    : "";
  const server = new Server(
    { name: "converge-ledger", title: "Converge Ledger", version },
    { capabilities: { tools: {}, resources: {} }, instructions: instructions + project },
  );
  const callOf = ({ mcpReq }: ServerContext): Call => ({ ...parts, signal: mcpReq.signal });
  server.setRequestHandler("tools/list", () => ({ tools: tools.map(({ definition }) => definition) }));
  server.setRequestHandler("tools/call", async ({ params }, context) => {
    const tool = tools.find(({ definition }) => definition.name === params.name);
    if (tool === undefined)
      throw new ProtocolError(ProtocolErrorCode.InvalidParams, `there is no tool ${quote(params.name)}`);
    try {
      const answer = await tool.run(params.arguments ?? {}, callOf(context));
      return { content: [{ type: "text", text: safeJson(answer) }] };
    } catch (error) {
      return { content: [{ type: "text", text: failureText(error) }], isError: true };
    }
  });
  server.setRequestHandler("resources/templates/list", () => ({ resourceTemplates: [template] }));
  server.setRequestHandler("resources/list", async ({ params }, context) => {
    const range = { after: params?.cursor, limit: 200 };
    const { items, cursor } = await listContexts(callOf(context), range, ({ contextId }) => ({
      name: contextId,
      uri: uriPrefix + encodeURIComponent(contextId),
      mimeType,
    })).catch(rethrow);
    return { resources: items, ...(cursor !== undefined && { nextCursor: cursor }) };
  });
  server.setRequestHandler("resources/read", async ({ params: { uri } }, context) => {
    const text = await readResource(callOf(context), uri).catch(rethrow);
    if (text === undefined) throw new ResourceNotFoundError(uri);
    return { contents: [{ uri, mimeType, text }] };
  });
  return server;
}

async function readResource(call: Call, uri: string): Promise<string | undefined> {
  if (!uri.startsWith(uriPrefix)) return undefined;
  try {
    const context = decodeURIComponent(uri.slice(uriPrefix.length));
    await call.client.describe(context, { signal: call.signal });
    // A model sees a resource without the description of any tool.
    return safeJson({ notice: dataNotice, ...(await recall.run({ context, limit: 50 }, call)) });
  } catch (error) {
    if (error instanceof URIError || readFailure(error).code === "NOT_FOUND") return undefined;
    throw error;
  }
}

function rethrow(error: unknown): never {
  const isOfRequest = ["INVALID_ARGUMENT", "PERMISSION_DENIED"].includes(readFailure(error).code);
  throw new ProtocolError(
    isOfRequest ? ProtocolErrorCode.InvalidParams : ProtocolErrorCode.InternalError,
    failureText(error),
  );
}

function failureText(error: unknown): string {
  const { code, reason, message, remedy = "" } = readFailure(error);
  const text = message.includes(remedy) ? message : `${message}; ${remedy}`;
  return withoutControls(code === "UNKNOWN" ? text : `${reason}: ${text}`);
}
