// A user who clicks at random, and knows which questions they have left standing.
import { expect } from "bun:test";
import { type FileUIPart, isToolUIPart, lastAssistantMessageIsCompleteWithApprovalResponses } from "ai";
import type { LedgerClient } from "../../../../src/client/index.ts";
import { SeededRandom } from "../../../sim/harness/seeded-random.ts";
import { providers } from "./application.ts";
import { oldAnswers, oldChat } from "./old-chat.ts";
import { plainReply, randomReply } from "./random-reply.ts";
import type { Reply } from "./stand-in.ts";
import type { RequestKind } from "./totals.ts";
import { refusedType, type StopPoint, Visit } from "./visit.ts";

const lastAnswer = "That is all.";

export class RandomUser implements AsyncDisposable {
  /** What the user and the models have done, for the report of a failure. */
  readonly story: string[] = [];
  readonly #random: SeededRandom;
  readonly #visit: Visit;
  /** Of each standing question: the media type of its file, and its text. */
  readonly #standing: string[][] = [];
  readonly #approved = new Set<string>();
  #asked = 0;
  #isEnding = false;

  constructor(ledger: LedgerClient, seed: number) {
    const replies = new SeededRandom(seed, 1);
    this.#random = new SeededRandom(seed);
    this.#visit = new Visit(ledger, () =>
      this.#told(this.#isEnding ? plainReply(replies, lastAnswer) : randomReply(replies)),
    );
  }

  async begin(): Promise<void> {
    const { application } = this.#visit;
    application.writesData = this.#random.chance(0.3);
    if (application.writesData) this.story.push("the application writes data parts");
    this.#changeProvider();
    if (!this.#random.chance(0.25)) return await this.#visit.open();
    const [name, parts] = this.#random.pick(Object.entries(oldAnswers));
    this.story.push(`move in an old chat: ${name}`);
    this.#standing.push(["Old question"]);
    await this.#visit.moveIn(oldChat("Old question", parts));
  }

  async act(): Promise<void> {
    const [random, visit] = [this.#random, this.#visit];
    if (this.#standing.length === 0) return await this.#send();
    if (this.#openApprovals().length > 0 && random.chance(0.5)) return await this.#decide();
    const actions: [name: string, weight: number, act: () => unknown][] = [
      [this.#openApprovals().length > 0 ? "ignore the approval" : "go on", 6, () => this.#send()],
      ["edit", 2, () => this.#cutAndSend(random.below(this.#standing.length))],
      ["clear", 1, () => this.#cutAndSend(0)],
      ["regenerate", 2, () => this.#regenerate()],
      ["attach", 1, () => this.#send("image/png")],
      ["attach a refused file", 1, () => this.#attachRefused()],
      ["change the provider", 3, () => this.#changeProvider()],
      ["reload", 1, () => visit.open()],
      ["move to an account", 1, () => visit.moveToAccount()],
      // A list has no record of a refusal.
      ["move as a plain list", this.#standing.flat().includes(refusedType) ? 0 : 1, () => visit.moveIn()],
    ];
    const [name, , act] = random.pick(
      actions.flatMap((action) => Array.from({ length: action[1] }, () => action)),
    );
    this.story.push(name);
    await act();
  }

  /** Asks each provider one more question, which must be answered. */
  async end(): Promise<void> {
    const visit = this.#visit;
    this.#isEnding = true;
    for (const provider of new Set([visit.provider, ...providers])) {
      visit.provider = provider;
      this.story.push(`at last ask ${provider}`);
      await this.#send();
      expect(visit.chat.status).toBe("ready");
      expect(visit.chat.lastMessage?.parts).toContainEqual(expect.objectContaining({ text: lastAnswer }));
    }
    const paid = visit.application.toolRuns.filter(({ tool }) => tool === "pay").map(({ callId }) => callId);
    expect(paid).toEqual([...new Set(paid)].filter((callId) => this.#approved.has(callId)));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#visit[Symbol.asyncDispose]();
  }

  #changeProvider(): void {
    this.#visit.provider = this.#random.pick(providers);
    this.story.push(`use ${this.#visit.provider}`);
  }

  /** A page sends the empty text of its input box along with a file. */
  async #send(mediaType?: string): Promise<void> {
    const text = mediaType !== undefined && this.#random.chance(0.4) ? "" : `Question ${++this.#asked}`;
    const files: FileUIPart[] =
      mediaType === undefined ? [] : [{ type: "file", mediaType, url: `data:${mediaType};base64,AAAA` }];
    this.story.push(`send "${text}" ${mediaType ?? ""}`);
    this.#standing.push([mediaType ?? "", text].filter((part) => part !== ""));
    await this.#request(() => this.#visit.chat.sendMessage({ text, files }), "begins");
  }

  /** As Edit and Clear of assistant-ui do. */
  async #cutAndSend(question: number): Promise<void> {
    const { chat } = this.#visit;
    this.story.push(`keep ${question} questions`);
    this.#standing.length = question;
    chat.messages = chat.messages.slice(0, this.#placeOf(question));
    await this.#send();
  }

  async #attachRefused(): Promise<void> {
    const question = this.#standing.length;
    await this.#send(refusedType);
    if (this.#random.chance(0.3)) return await this.#cutAndSend(question);
    await this.#send();
  }

  /** assistant-ui cuts the list first; the SDK's own way names the message. */
  async #regenerate(): Promise<void> {
    const { chat } = this.#visit;
    const question = this.#random.pick([
      this.#standing.length - 1,
      this.#random.below(this.#standing.length),
    ]);
    const place = this.#placeOf(question);
    const answer = chat.messages[place + 1];
    const isNamed = this.#random.chance(0.5) && answer?.role === "assistant";
    this.story.push(`the answer to question ${question + 1}, ${isNamed ? "by its id" : "by cutting"}`);
    const kind = question === this.#standing.length - 1 ? "retries" : "begins";
    this.#standing.length = question + 1;
    if (!isNamed) chat.messages = chat.messages.slice(0, place + 1);
    await this.#request(() => chat.regenerate(isNamed ? { messageId: answer.id } : {}), kind);
  }

  /** Decides on one call. The page continues the answer when no other call lacks a decision or a result. */
  async #decide(): Promise<void> {
    const open = this.#openApprovals();
    const { id, callId } = this.#random.pick(open);
    const approved = this.#random.chance(0.65);
    this.story.push(`${approved ? "approve" : "deny"} one of ${open.length}`);
    if (approved) this.#approved.add(callId);
    const decide = async (): Promise<void> =>
      await this.#visit.chat.addToolApprovalResponse({ id, approved });
    const messages = structuredClone(this.#visit.chat.messages);
    for (const part of messages.at(-1)?.parts ?? [])
      if (isToolUIPart(part) && part.toolCallId === callId)
        Object.assign(part, { state: "approval-responded", approval: { id, approved } });
    const continues = lastAssistantMessageIsCompleteWithApprovalResponses({ messages });
    await (continues ? this.#request(decide, "continues") : decide());
  }

  #openApprovals(): { id: string; callId: string }[] {
    return (this.#visit.chat.lastMessage?.parts ?? []).flatMap((part) =>
      isToolUIPart(part) && part.state === "approval-requested"
        ? [{ id: part.approval.id, callId: part.toolCallId }]
        : [],
    );
  }

  #placeOf(question: number): number {
    const places = this.#visit.chat.messages.flatMap(({ role }, at) => (role === "user" ? [at] : []));
    return places[question] ?? Number.NaN;
  }

  async #request(act: () => unknown, kind: RequestKind): Promise<void> {
    const random = this.#random;
    const questions = this.#standing.flat();
    const inCall = (call: number): StopPoint => ({ call, at: random.fraction() });
    const stops = !this.#isEnding && random.chance(0.35);
    const stopAt = stops ? random.pick<StopPoint>([inCall(0), inCall(0), inCall(1), "tool"]) : undefined;
    if (stops) this.story.push(`  stop at ${JSON.stringify(stopAt)}`);
    await this.#visit.request(act, {
      questions,
      isRefused: this.#standing.at(-1)?.includes(refusedType) === true,
      stopAt,
      kind,
    });
  }

  #told(reply: Reply): Reply {
    const blocks = reply.blocks.map((block) =>
      block.type === "call" ? `${block.tool}(${block.input})` : `${block.type} ${JSON.stringify(block.text)}`,
    );
    this.story.push(`  model: ${[...blocks, reply.finish].join(", ")} ${JSON.stringify(reply.cut) ?? ""}`);
    return reply;
  }
}
