/**
 * The most work that each operation may cause. See docs/internals/contributing.md.
 *
 * @module
 */

import type { Engine } from "./counted-server.ts";
import type { Row } from "./measure.ts";

// prettier-ignore
export const ceilings: Readonly<Record<Engine, Record<Row, readonly number[]>>> = {
  //                                                   catalog                          user
  //                              commits statements   queries  messages  readings  searches clean-ups
  file: {
    "an append":                 [     13,       267,        5,       15,        0,        0,        0],
    "a live turn":               [     39,      1158,       84,      147,        7,        1,        0],
    "ten turns, with a sidebar": [    195,      4880,      312,      772,       27,       36,        0],
    "a list":                    [      0,        12,       11,        0,        0,        0,        0],
    "a user's list":             [      0,         5,        4,        0,        0,        0,        0],
    "deleting a chat":           [     36,      2020,       69,      186,       13,        0,        2],
    "deleting a user":           [     44,      4680,      152,      319,       37,        0,        2],
    "40 idle seconds":           [      0,       342,        0,        0,        0,        0,        0],
    "100 turns of a crowd":      [   1107,      26450,     1666,     4337,      141,      121,        0],
  },
  postgres: {
    "an append":                 [      9,        62,        8,        2,        0,        0,        0],
    "a live turn":               [     58,       426,      143,       81,        8,        1,        0],
    "ten turns, with a sidebar": [    285,      1585,      391,      490,       38,       35,        0],
    "a list":                    [      0,        18,       16,        0,        0,        0,        0],
    "a user's list":             [      0,         9,        7,        0,        0,        0,        0],
    "deleting a chat":           [     49,       555,      115,      156,       15,        0,        1],
    "deleting a user":           [     59,       880,      238,      296,       44,        0,        1],
    "40 idle seconds":           [     88,       528,       41,        0,        0,        0,        0],
    "100 turns of a crowd":      [   1535,      7750,     1852,     2670,      215,      117,        0],
  },
};
