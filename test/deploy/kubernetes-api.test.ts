/**
 * What a real kube-apiserver says of deploy/kubernetes.yaml. No controller runs, so the test makes the pod itself.
 *
 * @module
 */

import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { generateKeyPairSync } from "node:crypto";
import { join } from "node:path";
import { condaProgram } from "../../scripts/steps/conda-peers.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { freePort } from "../support/free-port.ts";
import { canSign, selfSigned } from "../support/self-signed.ts";
import { patienceMs, until } from "../support/until.ts";
import { serviceText, type StatefulSet, statefulSetText } from "./kubernetes-manifest.ts";

setDefaultTimeout(5 * patienceMs);

const [apiServer, etcd] = [condaProgram("kube-apiserver"), condaProgram("etcd")];
const core = "/api/v1/namespaces/team";
const statefulSets = "/apis/apps/v1/namespaces/team/statefulsets";
const accepted = { status: 201, warning: null };

interface Answer {
  readonly status: number;
  readonly warning: string | null;
  readonly text: string;
}

/** Sends YAML, or an object. */
type Create = (path: string, body: string | object) => Promise<Answer>;

describe.skipIf(apiServer === null || etcd === null || !canSign)(
  "Kubernetes (needs kube-apiserver, etcd and openssl)",
  () => {
    const held = new AsyncDisposableStack();
    let create: Create;
    const dryRun: Create = (path, body) => create(`${path}?fieldValidation=Strict&dryRun=All`, body);

    beforeAll(async () => {
      create = await startApiServer(held);
      const labels = {
        "pod-security.kubernetes.io/enforce": "restricted",
        "pod-security.kubernetes.io/warn": "restricted",
      };
      expect(await create("/api/v1/namespaces", { metadata: { name: "team", labels } })).toMatchObject(
        accepted,
      );
      expect(await create(`${core}/serviceaccounts`, { metadata: { name: "default" } })).toMatchObject(
        accepted,
      );
    });
    afterAll(() => held.disposeAsync());

    test("accepts the Service and the StatefulSet without a warning, and admits the pod as restricted", async () => {
      expect(await dryRun(`${core}/services`, serviceText)).toMatchObject(accepted);
      const answer = await dryRun(statefulSets, statefulSetText);
      expect(answer).toMatchObject(accepted);
      const { spec } = (JSON.parse(answer.text) as StatefulSet).spec.template;
      // Versions of YAML differ on octal numbers, and a field of a feature that is off would be dropped.
      expect(spec.volumes.flatMap(({ secret }) => secret?.defaultMode ?? [])).toEqual([0o440]);
      expect(spec.containers[0].lifecycle.preStop.sleep.seconds).toBeGreaterThan(0);
      expect(await dryRun(`${core}/pods`, podOf(answer))).toMatchObject(accepted);
    });

    test.each([
      ["a misspelt field", "readinessProbe:", "readynessProbe:", 400, "unknown field"],
      ["an invalid value", "replicas: 1", "replicas: -1", 422, "Invalid value"],
    ])("refuses a copy with %s", async (_, right, wrong, status, reason) => {
      const answer = await dryRun(statefulSets, statefulSetText.replace(right, wrong));
      expect(answer).toMatchObject({ status, text: expect.stringContaining(reason) });
    });

    test("refuses the pod of a copy that may gain privileges", async () => {
      const spoilt = statefulSetText.replace(
        "allowPrivilegeEscalation: false",
        "allowPrivilegeEscalation: true",
      );
      const answer = await dryRun(statefulSets, spoilt);
      expect(answer.warning).toContain("would violate PodSecurity");
      expect(await dryRun(`${core}/pods`, podOf(answer))).toMatchObject({
        status: 403,
        text: expect.stringContaining("violates PodSecurity"),
      });
    });
  },
);

/** Returns the pod that the controller makes for a StatefulSet. */
function podOf({ text }: Answer): object {
  const { template, volumeClaimTemplates } = (JSON.parse(text) as StatefulSet).spec;
  const claims = volumeClaimTemplates.map(({ metadata: { name } }) => ({
    name,
    persistentVolumeClaim: { claimName: `${name}-ledger-0` },
  }));
  return {
    metadata: { ...template.metadata, name: "ledger-0" },
    spec: { ...template.spec, volumes: [...template.spec.volumes, ...claims] },
  };
}

/** Starts etcd and kube-apiserver on loopback, until `held` is disposed. */
async function startApiServer(held: AsyncDisposableStack): Promise<Create> {
  const folder = held.use(temporaryDirectory()).path;
  const { cert, key } = held.use(await selfSigned());
  const start = (name: string, program: string, flags: Readonly<Record<string, string>>): Bun.Subprocess => {
    const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    const child = Bun.spawn([program, ...args], {
      env: {},
      stdio: ["ignore", "ignore", Bun.file(join(folder, `${name}.log`))],
    });
    held.defer(async () => {
      child.kill("SIGKILL");
      await child.exited;
    });
    return child;
  };
  const [clients, peers] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  start("etcd", etcd ?? "", {
    "data-dir": join(folder, "etcd"),
    "listen-client-urls": clients,
    "advertise-client-urls": clients,
    "listen-peer-urls": peers,
    "initial-advertise-peer-urls": peers,
    "initial-cluster": `default=${peers}`,
  });
  const [port, token] = [await freePort(), crypto.randomUUID()];
  await Bun.write(join(folder, "tokens.csv"), `${token},admin,admin,system:masters\n`);
  const accountKey = join(folder, "accounts.pem");
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  await Bun.write(accountKey, privateKey.export({ type: "sec1", format: "pem" }));
  const server = start("api", apiServer ?? "", {
    "etcd-servers": clients,
    "bind-address": "127.0.0.1",
    "advertise-address": "127.0.0.1",
    // It refuses to publish a loopback address as an endpoint.
    "endpoint-reconciler-type": "none",
    "secure-port": `${port}`,
    "tls-cert-file": cert,
    "tls-private-key-file": key,
    "authorization-mode": "RBAC",
    "token-auth-file": join(folder, "tokens.csv"),
    "service-account-issuer": "https://localhost",
    "service-account-key-file": accountKey,
    "service-account-signing-key-file": accountKey,
    "service-cluster-ip-range": "10.0.0.0/24",
  });
  const url = `https://127.0.0.1:${port}`;
  const init = {
    headers: { authorization: `Bearer ${token}`, "content-type": "application/yaml" },
    tls: { ca: await Bun.file(cert).text() },
  };
  const isUp = async (): Promise<boolean> =>
    server.exitCode !== null || (await fetch(`${url}/readyz`, init)).ok;
  await until("kube-apiserver is ready", isUp, 4 * patienceMs);
  if (server.exitCode !== null) throw new Error(await Bun.file(join(folder, "api.log")).text());
  return async (path, body) => {
    const text = typeof body === "string" ? body : JSON.stringify(body);
    const response = await fetch(url + path, { ...init, method: "POST", body: text });
    return { status: response.status, warning: response.headers.get("warning"), text: await response.text() };
  };
}
