// A user who does random things in several tabs of one chat. After each, the store must have what the SDK's own chat holds.
import { expect } from "bun:test";
import { isToolUIPart, type UIMessage } from "ai";
import type { ChatStore } from "../../../../../src/adapters/ai-sdk/index.ts";
import { SeededRandom } from "../../../../sim/harness/seeded-random.ts";
import { within } from "../../../../support/until.ts";
import { type Handler, handlerOf, Page } from "../page.ts";
import type { ChatOwner } from "./chat-owner.ts";
import { RandomAssistant, randomText, refusedType } from "./random-assistant.ts";

type Store = ChatStore<UIMessage>;
/** Sends a request from a tab, and resolves when its answer has ended there. */
type Request = (page: Page) => Promise<void>;

const file = { type: "file", mediaType: "image/png", url: "data:image/png;base64,iVBORw0KGgo=" } as const;

export class RandomSession {
  readonly id: string;
  readonly assistant: RandomAssistant;
  /** The operations so far, for the message of a failure. */
  readonly log: string[] = [];
  /** The ids of the tool calls that a tab has approved. */
  readonly approved = new Set<string>();
  /** The current branch, as the tabs have seen it. */
  expected: UIMessage[] = [];
  readonly #random: SeededRandom;
  readonly #owner: ChatOwner;
  /** Each list that has been the current branch. */
  readonly #earlier: UIMessage[][] = [[]];
  /** The calls of the page's tool in answers that have broken off. The store takes no output for them. */
  readonly #abandoned = new Set<string>();
  /** For each run of the model, the tab that asked for it. */
  readonly #askers: Page[] = [];
  #page: Page;

