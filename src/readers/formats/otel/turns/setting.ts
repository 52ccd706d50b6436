/**
 * What the narrator knows of the whole chat, beside the event that it tells.
 *
 * @module
 */

import { examplesOf } from "./examples.ts";
import { Extractions } from "./extractions.ts";
import type { Operation } from "./operations.ts";
import type { Outline } from "./outline.ts";
import { ToolFits } from "./tool-fits.ts";

export interface Setting {
  readonly fits: ToolFits;
  readonly extractions: Extractions;
  readonly examples: ReadonlySet<string>;
  readonly toolsWithModel: ReadonlySet<Operation | undefined>;
  readonly hasTracedModel: boolean;
  /** True if the turns before the first one have been told by an earlier reading. */
  readonly isResumed: boolean;
}

export function settingOf({ tree, turns, purposes }: Outline, isResumed: boolean): Setting {
  const fits = new ToolFits(tree);
  return {
    fits,
    extractions: new Extractions(tree, fits),
    examples: examplesOf(turns),
    toolsWithModel: new Set(purposes.map(({ call }) => call.tool)),
    hasTracedModel: purposes.some(({ call }) => !call.isWholeRun),
    isResumed,
  };
}
