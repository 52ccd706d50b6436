import { approvalOf } from "../../../core/ui-message/tool-part.js";
import { newPlace, versionOf } from "./layout.js";
import { ChatRefusal } from "./refusal.js";
import { checkSize } from "./request.js";
import { isInStep, withPageChanges } from "./tool-calls.js";
export function planOf(history, request) {
    if (request.message.role === "user")
        return planQuestion(history, request);
    if (request.trigger !== "regenerate-message")
        return planContinuation(history, request);
    // The answer that is regenerated follows another answer.
    const [before] = history.tree.withId(request.message.id);
    if (before === undefined)
        throw outdated();
    return { kind: "answer", messages: [], place: newPlace(before.node) };
}
function planQuestion(history, request) {
    const { tree, run } = history;
    const { message, parentId } = request;
    const namesakes = tree.withId(message.id);
    if (namesakes.some((node) => node.message.role !== "user") || run?.fold.message.id === message.id)
        throw new ChatRefusal(400, "the question has the id of an answer: give it an id of its own");
    const parent = parentOf(history, request, namesakes);
    const same = namesakes.find((node) => (parentId === undefined || node.parent === parent) && hasSameContents(node.message, message));
    if (same !== undefined)
        return planKnownQuestion(history, request, same);
    if (tree.pathTo(parent).some((node) => namesakes.includes(node)))
        throw new ChatRefusal(400, "parentId comes after a question with the same id: give the message before the question");
    const place = newPlace(parent);
    const messages = [
        ...pageChangesTo(tree, parent, request.previous, request.addedBytesMax),
        { place, message },
    ];
    return { kind: "answer", messages, place: newPlace(place.node) };
}
function parentOf({ tree, run }, { parentId, messageId, trigger }, namesakes) {
    if (parentId === null)
        return undefined;
    if (parentId !== undefined) {
        const parent = run?.fold.message.id === parentId ? run : tree.withId(parentId)[0];
        if (parent === undefined)
            throw outdated();
        return parent.node;
    }
    const [edited] = namesakes.length > 0 || messageId === undefined || trigger !== "submit-message"
        ? namesakes
        : tree.withId(messageId);
    return edited?.message.role === "user" ? edited.parent : tree.head;
}
function planKnownQuestion({ tree, run }, { trigger, messageId, message }, question) {
    const again = { kind: "answer", messages: [], place: newPlace(question.node) };
    if (trigger !== "submit-message")
        return again;
    // The page has decided on a call of an earlier answer, which this question has superseded.
    if (messageId !== undefined &&
        messageId !== message.id &&
        tree.withId(messageId)[0]?.message.role !== "user")
        throw outdated();
    if (run?.parent === question.node)
        return { kind: "join" };
    const answer = tree.childrenOf(question.node).findLast((child) => child.message.role === "assistant");
    return answer === undefined || messageId !== undefined ? again : { kind: "replay", answer };
}
function planContinuation({ tree, run }, { message: copy, addedBytesMax }) {
    const answer = tree.get(tree.head);
    if (answer?.message.id !== copy.id || answer.message.role !== "assistant")
        throw outdated();
    if (!isInStep(run === undefined ? withPageChanges(answer, copy) : answer.message, copy))
        throw outdated();
    if (run === undefined)
        return { kind: "answer", messages: pageChangesTo(tree, answer.node, copy, addedBytesMax), place: answer };
    if (run.node !== answer.node)
        throw outdated();
    return { kind: "join" };
}
function pageChangesTo(tree, node, copy, bytesMax) {
    const answer = tree.get(node);
    if (copy === undefined || answer?.message.id !== copy.id || answer.message.role !== "assistant")
        return [];
    const changed = withPageChanges(answer, copy);
    if (changed === answer.message)
        return [];
    const added = changed.parts
        .filter((part, at) => part !== answer.message.parts[at])
        .map((part) => part["output"] ?? part["errorText"] ?? approvalOf(part)["reason"]);
    checkSize("the page's addition to the answer", JSON.stringify(added), bytesMax);
    return [{ place: answer, message: versionOf(changed, answer.message) }];
}
export function hasSameContents(one, other) {
    return isSameJson(one.parts, other.parts) && isSameJson(one.metadata, other.metadata);
}
export function isSameJson(one, other) {
    if (typeof one !== "object" || typeof other !== "object" || one === null || other === null)
        return one === other;
    const members = new Map(Object.entries(other));
    const own = Object.entries(one);
    return own.length === members.size && own.every(([name, value]) => isSameJson(value, members.get(name)));
}
function outdated() {
    return new ChatRefusal(409, "The chat has changed since this page read it. Load it again.");
}
