import { MetadataLabels } from "../../core/metadata-labels.js";
export function labelsOfRun({ metadata = {}, tags }) {
    const labels = new MetadataLabels();
    labels.addMembers(metadata);
    labels.addTags(tags);
    return labels.labels();
}
