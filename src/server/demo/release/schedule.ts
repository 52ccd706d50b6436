/**
 * Two weeks of the support chat on the shop's site, which is traced and not stored. Its bad release came out yesterday morning.
 *
 * @module
 */

import type { Step } from "../agents.ts";
import { dayMs, hourMs, midnightMs } from "../clock.ts";
import { type Chat, chatSteps, type Visit } from "../layouts/openinference.ts";
import { SeededRandom } from "../random.ts";
import { makeOrder, type Order } from "../work/order.ts";
import { badRelease, goodRelease } from "./releases.ts";
import {
  type ChatTurn,
  failedLookup,
  filteredQuestion,
  longQuestion,
  orderChange,
  orderState,
  shortQuestion,
} from "./turns.ts";

const days = 16;
const goodChatsPerDay = 3;
/** Above the serials of the other agents' orders. */
const firstSerial = 20_000;
const stagingError = "ECONNREFUSED: the order service of staging is not running";

/** Returns the visits of a chat about an order. The last begins at `atMs`. */
type Plot = (order: Order, random: SeededRandom, atMs: number) => Visit[];

interface PlannedChat {
  readonly daysAgo: number;
  readonly hour: number;
  readonly plot: Plot;
  readonly environment?: string;
}

/** Returns the steps of each chat. Some of today's lie after `nowMs`. */
export function supportChatSteps(nowMs: number): Step[][] {
  return plannedChats().map(({ daysAgo, hour, plot, environment = "production" }, index) => {
    const random = new SeededRandom(`chat ${index} on the site`);
    const atMs = midnightMs(nowMs, daysAgo) + hour * hourMs + random.integer(0, hourMs / 2);
    const order = makeOrder(random, firstSerial + index, atMs);
    const chat: Chat = {
      id: random.uuid(),
      user: environment === "production" ? order.customer : "tester-1",
      environment,
      tags: [random.pick(["web", "web", "app"])],
      metadata: { country: random.pick(["DE", "DE", "FR", "NL"]) },
      visits: plot(order, random, atMs),
    };
    return chatSteps(chat, random);
  });
}

function plannedChats(): PlannedChat[] {
  const before = Array.from({ length: (days - 2) * goodChatsPerDay }, (_, index) => ({
    daysAgo: 2 + Math.floor(index / goodChatsPerDay),
    hour: 8 + ((index * 5) % 11),
    plot: index % 25 === 10 ? lookupFailure("502 Bad Gateway") : goodChat,
  }));
  const staging = [2, 2, 3, 3, 3].map((daysAgo, index) => ({
    daysAgo,
    hour: 13 + index,
    plot: lookupFailure(stagingError),
    environment: "staging",
  }));
  const since = [
    [
      cutChat,
      fineChat,
      deniedChat,
      forgetfulChat,
      fineChat,
      filteredChat,
      forgetfulChat,
      cutChat,
      forgetfulChat,
      forgetfulChat,
    ],
    [fineChat, forgetfulChat, cutChat, forgetfulChat, fineChat, forgetfulChat],
  ].flatMap((plots, day) => plots.map((plot, index) => ({ daysAgo: 1 - day, hour: 8 + index, plot })));
  return [...before, ...staging, ...since];
}

function goodChat(order: Order, random: SeededRandom, atMs: number): Visit[] {
  const turns = [orderState(order, random), random.chance(0.2) ? longQuestion(order) : shortQuestion(random)];
  if (random.chance(0.5)) turns.push(orderChange(order, random).remembered);
  const thumb = random.chance(0.2) ? random.pick(["up", "up", "up", "up", "down"] as const) : undefined;
  return [{ atMs, release: goodRelease, turns, thumb }];
}

function lookupFailure(error: string): Plot {
  return (order, random, atMs) => [
    { atMs, release: goodRelease, turns: [failedLookup(order, error, random)] },
  ];
}

/** Too short to lose the order number. */
function fineChat(order: Order, random: SeededRandom, atMs: number): Visit[] {
  const turns = [orderState(order, random), orderChange(order, random).remembered];
  return [{ atMs, release: badRelease, turns }];
}

function cutChat(order: Order, random: SeededRandom, atMs: number): Visit[] {
  return [
    { atMs, release: badRelease, turns: [orderState(order, random), longQuestion(order)], thumb: "down" },
  ];
}

function deniedChat(order: Order, random: SeededRandom, atMs: number): Visit[] {
  const turns = [orderState(order, random), shortQuestion(random), orderChange(order, random).denied];
  return [{ atMs, release: badRelease, turns, thumb: "down" }];
}

function forgetfulChat(order: Order, random: SeededRandom, atMs: number): Visit[] {
  return acrossReleases(order, random, atMs, orderChange(order, random).forgotten);
}

function filteredChat(order: Order, random: SeededRandom, atMs: number): Visit[] {
  return acrossReleases(order, random, atMs, filteredQuestion);
}

/** The customer names the order under the good release, and comes back two days later. */
function acrossReleases(order: Order, random: SeededRandom, atMs: number, last: ChatTurn): Visit[] {
  const turns = [orderState(order, random), shortQuestion(random)];
  const thumb = last.ending === "raised" ? "down" : undefined;
  return [
    { atMs: atMs - 2 * dayMs, release: goodRelease, turns },
    { atMs, release: badRelease, turns: [last], thumb },
  ];
}
