import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { findMemoryLimit, type MemoryLimit } from "../../src/system/memory-limit.ts";

const MiB = 2 ** 20;
const machine: MemoryLimit = { bytes: 8192 * MiB, source: "machine" };
const v2Mount = "30 24 0:26 / /sys/fs/cgroup rw shared:4 - cgroup2 cgroup2 rw\n";

function limitWith(groups: string, mounts: string, files: Record<string, string>, mib?: number): MemoryLimit {
  const all: Record<string, string> = {
    "/proc/self/cgroup": groups,
    "/proc/self/mountinfo": mounts,
    ...files,
  };
  return findMemoryLimit(mib, (path) => all[path] ?? "", machine.bytes);
}

describe("findMemoryLimit()", () => {
  test("takes the lowest limit of nested groups", async () => {
    const limit = fc.option(fc.integer({ min: 1, max: 8000 }));
    const property = fc.property(fc.array(limit, { minLength: 1, maxLength: 6 }), (mibs) => {
      const files = mibs.map((mib, depth) => [
        `/sys/fs/cgroup${"/a:b".repeat(depth)}/memory.max`,
        `${mib === null ? "max" : mib * MiB}\n`,
      ]);
      const found = limitWith(
        `0::${"/a:b".repeat(mibs.length - 1) || "/"}\n`,
        v2Mount,
        Object.fromEntries(files),
      );
      expect(found.bytes).toBe(Math.min(...mibs.map((mib) => mib ?? 8192)) * MiB);
    });
    await fc.assert(property, { seed: 1 });
  });

  test("reads version 1 in a container, whose mount begins at its own group", () => {
    const groups = "5:cpu:/\n4:memory:/docker/x\n0::/\n";
    const mounts = `${v2Mount}31 24 0:27 /docker/x /c\\040g ro - cgroup cgroup rw,memory\n`;
    const own = { "/c g/memory.limit_in_bytes": "536870912\n" };
    expect(limitWith(groups, mounts, own)).toEqual({ bytes: 512 * MiB, source: "cgroup" });
    const above = { ...own, "/c g/memory.stat": "rss 1\nhierarchical_memory_limit 268435456\n" };
    expect(limitWith(groups, mounts, above).bytes).toBe(256 * MiB);
    expect(limitWith(groups, mounts, { "/c g/memory.limit_in_bytes": "9223372036854771712\n" })).toEqual(
      machine,
    );
  });

  test("prefers the setting, and takes the machine's memory where files say nothing", async () => {
    const files = { "/sys/fs/cgroup/memory.max": "268435456\n" };
    expect(limitWith("0::/\n", v2Mount, files, 300)).toEqual({ bytes: 300 * MiB, source: "--memory-mib" });
    const property = fc.property(fc.string(), fc.string(), (groups, mounts) => {
      expect(limitWith(groups, mounts, {})).toEqual(machine);
    });
    await fc.assert(property, { seed: 1 });
  });
});
