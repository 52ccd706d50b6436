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
    "an append":                 [     13,       281,       17,       15,        0,        0,        0],
    "a live turn":               [     39,      1351,      240,      189,        7,        8,        0],
    "ten turns, with a sidebar": [    204,      5893,      927,     1172,       42,       85,        0],
    "a list":                    [      0,        17,       16,        0,        0,        0,        0],
    "a user's list":             [      0,         8,        7,        0,        0,        0,        0],
    "deleting a chat":           [     36,      1966,       171,      178,       13,        0,        2],
    "deleting a user":           [     44,      4330,       394,      294,       37,        0,        2],
    "40 idle seconds":           [      0,       425,       88,        0,        0,        0,        0],
    "100 turns of a crowd":      [   1139,     31948,     4337,     7175,      233,      546,        0],
  },
  postgres: {
    "an append":                 [      9,        62,        8,        2,        0,        0,        0],
    "a live turn":               [     61,       469,      166,      116,        7,        8,        0],
    "ten turns, with a sidebar": [    309,      1970,      586,      821,       42,       85,        0],
    "a list":                    [      0,        14,       12,        0,        0,        0,        0],
    "a user's list":             [      0,         7,        5,        0,        0,        0,        0],
    "deleting a chat":           [     48,       536,       128,      122,       13,        0,        1],
    "deleting a user":           [     59,       950,       282,      234,       37,        0,        1],
    "40 idle seconds":           [     88,       604,      118,        0,        0,        0,        0],
    "100 turns of a crowd":      [      0,         0,        0,        0,        0,        0,        0],
  },
};
