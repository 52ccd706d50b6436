// Google's Gemini API with a model of the third generation. The reports that are named are on github.com.
import { createGoogle } from "@ai-sdk/google";
import { type Api, type Block, deltasOf, isRecord, newId, type Reply } from "./stand-in.ts";

interface Part {
  readonly text?: string;
  readonly thought?: boolean;
  readonly thoughtSignature?: string;
  readonly inlineData?: { readonly mimeType: string };
  readonly functionCall?: { readonly name: string; readonly args?: unknown };
  readonly functionResponse?: object;
}

interface Content {
  readonly role: string;
  readonly parts: readonly Part[];
}

export interface GoogleBody {
  readonly contents: readonly Content[];
}

const model = "gemini-3-flash-preview";
const mediaTypes = ["image/png", "image/jpeg", "image/webp", "image/heic", "image/heif", "application/pdf"];

export function googleApi(): Api<GoogleBody> {
  const signatures = new Set(["skip_thought_signature_validator"]);
  return {
    model: (settings) => createGoogle(settings)(model),
    *faultsOf({ contents }) {
      yield* partFaultsOf(contents, signatures);
      yield* orderFaultsOf(contents);
    },
    questionsOf: ({ contents }) =>
      contents
        .flatMap(({ role, parts }) => (role === "user" ? parts : []))
        .flatMap(({ text, inlineData }) => text ?? inlineData?.mimeType ?? []),
    stream(reply) {
      const signature = newId("Cs");
      signatures.add(signature);
      return { events: eventsOf(reply, signature) };
    },
    error: (message, code = 500) => ({
      error: { code, message, status: code === 400 ? "INVALID_ARGUMENT" : "UNAVAILABLE" },
    }),
  };
}

function* partFaultsOf(contents: readonly Content[], signatures: ReadonlySet<string>): Generator<string> {
  for (const [at, { parts }] of contents.entries()) {
    // aaif-goose/goose 1425
    if (parts.length === 0) yield `contents[${at}].parts: contents.parts must not be empty.`;
    for (const { text, thoughtSignature, inlineData, functionCall } of parts) {
      if (text === "" && thoughtSignature === undefined) yield `contents[${at}] has an empty text parameter.`;
      if (thoughtSignature !== undefined && !signatures.has(thoughtSignature))
        yield "Corrupted thought signature.";
      if (functionCall !== undefined && !isRecord(functionCall.args ?? {}))
        yield `Invalid value at 'contents[${at}].function_call.args' (google.protobuf.Struct)`;
      if (inlineData !== undefined && !mediaTypes.includes(inlineData.mimeType))
        yield `Unsupported MIME type: ${inlineData.mimeType}`;
    }
  }
}

function* orderFaultsOf(contents: readonly Content[]): Generator<string> {
  const partsAt = (at: number, kind: keyof Part): Part[] =>
    contents[at]?.parts.filter((part) => part[kind] !== undefined) ?? [];
  const turnStart = contents.findLastIndex(
    ({ role }, at) => role === "user" && partsAt(at, "functionResponse").length === 0,
  );
  for (const at of contents.keys()) {
    // BerriAI/litellm 26755
    if (partsAt(at, "functionResponse").length > 0 && partsAt(at - 1, "functionCall").length === 0)
      yield "Please ensure that function response turn comes immediately after a function call turn.";
    const calls = partsAt(at, "functionCall");
    if (calls.length === 0) continue;
    // google-gemini/gemini-cli 11814
    if (contents[at - 1]?.role !== "user")
      yield "Please ensure that function call turn comes immediately after a user turn or after a function response turn.";
    // google-gemini/gemini-cli 16437
    if (partsAt(at + 1, "functionResponse").length !== calls.length)
      yield "Please ensure that the number of function response parts is equal to the number of function call parts.";
    // ai.google.dev/gemini-api/docs/thought-signatures
    if (at > turnStart && calls[0]?.thoughtSignature === undefined)
      yield "Function call is missing a thought_signature in functionCall parts.";
  }
  // crewAIInc/crewAI 6973
  if (contents.at(-1)?.role !== "user") yield "Requests must end with a user turn.";
}

/** The first call has the signature. Without a call, an empty text at the end has it. */
function eventsOf({ blocks, finish, tokens }: Reply, thoughtSignature: string): object[] {
  const response = { modelVersion: model, responseId: newId("") };
  const parts = blocks.flatMap(partsOf);
  const firstCall = parts.findIndex(({ functionCall }) => functionCall !== undefined);
  const last = { text: "", ...(firstCall === -1 && { thoughtSignature }) };
  return [
    ...parts.map((part, at) => ({
      ...response,
      candidates: [
        { content: { role: "model", parts: [at === firstCall ? { ...part, thoughtSignature } : part] } },
      ],
    })),
    {
      ...response,
      candidates: [
        {
          ...(finish !== "filtered" && { content: { role: "model", parts: [last] } }),
          finishReason: { stop: "STOP", length: "MAX_TOKENS", filtered: "SAFETY" }[finish],
        },
      ],
      usageMetadata: {
        promptTokenCount: tokens.input,
        cachedContentTokenCount: tokens.cached,
        candidatesTokenCount: tokens.output,
        totalTokenCount: tokens.input + tokens.output,
      },
    },
  ];
}

function partsOf(block: Block): Part[] {
  if (block.type === "call") return [{ functionCall: { name: block.tool, args: argumentsOf(block.input) } }];
  return deltasOf(block.text).map((text) => ({ text, ...(block.type === "reasoning" && { thought: true }) }));
}

/** This API cannot send broken JSON, so such a call lacks its arguments. */
function argumentsOf(input: string): unknown {
  try {
    return JSON.parse(input);
  } catch {
    return {};
  }
}
