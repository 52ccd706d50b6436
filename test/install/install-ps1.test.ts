/**
 * Runs install.ps1 in PowerShell on this machine, where a shell script stands in for the Windows executable.
 *
 * @module
 */

import { expect, test } from "bun:test";
import { appendFileSync, readdirSync, writeFileSync } from "node:fs";
import { condaProgram } from "../../scripts/steps/conda-peers.ts";
import { outputOf } from "../../scripts/steps/run.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { releasedScript, releaseMirror } from "./release-mirror.ts";

const pwsh = condaProgram("pwsh");

test.skipIf(pwsh === null)(
  "install.ps1 installs, updates and refuses (needs PowerShell)",
  async () => {
    await using mirror = releaseMirror();
    using home = temporaryDirectory();
    const [first, second] = [await mirror.publish("1.2.3"), await mirror.publish("1.3.0")];
    const [damaged, broken] = [await mirror.publish("2.0.0"), await mirror.publish("3.0.0", "exit 7")];
    appendFileSync(`${damaged}/converge-ledger-2.0.0-windows-x64.zip`, "\0");
    writeFileSync(`${home.path}/online.ps1`, releasedScript("install.ps1", "1.2.3", mirror.url));
    for (const folder of [home.path, second])
      writeFileSync(`${folder}/offline.ps1`, releasedScript("install.ps1", "1.3.0", ""));

    const bin = "it's [a] $bin";
    const options = `-Target windows-x64 -To 'it''s [a] $bin'`;
    const piped = "& ([scriptblock]::Create((Get-Content -Raw online.ps1)))";
    const cases: [command: string, expected: string][] = [
      [`${piped} ${options}`, "Installed converge-ledger 1.2.3 (windows-x64)"],
      [`${piped} ${options} -Version v1.3.0`, "Installed converge-ledger 1.3.0"],
      [`./offline.ps1 ${options} -From ${first}`, `'Path', '${home.path}/it''s [a] $bin;' +`],
      [`${second}/offline.ps1 ${options}`, "Installed converge-ledger 1.3.0"],
      [`./offline.ps1 ${options}`, "it knows no download address"],
      [`./online.ps1 ${options} -Version 9.9.9`, "404"],
      [`./online.ps1 ${options} -Version latest`, "refused: the version must look like 1.2.3"],
      [`./online.ps1 ${options} -From ${damaged}`, "windows-x64.zip is wrong"],
      [`./online.ps1 ${options} -From ${first} -Version 1.3.0`, "has no sum for converge-ledger-1.3.0"],
      [`./online.ps1 ${options} -From ${broken}`, "does not start on this machine: exit status 0x00000007"],
      [`./online.ps1 ${options} -From missing`, "SHA256SUMS does not exist"],
      ["./online.ps1 -Target windows-x64 -To online.ps1/bin", "refused: cannot write to"],
      ["./online.ps1 -Target linux-x64", "refused: -Target must be windows-x64 or windows-arm64"],
      ["Get-Content -Raw online.ps1 | Invoke-Expression", "refused: this script is for Windows"],
      [
        "(Get-Content -Raw online.ps1) -replace '(?s)Write-NextStep \\$dest.*' | Invoke-Expression",
        "Missing closing",
      ],
    ];
    // One process for all cases, because PowerShell starts slowly.
    const driver = cases.map(([command]) => `try { ${command} } catch { Write-Host "refused: $_" }`);
    writeFileSync(`${home.path}/driver.ps1`, driver.join("\nWrite-Host '====='\n"));
    const output = await outputOf([pwsh ?? "", "-NoProfile", "-NonInteractive", "-File", "driver.ps1"], {
      cwd: home.path,
      env: { HOME: home.path, POWERSHELL_TELEMETRY_OPTOUT: "1", POWERSHELL_UPDATECHECK: "Off" },
    });

    expect(output.split("=====")).toEqual(cases.map(([, expected]) => expect.stringContaining(expected)));
    expect(readdirSync(`${home.path}/${bin}`)).toEqual(["converge-ledger.exe"]);
    expect(await outputOf([`${home.path}/${bin}/converge-ledger.exe`])).toContain("1.3.0");
  },
  120_000,
);
