import { testPytestFolder } from "./pytest-folder.ts";

await testPytestFolder("store");
