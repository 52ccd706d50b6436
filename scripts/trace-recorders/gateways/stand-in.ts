/**
 * The stand-in of `refunds` behind a gateway. Its first model is overloaded twice: after a question, and after a tool's result.
 *
 * @module
 */

import { StandIn } from "../refunds/stand-in.ts";

/** The positions of those requests in the log. */
const overloadedAt = [2, 5];

export class OverloadedStandIn {
  readonly #standIn = new StandIn();
  readonly log = this.#standIn.log;

  async respond(request: Request): Promise<Response> {
    if (request.url.endsWith("/log")) return await this.#standIn.respond(request);
    const { model } = (await request.clone().json()) as { model: string };
    const { modelCalls } = this.log;
    const position = modelCalls.length;
    const response = await (overloadedAt.includes(position)
      ? this.#refuse()
      : this.#standIn.respond(request));
    Object.assign(modelCalls[position] ?? {}, { model });
    return response;
  }

  async #refuse(): Promise<Response> {
    this.log.modelCalls.push({ input: 0, output: 0, failed: true });
    // Some tracers have times in milliseconds.
    await Bun.sleep(5);
    return Response.json(
      { error: { type: "server_error", message: "the model is overloaded" } },
      { status: 503 },
    );
  }
}
