import type { Pass } from "../../../../record/access/pass.ts";
import type { QueryValues } from "./parameters.ts";

/** Tells `--log-reads` what the path and the parameters of a request name. */
export function noteSubjects({ reads }: Pass, contextId: string, query: QueryValues): void {
  if (reads?.method.subjectsOf === undefined) return;
  const request = {
    contextId: contextId || query.text("context"),
    conversation: query.text("conversation"),
    user: query.text("user"),
    prefix: query.text("prefix"),
  };
  reads.asked(reads.method.subjectsOf(request));
}
