/**
 * Turns the values of a payload into passages.
 *
 * @module
 */

import { wordsOf } from "../text/words.ts";
import { documentLimits } from "../../../core/document-limits.ts";
import { isInstructionMember, isInstructionMessage } from "../../../readers/formats/instructions.ts";
import { isProviderMember, withoutBookkeeping } from "../../../readers/formats/provider-bookkeeping.ts";
import { type Content, type FrameworkEntry, isToolValue } from "../../../readers/formats/words.ts";
import { isJsonObject, type JsonObject, scalarText } from "../../../core/json-values.ts";
import { embeddedJson, readableText } from "../../../core/payload.ts";
import type { EmbeddedValues } from "./entry-json.ts";

export interface Passage {
  /** The name of the JSON member, if that says something, as `invoice` does and `text` does not. */
  readonly label: string;
  /** Empty for the label of a list or object. */
  readonly text: string;
  /** An excerpt shows a detail, such as an id, only if it matches, and never a header: the key or a metadata value. */
  readonly kind: "content" | "detail" | "header";
  readonly message: PassageMessage;
}

/** The passages of one message, or of one part of a message, share this object. */
export interface PassageMessage {
  /** As `Content.messageId`. */
  readonly id: string;
  /** True if other entries may have a copy. */
  readonly mayRepeat: boolean;
}

export const plainMessage: PassageMessage = { id: "", mayRepeat: false };

/** Every passage of a message is compared by its id. */
const idLengthMax = 128;
const [base64LengthMin, base64SampleLength] = [72, 1024];

const namesOf = (names: string): ReadonlySet<string> => new Set(names.split(/\s+/));
const structuralNames =
  namesOf(`additional_kwargs args arguments body content data id input kwargs message messages output parts response role
  text type value`);
const detailName = /^(?:id|uuid|ts|timestamp|signature)$|(?:[._]id|[a-z]I[dD]|Uuid|_at|[a-z]At)$/;
/** Members of the messages of frameworks, and of the requests and answers of models. */
const messageBookkeeping =
  namesOf(`role lc response_metadata usage_metadata usage finish_reason finishReason stop_reason signature
  cache_control tool_call_chunks is_error`);
const callBookkeeping = namesOf("model object created tools system_fingerprint service_tier");
const partType =
  /^(?:text|json|reasoning|thinking|function|human|ai|step-start|error-text|tool(?:[_-](?:call|use|result|input|output).*)?)$/;

export class PassageWriter {
  readonly passages: Passage[] = [];
  /** As in `EntryText`. */
  readonly instructions: string[] = [];
  readonly #source: FrameworkEntry | undefined;
  readonly #embedded: EmbeddedValues | undefined;
  readonly #isVerbatim: boolean;
  /** True within the arguments or the result of a tool. Only the records of a serializer are the framework's there. */
  #isInTool = false;
  #isInInstructions = false;
  /** Instrumentations put one message into several attributes of a span. The key is the id of the message. */
  readonly #telemetryTexts = new Map<string, Set<string>>();
  #room: number = documentLimits.textLengthMax;

  constructor(source: FrameworkEntry | undefined, embedded?: EmbeddedValues) {
    this.#source = source;
    this.#embedded = embedded;
    this.#isVerbatim = source?.isVerbatim === true;
  }

  addText(text: string): void {
    this.#add("", text, plainMessage);
  }

  addJson(value: unknown): void {
    this.#walk(value, "", plainMessage, 0);
  }

  addContent({ value, label = "", messageId, isUnique = false, isInstruction = false }: Content): void {
    this.#isInInstructions = isInstruction;
    this.#walk(value, label, { id: messageId.slice(0, idLengthMax), mayRepeat: !isUnique }, 0);
  }