  constructor(seed: number, owner: ChatOwner) {
    this.id = owner.id;
    this.#random = new SeededRandom(seed);
    this.#owner = owner;
    this.assistant = new RandomAssistant(new SeededRandom(seed, 1), this.#random.chance(0.4));
    this.#page = this.#tab([]);
  }

  async step(): Promise<void> {
    const operations = {
      plain: () => this.#plain(),
      stop: () => this.#stop(),
      reload: () => this.#reload(),
      overtake: () => this.#overtake(),
      staleQuestion: () => this.#staleQuestion(),
      twoQuestions: () => this.#twoQuestions(),
      twoDecisions: () => this.#twoDecisions(),
      staleDecision: () => this.#staleDecision(),
      switchBranch: () => this.#switchBranch(),
      refusedFile: () => this.#refusedFile(),
      save: () => this.#keepingSteps(() => this.#save()),
      move: () => this.#keepingSteps(() => this.#owner.move()),
      dump: () => this.#keepingSteps(() => this.#owner.copy()),
    };
    const names = Object.keys(operations) as (keyof typeof operations)[];
    const name = this.#random.pick([...names, "plain", "plain", "plain", "stop", "reload"] as const);
    this.log.push(name);
    this.expected = await within(name, operations[name]());
    expectSame(await this.#load(), this.expected);
    this.#earlier.push(this.expected);
    if ((await this.#newStore().state(this.id)).ending !== "finished")
      for (const { toolCallId, approval } of openCallsIn(this.expected))
        if (approval === undefined) this.#abandoned.add(toolCallId);
    if (!Bun.deepEquals(this.#page.held, this.expected)) this.#page = this.#tab(this.expected);
  }

  async #plain(): Promise<UIMessage[]> {
    const requests = this.assistant.histories.length;
    await this.#request()(this.#page);
    expect(this.assistant.histories.length).toBe(requests + 1);
    expect(acceptedQuestionsIn(this.assistant.histories.at(-1) ?? [])).toEqual(
      acceptedQuestionsIn(this.#page.held),
    );
    return this.#page.held;
  }

  /** The next question reaches the model without the file. */
  async #refusedFile(): Promise<UIMessage[]> {
    const refused = { type: "file", mediaType: refusedType, url: `data:${refusedType};base64,AAAA` } as const;
    await this.#page.sendMessage({ ...this.#question(), files: [refused] });
    expect((await this.#newStore().state(this.id)).status).toBe("error");
    await this.#page.sendMessage(this.#question());
    expect(JSON.stringify(this.assistant.histories.at(-1))).not.toContain(refusedType);
    return this.#page.held;
  }

  /** Housekeeping changes no step's time, outcome or tokens, and no branch. */
  async #keepingSteps(work: () => Promise<void>): Promise<UIMessage[]> {
    if (this.expected.length === 0) return await this.#plain();
    const figures = async (): Promise<unknown[]> => [
      await this.#owner.steps(),
      (await this.#newStore().state(this.id)).branches,
    ];
    const before = await figures();
    await work();
    expect(await figures()).toEqual(before);
    return this.expected;
  }

  /** Saves a beginning of the list, with other words in one answer that no tab can continue. */
  async #save(): Promise<void> {
    const list = this.expected.slice(0, 1 + this.#random.below(this.expected.length));
    const answer = list.findLast(({ role, parts }) => role === "assistant" && !parts.some(isToolUIPart));
    const text = randomText(this.#random);
    const changed = (messages: UIMessage[]): UIMessage[] =>
      messages.map((message) =>
        message.id === answer?.id
          ? {
              ...message,
              parts: message.parts.map((part) => (part.type === "text" ? { ...part, text } : part)),
            }
          : message,
      );
    await this.#newStore().save(this.id, changed(list));
    this.expected = changed(this.expected);
    for (const [at, earlier] of this.#earlier.entries()) this.#earlier[at] = changed(earlier);
  }

  /** Stops at a hold, or at whatever point the answer has reached after a few milliseconds. */
  async #stop(): Promise<UIMessage[]> {
    const hold = this.assistant.holdSomewhere();
    const sent = this.#request()(this.#page);
    const isEarly = this.#random.chance(0.3);
    await Promise.race([hold.reached, sent, ...(isEarly ? [Bun.sleep(this.#random.below(20))] : [])]);
    await this.#newStore().stop(this.id);
    hold.release();
    await sent;
    return this.#page.held;
  }

  /** The new page must end up like one that has stayed connected. */
  async #reload(): Promise<UIMessage[]> {
    const hold = this.assistant.holdSomewhere();
    const sent = this.#request()(this.#page);
    await Promise.race([hold.reached, sent]);
    const isClosed = this.#page.status === "streaming" && this.#random.chance(0.5);
    if (isClosed) await this.#page.stop();
    const response = withoutErrors(await this.#newStore().resume(this.id));
    const reloaded = new Page(this.id, () => Promise.resolve(response), await this.#load());
    const resumed = reloaded.resumeStream();
    hold.release();
    await Promise.all([sent, resumed]);
    if (!isClosed) expectSame(reloaded.held, this.#page.held);
    return reloaded.held;
  }

  /** A question from another tab ends the running answer, and follows as much of it as is stored. */
  async #overtake(): Promise<UIMessage[]> {
    const hold = this.assistant.holdSomewhere();
    const sent = this.#request()(this.#page);
    await Promise.race([hold.reached, sent.then(() => hold.release())]);
    const turn = await this.#askIn(this.#staleTab());
    hold.release();
    await sent;
    return [...this.#page.held, ...turn];
  }

  async #staleQuestion(): Promise<UIMessage[]> {
    return [...this.expected, ...(await this.#askIn(this.#staleTab()))];
  }

  /** Both turns are kept, in either order. */
  async #twoQuestions(): Promise<UIMessage[]> {
    const turns = await Promise.all([this.#askIn(this.#page), this.#askIn(this.#staleTab())]);
    const firstId = (await this.#load())[this.expected.length]?.id;
    return [...this.expected, ...(turns[0][0]?.id === firstId ? turns : turns.toReversed()).flat()];
  }

  /** Only one of two tabs continues the answer. */
  async #twoDecisions(): Promise<UIMessage[]> {
    if (!this.#canDecide()) return await this.#plain();
    const [tabs, requests] = [[this.#page, this.#tab(this.expected)], this.assistant.histories.length];
    await Promise.all(tabs.map((tab) => this.#decide(tab)));
    const loaded = await this.#load();
    if (this.assistant.histories.length === requests + 2) {
      // A retry: the faster tab's answer has ended without a new part or result before the slower tab asked.
      const progress = this.#askers.slice(-2).map(({ held }) => progressOf(held));
      expect(progress).toEqual([progressOf(this.expected), progressOf(loaded)]);
      return loaded;
    }
    expect(this.assistant.histories.length).toBe(requests + 1);
    return (tabs.find(({ held }) => Bun.deepEquals(held, loaded)) ?? this.#page).held;
  }

  /** A tab decides on calls that are settled or superseded by now. */
  async #staleDecision(): Promise<UIMessage[]> {
    const lastId = this.expected.at(-1)?.id;
    // After a stop that came before any new part or result, the same decision is a retry, and continues the answer.
    const hasContinued = (list: UIMessage[]): boolean =>
      openCallsIn(this.expected).length === 0 && progressOf(this.expected) > progressOf(list);
    const isStale = (list: UIMessage[]): boolean =>
      openCallsIn(list).length > 0 && (list.at(-1)?.id !== lastId || hasContinued(list));
    const lists = this.#earlier.filter(isStale);
    if (lists.length === 0) return await this.#plain();
    const requests = this.assistant.histories.length;
    await this.#decide(this.#tab(this.#random.pick(lists)));
    expect(this.assistant.histories.length).toBe(requests);
    return this.expected;
  }

  /** Leads to a list that was current before. */
  async #switchBranch(): Promise<UIMessage[]> {
    const branches = Object.entries((await this.#newStore().state(this.id)).branches);
    if (branches.length === 0) return await this.#plain();
    const [messageId, { count }] = this.#random.pick(branches);
    const index = this.#random.below(count);
    await this.#newStore().switchBranch(this.id, messageId, index);
    const { messages, branches: after } = await this.#newStore().state(this.id);
    const place = this.expected.findIndex(({ id }) => id === messageId);
    expect(after[messages[place]?.id ?? ""]).toEqual({ index, count });
    const ids = (list: readonly { id: string }[]): string => list.map(({ id }) => id).join();
    const isSame = (list: UIMessage[]): boolean =>
      ids(list) === ids(messages) && Bun.deepEquals(questionsIn(list), questionsIn(messages));
    return this.#earlier.findLast(isSame) ?? [];
  }

  #request(): Request {
    const [random, { expected }] = [this.#random, this];
    if (this.#canDecide() && random.chance(0.8)) return this.#logged("decide", (page) => this.#decide(page));
    if (expected.length === 0 || random.chance(0.6))
      return this.#logged("send", (page) => page.sendMessage(this.#question()));
    const { id: messageId, role } = random.pick(expected);
    return role === "user" && random.chance(0.8)
      ? this.#logged("edit", (page) => page.sendMessage({ ...this.#question(), messageId }))
      : this.#logged("regenerate", (page) => page.regenerate({ messageId }));
  }

  #canDecide(): boolean {
    const calls = openCallsIn(this.expected);
    if (calls.some(({ toolCallId }) => this.#abandoned.has(toolCallId))) return false;
    // Without a new decision, the SDK's `sendMessage()` continues any earlier answer whose approved call has no result.
    const misleads = this.expected
      .slice(0, -1)
      .some(({ parts }) => parts.some((part) => isToolUIPart(part) && part.state === "approval-responded"));
    return calls.some(({ approval }) => approval !== undefined || !misleads);
  }

  #logged(name: string, request: Request): Request {
    this.log.push(`(${name})`);
    return request;
  }

  #question(): { text: string; files: (typeof file)[]; metadata: unknown } {
    const random = this.#random;
    const metadata = random.chance(0.3) ? { draft: random.below(9) } : undefined;
    return { text: randomText(random), files: random.chance(0.2) ? [file] : [], metadata };
  }

  /** Returns the question and its answer. */
  async #askIn(tab: Page): Promise<UIMessage[]> {
    const { length } = tab.messages;
    await tab.sendMessage(this.#question());
    return tab.held.slice(length);
  }

  async #decide(tab: Page): Promise<void> {
    const random = this.#random;
    for (const { toolCallId, approval } of openCallsIn(tab.messages)) {
      const isGood = random.chance(0.7);
      if (approval !== undefined) {
        if (isGood) this.approved.add(toolCallId);
        const reason = random.chance(0.5) ? { reason: randomText(random) } : {};
        await tab.addToolApprovalResponse({ id: approval.id, approved: isGood, ...reason });
      } else if (isGood) await tab.addToolOutput({ tool: "locate", toolCallId, output: randomText(random) });
      else
        await tab.addToolOutput({
          tool: "locate",
          toolCallId,
          state: "output-error",
          errorText: "No signal.",
        });
    }
    await tab.sendMessage();
  }

  #staleTab(): Page {
    return this.#tab(this.#random.pick(this.#earlier));
  }

  #tab(messages: readonly UIMessage[]): Page {
    const answer: RandomAssistant["answer"] = (history, signal) => {
      this.#askers.push(tab);
      return this.assistant.answer(history, signal);
    };
    const handler: Handler = async (request) =>
      withoutErrors(await handlerOf(this.#newStore(), answer)(request));
    const tab = new Page(this.id, handler, messages);
    return tab;
  }

  #newStore(): Store {
    return this.#owner.newStore();
  }

  async #load(): Promise<UIMessage[]> {
    return JSON.parse(JSON.stringify(await this.#newStore().load(this.id))) as UIMessage[];
  }
}

/** The SDK's chat stops reading at an error. Tools may still run after it, and the store must keep their results. */
function withoutErrors(response: Response): Response {
  const filter = new TransformStream<string, string>({
    transform: (text, controller) =>
      controller.enqueue(text.replaceAll(/^data: \{"type":"error".*\n\n/gm, "")),
  });
  const texts = response.body?.pipeThrough(new TextDecoderStream()).pipeThrough(filter);
  return new Response(texts?.pipeThrough(new TextEncoderStream()), response);
}

function questionsIn(messages: readonly UIMessage[]): UIMessage[] {
  return messages.filter(({ role }) => role === "user");
}

/** Makes a refused file and the note in its place equal. */
function acceptedQuestionsIn(messages: readonly UIMessage[]): UIMessage[] {
  const isRefused = (part: UIMessage["parts"][number]): boolean =>
    part.type === "file"
      ? part.mediaType === refusedType
      : part.type === "text" && part.text.startsWith("[A file");
  return questionsIn(messages).map((message) => ({
    ...message,
    parts: message.parts.map((part) => (isRefused(part) ? { type: "text", text: "refused" } : part)),
  }));
}

/** A failure shows only the messages from the first difference on. */
function expectSame(messages: readonly UIMessage[], expected: readonly UIMessage[]): void {
  const differing = expected.findIndex((message, at) => !Bun.deepEquals(message, messages[at]));
  const from = differing === -1 ? expected.length : differing;
  expect(messages.slice(from)).toEqual(expected.slice(from));
}

/** Counts the parts of the last message, without the marks of steps, and the results of its calls that need approval. */
function progressOf(messages: readonly UIMessage[]): number {
  const parts = (messages.at(-1)?.parts ?? []).filter(({ type }) => type !== "step-start");
  const payments = parts.filter(isToolUIPart).filter(({ type }) => type === "tool-pay");
  return parts.length + payments.filter(({ state }) => state.startsWith("output-")).length;
}

/** Returns the calls of the last message that wait for the page. */
function openCallsIn(
  messages: readonly UIMessage[],
): { toolCallId: string; approval?: { id: string } | undefined }[] {
  return (messages.at(-1)?.parts ?? [])
    .filter(isToolUIPart)
    .filter(
      ({ type, state }) =>
        state === "approval-requested" || (type === "tool-locate" && state === "input-available"),
    );
}
