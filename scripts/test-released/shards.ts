export interface Shard {
  /** From 1 to `count`. */
  readonly number: number;
  readonly count: number;
}

export function parseShard(text: string): Shard {
  const [number = 0, count = 0] = /^\d+\/\d+$/.test(text) ? text.split("/").map(Number) : [];
  if (number < 1 || number > count)
    throw new Error(
      `--shard must be a part and the number of parts, such as 2/4, not ${JSON.stringify(text)}`,
    );
  return { number, count };
}

/** Deals the files out in turn. If the slowest come first, the shards take similar times. */
export function filesOfShard(files: readonly string[], { number, count }: Shard): string[] {
  return files.filter((_, index) => index % count === number - 1);
}
