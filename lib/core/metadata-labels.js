import { asList, scalarText } from "./json-values.js";
import { limits } from "./limits.js";
import { unlessThrown } from "./unless-thrown.js";
import { LabelList } from "./label-list.js";
const builtInKeys = new Map([
    ["environment", "environment"],
    ["env", "environment"],
    ["deployment_environment", "environment"],
    ["deployment_environment_name", "environment"],
    ["release", "release"],
    ["service_version", "release"],
    ["revision_id", "release"],
    ["prompt", "prompt version"],
    ["prompt_version", "prompt version"],
    ["prompt_name", "prompt name"],
    ["lc_hub_commit_hash", "prompt version"],
    ["lc_hub_repo", "prompt name"],
    ["tag", "tags"],
    ["tags", "tags"],
    ["langfuse_tags", "tags"],
]);
const keysWithoutLabel = [
    // Frameworks and tracers
    /^(?:_|(?:ls|lc|langgraph|langchain|langsmith|langfuse|litellm|mlflow|mastra|haystack|adk|a2a|checkpoint|requester)_)/,
    /^(?:is_langchain_root|(?:run|task|span|trace|tool_call|assistant)_id|run_attempt|run_name|tool_name|thread_ts)$/,
    /^(?:x_|user_agent$|recursion_limit$|max_concurrency$|from_studio$)/,
    // The parameters of a model's call, which tracers copy into the metadata
    /^(?:model(?:_name|_id)?|stream(?:ing)?|stop|n|seed|temperature|top_[pk]|max_\w*tokens|\w+_penalty)$/,
    /^(?:tool_choice|parallel_tool_calls|response_format|reasoning_effort|max_retries)$/,
    // The facts of an answer, which applications keep in its metadata
    /^(?:\w*tokens|(?:total_)?cost(?:_usd)?|finish_reason|(?:response|message)_id|(?:duration|latency)(?:_ms)?)$/,
    /^(?:timestamp|(?:created|updated|started|finished)_at)$/,
    // Users and conversations
    /(?:^|_)(?:(?:end)?user|session|thread|conversation|chat|resource)_?(?:id|uuid)$/,
    /^(?:(?:end_?)?user(?:_?name)?|session|thread)$|e_?mail(?:_address)?$/,
    // Secrets
    /api_?key|secret|passw|passphrase|authorization|credential|cookie|bearer|connection_string|(?:access|private)_?key/,
    /token(?!s|iz)|(?:^|_)(?:key|auth|jwt|pwd|pass|dsn|signature)$/,
];
const secretValue = /^(?:sk-[\w-]{16}|(?:Bearer|Basic) [\w+/=.-]{16}|eyJ[\w-]+\.[\w-]+\.|[\w+]+:\/\/[^\s/:]*:[^\s/]+@)/;
const frameworkTag = /^(?:(?:seq|graph):step|map:key|retry:attempt|langsmith):|^(?:nostream|(?:branch|condition):(?:\d+|default))$/;
const structure = /^(?:\{.*\}|\[.*\]|None|null|undefined)$/s;
const unsetEnvironment = "default";
const meaningsMax = 4096;
const tagsLengthMax = 64 * 1024;
const meanings = new Map();
export class MetadataLabels {
    #list = new LabelList();
    #promptName;
    #promptVersion;
    addMember(key, value) {
        const meaning = meaningOf(key);
        if (meaning === "none")
            return;
        if (meaning === "tags")
            return this.addTags(value);
        const text = labelText(value);
        if (text === undefined || (meaning === "environment" && text === unsetEnvironment))
            return;
        if (meaning === "prompt name")
            this.#promptName ??= text;
        else if (meaning === "prompt version")
            this.#promptVersion ??= text;
        else
            this.#list.add(meaning === "own" ? key : meaning, text);
    }
    addMembers(metadata) {
        for (const key in metadata)
            this.addMember(key, metadata[key]);
    }
    addTags(tags) {
        const list = typeof tags === "string" && tags.startsWith("[") ? parsedTags(tags) : tags;
        for (const tag of typeof list === "string" ? [list] : asList(list)) {
            const text = labelText(tag);
            if (text !== undefined && !frameworkTag.test(text))
                this.#list.add("tag", text);
        }
    }
    labels() {
        const [name, version] = [this.#promptName, this.#promptVersion];
        this.#list.add("prompt", name && version ? `${name}@${version}` : (name ?? version ?? ""));
        return this.#list.labels();
    }
}
export function isLabelKey(key) {
    return meaningOf(key) !== "none";
}
function parsedTags(json) {
    return json.length > tagsLengthMax ? undefined : unlessThrown(() => JSON.parse(json));
}
function labelText(value) {
    const text = scalarText(value);
    return !text || structure.test(text) || secretValue.test(text) ? undefined : text;
}
function meaningOf(key) {
    // The list tells that it is left out.
    if (key.length > limits.labelNameLengthMax)
        return "own";
    const known = meanings.get(key);
    if (known !== undefined)
        return known;
    const words = key.replaceAll(/(?<=[a-z\d])(?=[A-Z])|[-. :]/g, "_").toLowerCase();
    const meaning = builtInKeys.get(words) ?? (keysWithoutLabel.some((each) => each.test(words)) ? "none" : "own");
    if (meanings.size >= meaningsMax)
        meanings.clear();
    meanings.set(key, meaning);
    return meaning;
}