  #walk(value: unknown, name: string, message: PassageMessage, embeddings: number): void {
    if (this.#room <= 0 || value === null) return;
    const text = scalarText(value);
    if (text !== undefined) {
      const embedded =
        embeddings < documentLimits.embeddingsMax
          ? embeddedJson(text, this.#embedded?.parseForWords)
          : undefined;
      if (embedded !== undefined) this.#walk(embedded, name, message, embeddings + 1);
      else if (this.#source !== undefined && isBase64(text)) {
        if (this.#isVerbatim) this.#add(name, "", message);
      } else if (text !== "") this.#add(name, readableText(text), message);
    } else if (Array.isArray(value)) this.#walkList(value, name, message, embeddings);
    else if (isJsonObject(value)) {
      const object = message.mayRepeat ? withoutBookkeeping(value) : value;
      if (object === undefined) return;
      const isVerbatim = this.#isVerbatim || (this.#isInTool && !("lc" in object));
      const wasInInstructions = this.#isInInstructions;
      this.#isInInstructions ||= !isVerbatim && isInstructionMessage(object);
      if (message.mayRepeat && !isVerbatim) this.#walkFrameworkObject(object, name, message, embeddings);
      else {
        this.#add(name, "", message);
        for (const member in object) this.#walkMember(object, member, message, embeddings);
      }
      this.#isInInstructions = wasInInstructions;
    }
  }

  #walkMember(holder: JsonObject, member: string, message: PassageMessage, embeddings: number): void {
    const wasInInstructions = this.#isInInstructions;
    this.#isInInstructions ||= !this.#isVerbatim && isInstructionMember(holder, member);
    this.#walk(holder[member], member, message, embeddings);
    this.#isInInstructions = wasInInstructions;
  }

  #walkList(items: readonly unknown[], name: string, message: PassageMessage, embeddings: number): void {
    if (items.length === 0 || isVector(items)) return;
    if (!message.mayRepeat || this.#isVerbatim || !isJsonObject(items[0])) this.#add(name, "", message);
    // In the input of a model, all before the user's last message is from earlier traces.
    const hasHistory = this.#source?.isTraced === true && message.mayRepeat;
    const historyEnd = hasHistory
      ? items.findLastIndex((item) => isJsonObject(item) && item["role"] === "user")
      : 0;
    for (let at = 0; at < items.length; at += 1)
      this.#walk(items[at], "", at < historyEnd ? { id: "", mayRepeat: true } : message, embeddings);
  }

  #walkFrameworkObject(object: JsonObject, name: string, outer: PassageMessage, embeddings: number): void {
    const recorded = this.#source?.unwrap?.(object);
    if (recorded !== undefined) {
      if (embeddings < documentLimits.embeddingsMax) this.#walk(recorded, name, outer, embeddings + 1);
      return;
    }
    // LangChain wraps a message in the path of its class.
    const kwargs = object["lc"] === undefined ? undefined : object["kwargs"];
    const members = isJsonObject(kwargs) ? kwargs : object;
    const isMessage =
      members !== object || ("role" in members && ("content" in members || "parts" in members));
    const isPart = typeof members["type"] === "string" && partType.test(members["type"]);
    const hasBookkeeping = isMessage || isPart || isUiToolPart(members);
    const isCall = this.#source?.isTraced === true && ("messages" in members || "choices" in members);
    const ownId = isMessage && this.#source?.isState ? scalarText(members["id"] ?? undefined) : undefined;
    const message =
      isMessage || isPart ? { id: ownId?.slice(0, idLengthMax) ?? outer.id, mayRepeat: true } : outer;
    if (!isMessage && !isPart) this.#add(name, "", message);
    const wasInTool = this.#isInTool;
    for (const member in members) {
      const isOfMessage =
        ((isMessage || isPart) && member === "type") ||
        (hasBookkeeping && member === "state") ||
        ((isMessage || members["type"] === "reasoning") && member === "id");
      if (isOfMessage || isProviderMember(member) || (isCall && callBookkeeping.has(member))) continue;
      if ((hasBookkeeping || isCall || member === "finish_reason") && messageBookkeeping.has(member))
        continue;
      if (isMessage && member === "status" && members[member] === "success") continue;
      const isInstruction = isCall && member === "system";
      this.#isInTool = isToolValue(members, member);
      this.#walkMember(members, member, isInstruction ? { id: "", mayRepeat: true } : message, embeddings);
    }
    this.#isInTool = wasInTool;
  }

  #add(name: string, text: string, message: PassageMessage): void {
    const label = structuralNames.has(name) ? "" : name.slice(0, documentLimits.fieldNameLengthMax);
    if (this.#room <= 0 || (label === "" && text === "")) return;
    if (this.#isInInstructions && text !== "") this.instructions.push(text.slice(0, this.#room));
    if (this.#source?.isTraced && text.includes(" ")) {
      const texts = this.#telemetryTexts.getOrInsertComputed(message.id, () => new Set());
      if (texts.has(text)) return;
      texts.add(text);
    }
    const isDetail = text === "" ? false : name === "type" ? partType.test(text) : detailName.test(name);
    this.passages.push({
      label,
      text: text.slice(0, this.#room),
      kind: isDetail ? "detail" : "content",
      message,
    });
    this.#room -= label.length + text.length;
  }
}

/** Base64 has no words, and would only fill an excerpt. */
function isBase64(text: string): boolean {
  if (text.length < base64LengthMin) return false;
  const data = text.replace(/^data:[\w/+.-]+;base64,/, "");
  if (/[^\w+/=-]/.test(data)) return false;
  return data.length < text.length || wordsOf(data.slice(0, base64SampleLength)).length === 0;
}

/** The numbers of an embedding are no words. */
function isVector(items: readonly unknown[]): boolean {
  return (
    items.length >= 32 && items.every((item) => typeof item === "number") && !items.every(Number.isInteger)
  );
}

/** The type of such a part has the tool's name, so it stays searchable. */
function isUiToolPart({ type, toolCallId }: JsonObject): boolean {
  return typeof toolCallId === "string" && typeof type === "string" && /^(?:tool-|dynamic-tool$)/.test(type);
}
