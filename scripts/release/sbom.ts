import { manifest } from "../steps/manifest.ts";
import type { Stamp } from "../steps/stamp.ts";
import { type Component, titleOf } from "./component.ts";
import type { Contents } from "./contents.ts";

/** Returns the CycloneDX 1.6 bill of materials of the executables. Its serial number is derived from its contents. */
export function sbom(
  { version, commit }: Stamp,
  { packages, runtime }: Required<Contents>,
  time: Date,
): object {
  const { name, description, license } = manifest;
  const body = {
    metadata: {
      timestamp: time.toISOString(),
      component: {
        type: "application",
        "bom-ref": name,
        name,
        version,
        description,
        licenses: [{ expression: license }],
        properties: [{ name: `${name}:commit`, value: commit }],
      },
    },
    components: [...packages, runtime.bun, ...runtime.libraries].map(entryOf),
    dependencies: [
      { ref: name, dependsOn: [...packages, runtime.bun].map(titleOf) },
      { ref: titleOf(runtime.bun), dependsOn: runtime.libraries.map(titleOf) },
    ],
  };
  const serialNumber = `urn:uuid:${Bun.randomUUIDv5(JSON.stringify(body), "url")}`;
  return { bomFormat: "CycloneDX", specVersion: "1.6", serialNumber, version: 1, ...body };
}

function entryOf(component: Component): object {
  const { name, version, license, purl } = component;
  return {
    type: "library",
    "bom-ref": titleOf(component),
    name,
    version,
    purl,
    licenses: [{ expression: license }],
  };
}
