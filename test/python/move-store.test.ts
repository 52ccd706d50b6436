import { testPytestFolder } from "./pytest-folder.ts";

await testPytestFolder("move_store");
