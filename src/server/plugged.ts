import { joinCluster } from "../cluster/join-cluster.ts";
import type { JoinServer } from "../api/extension.ts";

/** What plugs into the server; it runs without. */
export const plugged: JoinServer[] = [joinCluster];
