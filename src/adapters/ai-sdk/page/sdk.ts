/**
 * The parts of the AI SDK's types that the page's side relies on. The package does not import `ai`.
 *
 * @module
 */

export interface PageMessage {
  readonly id: string;
  readonly role: string;
  readonly parts: readonly { readonly type: string }[];
}

export interface ToolPart {
  readonly type: string;
  readonly toolCallId: string;
  readonly state: string;
  readonly toolName?: string;
  readonly input?: unknown;
  readonly approval?: object;
  readonly providerExecuted?: boolean;
}

export interface StreamEvent {
  readonly type: string;
  readonly messageId?: string;
}

export interface SendOptions {
  readonly messages: readonly PageMessage[];
  readonly trigger: string;
  readonly messageId: string | undefined;
  readonly abortSignal: AbortSignal;
  readonly headers?: Headers | Record<string, string>;
  readonly body?: object;
}

export interface Finish {
  readonly isAbort: boolean;
  readonly isDisconnect: boolean;
  readonly isError: boolean;
}

export interface ToolCall {
  readonly toolCallId: string;
}

export interface SdkChatInit {
  readonly id: string;
  readonly transport?: object;
  readonly onToolCall?: (options: { toolCall: ToolCall }) => unknown;
  readonly onFinish?: (finish: Finish) => void;
  readonly onError?: (error: Error) => void;
  readonly sendAutomaticallyWhen?: (options: { messages: PageMessage[] }) => boolean | PromiseLike<boolean>;
}

/** `AbstractChat` as a subclass sees it. */
export interface SdkChat {
  messages: PageMessage[];
  readonly status: string;
  readonly error: Error | undefined;
  setStatus(state: { status: string; error?: Error | undefined }): void;
  sendMessage: () => Promise<void>;
  resumeStream: () => Promise<void>;
  stop: () => Promise<void>;
  dispose: () => Promise<void>;
}
