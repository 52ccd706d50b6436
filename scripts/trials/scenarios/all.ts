import { copiedDirectory } from "./copies.ts";
import { damagedPage, flippedBit, fullDisk } from "./disks.ts";
import { cleanPartition, cutLink, mergeWinnerKilled, oneWayPartition, slowLink } from "./networks.ts";
import { alone, joinLate, killHome, longAbsence, restartTwo, startAtOnce, stopHome } from "./processes.ts";
import type { Scenario } from "./scenario.ts";
import { upgrade, upgradeOne, upgradeTwo } from "./versions.ts";
import { workers } from "./workers.ts";

export const scenarios: readonly Scenario[] = [
  alone,
  killHome,
  stopHome,
  cleanPartition,
  oneWayPartition,
  cutLink,
  slowLink,
  fullDisk,
  restartTwo,
  startAtOnce,
  flippedBit,
  damagedPage,
  mergeWinnerKilled,
  joinLate,
  longAbsence,
  copiedDirectory,
  workers,
  upgrade,
  upgradeTwo,
  upgradeOne,
];
