/**
 * The console in Chromium: one tab with the list, and one that follows a running conversation.
 *
 * @module
 */

import { type Browser, chromium, type Page } from "playwright-core";
import { chromiumPath } from "../../test/support/chromium.ts";
import { until } from "../../test/support/until.ts";
import { patienceMs } from "./applications.ts";
import type { Crowd } from "./crowd.ts";
import type { Journal } from "./journal.ts";
import { pause } from "./pause.ts";
import { type Chat, conversationIdOf, firstWord } from "./truth.ts";

const lookMs = 1000;
const slowMs = 3000;
/** Enough chats begin in this time, even in the smallest crowd. */
const newChatMs = 300_000;

export interface ConsoleSettings {
  readonly url: string;
  readonly crowd: Crowd;
  readonly journal: Journal;
  readonly folder: string;
}

export function launchBrowser(): Promise<Browser> {
  return chromium.launch({
    executablePath: chromiumPath ?? "",
    args: ["--disable-gpu"],
    handleSIGINT: false,
    handleSIGTERM: false,
    handleSIGHUP: false,
  });
}

interface Moments {
  readonly upgraded: Promise<void>;
  /** The day's events are over, and its time is up. The crowd talks on until the console has been checked. */
  readonly over: Promise<unknown>;
  readonly closing: AbortSignal;
}

/** The old version's list stays open through the upgrade. The new one is loaded once, and must outlast the kills. */
export async function watchConsole(
  browser: Browser,
  settings: ConsoleSettings,
  moments: Moments,
): Promise<void> {
  const { upgraded, over, closing } = moments;
  const { url, crowd, journal, folder } = settings;
  const [list, conversation] = [await newTab(browser, journal), await newTab(browser, journal)];
  await open(list, `${url}/console/`, "main", settings);
  await upgraded;
  await open(list, `${url}/console/`, ".row-title a", settings);
  const loadedMs = Date.now();
  let followed = 0;
  const isDone = (): boolean => hasCome(over) && (followed > 0 || journal.differences.length > 0);
  while (!closing.aborted && !isDone()) {
    const chat = [...crowd.continuing].findLast(({ expires, person }) => !expires && !person.isForgotten);
    if (chat === undefined) await pause(lookMs, closing);
    else if (await follow(conversation, chat, settings, moments)) followed += 1;
  }
  journal.count("running conversations followed in the console", followed);
  const sinceMs = Math.max(loadedMs, Date.now() - newChatMs);
  const newest = (): string[] =>
    crowd.chats.filter(({ turns }) => (turns[0]?.startedMs ?? 0) > sinceMs).map(({ word }) => word);
  await shows(list, "a chat that began in the last minutes", settings, newest);
  await list.screenshot({ path: `${folder}/console-list.png` });
}

function hasCome(moment: Promise<unknown>): boolean {
  return Bun.peek.status(moment) !== "pending";
}

/** The page must show each further question without a reload. Returns true if it has shown one. */
async function follow(
  page: Page,
  chat: Chat,
  settings: ConsoleSettings,
  { over, closing }: Moments,
): Promise<boolean> {
  const { url, crowd } = settings;
  const id = conversationIdOf(chat);
  await open(page, `${url}/console/c/${encodeURIComponent(id)}`, "main h1", settings);
  const newestQuestion = (): string => firstWord(chat.turns.at(-1)?.question ?? "");
  const [turnsBefore, questionBefore] = [chat.turns.length, newestQuestion()];
  const awaitsTurn = (): boolean => chat.turns.length < turnsBefore + (hasCome(over) ? 1 : 3);
  while (!closing.aborted && crowd.continuing.has(chat) && awaitsTurn()) await pause(lookMs, closing);
  if (newestQuestion() === questionBefore) return false;
  const expected = (): string[] => [chat.person.isForgotten ? "" : newestQuestion()];
  return (await shows(page, `the newest question of ${id}`, settings, expected)) && !chat.person.isForgotten;
}

async function shows(
  page: Page,
  name: string,
  settings: ConsoleSettings,
  anyOf: () => string[],
): Promise<boolean> {
  const hasOne = async (): Promise<boolean> => {
    const text = await page.locator("body").innerText();
    return anyOf().some((word) => text.includes(word));
  };
  try {
    return await until(name, hasOne, patienceMs / 2, lookMs);
  } catch {
    await differ(page, `does not show ${name}`, settings);
    return false;
  }
}

async function newTab(browser: Browser, journal: Journal): Promise<Page> {
  const page = await browser.newPage();
  page.setDefaultTimeout(patienceMs);
  page.on("pageerror", (error) => journal.differ(`the console has thrown at ${page.url()}: ${error.stack}`));
  page.on("response", (response) => {
    const { responseStart } = response.request().timing();
    if (responseStart > slowMs)
      journal.record(`the console has waited ${responseStart.toFixed(0)} ms for ${response.url()}`);
  });
  page.on("crash", () => journal.differ(`the console has crashed at ${page.url()}`));
  return page;
}

/** A page that a kill has cut off while it loaded is loaded again, as a person would do. */
async function open(page: Page, url: string, selector: string, settings: ConsoleSettings): Promise<void> {
  const startMs = Date.now();
  const load = async (): Promise<boolean> => {
    await page.goto(url);
    const content = page.locator(selector).first();
    await content
      .or(page.getByText("did not load"))
      .first()
      .waitFor({ timeout: patienceMs / 2 });
    return await content.isVisible();
  };
  await until(url, load, patienceMs, lookMs).catch(() => differ(page, `does not open ${url}`, settings));
  settings.journal.record(`the console has taken ${Date.now() - startMs} ms for ${url}`);
}

async function differ(page: Page, text: string, { journal, folder }: ConsoleSettings): Promise<void> {
  journal.differ(`the console ${text}`);
  await page.screenshot({ path: `${folder}/console-${journal.differences.length}.png` });
}
