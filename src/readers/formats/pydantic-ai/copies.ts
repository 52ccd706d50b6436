import type { Copies } from "../format.ts";

/** Selects the records of a conversation's runs in the step store. */
export function runRecordsOf(id: string, name: string): Copies[] {
  const store = /^(.*)(?:conversations|histories)\/[^/]+$/s.exec(id)?.[1];
  if (store === undefined) return [];
  const records = { key: "run", where: { "json.conversation_id": name } };
  return [
    { role: "index", selection: { ...records, prefix: `${store}parents/` } },
    { role: "run", selection: { ...records, prefix: `${store}runs/` } },
  ];
}
