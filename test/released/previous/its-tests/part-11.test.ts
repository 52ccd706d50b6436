import { testPart } from "./part.ts";

testPart(import.meta.file);
