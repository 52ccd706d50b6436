/**
 * The places in which applications tell LangGraph the user of a run. The Python saver has the same order.
 *
 * @module
 */

import type { RunnableConfig } from "@langchain/core/runnables";
import type { Checkpoint, CheckpointMetadata } from "@langchain/langgraph-checkpoint";
import { memberOf, userIdIn, userOfRunContext, userText } from "../user.ts";

export function userOfCheckpoint(
  config: RunnableConfig,
  { channel_values: state }: Checkpoint,
  metadata: CheckpointMetadata,
): string | undefined {
  const settings = [metadata, config.metadata, config.configurable];
  const setting = (name: string): string | undefined =>
    settings.map((holder) => userText(memberOf(holder, name))).find((user) => user !== undefined);
  return (
    userOfRunContext(memberOf(config, "context")) ??
    userIdIn(...settings, state, memberOf(state, "__start__")) ??
    setting("langgraph_auth_user_id") ??
    userText(memberOf(config.configurable?.["langgraph_auth_user"], "identity")) ??
    setting("user")
  );
}
