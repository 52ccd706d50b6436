import { Code, ConnectError } from "@connectrpc/connect";
import { expect, test } from "bun:test";
import { sayWhyEmpty } from "../../../src/cli/notices.ts";
import type { Session } from "../../../src/cli/session.ts";
import { readFailure } from "../../../src/client/failure.ts";

test.each([
  [Code.NotFound, "context c has no entries\n"],
  [Code.Unavailable, ""],
])("sayWhyEmpty() never fails a command that has succeeded: code %p", async (code, said) => {
  let text = "";
  const session = {
    client: { describe: () => Promise.reject(new ConnectError("no", code)) },
    io: { stderr: { write: async (data: string) => void (text += data) } },
    json: false,
    readFailure,
    signal: new AbortController().signal,
  };
  await sayWhyEmpty(session as unknown as Session, { contextId: "c" });
  expect(text).toBe(said);
});
