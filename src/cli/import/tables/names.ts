/**
 * The usual names of the columns and speakers of a chat table. Of each list, the first that a table has is taken.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";

function words(text: string): readonly string[] {
  return text.trim().split(/\s+/);
}

function combined(beginnings: string, endings: readonly string[]): string[] {
  return endings.flatMap((ending) => words(beginnings).map((beginning) => beginning + ending));
}

const idEndings = ["id", "uuid", "sid", "key", "number", "no", "nr", "ref", "reference", ""];
const personEndings = ["id", "uuid", "email", "emailaddress", "phone", "number", "no", "", "name"];
const textEndings = [
  "message",
  "msg",
  "text",
  "input",
  "query",
  "question",
  "response",
  "reply",
  "answer",
  "output",
];

export const columnNames = {
  conversation: combined(
    "conversation session thread chat ticket conv convo dialog dialogue chatsession case transcript interaction room",
    idEndings,
  ),
  role: [
    "role",
    ...combined("sender author speaker participant actor", ["role", "type", ""]),
    ...words("messagerole sentby who rolle absender sendername authorname speakername"),
  ],
  /** Logs and other tables have these too. */
  possibleRole: words(
    "from direction messagedirection usertype userrole messagetype type source side party user name",
  ),
  /** The cells are true or false. */
  isUser: words("isuser fromuser isfromuser iscustomer fromcustomer ishuman inbound isinbound incoming"),
  isAssistant: words("isbot frombot isai isassistant isagent fromme isfromme outbound outgoing"),
  content:
    words(`content text messagetext messagebody messagecontent message body msg utterance chatmessage bodytext
    plainbody commentbody nachricht mensaje mensagem`),
  possibleContent: words("comment transcript sentence"),
  question: combined("user customer human", [...textEndings, "prompt", "utterance"]),
  answer: combined("assistant bot chatbot ai agent model llm gpt", textEndings),
  /** Quizzes and test sets have these too. */
  possibleQuestion: words("question prompt query message chatinput input human user customer frage"),
  possibleAnswer: words("answer response reply completion output assistant bot ai antwort"),
  user: [
    ...combined("user enduser customer requester visitor contact client member guest", personEndings),
    ...words("email emailaddress phone phonenumber authorid senderid authoremail senderemail"),
  ],
  /** Beside these, a column such as `created` is that of the ticket. */
  messageTime: words(
    "sentat sent senton senttime sentdate datesent messagetime messagetimestamp messagedate",
  ),
  time: words(`time timestamp createdat created createtime ts datetime date starttime startedat starttimestamp startdate
    eventtime createdon createddate createdtime datecreated insertedat receivedat postedat when zeit uhrzeit datum`),
  position: [
    ...combined("turn message utterance", ["index", "idx", "number", "no", "order"]),
    ...words("turn turnid seq sequence position"),
  ],
  /** A log has these, and a chat table hardly. */
  log: words("level loglevel levelname logger"),
  /** Tickets have these too. */
  possibleLog: words("action event eventtype severity"),
  /** In JSON, these may be objects with a type and an id. */
  person: words("author sender customer visitor requester"),
  id: words("id messageid"),
  model: words("model modelname modelid aimodel llmmodel llm modelused engine deployment deploymentname"),
  inputTokens: words("inputtokens prompttokens tokensin tokensinput"),
  outputTokens: words("outputtokens completiontokens tokensout tokensoutput"),
  cost: combined("cost aicost llmcost totalcost tokencost responsecost", ["usd", "inusd", ""]),
  error: words("errormessage errortext error"),
} as const;

const speakers = {
  user: "user human you customer client visitor guest enduser requester contact caller member patient student lead inbound incoming in received kunde cliente usuario",
  assistant: `assistant ai bot chatbot gpt chatgpt model llm agent support supportagent humanagent liveagent aiagent virtualagent
    agentbot aiassistant operator admin staff rep representative advisor tutor outbound outboundapi outboundreply outgoing out sent`,
  system: "system developer",
  tool: "tool function",
};
const rolesBySpeaker: ReadonlyMap<string, string> = new Map(
  Object.entries(speakers).flatMap(([role, names]) => words(names).map((name) => [name, role] as const)),
);

/** Returns a name in lower case, without punctuation and a remark in brackets: `Sent at (UTC)` gives `sentat`. */
export function looseName(name: string): string {
  return name
    .normalize("NFKC")
    .toLowerCase()
    .replaceAll(/(?<=.)\([^()]*\)|[^\p{L}\p{N}]/gu, "");
}

export function usualRoleOf(speaker: string): string | undefined {
  return rolesBySpeaker.get(looseName(speaker).replace(/message$/, ""));
}

/** Returns the columns that have one of the names, in the order of the names. */
export function columnsNamed(columns: readonly string[], names: readonly string[]): string[] {
  const byName = Map.groupBy(columns, (column) => looseName(column).replace(/utc$/, ""));
  return names.flatMap((name) => byName.get(name) ?? []);
}

export function isAmong(column: string, names: readonly string[]): boolean {
  // A remark in brackets tells `Cost (EUR)` from `Cost (USD)`.
  return names.some(
    (name) =>
      name === column ||
      (!name.includes("(") && !column.includes("(") && looseName(name) === looseName(column)),
  );
}

export function isChatHeader(cells: readonly string[]): boolean {
  const has = (...lists: (readonly string[])[]): boolean => columnsNamed(cells, lists.flat()).length > 0;
  const { conversation, role, content, answer, possibleAnswer } = columnNames;
  return has(conversation, role) && has(content, answer, possibleAnswer);
}

/** Returns a sentence that begins with `when`. */
export function ignoreRemedy(columns: readonly string[], when: string): string {
  return `${when}, give --ignore-field ${quote(columns.join(","))}`;
}
