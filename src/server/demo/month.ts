/**
 * The schedule of the demo: 30 days up to now, and the work that follows. Days and hours are in UTC.
 *
 * @module
 */

import type { AgentName, Step } from "./agents.ts";
import { hourMs, midnightMs, minuteMs } from "./clock.ts";
import { SeededRandom } from "./random.ts";
import { supportChatSteps } from "./release/schedule.ts";
import { inOrder, noteStep, scriptSteps } from "./steps.ts";
import { waitingRefund } from "./waiting.ts";
import { billingScript, retryCharge } from "./work/billing.ts";
import { withOutage, withRetry } from "./work/failures.ts";
import { customerCount, customerId, makeOrder, type Order } from "./work/order.ts";
import { researchScript } from "./work/research.ts";
import type { Script } from "./work/script.ts";
import { delivery, supportScript } from "./work/support.ts";
import { policies, wrongFactDay } from "./work/wrong-fact.ts";

const days = 30;
/** Runs of earlier days are stored in one append each, which makes the fill quicker. */
const detailedDays = 2;
/** Each day has its own range of order numbers. */
const serialsPerDay = 40;
/** The hours in which conversations begin, each as often as it is likely. */
const workingHours = [7, 8, 9, 9, 9, 10, 10, 10, 11, 11, 12, 13, 14, 14, 15, 15, 16, 17, 19] as const;
const scripts: Readonly<Record<AgentName, (order: Order, random: SeededRandom) => Script>> = {
  support: supportScript,
  billing: billingScript,
  research: researchScript,
};

/** The time of the first entry. */
export function monthStartMs(nowMs: number): number {
  return midnightMs(nowMs, days - 1);
}

/** Returns all steps up to `nowMs`, in order. */
export function monthSteps(nowMs: number): Step[] {
  const badDay = weekdayAtLeast(nowMs, 6);
  const startMs = monthStartMs(nowMs);
  const everyday = Array.from({ length: days }, (_, daysAgo) => dayWork(nowMs, daysAgo, daysAgo === badDay));
  const badDayMs = midnightMs(nowMs, badDay);
  return inOrder([
    ...policies.map((note, index) => noteStep(note, startMs + 6 * hourMs + index * minuteMs)),
    preferences(startMs + 6.5 * hourMs),
    ...[...everyday.flat(), ...supportChatSteps(nowMs)]
      .filter((steps) => steps.every(({ atMs }) => atMs < nowMs))
      .flat(),
    ...wrongFactDay(badDayMs).flatMap(([hour, script]) =>
      scriptSteps(script, badDayMs + Math.round(hour * hourMs), `story ${hour}`),
    ),
    ...erasedNote(midnightMs(nowMs, weekdayAtLeast(nowMs, 15)) + 10 * hourMs),
    laggingConsumer(midnightMs(nowMs, weekdayAtLeast(nowMs, 3)) + 7 * hourMs),
    ...recentWait(nowMs),
    ...recentFailures(nowMs),
  ]);
}

/** Returns the steps of the conversation number `index` after the month. */
export function liveSteps(index: number, startMs: number): Step[] {
  const seed = `live ${index}`;
  const random = new SeededRandom(seed);
  const agent = random.pick<AgentName>(["support", "support", "support", "billing", "billing", "research"]);
  const order = makeOrder(random, (days + 1) * serialsPerDay + index, startMs);
  return scriptSteps(everydayScript(agent, order, random), startMs, seed);
}

/** Returns the steps of each conversation of a day. */
function dayWork(nowMs: number, daysAgo: number, isBadDay: boolean): Step[][] {
  const dayStartMs = midnightMs(nowMs, daysAgo);
  const staff = staffOf(new SeededRandom(`day ${daysAgo}`), isWeekend(dayStartMs));
  const outages = isBadDay ? 6 : 0;
  return [...staff, ...Array<"outage">(outages).fill("outage")].map((agent, index) => {
    const seed = `day ${daysAgo}, conversation ${index}`;
    const random = new SeededRandom(seed);
    const hour = agent === "outage" ? random.integer(8, 11) : random.pick(workingHours);
    const startMs = dayStartMs + hour * hourMs + random.integer(0, hourMs - 1);
    const order = makeOrder(random, (days - 1 - daysAgo) * serialsPerDay + index, startMs);
    const script =
      agent === "outage"
        ? withOutage({ ...delivery(order, random), agent: "support" })
        : everydayScript(agent, order, random);
    return scriptSteps(script, startMs, seed, daysAgo >= detailedDays);
  });
}

