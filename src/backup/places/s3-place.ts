import { defined } from "../../core/defined.ts";
import { asError, quote } from "../../core/errors.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { hasCode, type ListedFile, type Place } from "./place.ts";

type Env = Readonly<Record<string, string | undefined>>;

/** Before the second attempt, the third, and so on. */
const pausesMs = [200, 1000, 4000];
/** Codes of errors that another attempt would get too. */
const final = /^(?:NoSuch|Invalid|AccessDenied|Signature|Authorization|Expired|PermanentRedirect|ERR_S3_)/;

/** Returns the objects below `s3://BUCKET/PREFIX`. Throws if the address or the variables cannot be used. */
export function s3Place(address: string, env: Env): Place {
  const [, bucket, path = ""] =
    /^s3:\/\/([\w.-]+)((?:\/(?!\.\.?(?:\/|$))[^/?#\\\p{Cc}]+)*)\/?$/u.exec(address) ?? [];
  if (bucket === undefined)
    throw new Error("an S3 address is s3://BUCKET or s3://BUCKET/PREFIX, without credentials or parameters");
  const prefix = `${path}/`.slice(1);
  const client = new Bun.S3Client({ bucket, ...optionsIn(env), retry: 0 });
  const at = async <T>(action: string, name: string, work: (key: string) => Promise<T>): Promise<T> => {
    for (let attempt = 0; ; attempt += 1) {
      try {
        return await work(prefix + name);
      } catch (thrown) {
        const cause = asError(thrown);
        const code = "code" in cause ? String(cause.code) : cause.name;
        const pauseMs = final.test(code) ? undefined : pausesMs[attempt];
        const what = `cannot ${action} s3://${bucket}/${prefix}${name}: ${cause.message} (${code})`;
        if (pauseMs === undefined)
          throw new Error(`${what}; check the bucket, AWS_ENDPOINT_URL, AWS_REGION and the credentials`, {
            cause: thrown,
          });
        await Bun.sleep(pauseMs);
      }
    }
  };
  return {
    name: address,
    async list() {
      const files: ListedFile[] = [];
      let continuationToken: string | undefined;
      do {
        const range = { prefix, delimiter: "/", ...defined({ continuationToken }) };
        const page = await at("list", "", () => client.list(range));
        for (const { key, size: bytes = 0, lastModified = "" } of page.contents ?? [])
          if (key !== prefix)
            files.push({ name: key.slice(prefix.length), bytes, modifiedMs: Date.parse(lastModified) });
        continuationToken = page.isTruncated === true ? page.nextContinuationToken : undefined;
      } while (continuationToken !== undefined);
      return files;
    },
    read: (name) => at("read", name, (key) => client.file(key).bytes().catch(unlessMissing)),
    async write(name, bytes) {
      await at("write", name, (key) => client.write(key, bytes));
    },
    async remove(names) {
      await inLanes(names, 8, (name) => at("delete", name, (key) => client.delete(key).catch(unlessMissing)));
    },
    isPrivate: async () => false,
  };
}

function optionsIn(env: Env): Bun.S3Options {
  const read = (name: string, ...others: string[]): string | undefined =>
    [`S3_${name}`, `AWS_${name}`, ...others].map((each) => env[each]).find(Boolean);
  const [accessKeyId, secretAccessKey] = [read("ACCESS_KEY_ID"), read("SECRET_ACCESS_KEY")];
  if (accessKeyId === undefined || secretAccessKey === undefined)
    throw new Error("S3 needs credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  const endpoint = read("ENDPOINT", "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
  if (endpoint !== undefined && !/^https?:$/.test(URL.parse(endpoint)?.protocol ?? ""))
    throw new Error(`the S3 endpoint ${quote(endpoint)} is no URL; write it as https://HOST:PORT`);
  const [region, sessionToken] = [read("REGION", "AWS_DEFAULT_REGION"), read("SESSION_TOKEN")];
  return { accessKeyId, secretAccessKey, ...defined({ endpoint, region, sessionToken }) };
}

function unlessMissing(error: unknown): undefined {
  if (hasCode(error, "NoSuchKey")) return undefined;
  throw error;
}
