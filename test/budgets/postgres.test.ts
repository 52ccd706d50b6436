import { describe } from "bun:test";
import { lacksPostgres } from "../support/postgres-server.ts";
import { testBudgets } from "./test-budgets.ts";

describe.skipIf(lacksPostgres)("on PostgreSQL (needs postgres)", () => testBudgets("postgres"));
