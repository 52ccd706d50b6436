export function moduleLoader() {
    return globalThis.process
        ?.getBuiltinModule;
}
