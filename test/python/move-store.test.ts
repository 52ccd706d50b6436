import { pgvectorPrograms } from "../../scripts/steps/conda-peers.ts";
import { sized } from "../support/sized.ts";
import { testPytestFolder } from "./pytest-folder.ts";

// The large samples have cases that need pgvector. The tests take the first `initdb` on the PATH.
const programs = sized(null, pgvectorPrograms());
await testPytestFolder("move_store", programs === null ? {} : { PATH: `${programs}:${process.env["PATH"]}` });
