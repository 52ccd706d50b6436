import { testPytestFolder } from "./pytest-folder.ts";

await testPytestFolder("adk_services");
