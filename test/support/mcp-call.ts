export const mcpTypes = { "content-type": "application/json", accept: "application/json, text/event-stream" };

export function toolMessage(name: string, given: object, id = 1): string {
  return JSON.stringify({ jsonrpc: "2.0", method: "tools/call", params: { name, arguments: given }, id });
}

/** Calls a tool with one request to `/mcp`, and returns its text. Throws if the answer has 32 kB or more. */
export async function callTool(
  { url, token, tls = {} }: { readonly url: string; readonly token?: string; readonly tls?: Bun.TLSOptions },
  name: string,
  given: object = {},
): Promise<string> {
  const headers = { ...mcpTypes, ...(token && { authorization: `Bearer ${token}` }) };
  const answer = await fetch(`${url}/mcp`, { method: "POST", headers, tls, body: toolMessage(name, given) });
  const text = await answer.text();
  if (!answer.ok || Buffer.byteLength(text) >= 32_000) throw new Error(text);
  const { result } = JSON.parse(text.slice(text.indexOf("{"))) as { result: { content: [{ text: string }] } };
  return result.content[0].text;
}
