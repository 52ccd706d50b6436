import type { Tools } from "../../src/cli/tools.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";

/** What commands need that serve nothing and touch no data directory; with anything else the command fails. */
export const clientTools: Tools = {
  serve: () => Promise.reject(new Error("serve was called")),
  demo: () => Promise.reject(new Error("demo was called")),
  loadHasher,
  localMemory: () => Promise.reject(new Error("localMemory was called")),
  verifyData: () => {
    throw new Error("verifyData was called");
  },
  verifyDatabase: () => {
    throw new Error("verifyDatabase was called");
  },
  storeAccess: () => {
    throw new Error("storeAccess was called");
  },
  copy: () => Promise.reject(new Error("copy was called")),
  changeKeys: () => Promise.reject(new Error("changeKeys was called")),
  storedKeys: () => Promise.reject(new Error("storedKeys was called")),
  newToken: () => Promise.reject(new Error("newToken was called")),
};
