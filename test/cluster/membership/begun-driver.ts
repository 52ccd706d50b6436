import { GossipDriver, type GossipDriverOptions } from "../../../src/cluster/membership/gossip-driver.ts";

/** Returns a driver that has begun. */
export async function begunDriver(options: GossipDriverOptions): Promise<GossipDriver> {
  const driver = new GossipDriver(options);
  await driver.begin();
  return driver;
}
