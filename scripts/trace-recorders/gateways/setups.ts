/**
 * The gateways that are recorded, each alone, within its client's trace (`joined`), and in traces of its own (`apart`). With
 * `session` the client tells LiteLLM the chat's id.
 *
 * @module
 */

import type { Truth } from "../../../test/recordings/truth.ts";
import type { Variables } from "../run-traced.ts";
import type { GatewayName } from "./programs.ts";

export interface Setup extends Pick<Truth, "library" | "untold"> {
  readonly gateway: GatewayName;
  readonly env: Variables;
  /** Set if no span names the chat, so that each request is a conversation. */
  readonly isUnnamed?: true;
}

const litellm: Setup = {
  gateway: "litellm",
  library: "LiteLLM's proxy",
  env: { LITELLM_OTEL_V2: "true", OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT: "span_only" },
};
const litellmV1: Setup = { ...litellm, env: { OTEL_EXPORTER: "otlp_http" } };
const mlflow: Setup = { gateway: "mlflow", library: "MLflow's AI Gateway", env: {} };

const attemptsApart =
  "Without the client's `traceparent`, failed attempts count in sums, and are not in its transcript.";
const apart = { modelCalls: attemptsApart, failures: attemptsApart };
const ofProxy = {
  toolFailures: "The proxy's own spans do not mark a failed tool.",
  reasoning: "With `LITELLM_OTEL_V2` they have no reasoning tokens.",
};

export const setups: Readonly<Record<string, Setup>> = {
  "litellm+session": { ...litellm, untold: ofProxy },
  "litellm+joined": litellm,
  "litellm+apart": { ...litellm, untold: apart },
  "litellm+apart+session": { ...litellm, untold: ofProxy },
  "litellm+v1": { ...litellmV1, isUnnamed: true },
  "litellm+v1+joined": litellmV1,
  "litellm+v1+apart": { ...litellmV1, untold: apart },
  mlflow: { ...mlflow, isUnnamed: true },
  "mlflow+joined": mlflow,
  "mlflow+apart": { ...mlflow, untold: apart },
};
