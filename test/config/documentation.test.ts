import { expect, test } from "bun:test";
import { fields, resolveConfig } from "../../src/system/config.ts";

const page = await Bun.file(new URL("../../docs/reference/configuration.md", import.meta.url)).text();

test("the variable and the file key of every setting follow the page's rule", () => {
  for (const { flag, env, fileKey } of fields) {
    expect(`--${fileKey}`).toBe(flag);
    expect(env).toBe(`CONVERGE_LEDGER_${flag.slice(2).replaceAll("-", "_").toUpperCase()}`);
  }
});

test("docs/reference/configuration.md has a settings file that works", () => {
  const [, text] = /```toml\n(.*?)```/s.exec(page) ?? [];
  expect(text).toContain("data = ");
  const file = { path: "ledger.toml", text: text ?? "" };
  const { settings } = resolveConfig("server", { flags: {}, env: {}, file });
  expect(settings.filter(({ from }) => from === "file").length).toBeGreaterThan(3);
});
