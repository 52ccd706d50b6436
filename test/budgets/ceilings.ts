/**
 * The most work that each operation may cause. docs/internals/work-budgets.md explains the rows and columns.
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
    "ten turns, with a sidebar": [    195,      5096,      288,      772,       27,       36,        0],
    "a list":                    [      0,         7,        6,        0,        0,        0,        0],
    "a user's list":             [      0,         3,        2,        0,        0,        0,        0],
    "deleting a chat":           [     36,      1960,       69,      178,       13,        0,        2],
    "deleting a user":           [     44,      4497,      152,      294,       37,        0,        2],
    "40 idle seconds":           [      0,       342,        0,        0,        0,        0,        0],
    "100 turns of a crowd":      [   1107,     26833,     1498,     4317,      141,      121,        0],
  },
  postgres: {
    "an append":                 [      9,        62,        8,        2,        0,        0,        0],
    "a live turn":               [     59,       414,      143,       74,        7,        1,        0],
    "ten turns, with a sidebar": [    283,      1542,      364,      427,       27,       31,        0],
    "a list":                    [      0,        14,       12,        0,        0,        0,        0],
    "a user's list":             [      0,         7,        5,        0,        0,        0,        0],
    "deleting a chat":           [     48,       536,       114,      122,       13,        0,        1],
    "deleting a user":           [     59,       871,       233,      234,       37,        0,        1],
    "40 idle seconds":           [     88,       528,       41,        0,        0,        0,        0],
    "100 turns of a crowd":      [   1530,      7680,     1733,     2262,      141,      117,        0],
  },
};
