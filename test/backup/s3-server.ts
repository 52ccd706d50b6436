import { existsSync, mkdirSync } from "node:fs";
import { rclone } from "../../scripts/steps/conda-peers.ts";
import { until } from "../support/until.ts";

export const lacksS3: boolean = !existsSync(rclone);

/** Serves the bucket `backups` on loopback; its objects are the files of `directory/backups`. */
export async function startS3(directory: string): Promise<AsyncDisposable & { env: Record<string, string> }> {
  mkdirSync(`${directory}/backups`, { recursive: true });
  const log = `${directory}.log`;
  const flags = ["--addr", "127.0.0.1:0", "--auth-key", "tester,test-secret", "--config", ""];
  const child = Bun.spawn([rclone, "serve", "s3", directory, ...flags], {
    env: { HOME: directory },
    stderr: Bun.file(log),
  });
  const stop = async (): Promise<void> => {
    child.kill("SIGKILL");
    await child.exited;
  };
  const address = async (): Promise<string> =>
    /http:\/\/127\.0\.0\.1:\d+/.exec(await Bun.file(log).text())?.[0] ?? "";
  try {
    await until("S3 is served", async () => (await address()) !== "");
  } catch (error) {
    await stop();
    throw error;
  }
  const env = {
    AWS_ENDPOINT_URL: await address(),
    AWS_ACCESS_KEY_ID: "tester",
    AWS_SECRET_ACCESS_KEY: "test-secret",
  };
  return { env, [Symbol.asyncDispose]: stop };
}
