import { expect, test } from "bun:test";
import { listConversations } from "../../src/answers/list.ts";
import { create } from "@bufbuild/protobuf";
import { ListConversationsRequestSchema } from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { erase } from "../erasure/erasing.ts";
import { append } from "../support/ledger-world.ts";
import { catalogWorld } from "./catalog-world.ts";

test("the catalog reads no context that is erased as a whole, unless it has begun again", async () => {
  const { ledger, reads, call } = catalogWorld();
  const listed = async (): Promise<string[]> => {
    const page = await listConversations(call(), create(ListConversationsRequestSchema, { byId: true }));
    return page.conversations.map(({ id }) => id);
  };
  const say = (id: string): Promise<unknown> =>
    append(ledger, id, { key: "message", payload: JSON.stringify({ role: "user", content: "Hello." }) });
  const ids = Array.from({ length: 12 }, (_, at) => `chats/${at}`);
  for (const id of [...ids, "chats/cut", "chats/cut"]) await say(id);
  expect(await listed()).toHaveLength(13);

  for (const id of ids) await erase(ledger, id);
  await erase(ledger, "chats/cut", 1);
  await say("chats/3");
  reads.length = 0;
  expect(await listed()).toEqual(["chats/3", "chats/cut"]);
  expect(new Set(reads)).toEqual(new Set(["chats/3", "chats/cut"]));
});
