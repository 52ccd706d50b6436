import { testPytestFolder } from "./pytest-folder.ts";

await testPytestFolder("openai_session");
