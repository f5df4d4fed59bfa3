// The files that a work order takes over from the conversation that it is made from.

import type { Http } from "tandem-client";

import type { Api } from "../api";

/** Each file once, also from messages that are not loaded yet. Files of internal notes are not given to a unit. */
export async function conversationFiles(
  api: Pick<Api, "call">,
  detail: Http.ConversationDetail,
): Promise<Http.Attachment[]> {
  let { messages, has_more } = detail;
  while (has_more && messages[0]) {
    const input = { path: { conversation: detail.conversation.number }, query: { before: messages[0].number } };
    const earlier = await api.call("GET /conversations/{conversation}", input);
    [messages, has_more] = [[...earlier.messages, ...messages], earlier.has_more];
  }
  const files = messages.filter(({ by }) => by !== "whisper").flatMap(({ files }) => files);
  return [...new Map(files.map(({ hash, name }) => [hash, { hash, name }])).values()];
}
