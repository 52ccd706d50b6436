/**
 * The pod of deploy/kubernetes.yaml as a plain process. Its mounts are folders, and its ports are free ones on loopback.
 *
 * @module
 */

import { expect, setDefaultTimeout, test } from "bun:test";
import { chmodSync, chownSync, copyFileSync, mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { projectRoot } from "../../scripts/steps/project.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { freePort } from "../support/free-port.ts";
import { runExecutable } from "../support/server-process.ts";
import { patienceMs, until, within } from "../support/until.ts";
import { type Probe, service, statefulSet } from "./kubernetes-manifest.ts";

setDefaultTimeout(4 * patienceMs);

const { metadata, spec: pod } = statefulSet.spec.template;
const [container] = pod.containers;
const { runAsUser, runAsGroup, fsGroup } = pod.securityContext;
const isRoot = process.getuid?.() === 0;

const dockerfile = await Bun.file(`${projectRoot}/deploy/Dockerfile`).text();
const [imageEnv = ""] = /^ENV (?:.*\\\n)*.*$/m.exec(dockerfile) ?? [];
const settings: Readonly<Record<string, string>> = Object.fromEntries([
  ...[...imageEnv.matchAll(/(\w+)=(\S+)/g)].map(([, name = "", value = ""]) => [name, value] as const),
  ...container.env.map(({ name, value }) => [name, value] as const),
]);

test("the Service leads to the ports that the server listens on", () => {
  expect(metadata.labels).toMatchObject(service.spec.selector);
  const addresses = service.spec.ports.map(
    ({ targetPort }) => `0.0.0.0:${container.ports.find(({ name }) => name === targetPort)?.containerPort}`,
  );
  expect(addresses).toEqual([settings["CONVERGE_LEDGER_HTTP"] ?? "", settings["CONVERGE_LEDGER_GRPC"] ?? ""]);
});

test("the grace period covers the sleep and the server's own stop", async () => {
  const { stdout } = await runExecutable(["config"], { env: settings });
  const drainMs = Number(/^drain-ms\s+(\d+)/m.exec(stdout)?.[1]);
  const stopSeconds = container.lifecycle.preStop.sleep.seconds + drainMs / 1000 + 2;
  expect(pod.terminationGracePeriodSeconds).toBeGreaterThan(stopSeconds);
});

test("the pod starts twice on one volume, not as root, and its probes and its token work", async () => {
  using folder = temporaryDirectory();
  const { spawn, exec, mountVolume, urlOf, token } = await preparePod(folder.path);
  const probe = async ({ httpGet }: Probe): Promise<number> =>
    (await fetch(urlOf(httpGet.port) + httpGet.path)).status;
  const list = async (headers: Record<string, string>): Promise<number> =>
    (await fetch(`${urlOf("http")}/v1/contexts`, { headers })).status;
  const keys = new Set<string>();
  for (const start of [1, 2]) {
    mountVolume();
    await using server = spawn(container.args);
    await until(
      "the pod is ready",
      async () => server.exitCode !== null || (await probe(container.readinessProbe)) === 200,
    );
    if (server.exitCode !== null) throw new Error(await server.stderr.text());
    expect([await probe(container.startupProbe), await probe(container.livenessProbe)]).toEqual([200, 200]);
    expect([await list({}), await list({ authorization: `Bearer ${token}` })]).toEqual([401, 200]);
    await exec("append", "demo", "start", `number ${start}`);
    expect((await exec("get", "demo")).match(/number \d/g)).toHaveLength(start);
    expect(await exec("token", "new", "shop", "--allow", "append:otel/*")).toContain("cvl_");
    keys.add(await exec("key"));
    server.kill("SIGTERM");
    expect(await within("the pod stops", server.exited)).toBe(0);
    expect((await server.stdout.text()) + (await server.stderr.text())).not.toContain("cvl_");
  }
  expect(keys.size).toBe(1);
  expect(statSync(join(folder.path, "data", "ledger.db")).uid).not.toBe(0);
});

/** Lays out the container's files below `root`, with the Secret that the manual makes. */
async function preparePod(root: string) {
  chmodSync(root, 0o755);
  // The user may not be allowed into the checkout.
  const executable = join(root, "converge-ledger");
  copyFileSync(await builtExecutable(), executable);
  const mountOf = (volume: string | undefined): string =>
    join(root, container.volumeMounts.find(({ name }) => name === volume)?.mountPath ?? "not-mounted");
  for (const { name } of container.volumeMounts) {
    mkdirSync(mountOf(name));
    giveToGroup(mountOf(name));
  }
  const secretVolume = pod.volumes.find(({ secret }) => secret !== undefined);
  const tokenFile = join(mountOf(secretVolume?.name), "admin.token");
  const keyFile = join(mountOf(secretVolume?.name), "ledger.key");
  for (const [file, flags] of [
    [tokenFile, ["--admin-token", "-o"]],
    [keyFile, ["--key-file"]],
  ] as const) {
    expect(await runExecutable(["keygen", ...flags, file], { cwd: root })).toMatchObject({ code: 0 });
    giveToGroup(file);
    chmodSync(file, secretVolume?.secret?.defaultMode ?? 0);
  }
  const volume = mountOf(statefulSet.spec.volumeClaimTemplates[0]?.metadata.name);
  mkdirSync(join(volume, "lost+found"), { mode: 0o700 });

  const addresses = new Map<string, string>();
  for (const { containerPort } of container.ports)
    addresses.set(`0.0.0.0:${containerPort}`, `127.0.0.1:${await freePort()}`);
  const local = (value: string): string =>
    value.startsWith("/") ? join(root, value) : (addresses.get(value) ?? value);
  const urlOf = (portName: string): string =>
    `http://${local(`0.0.0.0:${container.ports.find(({ name }) => name === portName)?.containerPort}`)}`;
  const env = Object.fromEntries(
    Object.entries({ ...settings, HOME: "/home/nonroot", TMPDIR: "/tmp" }).map(([name, value]) => [
      name,
      local(value),
    ]),
  );
  const spawn = (args: readonly string[]): Bun.Subprocess<"ignore", "pipe", "pipe"> =>
    Bun.spawn([executable, ...args], {
      cwd: root,
      env,
      stdio: ["ignore", "pipe", "pipe"],
      ...(isRoot ? { uid: runAsUser, gid: runAsGroup } : {}),
    });
  return {
    spawn,
    urlOf,
    token: readFileSync(tokenFile, "utf8").trim(),
    /** As `kubectl exec`. Returns the output of a command that succeeds. */
    exec: async (...args: string[]): Promise<string> => {
      await using command = spawn([...args, "--url", urlOf("http")]);
      const [stdout, stderr] = await Promise.all([command.stdout.text(), command.stderr.text()]);
      if ((await command.exited) !== 0) throw new Error(stderr);
      return stdout;
    },
    mountVolume: (): void => {
      for (const path of readdirSync(volume, { recursive: true, encoding: "utf8" }))
        giveToGroup(join(volume, path));
    },
  };
}

/** Does to a file of a volume what the kubelet does for `fsGroup`. */
function giveToGroup(path: string): void {
  const stats = statSync(path);
  if (isRoot) chownSync(path, stats.uid, fsGroup);
  chmodSync(path, stats.mode | (stats.isDirectory() ? 0o2770 : 0o660));
}
