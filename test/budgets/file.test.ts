import { describe } from "bun:test";
import { testBudgets } from "./test-budgets.ts";

describe("on the file", () => testBudgets("file"));
