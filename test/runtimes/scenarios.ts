/** The tests that application.mjs passes in every runtime. */

import { expect, test } from "bun:test";
import { within } from "../support/until.ts";
import vectors from "../vectors/evidence.json" with { type: "json" };
import { jsonPost, openEvents } from "./event-stream.ts";
import type { StandInModel } from "./stand-in-model.ts";

export interface Application {
  /** The address that its routes are below. */
  readonly api: string;
  readonly model: StandInModel;
}

export function testApplication(application: () => Application): void {
  testProofs(application);
  testStreams(application);
}

function testProofs(application: () => Application): void {
  test("gives the verdicts of the evidence vectors", async () => {
    expect(await json(`${application().api}/verify`, vectors.cases)).toEqual(
      vectors.cases.map(({ proven, refused }) => proven?.leaf_hash ?? refused),
    );
  });

  test("proves an entry, and refuses a forged proof and another payload", async () => {
    const { api } = application();
    const { sequences, evidence, keys } = await json<{
      sequences: number[];
      evidence: string;
      keys: string[];
    }>(`${api}/prove/${newId()}`, {});
    const payload = btoa("large ".repeat(50_000));
    const forged = evidence.replace(/(?<=^index 1\n)./m, (first) => (first === "A" ? "B" : "A"));
    const verdicts = await json(`${api}/verify`, [
      { evidence, keys, payload },
      { evidence: forged, keys, payload },
      { evidence, keys, payload: btoa("LARGE ".repeat(50_000)) },
    ]);
    expect([sequences, verdicts]).toEqual([
      [1, 2],
      [expect.stringMatching(/^[\da-f]{64}$/), "EVIDENCE_MISMATCH path", "EVIDENCE_MISMATCH payload"],
    ]);
  });
}

function testStreams(application: () => Application): void {
  test("a recorded stream outlasts its page, and a second request resumes it", async () => {
    const [{ api, model }, id] = [application(), newId()];
    const page = openEvents(`${api}/record/${id}`, questionOf(id));
    const call = await model.asked(id);
    call.say("one ");
    await page.until("one ");
    page.disconnect();
    const reloaded = openEvents(`${api}/replay/${id}`);
    call.say("two ");
    await reloaded.until("two ");
    call.say("three");
    call.end();
    expect(await reloaded.whole()).toBe("one two three");
  });

  test("another request stops a recorded stream and its model", async () => {
    const [{ api, model }, id] = [application(), newId()];
    const page = openEvents(`${api}/record/${id}`, questionOf(id));
    const call = await model.asked(id);
    call.say("one ");
    await page.until("one ");
    expect(await json<boolean>(`${api}/end/${id}`, {})).toBe(true);
    call.say("two ");
    await within("the model is cancelled", call.cancelled);
    expect(await page.whole()).toStartWith("one ");
  });
}

export function newId(): string {
  return crypto.randomUUID();
}

/** The body that the SDK sends. The question's text is the chat's id. */
export function questionOf(id: string): object {
  const messages = [{ id: "question", role: "user", parts: [{ type: "text", text: id }] }];
  return { id, messages, trigger: "submit-message" };
}

/** Sends a GET, or with a body a POST. */
export async function json<T = unknown>(url: string, body?: object): Promise<T> {
  const response = await fetch(url, body && jsonPost(body));
  if (!response.ok) throw new Error(`${url} answers ${response.status}: ${await response.text()}`);
  return (await response.json()) as T;
}
