/**
 * The conditions of a selection that a step and its conversation decide without any entry.
 *
 * @module
 */

import type { ViewQuery } from "../../indexes/catalog/catalog-port.ts";
import { chatIdOf, chatNameOf } from "../../indexes/catalog/relatives.ts";
import { rowFlags } from "../../record/store/catalog-store.ts";
import type { Row } from "../../readers/rows/row.ts";
import { conversationSegmentOf } from "../../readers/formats/otel/pointers.ts";
import type { OverlapScope } from "../../readers/overlaps/overlap.ts";
import type { Pricer } from "../../readers/prices/pricer.ts";
import { isStepField } from "../../indexes/search/documents/step-fields.ts";
import { isNegated, valueTest } from "../../indexes/search/documents/value-test.ts";
import {
  type ContextPart,
  type FieldFilter,
  isInPart,
  type Selection,
} from "../../indexes/search/selection.ts";
import { stepKinds, type StepRow } from "../../readers/rows/step-rows.ts";
import {
  type Chat,
  isBefore,
  labelReader,
  stepReader,
  type StepTime,
  stepTimeOf,
  type StepValue,
  userOf,
  userOfStep,
  userValueOf,
  valueLengthMax,
} from "../../readers/rows/step-values.ts";

type Test<Tested> = (tested: Tested) => boolean;

export class StepFilter {
  /** False if the selection takes its times from a field of the entries. */
  readonly usesStepTime: boolean;
  /** True if it tests a field that a step may take from its copy in the other half. */
  readonly testsCopiedFacts: boolean;
  readonly #filters: readonly FieldFilter[];
  /** Undefined for all contexts, so that stored rows need not decode theirs. */
  readonly #contexts: ContextPart | undefined;
  readonly #since: StepTime | undefined;
  readonly #until: StepTime | undefined;
  /** Most counts select by kind, so those filters are applied once to each kind. Undefined for all. */
  readonly #kinds: readonly StepRow["kind"][] | undefined;
  readonly #idTests: Test<Pick<Chat, "id" | "twins">>[] = [];
  readonly #userTests: Test<StepValue>[] = [];
  readonly #sourceTests: Test<StepValue>[] = [];
  readonly #stepTests: ((step: StepRow, chat: Chat) => boolean)[] = [];

  constructor({ contexts, filters, sinceNs, untilNs, timeField }: Selection, pricer: Pricer) {
    this.usesStepTime = timeField === "" || isStepField(timeField);
    this.testsCopiedFacts = filters.some(({ field }) =>
      /^step\.(?:cost|spend|\w+_tokens|finish|label\..+)$/s.test(field),
    );
    this.#filters = filters.filter(({ field }) => isStepField(field));
    this.#contexts = contexts.isPrefix && contexts.id === "" ? undefined : contexts;
    if (this.usesStepTime && sinceNs !== undefined) this.#since = stepTimeOf(sinceNs);
    if (this.usesStepTime && untilNs !== undefined) this.#until = stepTimeOf(untilNs);
    for (const filter of this.#filters) {
      const [read, test] = [stepReader(filter.field, pricer), fieldTest(filter)];
      const readLabel = labelReader(filter.field);
      if (readLabel !== undefined) this.#stepTests.push(labelTest(filter, readLabel));
      else if (filter.field === "step.conversation") this.#idTests.push(idTest(filter));
      else if (filter.field === "step.user") this.#userTests.push(test);
      else if (filter.field === "step.source") this.#sourceTests.push(test);
      else if (filter.field === "step.kind") this.#kinds = (this.#kinds ?? stepKinds).filter(test);
      else this.#stepTests.push((step, chat) => test(read(step, chat)));
    }
  }

