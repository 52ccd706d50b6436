import { testPytestFolder } from "./pytest-folder.ts";

await testPytestFolder("pydantic_steps");
