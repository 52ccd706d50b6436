import { dlopen } from "bun:ffi";
import { unlessThrown } from "../core/unless-thrown.ts";

const libraries = ["libc.so.6", "libc.musl-x86_64.so.1", "libc.musl-aarch64.so.1"];

type System = ReturnType<typeof open>["symbols"];
let loaded: { readonly system: System | undefined } | undefined;

/** Returns undefined where the C library cannot be loaded. */
export function libc(): System | undefined {
  loaded ??= { system: process.platform === "linux" ? firstOf(libraries) : undefined };
  return loaded.system;
}

function firstOf(names: readonly string[]): System | undefined {
  // The others are not there, or may not be loaded.
  return names.reduce<System | undefined>(
    (found, name) => found ?? unlessThrown(() => open(name).symbols),
    undefined,
  );
}

function open(library: string) {
  return dlopen(library, {
    setsockopt: { args: ["i32", "i32", "i32", "ptr", "u32"], returns: "i32" },
    getsockopt: { args: ["i32", "i32", "i32", "ptr", "ptr"], returns: "i32" },
    getsockname: { args: ["i32", "ptr", "ptr"], returns: "i32" },
    getpeername: { args: ["i32", "ptr", "ptr"], returns: "i32" },
    listen: { args: ["i32", "i32"], returns: "i32" },
    fcntl: { args: ["i32", "i32", "ptr"], returns: "i32" },
    socket: { args: ["i32", "i32", "i32"], returns: "i32" },
    dup2: { args: ["i32", "i32"], returns: "i32" },
    poll: { args: ["ptr", "u64", "i32"], returns: "i32" },
    getauxval: { args: ["u64"], returns: "ptr" },
    execve: { args: ["ptr", "ptr", "ptr"], returns: "i32" },
    sched_yield: { args: [], returns: "i32" },
    shutdown: { args: ["i32", "i32"], returns: "i32" },
  });
}
