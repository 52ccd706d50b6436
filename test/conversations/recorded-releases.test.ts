/** Real tracers have labelled a stored chat, whose first turn is of release 1.4 and whose second is of 1.5. */

import { describe, expect, test } from "bun:test";
import { labelChangesOf, labelledTurnsOf } from "../../console/chat/turn-labels.ts";
import type { Message } from "../../src/readers/message.ts";
import { joinedChat, readHalves } from "../../src/readers/twins/chat.ts";
import { loadRecording, recordingFiles } from "../recordings/recordings.ts";
import { portOf } from "./contexts-port.ts";

const labelsOf = (release: string, prompt: string, request: string): string[] => [
  "country=DE",
  "environment=production",
  "plan=pro",
  `prompt=${prompt}`,
  `release=${release}`,
  `request_id=${request}`,
  "tag=web",
];
const [good, bad] = [labelsOf("1.4", "v7", "request-500"), labelsOf("1.5", "v8", "request-20")];

describe.each(recordingFiles("releases"))("$name", (recording) => {
  async function messagesOf(...ids: string[]): Promise<readonly Message[]> {
    const { contexts } = loadRecording(recording);
    return joinedChat(await readHalves(portOf(contexts), ids, {}))?.messages ?? [];
  }

  describe.each([
    ["traced", ["otel/shop/chat-7"]],
    ["stored and traced", ["otel/shop/chat-7", "langgraph/chat-7"]],
  ])("%s", (_, ids) => {
    test("each turn has the application's labels, and none of the libraries' own", async () => {
      const talk = (await messagesOf(...ids)).filter(({ role }) => role !== "system");
      expect(talk.map(({ labels }) => labels)).toEqual([good, good, bad, bad]);
    });

    test("the console shows the change of the release", async () => {
      const changes = labelChangesOf(labelledTurnsOf(await messagesOf(...ids)));
      expect(Array.from(changes.values(), ([first]) => first)).toEqual([
        { name: "release", before: ["1.4"], after: ["1.5"] },
      ]);
    });
  });
});
