import type { LedgerClient } from "../../../src/client/index.ts";

/** Returns the prompt of each stored line that is not erased, or the text of one that was no JSON. */
export async function storedTexts(client: LedgerClient, context: string): Promise<string[]> {
  const texts: string[] = [];
  for await (const entry of client.get(context)) {
    if (entry.erased !== undefined || !entry.key.startsWith("line:")) continue;
    const json = await client.read(context, entry).text();
    const line = JSON.parse(json) as { message?: { content: string }; text?: string };
    texts.push(line.message?.content ?? line.text ?? json);
  }
  return texts;
}

export function numbered(count: number, padding = 0): string[] {
  return Array.from({ length: count }, (_, index) => `${index}${" word".repeat(padding)}`);
}
