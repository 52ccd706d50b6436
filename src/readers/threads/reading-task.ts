/**
 * Work on a conversation that runs where its kept readers are: on a reading thread if the server has any, and otherwise on the caller's.
 *
 * @module
 */

import type { ReadingCall } from "../ledger-port.ts";

/** Functions that run on the main thread for a task. */
export type TaskHost<Host> = { readonly [Name in keyof Host]: (...args: never[]) => Promise<unknown> };

/**
 * Its input, its output, and the arguments and results of its host must survive a structured clone. `server/conversation-thread-entry.ts`
 * lists all tasks.
 */
export interface ReadingTask<Input, Output, Host = void> {
  readonly name: string;
  /** True if it never runs in a background thread, where it would keep a second state of the chat. */
  readonly keepsState?: boolean;
  run(call: ReadingCall, input: Input, host: Host): Output;
}

export type AnyTask = ReadingTask<unknown, Promise<unknown> | AsyncGenerator<unknown, void>, unknown>;

/** `chatId` is a main context of the chat, and selects the thread. Any other id gives the same result, but may miss the kept readers. */
export function runTask<Input, Result, Host extends TaskHost<Host> | void>(
  task: ReadingTask<Input, Promise<Result>, Host>,
  call: ReadingCall,
  chatId: string,
  input: NoInfer<Input>,
  host?: NoInfer<Host>,
): Promise<Result> {
  const order = { name: task.name, call, input, host: host ?? {} };
  const runAsQuestion = (): Promise<unknown> => {
    const thread = call.threads?.of(chatId);
    return thread?.takesTasks === true ? thread.run(order) : task.run(call, input, host as Host);
  };
  const isBackground = call.isBackground === true && task.keepsState !== true;
  const background = isBackground ? call.threads?.backgroundOf(chatId) : undefined;
  return (background?.run(order, runAsQuestion) ?? runAsQuestion()) as Promise<Result>;
}

/** Like {@link runTask}. The task makes each item only when the caller asks for it. */
export function streamTask<Input, Item, Host extends TaskHost<Host>>(
  task: ReadingTask<Input, AsyncGenerator<Item, void>, Host>,
  call: ReadingCall,
  chatId: string,
  input: NoInfer<Input>,
  host: NoInfer<Host>,
): AsyncGenerator<Item, void> {
  const thread = call.threads?.of(chatId);
  if (thread?.takesTasks !== true) return task.run(call, input, host);
  return thread.stream({ name: task.name, call, input, host }) as AsyncGenerator<Item, void>;
}
