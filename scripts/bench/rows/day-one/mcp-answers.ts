/**
 * The share of a coding agent's window that the MCP tools take.
 *
 * @module
 */

import { callTool } from "../../../../test/support/mcp-call.ts";
import { type Line, noneAllowed } from "../../line.ts";
import { type History, soughtFile, soughtWords } from "./history.ts";

type Server = Parameters<typeof callTool>[0];

const conversationsRead = 20;

export async function mcpLines(server: Server, history: History): Promise<Line[]> {
  return [await readingLine(server, history), await recallLine(server), await editorsLine(server, history)];
}

async function readingLine(server: Server, { talkBytes }: History): Promise<Line> {
  let [read, talk] = [0, 0];
  for (const [id, bytes] of talkBytes.entries().take(conversationsRead)) {
    read += Buffer.byteLength((await pagesOf(server, "conversation", { id })).join(""));
    talk += bytes;
  }
  if (read < talk) throw new Error(`${read} bytes were read of conversations with ${talk} bytes of talk`);
  return {
    what: `Reading ${conversationsRead} conversations over MCP`,
    ours: { value: read / 1000, unit: "KB" },
    against: { name: "their talk", value: talk / 1000, unit: "KB" },
    bar: { score: { value: read / talk, unit: "x" }, better: "less", atLeast: 2, aim: 1.3 },
  };
}

async function recallLine(server: Server): Promise<Line> {
  const answer = await callTool(server, "recall", { query: soughtWords });
  if (!answer.includes("claude/")) throw new Error(`recall finds no conversation: ${answer}`);
  const score = { value: Buffer.byteLength(answer) / 1000, unit: "KB" } as const;
  return {
    what: "The answer of one recall",
    ours: score,
    bar: { score, better: "less", atLeast: 8, aim: 4 },
  };
}

async function editorsLine(server: Server, { editors }: History): Promise<Line> {
  const pages = await pagesOf(server, "conversations", { changed_file: soughtFile });
  const found = pages.flatMap(
    (page) => (JSON.parse(page) as { conversations: { id: string }[] }).conversations,
  );
  const wrong = editors.symmetricDifference(new Set(found.map(({ id }) => id)));
  return noneAllowed("Conversations that changed a file: missed or wrong", wrong.size, `of ${editors.size}`);
}

async function pagesOf(server: Server, tool: string, first: object): Promise<string[]> {
  const pages: string[] = [];
  for (let next: object | undefined = first; next !== undefined;) {
    const page = await callTool(server, tool, next);
    pages.push(page);
    ({ next } = JSON.parse(page) as { next?: object });
  }
  return pages;
}
