import { readFailure } from "./failure.js";
export function requireApplications(method, options) {
    if (options?.prefix === undefined && options?.allApplications !== true)
        throw new TypeError(`${method} needs either the application's { prefix }, or { allApplications: true }`);
}
export async function withApplications({ allApplications }, call) {
    if (allApplications !== true)
        return await call({});
    return await call({ allApplications }).catch((error) => {
        if (readFailure(error).reason !== "MESSAGE_MALFORMED")
            throw error;
        return call({});
    });
}
export function checkedNamespaces(namespaces) {
    if (namespaces === undefined)
        return undefined;
    if (Array.isArray(namespaces) && namespaces.length > 0)
        return [...namespaces];
    throw new TypeError('namespaces must be a list of at least one text, such as ["users/{user}"]');
}