  /** Tests the fields that all steps of a conversation share. Among several users, `passesUser` decides. */
  passesChat(chat: Chat): boolean {
    for (const test of this.#idTests) if (!test(chat)) return false;
    for (const test of this.#sourceTests) if (!test(chat.source)) return false;
    if (this.#userTests.length === 0) return true;
    if (chat.users.length <= 1) return this.#isWantedUser(userOf(chat));
    return this.#isWantedUser(undefined) || this.#hasWantedUser(chat);
  }

  /** Takes a step of a chat that passes. */
  passesUser(step: StepRow, chat: Chat): boolean {
    if (this.#userTests.length === 0 || (step.user === undefined && chat.users.length <= 1)) return true;
    return this.#isWantedUser(userOfStep(step, chat));
  }

  /** Tests the step's own fields and its context, but not its time or user. */
  passesStep(step: StepRow, chat: Chat): boolean {
    if (this.#kinds?.includes(step.kind) === false) return false;
    for (const test of this.#stepTests) if (!test(step, chat)) return false;
    return this.hasWhole(chat) || this.hasContextOf(step);
  }

  /**
   * Tells if the steps of a conversation are selected wherever they are stored. A prefix selects the whole chat by the id of any half.
   * A single context does so only for the traces of a traced conversation.
   */
  hasWhole({ id, source, twins }: Chat): boolean {
    if (this.#contexts === undefined) return true;
    if (!this.#contexts.isPrefix && source !== "otel") return false;
    return this.includes(id) || twins.some((twin) => this.includes(twin));
  }

  /** Returns the id under which the list of the prefix has a chat: that of its first half with the prefix, the stored one first. */
  listedIdOf({ id, source, twins }: Pick<Row, "id" | "source" | "twins">): string | undefined {
    if (this.#contexts?.isPrefix === false) return undefined;
    const storedId = chatIdOf({ id, source, twins });
    if (this.includes(storedId)) return storedId;
    return [id, ...twins].filter((each) => this.includes(each)).sort()[0];
  }

  includes(contextId: string): boolean {
    return this.#contexts === undefined || isInPart(this.#contexts, contextId);
  }

  /** `isByUser` is true if something else than the filters selects a user. */
  overlapScope(isByUser: boolean): OverlapScope {
    const named = this.#valuesOf("step.conversation");
    return {
      includes: (id) => this.includes(id),
      isByUser: isByUser || this.#valuesOf("step.user") !== undefined,
      leavesOut:
        named &&
        ((id, own) => {
          // Any further id with the same name may be another half of that conversation.
          const further = named.filter((each) => each !== own.id && !own.twins.includes(each));
          const twins = further.filter((each) => chatNameOf(each) === chatNameOf(id));
          return !this.#idTests.every((test) => test({ id, twins }));
        }),
    };
  }

  hasContextOf(step: StepRow): boolean {
    return this.#contexts === undefined || isInPart(this.#contexts, step.contextId);
  }

  hasMemberOf(row: Pick<Row, "id" | "members">): boolean {
    const contexts = this.#contexts;
    if (contexts === undefined || isInPart(contexts, row.id)) return true;
    return row.members.some((id) => isInPart(contexts, id));
  }

  isInPeriod(step: StepRow): boolean {
    return !this.#isEarly(step) && !this.#isLate(step);
  }

  /** False if the steps have ended before the period, or begun after it. */
  mayOverlapPeriod(steps: readonly StepRow[]): boolean {
    if (steps.length === 0) return true;
    return !steps.every((step) => this.#isEarly(step)) && !steps.every((step) => this.#isLate(step));
  }

  /** Like `passesChat`, for a conversation that could not be read to its end. */
  verdictOnPartial(chat: Chat): "selected" | "excluded" | "unknown-user" {
    const { source, users } = chat;
    if (!this.#idTests.every((test) => test(chat))) return "excluded";
    if (source !== undefined && !this.#sourceTests.every((test) => test(source))) return "excluded";
    if (users.length === 0) return this.#userTests.length === 0 ? "selected" : "unknown-user";
    return this.#hasWantedUser(chat) ? "selected" : "excluded";
  }

  /** Returns conditions that hold for each row of the catalog that has a selected step. */
  narrowing(): Pick<ViewQuery, "users" | "conversations" | "during" | "flags"> {
    const users = this.#valuesOf("step.user");
    const needsError = this.#valuesOf("step.status")?.every((status) => status === "error") === true;
    // The columns of the catalog leave out the times up to 0.
    const firstMs = this.#since?.timeMs ?? 0;
    const lastMs = Math.max(this.#until?.timeMs ?? Number.MAX_SAFE_INTEGER, firstMs);
    return {
      users: users?.every(({ length }) => length < valueLengthMax) === true ? users : undefined,
      conversations: this.#valuesOf("step.conversation"),
      flags: needsError ? rowFlags.errors : undefined,
      during: firstMs > 0 ? { firstMs, lastMs } : undefined,
    };
  }

  /** Returns the values of which the field must have one. */
  #valuesOf(name: string): readonly string[] | undefined {
    return this.#filters.find(({ field, operator = "=" }) => field === name && operator === "=")?.values;
  }

  #hasWantedUser({ users }: Chat): boolean {
    return users.some((user) => this.#isWantedUser(userValueOf(user)));
  }

  #isWantedUser(user: string | undefined): boolean {
    return this.#userTests.every((test) => test(user));
  }

  #isEarly(step: StepTime): boolean {
    return this.#since !== undefined && isBefore(step, this.#since);
  }

  #isLate(step: StepTime): boolean {
    return this.#until !== undefined && !isBefore(step, this.#until);
  }
}

function fieldTest(filter: FieldFilter): Test<StepValue> {
  const [test, negates] = [valueTest(filter), isNegated(filter)];
  return (value) => {
    if (value === undefined) return negates;
    return (typeof value === "number" ? test(String(value), "number") : test(value, "string")) !== negates;
  };
}

/** Any value of the label may match. The empty value stands for a turn without the label. */
function labelTest(filter: FieldFilter, read: (step: StepRow) => readonly string[]): Test<StepRow> {
  const [test, negates] = [valueTest(filter), isNegated(filter)];
  const matchesNone = !/[<>]/.test(filter.operator ?? "=") && filter.values.includes("");
  let last: readonly string[] | undefined;
  let passes = false;
  return (step) => {
    const values = read(step);
    if (values !== last)
      passes =
        (values.length === 0 ? matchesNone : values.some((value) => test(value, "string"))) !== negates;
    last = values;
    return passes;
  };
}

/** A chat matches by the id of either half, and by the last part of that. */
function idTest(filter: FieldFilter): Test<Pick<Chat, "id" | "twins">> {
  const [test, negates] = [valueTest(filter), isNegated(filter)];
  const matches = (id: string): boolean => test(id, "string") || test(conversationSegmentOf(id), "string");
  return ({ id, twins }) => (matches(id) || twins.some(matches)) !== negates;
}
