/**
 * The report of a person's copy. It is for the operator: unlike the files, it may name other people's contexts.
 *
 * @module
 */

import { LedgerError } from "../core/errors.ts";
import type { ExportOutcome } from "../gen/converge/ledger/v1/erasure_pb.ts";

export interface ExportReport {
  /** True if there are no gaps. See also `doubtful`. */
  readonly complete: boolean;
  readonly conversations: number;
  /** The conversations that also have other people's messages. */
  readonly groupChats: readonly string[];
  /** Items in stores, memories, and values of state. */
  readonly items: number;
  /** Log records and spans beside the conversations. */
  readonly records: number;
  /** Why data of the user may be missing. */
  readonly gaps: readonly string[];
  /** Contexts that are left out, although they may be about the person. */
  readonly doubtful: readonly { readonly context: string; readonly why: string }[];
  /** The prefixes of the applications that have the conversations. */
  readonly applications: readonly string[];
  readonly notices: readonly string[];
}

/** All files were written, but the copy has gaps. */
export class IncompleteExportError extends LedgerError {
  readonly report: ExportReport;

  constructor(report: ExportReport) {
    const remedy = "see the gaps in the report";
    super("UNAVAILABLE", incompleteCopyText(report.gaps), { reason: "EXPORT_INCOMPLETE", remedy });
    this.report = report;
  }
}

export function exportReportOf(outcome: ExportOutcome): ExportReport {
  const { complete, conversations, groupChats, items, records, gaps, applications, notices } = outcome;
  const doubtful = outcome.doubtful.map(({ contextId, why }) => ({ context: contextId, why }));
  return { complete, conversations, groupChats, items, records, gaps, doubtful, applications, notices };
}

export function incompleteCopyText([first, ...others]: readonly string[]): string {
  return `the copy is incomplete: ${first}${others.length > 0 ? ` (and ${others.length} more)` : ""}`;
}
