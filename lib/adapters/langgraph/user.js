import { memberOf, userIdIn, userOfRunContext, userText } from "../user.js";
export function userOfCheckpoint(config, { channel_values: state }, metadata) {
    const settings = [metadata, config.metadata, config.configurable];
    const setting = (name) => settings.map((holder) => userText(memberOf(holder, name))).find((user) => user !== undefined);
    return (userOfRunContext(memberOf(config, "context")) ??
        userIdIn(...settings, state, memberOf(state, "__start__")) ??
        setting("langgraph_auth_user_id") ??
        userText(memberOf(config.configurable?.["langgraph_auth_user"], "identity")) ??
        setting("user"));
}
