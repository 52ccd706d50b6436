import { MetadataLabels } from "../../core/metadata-labels.js";
export function labelsOfRun({ metadata = {}, configurable, tags }) {
    const labels = new MetadataLabels();
    for (const key in metadata)
        if (metadata[key] !== configurable?.[key])
            labels.addMember(key, metadata[key]);
    labels.addTags(tags);
    return labels.labels();
}
