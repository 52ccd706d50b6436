import { test } from "bun:test";
import { send } from "../console/recorded-traces.ts";
import { readTraceRecording, recordsOfRecording } from "../conversations/trace-recording.ts";
import { startServerProcess } from "../support/server-process.ts";
import { expectChat } from "./expected-chat.ts";

test.each(["langgraph+langsmith", "openai+langfuse+js"])(
  "%s: the recorded chat is counted, explained and erased",
  async (setup) => {
    await using server = await startServerProcess();
    const recording = readTraceRecording(setup);
    await send(server.url, recordsOfRecording(recording));
    await expectChat(server, "", setup, recording.log);
  },
);
