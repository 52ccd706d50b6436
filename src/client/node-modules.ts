/**
 * The modules of Node that the client uses. They are looked up at run time and typed here, so that bundlers and other runtimes meet
 * no import of them.
 *
 * @module
 */

export interface NodeBytes extends Uint8Array {
  toString(encoding?: "latin1", start?: number, end?: number): string;
}

export interface NodeReadable {
  on(event: "data", listener: (chunk: NodeBytes) => void): this;
  on(event: string, listener: (value?: unknown) => void): this;
}

export interface NodeDuplex extends NodeReadable {
  write(bytes: Uint8Array): void;
  end(): void;
  destroy(): void;
}

export interface NodeSocket extends NodeDuplex {
  readonly writableLength: number;
  setNoDelay(isOn: boolean): this;
  setKeepAlive(isOn: boolean, delayMs: number): this;
  setTimeout(silenceMs: number): this;
  pause(): this;
  resume(): this;
  ref(): this;
  unref(): this;
}

interface NodeModules {
  "node:net": { connect(options: object): NodeSocket; isIP(host: string): number };
  "node:process": { readonly env: Readonly<Record<string, string | undefined>> };
  "node:tls": { connect(options: object): NodeSocket };
  "node:zlib": {
    readonly constants: { readonly Z_SYNC_FLUSH: number };
    createUnzip(options: object): NodeDuplex;
    createBrotliDecompress(): NodeDuplex;
  };
  "node:timers/promises": { readonly scheduler: { yield(): Promise<void> } };
  "node:diagnostics_channel": { channel(name: string): { readonly hasSubscribers: boolean } };
}

export type LoadModule = <Name extends keyof NodeModules>(name: Name) => NodeModules[Name];

/** Returns undefined in browsers. */
export function moduleLoader(): LoadModule | undefined {
  return (globalThis as { readonly process?: { readonly getBuiltinModule?: LoadModule } }).process
    ?.getBuiltinModule;
}
