/**
 * The agents and labels of conversations, which a user may then choose as filters.
 *
 * @module
 */

import { compareCodePoints } from "../../core/entry.ts";
import { builtInLabelNames, type Labels, splitLabel } from "../../core/labels.ts";
import { limits } from "../../core/limits.ts";
import type { CatalogView } from "../../indexes/catalog/catalog-port.ts";
import { PackedCursor } from "../../indexes/catalog/packed-steps.ts";
import { stepCursorOf } from "../../indexes/catalog/row-body.ts";
import { offeredAgentsOf } from "../../readers/agents.ts";
import { isDuplicate, wholeLedger } from "../../readers/overlaps/overlap.ts";
import type { Row } from "../../readers/rows/row.ts";
import { keptText } from "../../readers/rows/step-rows.ts";
import { rowFlags } from "../../record/store/catalog-store.ts";
import { type Question, usersOf } from "../list/question.ts";
import { isDuring } from "../steps/chat-selection.ts";
import { orderedLabelNames } from "../usage/label-names.ts";

interface LabelValues {
  readonly name: string;
  readonly values: string[];
  readonly hasMore: boolean;
}

/** What a conversation with selected steps offers. */
interface Offer {
  readonly labels: ReadonlySet<string>;
  /** Of all its steps. */
  readonly toolAgents: ReadonlySet<string>;
}

/** The number of conversations that have each value. */
type Frequencies = Map<string, number>;

const sampleRows = 200;
const rowsPerRead = 1000;
/** Beyond `counted`, further agents, names and values of a name are ignored. */
const sampleBounds = { agents: 50, names: 20, values: 20, counted: 200 };
const wholeBounds = {
  agents: limits.filterChoicesMax,
  names: limits.usageLabelNamesMax,
  values: limits.filterChoicesMax,
  counted: 2 * limits.filterChoicesMax,
};
const countedNamesMax = 200;

export class Choices {
  readonly #question: Question;
  readonly #isWhole: boolean;
  readonly #bounds: typeof sampleBounds;
  readonly #agents: Frequencies = new Map();
  readonly #labels = new Map<string, Frequencies>();
  readonly #packed = new PackedCursor();

  /** Only the prefix, the user and the period of the question apply. Unless `isWhole`, it takes a sample. */
  constructor(question: Question, isWhole: boolean) {
    this.#question = question;
    this.#isWhole = isWhole;
    this.#bounds = isWhole ? wholeBounds : sampleBounds;
  }

  async read(view: CatalogView): Promise<void> {
    const query = { users: usersOf(this.#question), during: this.#question.during };
    if (this.#isWhole) {
      for await (const rows of view.pages({ ...query, order: "id", limit: rowsPerRead })) this.add(rows);
      return;
    }
    const sample = { ...query, order: "lastMs", limit: sampleRows } as const;
    const newest = await view.rows(sample);
    this.add(newest.rows.map(({ row }) => row));
    // A quiet environment, such as staging, may be among the failures but not among the newest chats.
    const failed = newest.next && (await view.rows({ ...sample, flags: rowFlags.failed }));
    for (const { row } of failed?.rows ?? []) this.#addLabels(this.#offerOf(row)?.labels ?? []);
  }

  add(rows: readonly Row[]): void {
    for (const row of rows) {
      const offer = isDuplicate(row, wholeLedger) ? undefined : this.#offerOf(row);
      if (offer === undefined) continue;
      for (const agent of offeredAgentsOf(row, offer.toolAgents)) this.#count(this.#agents, agent);
      this.#addLabels(offer.labels);
    }
  }

  /** The most frequent value is the first. */
  toFields(): { agents: string[]; labels: LabelValues[] } {
    const { agents, names, values } = this.#bounds;
    const labels = orderedLabelNames([...this.#labels.keys()])
      .slice(0, names)
      .map((name) => {
        const all = ranked(this.#labels.get(name) ?? new Map());
        return { name, values: all.slice(0, values), hasMore: all.length > values };
      });
    return { agents: ranked(this.#agents).slice(0, agents), labels };
  }

  #offerOf(row: Row): Offer | undefined {
    const { user, during } = this.#question;
    if (user !== "" && !row.users.includes(user)) return undefined;
    const [labels, toolAgents, ownUser] = [new Set<string>(), new Set<string>(), keptText(user)];
    const cursor = stepCursorOf(row, this.#packed);
    let previous: Labels | undefined;
    let isSelected = false;
    for (let step; (step = cursor.next()) !== undefined;) {
      if (step.kind === "tool" && step.agent !== undefined) toolAgents.add(step.agent);
      if ((user !== "" && (step.user ?? ownUser) !== ownUser) || !isDuring(step.timeMs, during)) continue;
      isSelected = true;
      if (step.labels !== previous) for (const label of step.labels ?? []) labels.add(label);
      previous = step.labels;
    }
    return isSelected ? { labels, toolAgents } : undefined;
  }

  /** Takes those of one conversation. */
  #addLabels(labels: Iterable<string>): void {
    for (const { name, value } of Array.from(labels, splitLabel))
      if (this.#labels.size < countedNamesMax || this.#labels.has(name) || builtInLabelNames.includes(name))
        this.#count(
          this.#labels.getOrInsertComputed(name, () => new Map()),
          value,
        );
  }

  #count(frequencies: Frequencies, value: string): void {
    const before = frequencies.get(value);
    if (before !== undefined || frequencies.size < this.#bounds.counted)
      frequencies.set(value, (before ?? 0) + 1);
  }
}

function ranked(frequencies: Frequencies): string[] {
  return [...frequencies]
    .sort(([a, ofA], [b, ofB]) => ofB - ofA || compareCodePoints(a, b))
    .map(([value]) => value);
}
