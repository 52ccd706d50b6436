import { testPytestFolder } from "./pytest-folder.ts";

await testPytestFolder("claude_store");
