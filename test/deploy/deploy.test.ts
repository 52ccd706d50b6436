/**
 * The files of deploy/ name what exists: metrics, checks, settings, files.
 *
 * @module
 */

import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { exists } from "node:fs/promises";
import { relative } from "node:path";
import { bundle } from "../../scripts/steps/bundle.ts";
import { projectRoot } from "../../scripts/steps/project.ts";
import { capture } from "../../scripts/steps/run.ts";
import { fields } from "../../src/system/config.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { runExecutable, startServerProcess } from "../support/server-process.ts";
import { patienceMs } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);

const promtool = Bun.which("promtool");
const systemdAnalyze = Bun.which("systemd-analyze");
const [alerts, dashboard, unit, dockerfile, ignored, operations, metrics] = (await Promise.all(
  [
    "deploy/prometheus-alerts.yaml",
    "deploy/grafana-dashboard.json",
    "deploy/converge-ledger.service",
    "deploy/Dockerfile",
    "deploy/Dockerfile.dockerignore",
    "docs/operations/running.md",
    "docs/reference/metrics.md",
  ].map((path) => Bun.file(`${projectRoot}/${path}`).text()),
)) as [string, string, string, string, string, string, string];

interface Dashboard {
  readonly panels: readonly {
    readonly id: number;
    readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
    readonly targets: readonly { readonly expr: string }[];
  }[];
}
const { panels } = JSON.parse(dashboard) as Dashboard;

describe("metrics", () => {
  // That page is generated from what the server answers.
  const rows = metrics.matchAll(/^\| `(\w+)\S*` +\| (counter|gauge|histogram) +\|/gm);
  const known = new Set(
    [...rows].flatMap(([, name = "", type]) =>
      type === "histogram" ? ["bucket", "sum", "count"].map((part) => `${name}_${part}`) : [name],
    ),
  );

  test.each([
    ["alerts", alerts],
    ["dashboard", dashboard],
  ])("that the %s name exist", (_, text) => {
    const names = new Set(text.match(/\b(?:converge_ledger|process)_\w+/g));
    expect(names.size).toBeGreaterThan(10);
    expect([...names].filter((name) => !known.has(name))).toEqual([]);
  });

  test("the alerts name checks of /readyz", () => {
    const health = operations.slice(operations.indexOf("## Health"));
    const checks = [...alerts.matchAll(/check=~?"([^"]+)"/g)].flatMap(([, names = ""]) => names.split("|"));
    expect(checks).toContain("signing-key");
    expect(checks.filter((check) => !health.includes(`]${check.replace(".+", "RULE")}\``))).toEqual([]);
  });
});

describe("Prometheus", () => {
  test.skipIf(promtool === null)(
    "accepts the alerts, and fires them as it should (needs promtool)",
    async () => {
      await promtoolAccepts("check", "rules", `${projectRoot}/deploy/prometheus-alerts.yaml`);
      await promtoolAccepts("test", "rules", `${projectRoot}/test/deploy/alerts.promtool.yaml`);
    },
  );

  test.skipIf(promtool === null)("accepts every query of the dashboard (needs promtool)", async () => {
    using folder = temporaryDirectory();
    const rules = panels.flatMap(({ targets }, panel) =>
      targets.map(({ expr }, index) => ({
        record: `panel_${panel}_${index}`,
        expr: expr.replaceAll("$__rate_interval", "1m"),
      })),
    );
    await Bun.write(`${folder.path}/rules.yaml`, JSON.stringify({ groups: [{ name: "dashboard", rules }] }));
    await promtoolAccepts("check", "rules", `${folder.path}/rules.yaml`);
  });

  async function promtoolAccepts(...args: string[]): Promise<void> {
    const { exitCode, report } = await capture([promtool ?? "", ...args]);
    expect({ exitCode, report }).toEqual({ exitCode: 0, report: expect.stringContaining("SUCCESS") });
  }
});

test("panels of the dashboard have ids of their own and do not overlap", () => {
  expect(new Set(panels.map(({ id }) => id)).size).toBe(panels.length);
  const cells = panels.flatMap(({ gridPos: { x, y, w, h } }) =>
    Array.from({ length: w * h }, (_, cell) => `${x + (cell % w)},${y + Math.floor(cell / w)}`),
  );
  expect(new Set(cells).size).toBe(cells.length);
});

describe("settings", () => {
  test.each([
    ["systemd unit", unit],
    ["Dockerfile", dockerfile],
  ])("of the %s exist, and are accepted", async (_, text) => {
    const env = Object.fromEntries(
      [...text.matchAll(/\b(CONVERGE_LEDGER_[A-Z_]+)=([\w./:]+)/g)].map(([, name = "", value = ""]) => [
        name,
        value,
      ]),
    );
    delete env["CONVERGE_LEDGER_NAME"];
    const names = new Set<string>(fields.map(({ env: name }) => name));
    expect(Object.keys(env)).toContain("CONVERGE_LEDGER_DATA");
    expect(Object.keys(env).filter((name) => !names.has(name))).toEqual([]);
    expect(await runExecutable(["config"], { env })).toMatchObject({ code: 0, stderr: "" });
  });
});

test.skipIf(systemdAnalyze === null)("systemd accepts the unit (needs systemd-analyze)", async () => {
  using folder = temporaryDirectory();
  const file = `${folder.path}/converge-ledger.service`;
  await Bun.write(file, unit.replace("/usr/local/bin/converge-ledger", await builtExecutable()));
  expect(await capture([systemdAnalyze ?? "", "verify", file])).toMatchObject({ exitCode: 0, report: "" });
});

describe("Dockerfile", () => {
  test("the health check succeeds only while the server is ready", async () => {
    const [, json = ""] = /^HEALTHCHECK .*?CMD (\[.*\])$/m.exec(dockerfile) ?? [];
    const [program, ...args] = JSON.parse(json) as string[];
    expect(program).toBe("converge-ledger");
    const server = await startServerProcess();
    const env = { CONVERGE_LEDGER_URL: server.url };
    try {
      expect(await runExecutable(args, { env })).toEqual({ code: 0, stdout: "", stderr: "" });
    } finally {
      await server[Symbol.asyncDispose]();
    }
    expect(await runExecutable(args, { env })).toEqual({ code: 1, stdout: "", stderr: "" });
  });

  const paths = [...ignored.matchAll(/^!(.+)$/gm)].map(([, path = ""]) => path);

  test("its build context has every source of the program", async () => {
    const { inputs } = await bundle({ version: "0.0.0", commit: "unknown" }, { target: "bun" });
    const sources = inputs.filter((input) => !input.includes("node_modules"));
    const folders = new Set(sources.map((source) => relative(projectRoot, source).split(/[/\\]/)[0] ?? ""));
    expect(folders).toContain("src");
    expect([...folders].filter((folder) => !paths.includes(folder))).toEqual([]);
  });

  test("the files that it is built from exist", async () => {
    expect(paths).toContain("scripts");
    for (const path of paths) expect([path, await exists(`${projectRoot}/${path}`)]).toEqual([path, true]);
  });
});
