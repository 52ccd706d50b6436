/**
 * Four questions, as each program's pages ask them. Phoenix is asked only for the columns that the ledger's pages show too.
 *
 * @module
 */

import type { LedgerClient } from "../../../../src/client/index.ts";
import type { Phoenix } from "../../peers/phoenix.ts";
import { listedRows, openFirstScreen } from "../catalog/first-screen.ts";
import { askedUser, dayMs, isoTime } from "../catalog/month.ts";

/** Both functions return the same value. */
export interface Question {
  readonly name: "list" | "user" | "tokens" | "cost";
  readonly what: string;
  readonly askLedger: (client: LedgerClient, lastDayMs: number) => Promise<unknown>;
  readonly askPhoenix: (phoenix: Phoenix, lastDayMs: number) => Promise<unknown>;
}

interface Session {
  readonly sessionId: string;
  readonly tokenUsage: { readonly total: number };
}

const sessionColumns = `sessionId userId startTime endTime firstInput { truncatedValue } lastOutput { truncatedValue }
  tokenUsage { total } costSummary { total { cost } }`;

export const tokensByDay: Question = {
  name: "tokens",
  what: "tokens by day",
  async askLedger(client, lastDayMs) {
    const { days } = await client.usage({ during: daysAround(lastDayMs).join("..") });
    return days.reduce((sum, { tokens }) => sum + Number(tokens ?? 0), 0);
  },
  async askPhoenix(phoenix, lastDayMs) {
    const [firstDay, dayAfter] = daysAround(lastDayMs);
    const range = `timeRange: { start: "${firstDay}T00:00:00Z", end: "${dayAfter}T00:00:00Z" }`;
    const { data } = await phoenix.project<{ data: { totalTokenCount: number | null }[] }>(
      `traceTokenCountTimeSeries(${range}, timeBinConfig: { scale: DAY }) { data { timestamp totalTokenCount } }`,
    );
    return data.reduce((sum, { totalTokenCount }) => sum + (totalTokenCount ?? 0), 0);
  },
};

export const questions: readonly Question[] = [
  {
    name: "list",
    what: "the list, with its counts",
    askLedger: async (client) => (await openFirstScreen(client)).length,
    async askPhoenix(phoenix) {
      await phoenix.project("sessionCount");
      return (await sessionsOf(phoenix, "sort: { col: endTime, dir: desc }")).length;
    },
  },
  {
    name: "user",
    what: "one user's conversations",
    askLedger: async (client) => (await namesOf(client, { user: askedUser, sort: "time" })).toSorted(),
    askPhoenix: async (phoenix) =>
      (await sessionIdsOf(phoenix, `sessionFilterCondition: "user.id == '${askedUser}'"`)).toSorted(),
  },
  tokensByDay,
  {
    name: "cost",
    what: "the ranking by cost",
    askLedger: (client) => namesOf(client, { sort: "cost" }),
    askPhoenix: (phoenix) => sessionIdsOf(phoenix, "sort: { col: costTotal, dir: desc }"),
  },
];

/** A fill that passes midnight stores threads on the day after the month's last. */
function daysAround(lastDayMs: number): string[] {
  return [-32, 2].map((days) => isoTime(lastDayMs + days * dayMs).slice(0, 10));
}

async function namesOf(client: LedgerClient, filters: { user?: string; sort: string }): Promise<string[]> {
  const { conversations } = await client.conversations({ ...filters, limit: listedRows });
  return conversations.map(({ id }) => id.slice(id.lastIndexOf("/") + 1));
}

async function sessionIdsOf(phoenix: Phoenix, selection: string): Promise<string[]> {
  return (await sessionsOf(phoenix, selection)).map(({ sessionId }) => sessionId);
}

export async function sessionsOf(phoenix: Phoenix, selection: string): Promise<Session[]> {
  const { edges } = await phoenix.project<{ edges: { node: Session }[] }>(
    `sessions(first: ${listedRows}, ${selection}) { edges { node { ${sessionColumns} } } }`,
  );
  return edges.map(({ node }) => node);
}
