import { countStatement } from "./events.ts";
import { intercept } from "./intercept.ts";
import { asWork, beginWork, endWork } from "./pending-work.ts";

type Listen = [channel: string, onNotification: (payload: string) => void];

/** Counts the statements that this thread sends with Bun's client. */
export function countPostgres(): void {
  // A server whose own notifications are late begins to poll. So the clock waits for them.
  let isListening = false;
  let unheard = 0;

  const observe = (client: Bun.SQL): Bun.SQL => {
    intercept<[string], object>(client, "unsafe", (proceed, [sql]) => {
      countStatement(sql);
      if (isListening && sql.includes("pg_notify")) {
        unheard += 1;
        beginWork();
      }
      const query = proceed();
      intercept<[], Promise<unknown>>(query, "values", asWork);
      return query;
    });
    intercept<Listen, Promise<unknown>>(client, "listen", async (proceed, args) => {
      const [, onNotification] = args;
      args[1] = (payload) => {
        onNotification(payload);
        if (unheard === 0) return;
        unheard -= 1;
        endWork();
      };
      const subscription = await asWork(proceed);
      isListening = true;
      return subscription;
    });
    return client;
  };
  const SQL = new Proxy(Bun.SQL, {
    construct: (Original, args) => observe(Reflect.construct(Original, args) as Bun.SQL),
  });
  Object.assign(Bun, { SQL });
}