/** Returns the agent of each conversation of a day. */
function staffOf(random: SeededRandom, isQuiet: boolean): AgentName[] {
  if (isQuiet) return ["support"];
  return ["support", "support", ...Array<AgentName>(random.integer(1, 2)).fill("billing"), "research"];
}

function everydayScript(agent: AgentName, order: Order, random: SeededRandom): Script {
  const script = scripts[agent](order, random);
  return random.chance(0.07) ? withRetry(script, random) : script;
}

function recentWait(nowMs: number): Step[] {
  const random = new SeededRandom("recent wait");
  const order = makeOrder(random, (days + 1) * serialsPerDay - 1, nowMs);
  return waitingRefund(order, nowMs - 25 * minuteMs, random);
}

/** The last of them ends at `nowMs`, so today has a failure at any hour and in any time zone. */
function recentFailures(nowMs: number): Step[] {
  const random = new SeededRandom("recent failures");
  const order = (index: number): Order => makeOrder(random, days * serialsPerDay + index, nowMs);
  const feedback = [
    { thumb: "down" },
    { note: "The tracking failed at first, and the customer had to wait." },
  ] as const;
  const endings: readonly (readonly [minutesAgo: number, script: Script])[] = [
    [47, withRetry({ ...delivery(order(0), random), agent: "support", feedback }, random)],
    [12, withOutage({ ...retryCharge(order(1), random), agent: "billing", user: "clerk-1" })],
    [0, withOutage({ ...delivery(order(2), random), agent: "support" })],
  ];
  return endings.flatMap(([minutesAgo, script]) => {
    const seed = `failure ${minutesAgo}`;
    const durationMs = scriptSteps(script, 0, seed).at(-1)?.atMs ?? 0;
    return scriptSteps(script, nowMs - minutesAgo * minuteMs - durationMs, seed);
  });
}

/** Each customer has data outside conversations, which stays unless an erasure chooses it. */
function preferences(atMs: number): Step {
  const notes = Array.from({ length: customerCount }, (_, index) => {
    const payload = index % 2 === 0 ? "Prefers delivery to a parcel shop." : "Wants invoices by mail.";
    return noteStep(
      { agent: "support", context: `customers/${customerId(index)}`, key: "preference", payload },
      atMs,
    );
  });
  return { atMs, run: (shop) => Array.fromAsync(notes, (note) => note.run(shop)) };
}

function erasedNote(atMs: number): Step[] {
  const about = { agent: "support", context: "customers/C-1007" } as const;
  return [
    noteStep({ ...about, key: "preference", payload: "Prefers delivery in the morning." }, atMs),
    noteStep({ ...about, key: "note", payload: "The code of the front door is 4096." }, atMs + minuteMs),
    {
      atMs: atMs + 5 * hourMs,
      run: ({ operator }) => operator.erase(about.context, 2, { reason: "the customer asked for it" }),
    },
  ];
}

/** A worker that saved its position and then stopped. */
function laggingConsumer(atMs: number): Step {
  return {
    atMs,
    run: ({ billing }) =>
      billing.ledger.consumers.save("bookkeeping-export", { prefix: "billing/", cursor: "now" }),
  };
}

function isWeekend(atMs: number): boolean {
  return [0, 6].includes(new Date(atMs).getUTCDay());
}

/** Returns how many days ago the latest weekday was that is at least `daysAgo` back. */
function weekdayAtLeast(nowMs: number, daysAgo: number): number {
  return isWeekend(midnightMs(nowMs, daysAgo)) ? weekdayAtLeast(nowMs, daysAgo + 1) : daysAgo;
}
