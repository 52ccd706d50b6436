/**
 * Entry file of the reading threads, the Workers that read conversations. A new task gets a line here.
 *
 * @module
 */

import { linksDerivation } from "../answers/causes/linked-conversation.ts";
import { ownerTask } from "../answers/chat-reader.ts";
import { extractTask } from "../answers/evidence/extract/serve.ts";
import { feedbackListTask, feedbackPlaceTask, titlePlaceTask } from "../answers/feedback/feedback-tasks.ts";
import { inputsTask } from "../answers/inputs/inputs-task.ts";
import { releaseChangesTask } from "../answers/inputs/release-call.ts";
import { traceListsTask } from "../answers/pointers/trace-lists.ts";
import { messageTextsTask } from "../answers/search/conversations/text-reader.ts";
import { stepsDerivation } from "../answers/steps/steps-derivation.ts";
import { transcriptTask } from "../answers/transcript/transcript-task.ts";
import { namesTask } from "../indexes/catalog/name-scans.ts";
import { rowTask } from "../indexes/catalog/read-row.ts";
import { smallRowsTask } from "../indexes/catalog/small-rows.ts";
import { keptOutlineTask } from "../readers/kept-outlines.ts";
import type { ToThread } from "../readers/threads/messages.ts";
import { serveTasks } from "../readers/threads/serve-tasks.ts";
import { TimeShares } from "../readers/threads/time-shares.ts";
import { inheritMemoryLimit } from "../system/keep-within-memory.ts";
import { createSystemClock } from "../system/system-clock.ts";
import { questionsTask } from "../answers/erasure/look-ups/stray-traces.ts";
import { threadTime } from "../system/thread-time.ts";

declare const self: Worker;

const tasks = [
  rowTask,
  smallRowsTask,
  namesTask,
  ownerTask,
  transcriptTask,
  inputsTask,
  releaseChangesTask,
  feedbackListTask,
  feedbackPlaceTask,
  titlePlaceTask,
  linksDerivation,
  stepsDerivation,
  extractTask,
  questionsTask,
  keptOutlineTask,
  traceListsTask,
  messageTextsTask,
];

inheritMemoryLimit();
const time = new TimeShares(createSystemClock(), () => threadTime.nowMs());
const receive = serveTasks(tasks, time, (messages, transfer) => self.postMessage(messages, transfer));
self.onmessage = ({ data }: MessageEvent<ToThread[]>) => receive(data);
