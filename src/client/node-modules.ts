/**
 * The modules of Node that the client uses. They are looked up at run time and typed here, so that bundlers and other runtimes meet
 * no import of them.
 *
 * @module
 */

export interface NodeSocket {
  readonly connecting: boolean;
  /** True during the handshake of TLS. */
  readonly secureConnecting?: boolean;
  readonly bytesRead: number;
  readonly writableLength: number;
}

export interface NodeReadable {
  on(event: "data", listener: (chunk: Uint8Array) => void): this;
  on(event: "end", listener: () => void): this;
  on(event: "error", listener: (error: Error) => void): this;
  pipe(destination: NodeReadable): NodeReadable;
}

export interface NodeResponse extends NodeReadable {
  readonly statusCode: number;
  /** Names and values in turn. */
  readonly rawHeaders: readonly string[];
}

export interface NodeRequest {
  readonly socket: NodeSocket;
  on(event: "response", listener: (response: NodeResponse) => void): this;
  on(event: "error", listener: (error: Error) => void): this;
  on(event: "timeout" | "close", listener: () => void): this;
  end(body: Uint8Array): void;
  destroy(error?: Error): void;
}

interface NodeModules {
  "node:http": {
    readonly Agent: new (options: object) => object;
    readonly ClientRequest: new (options: object) => NodeRequest;
  };
  "node:https": { readonly Agent: new (options: object) => object };
  "node:zlib": {
    readonly constants: { readonly Z_SYNC_FLUSH: number };
    createUnzip(options: object): NodeReadable;
    createBrotliDecompress(): NodeReadable;
  };
  "node:timers/promises": { readonly scheduler: { yield(): Promise<void> } };
  "node:diagnostics_channel": { channel(name: string): { readonly hasSubscribers: boolean } };
}

export type LoadModule = <Name extends keyof NodeModules>(name: Name) => NodeModules[Name];

/** Returns undefined in browsers, and in Node before 20.16. */
export function moduleLoader(): LoadModule | undefined {
  return (globalThis as { readonly process?: { readonly getBuiltinModule?: LoadModule } }).process
    ?.getBuiltinModule;
}
