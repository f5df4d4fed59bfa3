// Made by generate.mjs from docs/openapi.json: do not edit.

/**
 * A day, or part of a day, on which somebody is not expected. A whole day covers the shifts that begin on it.
 */
export type Absence = {
  /**
   * When it begins, in Unix milliseconds.
   */
  from: number;
  /**
   * Its kind.
   */
  kind: AbsenceKind;
  /**
   * A few words, such as the reason.
   */
  note?: string;
  /**
   * Their id.
   */
  person: string;
  /**
   * When it ends, 25 hours later at most. From 23 hours on, it is a whole day.
   */
  to: number;
};

/**
 * Changes of leave and excused absence.
 */
export type AbsenceChanges = {
  /**
   * Absences to add. Each replaces those of its person that it overlaps.
   */
  add?: Array<Absence>;
  /**
   * Absences to remove, which are known by their person and beginning.
   */
  remove?: Array<Absence>;
};

/**
 * Why somebody is not expected.
 */
export type AbsenceKind = "leave" | "excused";

/**
 * An access to recordings.
 */
export type AccessView = {
  /**
   * `listen`, `download`, `list`, `hold`, `release` or `delete`.
   */
  action: string;
  /**
   * The network address of the request.
   */
  address?: string | null;
  /**
   * The person; missing if a retention rule did it.
   */
  agent?: string | null;
  /**
   * When, in Unix milliseconds.
   */
  at: number;
  /**
   * The format, the question, the reason or the rule.
   */
  detail?: string | null;
  /**
   * The place in the log.
   */
  index: number;
  /**
   * The recording; none for lists.
   */
  recording?: string | null;
  /**
   * Whether it was refused.
   */
  refused: boolean;
};

/**
 * Which entries; they match all given conditions. The newest come first.
 */
export type AccessesQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: string | null;
  /**
   * By this person.
   */
  agent?: string | null;
  /**
   * At or after, in Unix milliseconds.
   */
  from?: number | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
  /**
   * To this recording.
   */
  recording?: string | null;
  /**
   * Before, in Unix milliseconds.
   */
  to?: number | null;
};

/**
 * The state of a person's account. People who have left are in the archive.
 */
export type AccountState = "invited" | "active" | "suspended";

/**
 * An order at an ACME authority.
 */
export type AcmeOrder = {
  /**
   * The URL of the authority's directory.
   */
  directory: string;
  /**
   * Where the authority may write to.
   */
  email?: string | null;
  /**
   * Up to 20 domain names. Port 80 of each must lead to a node.
   */
  names: Array<string>;
  /**
   * The root certificate of the directory's server as PEM, if the nodes do not trust it already.
   */
  root?: string | null;
};

/**
 * How far an agent worked as planned.
 */
export type Adherence = {
  /**
   * 100 × worked ÷ planned. None if nothing was planned.
   */
  adherence_percent?: number | null;
  /**
   * The agent.
   */
  agent: string;
  /**
   * Milliseconds of the schedule in the period.
   */
  planned_ms: number;
  /**
   * Of that, milliseconds in which the agent was ready, in a call or in wrap-up.
   */
  worked_ms: number;
};

/**
 * One agent.
 */
export type Agent = {
  /**
   * The call that the state is about.
   */
  call?: string | null;
  /**
   * Calls taken.
   */
  calls: number;
  /**
   * The number to which all of the person's direct calls are forwarded.
   */
  forwards_to?: string | null;
  /**
   * The name to log in with.
   */
  id: string;
  /**
   * The call that was last with this agent; its disposition can still be given.
   */
  last_call?: string | null;
  /**
   * The name for people.
   */
  name: string;
  /**
   * The shared phone that the agent uses; missing for their own.
   */
  phone?: string | null;
  /**
   * The queues served.
   */
  queues: Array<string>;
  /**
   * Why, when logged out or not ready.
   */
  reason?: string | null;
  /**
   * What the person may do.
   */
  role: Role;
  /**
   * Whether a desk is signed in.
   */
  signed_in: boolean;
  /**
   * Since when.
   */
  since: number;
  /**
   * The state.
   */
  state: State;
  /**
   * When the state ends by itself: of a wrap-up, and of some that are not ready.
   */
  until?: number | null;
};

/**
 * What one agent has noted about a call.
 */
export type AgentNote = {
  /**
   * The agent.
   */
  agent: string;
  /**
   * Their latest note.
   */
  note: string;
};

/**
 * The figures of an agent in an interval.
 */
export type AgentReport = {
  /**
   * The agent.
   */
  agent: string;
  /**
   * Milliseconds ready, or with a call ringing.
   */
  available_ms: number;
  /**
   * The beginning of the part, in Unix milliseconds, if `grain` is given.
   */
  begins?: number | null;
  /**
   * Of that, milliseconds with the other party on hold.
   */
  hold_ms: number;
  /**
   * Offers of queued calls that they declined or let ring.
   */
  missed_offers?: number;
  /**
   * Milliseconds not ready.
   */
  not_ready_ms: number;
  /**
   * 100 × (talk + other talk + wrap-up) ÷ (the same + available).
   */
  occupancy_percent?: number | null;
  /**
   * Milliseconds in consultations, in other agents' conferences and in internal calls.
   */
  other_talk_ms?: number;
  /**
   * Their average rating, from 0 to 10.
   */
  score_average?: number | null;
  /**
   * Calls that their callers rated after talking with this agent last.
   */
  scores: number;
  /**
   * Milliseconds of talking with customers, hold included.
   */
  talk_ms: number;
  /**
   * Calls in which they talked with a customer.
   */
  talks: number;
  /**
   * Calls that they transferred.
   */
  transfers?: number;
  /**
   * Milliseconds in wrap-up.
   */
  wrap_up_ms: number;
};

/**
 * What one agent last saved about a call.
 */
export type AgentResult = {
  /**
   * The agent.
   */
  agent: string;
  /**
   * Their disposition.
   */
  disposition?: string | null;
  /**
   * Their note.
   */
  note?: string | null;
  /**
   * The queue from which they got the call, which names its dispositions.
   */
  queue?: string | null;
};

/**
 * An agent has a new state, or has signed in or out.
 */
export type AgentStateChangedWebhook = {
  data: WebhookAgentStateData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "agent.state_changed";
};

/**
 * An alarm, for people and programs.
 */
export type Alarm = {
  /**
   * The node that the alarm is about, if it is not the reporting node.
   */
  about?: number | null;
  /**
   * What to do.
   */
  action: string;
  /**
   * What is wrong, in words.
   */
  detail: string;
  /**
   * The id of this one alarm, the same from its beginning to its end.
   */
  id: string;
  /**
   * The kind.
   */
  name: string;
  /**
   * The node that reports it.
   */
  node: number;
  /**
   * How urgent it is.
   */
  severity: Severity;
  /**
   * Since when, in Unix milliseconds of that node's clock.
   */
  since: number;
};

/**
 * An alarm has ended.
 */
export type AlarmClearedWebhook = {
  data: WebhookAlarmData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "alarm.cleared";
};

/**
 * An alarm was raised.
 */
export type AlarmRaisedWebhook = {
  data: WebhookAlarmData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "alarm.raised";
};

/**
 * The whole configuration at one revision.
 */
export type AllObjects = {
  /**
   * The objects of every kind, in the order of the configuration.
   */
  kinds: Record<string, Array<ObjectView>>;
  /**
   * 0: the nodes' files are in force.
   */
  revision: number;
};

/**
 * Whole numbers, including both ends.
 */
export type AnswerRange = {
  /**
   * The highest.
   */
  max: number;
  /**
   * The lowest.
   */
  min: number;
};

/**
 * What takes an offered call.
 */
export type AnswersOn = "phone" | "desk" | "auto";

/**
 * An API key, without its secret.
 */
export type ApiKeyView = {
  /**
   * The logins that it may name in `Tandem-Act-As`; `*` is everybody.
   */
  acts_for: Array<string>;
  /**
   * When it was created, in Unix milliseconds.
   */
  created: number;
  /**
   * When it expires, in Unix milliseconds.
   */
  expires: number;
  /**
   * When a request last came with it, even a refused one, to the minute.
   */
  last_used?: number | null;
  /**
   * Its name in the audit log.
   */
  name: string;
  /**
   * Its id.
   */
  number: number;
  /**
   * The person that it acts as without `Tandem-Act-As`.
   */
  owner: string;
  /**
   * Whether that person was removed or has lost access at the identity provider, which has ended the key.
   */
  owner_removed: boolean;
  /**
   * The first characters of its secret.
   */
  prefix: string;
  /**
   * Whether it may only read within its scopes.
   */
  read_only?: boolean;
  /**
   * What it may do, as far as the person may.
   */
  scopes: Array<Permission>;
};

/**
 * The appraisal of a period.
 */
export type Appraisal = {
  /**
   * Set if the period is a month that was closed. The figures are then those of that moment.
   */
  closed?: AppraisalClosing | null;
  /**
   * How it was computed.
   */
  formula: AppraisalFormula;
  /**
   * Whether you may close months, which needs everybody in your scope.
   */
  may_close: boolean;
  /**
   * The names of those people and of whoever closed the month, by id.
   */
  names: Record<string, string>;
  /**
   * The people in your scope who have any data.
   */
  people: Array<AppraisalRow>;
  /**
   * The names of the teams, by id.
   */
  team_names: Record<string, string>;
  /**
   * The teams that they were in at the time.
   */
  teams: Array<AppraisalRow>;
};

/**
 * The person who closed the month, and the time.
 */
export type AppraisalClosing = {
  /**
   * In Unix milliseconds.
   */
  at: number;
  /**
   * The id of the person.
   */
  by: string;
};

/**
 * How an appraisal is computed.
 */
export type AppraisalFormula = {
  /**
   * The contacts for each hour worked that give 100 in efficiency.
   */
  hourly_target: number;
  /**
   * Somebody who has worked fewer hours in the period gets no score for efficiency, and no overall score. 4 by default.
   */
  minimum_hours?: number | null;
  /**
   * From 0 to 100 each. A part without data is left out, and the others share its weight.
   */
  weights: {
    /**
     * Shifts begun on time by all shifts that were not leave or excused.
     */
    attendance: number;
    /**
     * Handled calls and conversations by hours worked, as a share of the target, up to 100.
     */
    efficiency: number;
    /**
     * The sum of each exam's best percentage by the number of exams.
     */
    exams: number;
    /**
     * The sum of review scores by their number.
     */
    quality: number;
    /**
     * The sum of customers' ratings of calls and conversations, from 0 to 100, by their number.
     */
    satisfaction: number;
  };
};

/**
 * A calendar month.
 */
export type AppraisalMonth = {
  /**
   * Its first moment, in Unix milliseconds.
   */
  from: number;
  /**
   * The first moment of the next one.
   */
  to: number;
  /**
   * Its time zone; by default the centre's, or else UTC.
   */
  zone?: string | null;
};

/**
 * One part of an appraisal.
 */
export type AppraisalPart = {
  /**
   * What it is divided by.
   */
  count: number;
  /**
   * From 0 to 100; null without data.
   */
  score?: number | null;
  /**
   * What is divided.
   */
  sum: number;
};

/**
 * The period of an appraisal.
 */
export type AppraisalQuery = {
  /**
   * Its beginning, in Unix milliseconds; 30 days before its end by default.
   */
  from?: number | null;
  /**
   * Its end; now by default.
   */
  to?: number | null;
};

/**
 * A person or a team.
 */
export type AppraisalRow = {
  /**
   * The login name, or the team's id.
   */
  id: string;
  /**
   * Too few hours were worked for an overall score.
   */
  lacks_hours: boolean;
  /**
   * Its parts.
   */
  parts: {
    /**
     * Shifts begun on time by all shifts that were not leave or excused.
     */
    attendance: AppraisalPart;
    /**
     * Handled calls and conversations by hours worked, as a share of the target, up to 100.
     */
    efficiency: AppraisalPart;
    /**
     * The sum of each exam's best percentage by the number of exams.
     */
    exams: AppraisalPart;
    /**
     * The sum of review scores by their number.
     */
    quality: AppraisalPart;
    /**
     * The sum of customers' ratings of calls and conversations, from 0 to 100, by their number.
     */
    satisfaction: AppraisalPart;
  };
  /**
   * Their weighted average.
   */
  score?: number | null;
};

/**
 * How an object is archived.
 */
export type ArchiveQuery = {
  /**
   * Takes a queue or team off its people. Takes a person off queues, teams, units and capacities, and removes their numbers.
   */
  detach?: boolean;
  /**
   * Refuses the change unless the object has this version.
   */
  version?: number | null;
};

/**
 * What is known of an article apart from what it says.
 */
export type Article = {
  /**
   * The same for translations of each other.
   */
  family: string;
  /**
   * By which an archive knows it.
   */
  key: string;
  /**
   * The number of its revisions.
   */
  latest: number;
  /**
   * The edit lock, unless it has expired.
   */
  lock?: ArticleLock | null;
  /**
   * Its number.
   */
  number: number;
  /**
   * Who began it.
   */
  owner: string;
  /**
   * Where it is kept.
   */
  place: ArticlePlace;
  /**
   * The revision that readers get.
   */
  published?: number | null;
  /**
   * That of the revision that is worked on; without one, `published` or `archived`.
   */
  state: ArticleState;
  /**
   * Changes with it, but not with its lock.
   */
  version: number;
  /**
   * Whether readers ever had it.
   */
  was_published: boolean;
  /**
   * The revision that is worked on.
   */
  working?: number | null;
  /**
   * Who wrote that one.
   */
  writers: Array<string>;
};

/**
 * A verb with what it needs.
 */
export type ArticleAct = {
  /**
   * Of `save`.
   */
  content?: ArticleContent | null;
  /**
   * Of `move`.
   */
  place?: ArticlePlace | null;
  /**
   * Of `restore`.
   */
  revision?: number | null;
  /**
   * The reason or a remark: 2,000 characters at most.
   */
  text?: string;
  /**
   * The verb.
   */
  verb: ArticleVerb;
  /**
   * The version that was read. All but the verbs of the lock need it, and fail with `conflict` if it is old.
   */
  version?: number | null;
};

/**
 * What a revision says.
 */
export type ArticleContent = {
  /**
   * Markdown with tables: 500,000 bytes at most. `![…](file:HASH)` shows one of its files.
   */
  body?: string;
  /**
   * Its pictures and attachments: 200 at most.
   */
  files?: Array<ArticleFile>;
  /**
   * Valid from, in Unix milliseconds.
   */
  from?: number | null;
  /**
   * Other words by which it is found: 50 at most.
   */
  keywords?: Array<string>;
  /**
   * Ways in which people ask for it: 100 at most.
   */
  phrasings?: Array<string>;
  /**
   * By which it is listed: 50 at most.
   */
  tags?: Array<string>;
  /**
   * Its title, or its question: 200 characters at most.
   */
  title?: string;
  /**
   * Valid until before.
   */
  until?: number | null;
};

/**
 * An article with all that the asker may know of it.
 */
export type ArticleDetail = {
  /**
   * The article.
   */
  article: Article;
  /**
   * What that says.
   */
  content: ArticleContent;
  /**
   * Whether the asker has yet to confirm it.
   */
  is_unread: boolean;
  /**
   * For who works on it: the phrasings that it has learnt.
   */
  learnt: Array<string>;
  /**
   * The same as plain text.
   */
  plain: string;
  /**
   * The revision that is shown.
   */
  revision: ArticleRevision;
  /**
   * For who works on it: all revisions, the oldest first.
   */
  revisions: Array<ArticleRevision>;
  /**
   * For who works on it: its history.
   */
  steps: Array<ArticleStep>;
  /**
   * The same in other languages.
   */
  translations: Array<ArticleItem>;
  /**
   * What the asker can do now, the likeliest first.
   */
  verbs: Array<ArticleVerb>;
};

/**
 * An article that is begun.
 */
export type ArticleDraft = {
  /**
   * What it says.
   */
  content: ArticleContent;
  /**
   * Where it is kept.
   */
  place?: ArticlePlace;
  /**
   * The article of which it is a translation.
   */
  translates?: number | null;
};

/**
 * What was done with an article.
 */
export type ArticleFigures = {
  /**
   * Chosen by a customer.
   */
  chosen: number;
  /**
   * Said to have helped.
   */
  helped: number;
  /**
   * Its number.
   */
  number: number;
  /**
   * Opened at a desk.
   */
  opened: number;
  /**
   * Sent by an agent.
   */
  sent: number;
  /**
   * Its title.
   */
  title: string;
  /**
   * Said not to have.
   */
  unhelpful: number;
  /**
   * Called wrong.
   */
  wrong: number;
};

/**
 * A picture or an attachment.
 */
export type ArticleFile = {
  /**
   * As the upload answered.
   */
  hash: string;
  /**
   * What people call it.
   */
  name: string;
};

/**
 * An article in a list.
 */
export type ArticleItem = {
  /**
   * When that was published, or else written.
   */
  at: number;
  /**
   * Some of its text, around what was found.
   */
  excerpt: string;
  /**
   * Whether it only comes near the question.
   */
  is_near: boolean;
  /**
   * Its number.
   */
  number: number;
  /**
   * Who began it.
   */
  owner: string;
  /**
   * Where it is kept.
   */
  place: ArticlePlace;
  /**
   * Of the revision that is listed.
   */
  state: ArticleState;
  /**
   * Its tags.
   */
  tags: Array<string>;
  /**
   * Its title.
   */
  title: string;
};

/**
 * What an article is for.
 */
export type ArticleKind = "article" | "faq" | "announcement" | "experience";

/**
 * Somebody has an article open in the editor.
 */
export type ArticleLock = {
  /**
   * Who.
   */
  by: string;
  /**
   * When it ends unless their desk renews it, in Unix milliseconds.
   */
  until: number;
};

/**
 * An article that a question may mean.
 */
export type ArticleMatch = {
  /**
   * Its number.
   */
  article: number;
  /**
   * Whether it may be told without asking.
   */
  is_sure: boolean;
  /**
   * Its title.
   */
  title: string;
};

/**
 * Where an article is kept, and as what.
 */
export type ArticlePlace = {
  /**
   * Its place in the tree, with `/` between the levels.
   */
  folder?: string;
  /**
   * What it is for.
   */
  kind?: ArticleKind;
  /**
   * Its language, such as `zh` or `en`.
   */
  language?: string;
  /**
   * The library; the first one by default.
   */
  library?: number;
};

/**
 * Which revision.
 */
export type ArticleQuery = {
  /**
   * Its number; by default the published one, or else the latest.
   */
  revision?: number | null;
};

/**
 * Somebody who reads an article's library.
 */
export type ArticleReader = {
  /**
   * When they last did.
   */
  at?: number | null;
  /**
   * Whether they have confirmed what is published now, in any language.
   */
  has_confirmed: boolean;
  /**
   * Their log-in.
   */
  person: string;
  /**
   * The latest revision that they opened.
   */
  revision?: number | null;
};

/**
 * What became of a revision.
 */
export type ArticleRevision = {
  /**
   * Who approved it.
   */
  approver?: string | null;
  /**
   * When it was written last, in Unix milliseconds.
   */
  at: number;
  /**
   * When readers got it.
   */
  published_at?: number | null;
  /**
   * Who reviewed it.
   */
  reviewer?: string | null;
  /**
   * From 1 for each article.
   */
  revision: number;
  /**
   * Where it stands.
   */
  state: ArticleState;
  /**
   * Who wrote it.
   */
  writers: Array<string>;
};

/**
 * Where a revision stands.
 */
export type ArticleState = "draft" | "submitted" | "reviewed" | "approved" | "scheduled" | "published" | "returned" | "replaced" | "archived" | "discarded";

/**
 * Something that happened to an article.
 */
export type ArticleStep = {
  /**
   * When.
   */
  at: number;
  /**
   * Who did it; missing for the clock.
   */
  by?: string | null;
  /**
   * To which revision.
   */
  revision: number;
  /**
   * In their words.
   */
  text: string;
  /**
   * A verb, or `expire`.
   */
  what: string;
};

/**
 * A list of articles.
 */
export type ArticleTray = "published" | "unread" | "mine" | "waiting" | "working" | "archived";

/**
 * An action on an article.
 *
 * Writers edit and submit their own drafts, and reviewers anybody's. `review` and `take-over` are for reviewers,
 * `approve` for approvers, and `publish` and `archive` for publishers. Only administrators delete an article that was
 * ever published, after it is archived.
 */
export type ArticleVerb = "submit" | "review" | "approve" | "publish" | "return" | "withdraw" | "save" | "restore" | "discard" | "move" | "archive" | "delete" | "lock" | "unlock" | "take-over";

/**
 * Which articles; the newest first.
 */
export type ArticlesQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: number | null;
  /**
   * What the caller answered in the flow, one `name=value` a line.
   */
  answers?: string | null;
  /**
   * The caller's number, for what was opened in their calls, and for their open orders.
   */
  caller?: string | null;
  /**
   * In this folder or below it.
   */
  folder?: string | null;
  /**
   * Of this kind.
   */
  kind?: ArticleKind | null;
  /**
   * In this language.
   */
  language?: string | null;
  /**
   * Of this library.
   */
  library?: number | null;
  /**
   * The number of rows, 1,000 at most; 100 by default, and 20 of a search.
   */
  limit?: number | null;
  /**
   * The language that comes first where all else is equal.
   */
  prefers?: string | null;
  /**
   * Only of libraries whose articles customers may have.
   */
  public?: boolean;
  /**
   * Words, pinyin or a number. Of what is published the best hundred at most are given, with no next page; of
   * the other lists, the titles are searched.
   */
  q?: string | null;
  /**
   * The queue of the call. This and the next two rank what is found, and without `q` say what may be needed.
   */
  queue?: string | null;
  /**
   * With this tag.
   */
  tag?: string | null;
  /**
   * Which list; what is published by default.
   */
  tray?: ArticleTray;
};

/**
 * An uploaded file under a name.
 */
export type Attachment = {
  /**
   * As the upload answered.
   */
  hash: string;
  /**
   * What people call it.
   */
  name: string;
};

/**
 * A limit such as 7 attempts in 7 days. It holds for each number over all campaigns, and for each lead over all its numbers.
 */
export type AttemptCap = {
  /**
   * From 1 to 100.
   */
  attempts: number;
  /**
   * Periods of 24 hours, from 1 to 365.
   */
  days: number;
};

/**
 * One person's shift, or their absence or work outside of shifts on one day. Times are Unix milliseconds.
 */
export type Attendance = {
  /**
   * Their leave and excused absence. That time counts neither as late nor as left early.
   */
  absences: Array<Absence>;
  /**
   * The time in which they were not ready, by reason.
   */
  breaks: Record<string, number>;
  /**
   * How early they left, if beyond the tolerance.
   */
  early_ms: number;
  /**
   * How late they were, if beyond the tolerance.
   */
  late_ms: number;
  /**
   * Their login name.
   */
  person: string;
  /**
   * The shift.
   */
  shift?: Shift | null;
  /**
   * When they first signed in.
   */
  signed_in?: number | null;
  /**
   * When they last signed out; none while they are signed in.
   */
  signed_out?: number | null;
  /**
   * How they began it.
   */
  status: AttendanceStatus;
  /**
   * The time in which they were ready, in a call or in wrap-up.
   */
  worked_ms: number;
};

/**
 * The attendance in a period.
 */
export type AttendanceReport = {
  /**
   * The minutes up to which nobody is late.
   */
  grace_minutes: number;
  /**
   * The names of the configured reasons for not being ready.
   */
  reasons: Record<string, string>;
  /**
   * By person and time.
   */
  rows: Array<Attendance>;
  /**
   * The people whom you supervise, or you.
   */
  staff: Staff;
};

/**
 * How somebody has begun a shift.
 */
export type AttendanceStatus = "planned" | "on-time" | "late" | "absent" | "unplanned" | "expired" | "leave" | "excused";

/**
 * The period in which the legs ended.
 */
export type AudioQualityQuery = {
  /**
   * The beginning, in Unix milliseconds; without it, from the first record.
   */
  from?: number | null;
  /**
   * The end, in Unix milliseconds.
   */
  to?: number | null;
};

/**
 * The audio of all legs of one trunk or agent. Legs of neither are in a row without both.
 */
export type AudioQualityReport = {
  /**
   * The agent.
   */
  agent?: string | null;
  /**
   * Its mean jitter.
   */
  jitter_ms?: number | null;
  /**
   * Measured legs.
   */
  legs: number;
  /**
   * The mean loss of audio from the far end, from 0 to 100.
   */
  loss_percent?: number | null;
  /**
   * The mean MOS.
   */
  mos?: number | null;
  /**
   * Those with a MOS below 3.6.
   */
  poor: number;
  /**
   * Those from which no audio came.
   */
  silent: number;
  /**
   * The trunk.
   */
  trunk?: string | null;
};

/**
 * Who did what, or was refused.
 */
export type AuditEntry = {
  /**
   * The item, the route or the search text.
   */
  about: string;
  /**
   * What was done, such as `sign-in`, `listen` or `searched`.
   */
  action: string;
  /**
   * The sender's IP address, for requests, sign-ins and recordings.
   */
  address?: string | null;
  /**
   * The part of the product, such as `system`, `recordings`, `customers` or `orders`.
   */
  area: string;
  /**
   * When, in Unix milliseconds.
   */
  at: number;
  /**
   * Why, if that is known.
   */
  error?: ErrorBody | null;
  /**
   * The same on every node.
   */
  id: string;
  /**
   * The name of the API key that acted for that person.
   */
  key?: string | null;
  /**
   * The login. None if the sender is unknown, or if retention deleted a recording.
   */
  person?: string | null;
  /**
   * Whether it was refused.
   */
  refused: boolean;
};

/**
 * Which entries. They match all given conditions, and the newest come first.
 */
export type AuditLogQuery = {
  /**
   * With one of these actions, separated by commas.
   */
  action?: string | null;
  /**
   * The `next` of the previous page.
   */
  after?: string | null;
  /**
   * In one of these areas, separated by commas.
   */
  area?: string | null;
  /**
   * Of the list: the pages are read for a file, so this request is recorded as an export. Set it for the first page.
   */
  export?: boolean | null;
  /**
   * At or after, in Unix milliseconds.
   */
  from?: number | null;
  /**
   * With the API key of this name.
   */
  key?: string | null;
  /**
   * Of the list: the number of rows, 1,000 at most; 100 by default. A page may have fewer although more follow.
   */
  limit?: number | null;
  /**
   * By or for this login.
   */
  person?: string | null;
  /**
   * Text in `about`, the action, the person, the key or the address.
   */
  q?: string | null;
  /**
   * Only refused entries, or only the others.
   */
  refused?: boolean | null;
  /**
   * Before, in Unix milliseconds.
   */
  to?: number | null;
};

/**
 * Why a run failed.
 */
export type BackupFailure = {
  /**
   * When, in Unix milliseconds.
   */
  at: number;
  /**
   * The cause in English, for operators.
   */
  detail: string;
  /**
   * Its kind.
   */
  problem: BackupProblem;
};

/**
 * A node's part in the backups.
 */
export type BackupNode = {
  /**
   * The disk of its data, once that has been measured.
   */
  disk?: DiskForecast | null;
  /**
   * The latest failure that no later run has settled.
   */
  failure?: BackupFailure | null;
  /**
   * When its next scheduled backup is due, in Unix milliseconds.
   */
  next?: number | null;
  /**
   * Its number.
   */
  node: number;
  /**
   * Whether its last run used the file system of its data.
   */
  on_data_disk: boolean;
  /**
   * The free bytes of the backup folder after that run.
   */
  place_free_bytes?: number | null;
  /**
   * Whether the answering node hears from it.
   */
  reachable: boolean;
  /**
   * What it is doing, or has been asked to do.
   */
  task?: BackupTask | null;
};

/**
 * The backups of the centre.
 */
export type BackupOverview = {
  /**
   * What the nodes found at their last run, the newest first: at most 300 of each folder.
   */
  items: Array<ListedBackup>;
  /**
   * When a listed backup was last found intact, in Unix milliseconds. None while a node cannot open its place.
   */
  last_verified?: number | null;
  /**
   * The nodes, except witnesses.
   */
  nodes: Array<BackupNode>;
  /**
   * The places that this node allows. The first is the default.
   */
  places: Array<BackupPlace>;
  /**
   * `backups` of the centre's settings. Without it, the schedule's defaults apply.
   */
  schedule?: BackupSchedule | null;
};

/**
 * A place for backups.
 */
export type BackupPlace = {
  /**
   * A folder, or `s3://bucket/prefix`.
   */
  name: string;
  /**
   * Whether it is on the same file system as this node's data.
   */
  on_data_disk: boolean;
};

/**
 * What kind of failure it was.
 */
export type BackupProblem = "not-allowed" | "unreachable" | "no-room" | "incomplete" | "damaged" | "other";

/**
 * When the nodes take backups, and how long they keep them. Without this section, its defaults apply.
 */
export type BackupSchedule = {
  /**
   * Hours between backups: 1, 2, 3, 4, 6, 8, 12 or 24. With 0, they are taken only on request.
   */
  every_hours?: number;
  /**
   * The hour of one of the day's backups, from 0 to 23, in the centre's time zone or else in UTC.
   */
  hour?: number;
  /**
   * One backup a day is kept for so many days, from 1 to 3650. All of the last 24 hours are kept too.
   */
  keep_days?: number;
  /**
   * One of the places that `[backups] folders` allows. Without it, each node uses its first.
   */
  to?: string | null;
};

/**
 * What a node does with its backups.
 */
export type BackupTask = "back-up" | "verify";

/**
 * A banned scanner.
 */
export type BanView = {
  /**
   * An IPv4 address, or the first address of an IPv6 /64 network.
   */
  address: string;
  /**
   * False if the answering node lets it in all the same, for example because it has become a trunk.
   */
  enforced: boolean;
  /**
   * `scanning-tool`, `unknown-users`, `password-guessing`, `unknown-numbers` or `probing`.
   */
  reason: string;
  /**
   * When the ban ends, in Unix milliseconds.
   */
  until: number;
};

/**
 * How a column is used.
 */
export type Becomes = "id" | "account" | "name" | "address" | "class" | "note" | "phone" | "fax" | "email" | "wechat" | "field" | "nothing";

/**
 * What the bot says.
 */
export type BotAnswer = {
  /**
   * The revision that says it.
   */
  revision: number;
  /**
   * Its body as plain text.
   */
  text: string;
  /**
   * Its title.
   */
  title: string;
};

/**
 * An article that a question may mean.
 */
export type BotCandidate = {
  /**
   * Its number.
   */
  article: number;
  /**
   * Whether the bot answers with it at once: it is very near the question, and no other is.
   */
  is_sure: boolean;
  /**
   * Its published revision.
   */
  revision: number;
  /**
   * Its title.
   */
  title: string;
};

/**
 * Why the bot replied as it did.
 */
export type BotExplanation = {
  /**
   * The nearest articles.
   */
  articles: Array<ArticleMatch>;
  /**
   * The slot that the bot asks for.
   */
  asks?: string | null;
  /**
   * Whether the sentence embedding was used beside the words.
   */
  by_embedding: boolean;
  /**
   * Whether a language model's proposal was used.
   */
  by_model: boolean;
  /**
   * What the input was taken for: `start`, `set`, `misfit`, `change`, `skip`, `answer`, `suggest`, `choose`, `yes`, `no`, `repeat`,
   * `cancel`, `wait`, `greeting`, `thanks`, `goodbye`, `restart`, `person`, `emergency`, `danger` (perhaps an emergency), `silence` or `nothing`.
   */
  commands: Array<string>;
  /**
   * Its slots, with secrets masked.
   */
  slots: Record<string, string>;
  /**
   * The task that is under way or was just done.
   */
  task?: string | null;
  /**
   * The nearest tasks, the best first.
   */
  tasks: Array<TaskMatch>;
};

/**
 * A question that led to an article, and may become one of its phrasings.
 */
export type BotProposal = {
  /**
   * The article.
   */
  article: number;
  /**
   * The question.
   */
  text: string;
  /**
   * How often it was chosen, sent or said to help, less how often it did not.
   */
  times: number;
  /**
   * Its title.
   */
  title: string;
};

/**
 * What a customer asks.
 */
export type BotQuery = {
  /**
   * Also weaker matches, as suggestions for an agent.
   */
  for_agent?: boolean;
  /**
   * The language that is preferred.
   */
  language?: string;
  /**
   * Their words, of which the first 300 characters count.
   */
  q?: string;
  /**
   * The article that was told last, or 0 for none. With it, the result is what a customer gets: the question may refer to that
   * article, articles in other languages are left out if there are any in `language`, and `for_agent` has no effect.
   */
  topic?: number | null;
};

/**
 * Attempts by their outcome.
 */
export type BotTaskCounts = {
  /**
   * Done without a person.
   */
  completed: number;
  /**
   * Cancelled, left or failed.
   */
  given_up: number;
  /**
   * Passed on to a person.
   */
  handed_over: number;
  /**
   * Still under way.
   */
  open: number;
  /**
   * The sum of the other four.
   */
  started: number;
};

/**
 * What a row of the report on tasks is.
 */
export type BotTaskGrouping = "task" | "channel" | "day";

/**
 * Which attempts are counted, and how.
 */
export type BotTaskQuery = {
  /**
   * What a row is; a task by default.
   */
  by?: BotTaskGrouping;
  /**
   * Only this channel, or `call`.
   */
  channel?: string | null;
  /**
   * Only this flow.
   */
  flow?: string | null;
  /**
   * The kind of file of an export; CSV by default.
   */
  format?: FileFormat;
  /**
   * Begun at or after, in Unix milliseconds.
   */
  from?: number | null;
  /**
   * Only this task.
   */
  task?: string | null;
  /**
   * Begun before, in Unix milliseconds.
   */
  to?: number | null;
  /**
   * The time zone of days; the centre's by default.
   */
  zone?: string | null;
};

/**
 * The outcomes of attempts at tasks.
 */
export type BotTaskReport = {
  /**
   * By flow, task, and channel or day.
   */
  items: Array<BotTaskRow>;
  /**
   * The sums of all rows.
   */
  total: BotTaskCounts;
};

/**
 * The attempts at one task.
 */
export type BotTaskRow = {
  /**
   * With `by=channel`: a channel's id, or `call`.
   */
  channel?: string | null;
  /**
   * Done without a person.
   */
  completed: number;
  /**
   * With `by=day`: the date, as 2027-01-02.
   */
  day?: string | null;
  /**
   * The flow.
   */
  flow: string;
  /**
   * Its title, or its id if it has none or was removed.
   */
  flow_title: string;
  /**
   * Cancelled, left or failed.
   */
  given_up: number;
  /**
   * Passed on to a person.
   */
  handed_over: number;
  /**
   * Still under way.
   */
  open: number;
  /**
   * The sum of the other four.
   */
  started: number;
  /**
   * The task's id.
   */
  task: string;
  /**
   * Its title under `en` and `zh`, or its last title if it was removed.
   */
  title: Record<string, string>;
};

/**
 * What becomes of a way to ask.
 */
export type BotVerdict = {
  /**
   * Whether the article is found by it from now on. One that is rejected is not proposed again.
   */
  approved: boolean;
  /**
   * The article.
   */
  article: number;
  /**
   * The phrasing, proposed or not.
   */
  text: string;
};

/**
 * A product that a customer has bought and kept.
 */
export type BoughtItem = {
  /**
   * Its category.
   */
  category?: string | null;
  /**
   * For how much, in hundredths.
   */
  money: number;
  /**
   * Its name.
   */
  name: string;
  /**
   * The product's id.
   */
  product: string;
  /**
   * How many.
   */
  quantity: number;
};

/**
 * How the desk looks in this centre.
 */
export type Branding = {
  /**
   * The colour of buttons and links.
   */
  colour?: string | null;
  /**
   * What the desk does not show.
   */
  hidden_modules: Array<CentreModule>;
  /**
   * For people who have not chosen a language.
   */
  language?: CentreLanguage | null;
  /**
   * A PNG picture as a data URL.
   */
  logo?: string | null;
  /**
   * The centre's name.
   */
  name?: string | null;
  /**
   * Whether administrators land on the setup.
   */
  setting_up: boolean;
};

/**
 * An agent is connected. After a transfer, this comes again.
 */
export type CallAnsweredWebhook = {
  data: WebhookCallData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "call.answered";
};

/**
 * The audio quality of a call.
 */
export type CallAudioQuality = {
  /**
   * The legs that had at least a second of audio. They appear about five seconds after the call.
   */
  legs: Array<LegQuality>;
  /**
   * The lowest MOS of its legs.
   */
  mos?: number | null;
};

/**
 * A caller who waits to be called back.
 */
export type CallBackView = {
  /**
   * The number to call.
   */
  number: string;
  /**
   * The next call-back is not before this time.
   */
  rests_until?: number | null;
  /**
   * How many call-backs were not answered.
   */
  tries: number;
};

/**
 * Whose call it is.
 */
export type CallCustomer = {
  /**
   * The customers with this number, if there are several; ten at most.
   */
  candidates?: Array<CustomerView>;
  /**
   * The person who chose the customer.
   */
  chosen_by?: string | null;
  /**
   * The customer with this number, if there is exactly one; otherwise the one with the account
   * number that the flow collected as `account`. An agent's choice for the call comes before both.
   */
  customer?: CustomerView | null;
  /**
   * The customer's latest calls, or else those with the number that belong to no customer. The newest first.
   */
  history: Array<PastCall>;
  /**
   * How the customer was determined. Absent if nothing leads to one.
   */
  link?: LinkSource | null;
};

/**
 * The customer that a call belongs to.
 */
export type CallCustomerChoice = {
  /**
   * Their id, or null if the call belongs to no customer.
   */
  customer?: string | null;
};

/**
 * A call with its timeline.
 */
export type CallDetail = {
  /**
   * The call.
   */
  call: CallView;
  /**
   * Notes that were dropped from the middle.
   */
  notes_dropped: number;
  /**
   * What happened, when and why, the oldest first.
   */
  timeline: Array<Note>;
};

/**
 * The direction of a call.
 */
export type CallDirection = "inbound" | "outbound";

/**
 * A call has ended.
 */
export type CallEndedWebhook = {
  data: WebhookEndedCallData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "call.ended";
};

/**
 * One side has put the call on hold.
 */
export type CallHeldWebhook = {
  data: WebhookCallAgentData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "call.held";
};

/**
 * Today's outgoing calls.
 */
export type CallLimitsView = {
  /**
   * Those that have reached a limit come first, then those with the most minutes.
   */
  items: Array<CallUsageView>;
  /**
   * When counting starts again, in Unix milliseconds.
   */
  resets_at: number;
  /**
   * The trunks that have no limit of minutes.
   */
  unlimited_trunks: Array<string>;
};

/**
 * Somebody has chosen the customer of a call, or removed the link.
 */
export type CallLinkedWebhook = {
  data: WebhookCallLinkData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "call.linked";
};

/**
 * It has stopped ringing there without an answer.
 */
export type CallOfferEndedWebhook = {
  data: WebhookCallAgentData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "call.offer_ended";
};

/**
 * A call is ringing for an agent.
 */
export type CallOfferedWebhook = {
  data: WebhookCallData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "call.offered";
};

/**
 * A request not to be called, made in a call.
 */
export type CallOptOut = {
  /**
   * A number that they have given. Needed if their own is withheld and the call has no customer.
   */
  phone?: string | null;
  /**
   * The only kind of call that the person refuses. Absent: all calls.
   */
  purpose?: CallPurpose | null;
};

/**
 * A page of your own that the agent desk shows beside a call. At most 32.
 */
export type CallPage = {
  /**
   * The heading above the page.
   */
  name: string;
  /**
   * Only for calls of these queues. Empty: for all calls.
   */
  queues?: Array<string>;
  /**
   * Its address. After the host, `{id}`, `{number}`, `{name}`, `{called}`, `{queue}`, `{direction}`, `{agent}` and
   * `{variables.NAME}` are replaced by the call's values, percent-encoded.
   */
  url: string;
};

/**
 * Why a campaign calls.
 */
export type CallPurpose = "marketing" | "survey" | "collections" | "service";

/**
 * A call has entered a queue.
 */
export type CallQueuedWebhook = {
  data: WebhookQueuedCallData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "call.queued";
};

/**
 * The hold has ended.
 */
export type CallResumedWebhook = {
  data: WebhookCallAgentData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "call.resumed";
};

/**
 * The number that an agent has dialled is being called.
 */
export type CallRingingWebhook = {
  data: WebhookCallAgentData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "call.ringing";
};

/**
 * A call has arrived, or is being dialled.
 */
export type CallStartedWebhook = {
  data: WebhookCallData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "call.started";
};

/**
 * A proposal for a call's note. Nothing of it is stored.
 */
export type CallSummary = {
  /**
   * Whether this node has a language model.
   */
  can_write_prose: boolean;
  /**
   * Whether a part of the call was not transcribed, or was too long for the model.
   */
  is_partial: boolean;
  /**
   * The request, what was agreed and details, each with its lines of the transcript.
   */
  points: Array<CallSummaryPoint>;
  /**
   * Facts and quotations, or facts and prose. It fits into a note.
   */
  text: string;
};

/**
 * One statement of a summary.
 */
export type CallSummaryPoint = {
  /**
   * What it states.
   */
  kind: CallSummaryPointKind;
  /**
   * The lines that it rests on. Empty if none was found for the model's sentence.
   */
  lines: Array<TranscriptLine>;
  /**
   * A quotation, or the model's sentence.
   */
  text: string;
};

/**
 * What a point of a summary states.
 */
export type CallSummaryPointKind = "request" | "agreed" | "detail";

/**
 * Which summary.
 */
export type CallSummaryQuery = {
  /**
   * The language of its own words; `en` by default. Quotations stay as they were said.
   */
  language?: SummaryLanguage;
  /**
   * Whether the transcript is sent to the language model, which writes prose. That takes up to 30 seconds.
   */
  prose?: boolean;
};

/**
 * An agent has transferred the call.
 */
export type CallTransferredWebhook = {
  data: WebhookTransferData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "call.transferred";
};

/**
 * What an agent, flow or trunk has used today.
 */
export type CallUsageView = {
  /**
   * Calls, answered or not.
   */
  calls: number;
  /**
   * Today's limit of calls.
   */
  calls_max?: number | null;
  /**
   * Answered calls in progress.
   */
  in_progress: number;
  /**
   * Whole minutes, including calls in progress.
   */
  minutes: number;
  /**
   * Today's limit of minutes.
   */
  minutes_max?: number | null;
  /**
   * Its name.
   */
  name: string;
  /**
   * What it is.
   */
  per: LimitScope;
  /**
   * Who did that last.
   */
  raised_by?: string | null;
  /**
   * How often its limits were raised today.
   */
  raises: number;
  /**
   * Whether it has reached a daily limit.
   */
  reached: boolean;
  /**
   * Calls that its limits have refused or ended, also for closed numbers.
   */
  refused: number;
};

/**
 * One call.
 */
export type CallView = {
  /**
   * The agent who talks or talked last.
   */
  agent?: string | null;
  /**
   * When it was answered.
   */
  answered?: number | null;
  /**
   * When it began.
   */
  arrived: number;
  /**
   * Present if the caller has left the line, keeps the place in the queue, and is to be called
   * back.
   */
  call_back?: CallBackView | null;
  /**
   * The dialled number.
   */
  called: string;
  /**
   * The caller.
   */
  caller: Caller;
  /**
   * The consultation of one of them.
   */
  consultation?: ConsultationView | null;
  /**
   * The direction of the call.
   */
  direction: CallDirection;
  /**
   * The expected further wait in milliseconds, if it can be estimated.
   */
  expected_wait_ms?: number | null;
  /**
   * Its id.
   */
  id: string;
  /**
   * Its parties.
   */
  legs: Array<LegView>;
  /**
   * The agents to whom it is offered: several if a queue rings all at once.
   */
  offered_to?: Array<string>;
  /**
   * The node that handles it.
   */
  owner: number;
  /**
   * The legs in the conversation.
   */
  parties?: Array<number>;
  /**
   * The phase of the call.
   */
  phase: Phase;
  /**
   * Its place in the queue, from 1.
   */
  position?: number | null;
  /**
   * The priority; a higher one is served first.
   */
  priority: number;
  /**
   * The queue that it is or was in last.
   */
  queue?: string | null;
  /**
   * The recording.
   */
  recording?: string | null;
  /**
   * Whether an agent has interrupted the recording.
   */
  recording_paused?: boolean;
  /**
   * What the flow has attached for the agent's screen: the `variables` of an offer.
   */
  screen_variables?: Record<string, string>;
  /**
   * The slot in which it is parked.
   */
  slot?: number | null;
  /**
   * The supervisor in it; for supervisors.
   */
  supervision?: SupervisionView | null;
  /**
   * What the IVR collected and looked up.
   */
  variables: Record<string, string>;
};

/**
 * A caller has left a voicemail.
 */
export type CallVoicemailLeftWebhook = {
  data: WebhookVoicemailData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "call.voicemail_left";
};

/**
 * An agent has saved a wrap-up code or a note.
 */
export type CallWrappedUpWebhook = {
  data: WebhookWrapUpData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "call.wrapped_up";
};

/**
 * A caller who left a queue unserved, to be called back.
 */
export type Callback = {
  /**
   * The call.
   */
  call: string;
  /**
   * When they entered it, in Unix milliseconds.
   */
  entered: number;
  /**
   * The name that came with it.
   */
  name?: string | null;
  /**
   * The caller's number.
   */
  number: string;
  /**
   * The queue.
   */
  queue: string;
  /**
   * How long they waited, in milliseconds.
   */
  waited_ms: number;
  /**
   * `abandoned`, or `congested`: the queue was full or the wait too long.
   */
  why: string;
};

/**
 * The agent for a callback.
 */
export type CallbackAgent = {
  /**
   * An agent of the campaign's queue. None: anybody.
   */
  agent?: string | null;
};

/**
 * When a callback is really due.
 */
export type CallbackBooking = {
  /**
   * The time that was asked for.
   */
  asked_ms: number;
  /**
   * The first time from then on that the calling rules and the schedule allow. None: they never will.
   */
  due_ms?: number | null;
  /**
   * For so long after it is due, a personal callback waits for its agent.
   */
  grace_minutes: number;
  /**
   * What stands in the way of the time that was asked for: a calling rule, a pause or the schedule.
   */
  rule?: string | null;
  /**
   * The same as a sentence.
   */
  text?: string | null;
  /**
   * In Chinese.
   */
  text_zh?: string | null;
};

/**
 * A callback that an agent is about to promise.
 */
export type CallbackCheckQuery = {
  /**
   * Its time, in Unix milliseconds.
   */
  at_ms: number;
  /**
   * It is for this agent.
   */
  personal?: boolean;
  /**
   * Another number to call.
   */
  phone?: string | null;
};

/**
 * Between which times.
 */
export type CallbacksQuery = {
  /**
   * Entered the queue at or after, in Unix milliseconds.
   */
  from?: number | null;
  /**
   * Entered the queue before, in Unix milliseconds.
   */
  to?: number | null;
};

/**
 * An outside party.
 */
export type Caller = {
  /**
   * The name that came with it.
   */
  name?: string | null;
  /**
   * The number, empty or `anonymous` when hidden.
   */
  number: string;
};

/**
 * How many calls of a caller are wanted.
 */
export type CallerQuery = {
  /**
   * The number of calls, 100 at most; 20 by default.
   */
  limit?: number | null;
};

/**
 * A day with shorter calling hours or none, in the customer's time.
 */
export type CallingHoliday = {
  /**
   * Once: `2027-02-06` or `2027-02-05..2027-02-12`. Every year: `12-25`, `10-01..10-03`, `11-thu-4` (November's fourth
   * Thursday), `05-mon-last`, `easter` or `easter-2`.
   */
  date: string;
  /**
   * Such as `10:00-16:00`. The weekday's hours hold too. Empty: no calls.
   */
  hours?: string;
  /**
   * Its name.
   */
  name?: string;
};

/**
 * Example rule sets. They are not legal advice.
 */
export type CallingRuleSets = {
  /**
   * By their ids.
   */
  items: Record<string, CallingRules>;
};

/**
 * The rules that a campaign keeps.
 */
export type CallingRules = {
  /**
   * Abandoned calls in 100 that a person answers, on each day. 0: an agent is on the line before each call.
   */
  abandon_percent?: number;
  /**
   * The day on which its sources were read.
   */
  as_of?: string;
  /**
   * Attempts for one lead. 0: no limit.
   */
  attempts_max?: number;
  /**
   * Attempts to one number within 24 hours, by all campaigns together. 0: no limit.
   */
  attempts_per_day?: number;
  /**
   * Whether `attempts_max` and `gap_minutes` also hold for a callback that was promised to the customer.
   */
  callbacks_keep_limits?: boolean;
  /**
   * Limits on attempts over several days.
   */
  caps?: Array<AttemptCap>;
  /**
   * A call is abandoned if no agent talks this long after the greeting.
   */
  connect_ms?: number;
  /**
   * The least time between two attempts to one number.
   */
  gap_minutes?: number;
  /**
   * Days with shorter hours or none.
   */
  holidays?: Array<CallingHoliday>;
  /**
   * Calling hours in the customer's time, such as `"mon": "09:00-20:00"`. Nobody is called on a day without any.
   */
  hours?: Record<string, string>;
  /**
   * Its name.
   */
  name?: string;
  /**
   * Only leads with evidence of consent are called.
   */
  needs_consent?: boolean;
  /**
   * What its sources do not settle.
   */
  notes?: Array<string>;
  /**
   * The purposes for which a recorded message needs consent. A campaign without a purpose counts as each of them.
   */
  recorded_needs_consent?: Array<CallPurpose>;
  /**
   * Stricter rules for some regions.
   */
  regions?: Array<RegionalRules>;
  /**
   * For so long after an abandoned call, a number is dialled only with an agent on the line.
   */
  rest_hours?: number;
  /**
   * The least time that a phone rings.
   */
  ring_seconds_min?: number;
  /**
   * Where its rules come from.
   */
  sources?: Array<string>;
};

/**
 * Which calls.
 */
export type CallsQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: string | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
  /**
   * Whether the answer must include every change that any node has acknowledged.
   */
  linear?: boolean;
  /**
   * Whether to list only calls whose callers are to be called back.
   */
  to_call_back?: boolean;
};

/**
 * One answer.
 */
export type CampaignAnswerCount = {
  /**
   * The answer.
   */
  answer: string;
  /**
   * How often it was given.
   */
  count: number;
};

/**
 * The answers in campaigns.
 */
export type CampaignAnswerReport = {
  /**
   * The questions and form fields that have answers.
   */
  questions: Array<CampaignAnswers>;
};

/**
 * What people answered to one question or form field.
 */
export type CampaignAnswers = {
  /**
   * The 50 most frequent answers, in that order.
   */
  answers: Array<CampaignAnswerCount>;
  /**
   * Its campaign.
   */
  campaign: number;
  /**
   * How often another answer was given.
   */
  others: number;
  /**
   * Its name.
   */
  question: string;
  /**
   * Its text or label, if the campaign still has it.
   */
  text?: string | null;
};

/**
 * A call to a lead has ended.
 */
export type CampaignAttemptEndedWebhook = {
  data: WebhookAttemptData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "campaign.attempt_ended";
};

/**
 * What an agent says of a call.
 */
export type CampaignCallResult = {
  /**
   * The value of a sale, in hundredths.
   */
  amount?: number | null;
  /**
   * The form, by the names of its fields.
   */
  answers?: Record<string, string>;
  /**
   * When to call back, in Unix milliseconds.
   */
  callback_ms?: number | null;
  /**
   * The number to call back, if it is another one.
   */
  callback_phone?: string | null;
  /**
   * A note.
   */
  note?: string | null;
  /**
   * The callback is for this agent. Otherwise anybody gets it.
   */
  personal?: boolean;
  /**
   * The code of one of the campaign's results.
   */
  result: string;
};

/**
 * A promised callback that has not been made.
 */
export type CampaignCallback = {
  /**
   * Its agent, if it is personal.
   */
  agent?: string | null;
  /**
   * That agent is archived, suspended or no longer in the queue, so any agent gets it when it is due.
   */
  agent_has_left: boolean;
  /**
   * The agent who promised it.
   */
  booked_by?: string | null;
  /**
   * Its campaign.
   */
  campaign: number;
  /**
   * The campaign's name.
   */
  campaign_name: string;
  /**
   * A rule has closed its lead, so it can only be cancelled.
   */
  is_closed: boolean;
  /**
   * Its time passed more than a minute ago.
   */
  is_late: boolean;
  /**
   * Its lead.
   */
  lead: number;
  /**
   * The customer's name.
   */
  name: string;
  /**
   * When it can be made as things are now, and what stands in its way.
   */
  outlook: CallbackBooking;
  /**
   * The number to call.
   */
  phone: string;
  /**
   * The time that was promised.
   */
  promised_ms: number;
};

/**
 * The new time of a callback.
 */
export type CampaignCallbackTime = {
  /**
   * In Unix milliseconds. The calling rules may move it.
   */
  at_ms: number;
};

/**
 * Which callbacks.
 */
export type CampaignCallbacksQuery = {
  /**
   * The `next` of the page before.
   */
  after?: string | null;
  /**
   * Only those of this campaign.
   */
  campaign?: number | null;
  /**
   * Rows: 100 unless given, 1,000 at most.
   */
  limit?: number | null;
};

/**
 * New settings.
 */
export type CampaignChange = {
  /**
   * The revision that was read.
   */
  revision: number;
  /**
   * All settings. Those that are left out get their defaults.
   */
  settings: CampaignSettings;
};

/**
 * What a campaign's settings can name.
 */
export type CampaignChoices = {
  /**
   * The numbers that trunks allow, the default first.
   */
  caller_ids: Array<string>;
  /**
   * The configured flows.
   */
  flows: Array<string>;
  /**
   * The queues whose campaigns you may plan.
   */
  queues: Array<string>;
  /**
   * The centre's time zone, if it has one.
   */
  time_zone?: string | null;
};

/**
 * Another agent's result in the same call.
 */
export type CampaignColleagueResult = {
  /**
   * The agent.
   */
  agent: string;
  /**
   * What they filled in.
   */
  answers: Record<string, string>;
  /**
   * Their note.
   */
  note?: string | null;
  /**
   * The label of their result.
   */
  result: string;
};

/**
 * How one campaign kept its rules.
 */
export type CampaignCompliance = {
  /**
   * Its number.
   */
  campaign: number;
  /**
   * The days on which it dialled.
   */
  days: Array<CampaignDay>;
  /**
   * Its name.
   */
  name: string;
  /**
   * How often a due lead was not dialled, by the rule that forbade it.
   */
  refusals: Record<string, number>;
  /**
   * The rule sets under which it dialled, the oldest first.
   */
  rule_sets: Array<CampaignRulesUsed>;
};

/**
 * The report for regulators. It covers every day that the period touches.
 */
export type CampaignComplianceReport = {
  /**
   * One entry for each campaign.
   */
  campaigns: Array<CampaignCompliance>;
};

/**
 * Which result to correct.
 */
export type CampaignCorrectionQuery = {
  /**
   * Whose result; your own by default.
   */
  agent?: string | null;
  /**
   * An id of 1 to 64 bytes. A correction that is repeated with the same id is made once.
   */
  command?: string | null;
};

/**
 * Rates in whole units of the currency, from 0 to 100,000.
 */
export type CampaignCosts = {
  /**
   * For each hour that an agent is on the line.
   */
  per_agent_hour?: number;
  /**
   * For each number that is dialled.
   */
  per_attempt?: number;
  /**
   * For each minute from the answer to the end of a call.
   */
  per_minute?: number;
};

/**
 * A campaign's attempts from midnight to midnight in its time zone.
 */
export type CampaignDay = {
  /**
   * Those that a person answered and no agent took in time.
   */
  abandoned: number;
  /**
   * `abandoned` in percent of `answered`.
   */
  abandoned_percent?: number | null;
  /**
   * Those that a person answered, the abandoned ones included.
   */
  answered: number;
  /**
   * Calls that left the centre.
   */
  attempts: number;
  /**
   * Attempts that were promised callbacks.
   */
  callbacks: number;
  /**
   * The date, such as `2026-12-24`.
   */
  day: string;
  /**
   * Attempts that have not ended. They are in none of the following counts.
   */
  in_progress: number;
  /**
   * The limit. If it was changed during the day, the highest under which a call was dialled.
   */
  limit_percent: number;
  /**
   * Calls that counted as answered until an agent marked them as mailboxes.
   */
  marked_mailboxes: number;
  /**
   * Calls that never left. They are no attempts.
   */
  not_dialed: number;
  /**
   * False if the day is above its limit even if people answer all calls in progress.
   */
  within_limit: boolean;
};

/**
 * A campaign with its lists.
 */
export type CampaignDetails = {
  /**
   * Who approved these settings.
   */
  approved_by?: string | null;
  /**
   * When.
   */
  approved_ms?: number | null;
  /**
   * Its promised callbacks that have not been made. A finished campaign makes none.
   */
  callbacks_open: number;
  /**
   * Its lists.
   */
  lists: Array<CampaignListProgress>;
  /**
   * Its number.
   */
  number: number;
  /**
   * The 200 latest results that were deleted or got another code. Earlier calls may have them.
   */
  retired_results?: Array<CampaignResult>;
  /**
   * Changes with its settings.
   */
  revision: number;
  /**
   * How it calls.
   */
  settings: CampaignSettings;
  /**
   * How far it is.
   */
  state: CampaignStage;
  /**
   * Why it dials or does not.
   */
  status: CampaignStatus;
};

/**
 * An earlier call with a lead.
 */
export type CampaignEarlierAttempt = {
  /**
   * Its agent.
   */
  agent?: string | null;
  /**
   * The answers to the questions or the form.
   */
  answers: Record<string, string>;
  /**
   * When it was dialled.
   */
  at_ms: number;
  /**
   * The lead rang, or was dialled by hand.
   */
  is_returned: boolean;
  /**
   * Its agents' notes, each on a new line.
   */
  note?: string | null;
  /**
   * Its outcome.
   */
  outcome: CampaignOutcome;
  /**
   * The label of the agent's result.
   */
  result?: string | null;
};

/**
 * Which campaigns and attempts to report on.
 */
export type CampaignExportQuery = {
  /**
   * What to group results by; `campaign` by default.
   */
  by?: CampaignGrouping;
  /**
   * The number of one campaign; all that you supervise by default.
   */
  campaign?: number | null;
  /**
   * The numbers of several campaigns, comma-separated.
   */
  campaigns?: string | null;
  /**
   * The kind of file; CSV by default.
   */
  format?: FileFormat;
  /**
   * Dialled at or after, in Unix milliseconds.
   */
  from?: number;
  /**
   * For people: headings in this language, and names in place of ids and codes. Without it a file is for programs.
   */
  language?: CentreLanguage | null;
  /**
   * Which table; `results` by default.
   */
  sheet?: CampaignSheet;
  /**
   * Dialled before, in Unix milliseconds.
   */
  to?: number | null;
};

/**
 * A field of the agents' form.
 */
export type CampaignField = {
  /**
   * What may be entered. Empty: any text.
   */
  choices?: Array<string>;
  /**
   * What agents see.
   */
  label: string;
  /**
   * The name of its answer: lower-case letters, digits and `_`.
   */
  name: string;
  /**
   * A sale cannot be saved without it.
   */
  required?: boolean;
};

/**
 * The figures of some attempts that have ended, and of returned calls.
 */
export type CampaignFigures = {
  /**
   * Those that a person answered and no agent took in time.
   */
  abandoned: number;
  /**
   * `abandoned` in percent of `answered`.
   */
  abandoned_percent?: number | null;
  /**
   * The amount of those sales, in hundredths.
   */
  amount: number;
  /**
   * Those that a person answered, the abandoned ones included.
   */
  answered: number;
  /**
   * `answered` in percent of `attempts`.
   */
  answered_percent?: number | null;
  /**
   * Attempts, without the calls that never left.
   */
  attempts: number;
  /**
   * Attempts that were promised callbacks.
   */
  callbacks: number;
  /**
   * Those that were dialled no more than five minutes after the promised time.
   */
  callbacks_on_time: number;
  /**
   * Agentless calls that were heard or answered to their end, also if a transfer followed.
   */
  completed: number;
  /**
   * What they cost at the rates that applied when they began, in hundredths.
   */
  cost: number;
  /**
   * `cost` for each sale.
   */
  cost_per_sale?: number | null;
  /**
   * Those after which the lead was handed over to agents.
   */
  handed_over: number;
  /**
   * Calls that never left: the agent's phone, a trunk or the carrier failed before the customer's phone rang.
   */
  not_dialed: number;
  /**
   * Agentless calls that ended before their message was heard.
   */
  not_heard: number;
  /**
   * Surveys that were answered in part.
   */
  partial: number;
  /**
   * Results that passed a lead on to a colleague. With `by=agent`, they count for the agent who passed it on.
   */
  passed_on: number;
  /**
   * Those in which a person talked with an agent or heard the agentless call.
   */
  reached: number;
  /**
   * Calls with a result in which the lead rang, or was dialled by hand. They are no attempts.
   */
  returned: number;
  /**
   * The sales among those.
   */
  returned_sold: number;
  /**
   * Attempts and returned calls whose result is a sale.
   */
  sold: number;
  /**
   * `sold` in percent of `reached` and `returned` together.
   */
  sold_percent?: number | null;
  /**
   * Milliseconds of conversation with agents. With `by=agent`, each has their own part of a transferred call.
   */
  talk_ms: number;
  /**
   * Agentless calls that an agent took over.
   */
  transferred: number;
};

/**
 * The attempts that have something in common.
 */
export type CampaignGroup = {
  /**
   * Those that a person answered and no agent took in time.
   */
  abandoned: number;
  /**
   * `abandoned` in percent of `answered`.
   */
  abandoned_percent?: number | null;
  /**
   * The amount of those sales, in hundredths.
   */
  amount: number;
  /**
   * Those that a person answered, the abandoned ones included.
   */
  answered: number;
  /**
   * `answered` in percent of `attempts`.
   */
  answered_percent?: number | null;
  /**
   * Attempts, without the calls that never left.
   */
  attempts: number;
  /**
   * Attempts that were promised callbacks.
   */
  callbacks: number;
  /**
   * Those that were dialled no more than five minutes after the promised time.
   */
  callbacks_on_time: number;
  /**
   * Agentless calls that were heard or answered to their end, also if a transfer followed.
   */
  completed: number;
  /**
   * What they cost at the rates that applied when they began, in hundredths.
   */
  cost: number;
  /**
   * `cost` for each sale.
   */
  cost_per_sale?: number | null;
  /**
   * Those after which the lead was handed over to agents.
   */
  handed_over: number;
  /**
   * The number of the campaign or list, the agent, time, script, outcome or result. Empty for attempts without one.
   */
  key: string;
  /**
   * With `by=campaign`: the present limit on `abandoned_percent`.
   */
  limit_percent?: number | null;
  /**
   * The name of the campaign or list, or the label of the result.
   */
  name?: string | null;
  /**
   * Calls that never left: the agent's phone, a trunk or the carrier failed before the customer's phone rang.
   */
  not_dialed: number;
  /**
   * Agentless calls that ended before their message was heard.
   */
  not_heard: number;
  /**
   * Surveys that were answered in part.
   */
  partial: number;
  /**
   * Results that passed a lead on to a colleague. With `by=agent`, they count for the agent who passed it on.
   */
  passed_on: number;
  /**
   * Those in which a person talked with an agent or heard the agentless call.
   */
  reached: number;
  /**
   * Calls with a result in which the lead rang, or was dialled by hand. They are no attempts.
   */
  returned: number;
  /**
   * The sales among those.
   */
  returned_sold: number;
  /**
   * With `by=script`: its text.
   */
  script?: string | null;
  /**
   * Attempts and returned calls whose result is a sale.
   */
  sold: number;
  /**
   * `sold` in percent of `reached` and `returned` together.
   */
  sold_percent?: number | null;
  /**
   * Milliseconds of conversation with agents. With `by=agent`, each has their own part of a transferred call.
   */
  talk_ms: number;
  /**
   * Agentless calls that an agent took over.
   */
  transferred: number;
};

/**
 * What results are grouped by.
 */
export type CampaignGrouping = "campaign" | "list" | "agent" | "hour" | "day" | "weekday" | "weekday-hour" | "script" | "outcome" | "result";

/**
 * Which leads go to an agent.
 */
export type CampaignHandover = {
  /**
   * The answers after which it does so at once, by the names of their questions.
   */
  answers?: Record<string, Array<string>>;
  /**
   * How long an agent has to dial or take it. Then it goes to another one.
   */
  offer_seconds?: number;
  /**
   * The outcomes after which a lead goes to an agent, once its retries are used up. `no-answer` includes `switched-off`
   * and `suspended`.
   */
  outcomes?: Array<CampaignOutcome>;
};

/**
 * The language of spoken texts.
 */
export type CampaignLanguage = "en" | "zh";

/**
 * A lead of a list.
 */
export type CampaignLead = {
  /**
   * The agent who has claimed it or booked its callback.
   */
  agent?: string | null;
  /**
   * Its attempts that count towards the caps.
   */
  attempts: number;
  /**
   * Its campaign.
   */
  campaign: number;
  /**
   * When the claim ends.
   */
  claimed_until_ms?: number | null;
  /**
   * The evidence of consent.
   */
  consent?: string | null;
  /**
   * It is not dialled before this time. 0: it has not been tried.
   */
  due_ms: number;
  /**
   * Further columns.
   */
  fields: Record<string, string>;
  /**
   * Why it was handed over to agents. From then on only they call it.
   */
  handover?: LeadHandover | null;
  /**
   * Why it is on hold.
   */
  hold?: LeadHold | null;
  /**
   * The call of its latest attempt.
   */
  last_call?: string | null;
  /**
   * Its list.
   */
  list: number;
  /**
   * The person's name.
   */
  name: string;
  /**
   * Its number.
   */
  number: number;
  /**
   * The telephone number to dial next.
   */
  phone: string;
  /**
   * All its telephone numbers.
   */
  phones: Array<string>;
  /**
   * Its key in the system that it came from.
   */
  reference?: string | null;
  /**
   * How far it is.
   */
  state: LeadState;
  /**
   * The person's possible time zones, comma-separated.
   */
  zones: string;
};

/**
 * An attempt or a returned call.
 */
export type CampaignLeadCall = {
  /**
   * The agent whose result counts, or else who talked last.
   */
  agent?: string | null;
  /**
   * What counts as its revenue, in hundredths: the sum of its sales orders, or without any, the amount of its result.
   */
  amount?: number | null;
  /**
   * The answers to the questions and the form.
   */
  answers: Record<string, string>;
  /**
   * Its id.
   */
  call: string;
  /**
   * The campaign that the lead was in.
   */
  campaign: number;
  /**
   * When it ended; none while it lasts.
   */
  ended_ms?: number | null;
  /**
   * The campaign did not dial it.
   */
  is_returned: boolean;
  /**
   * Its lead.
   */
  lead: number;
  /**
   * The outcome of an attempt that has ended, or `returned` or `dialed-by-hand`.
   */
  outcome?: string | null;
  /**
   * The lead's number in this call.
   */
  phone: string;
  /**
   * Its agents' results and their corrections, the oldest first.
   */
  results: Array<CampaignSavedResult>;
  /**
   * When it began.
   */
  started_ms: number;
};

/**
 * A lead's history.
 */
export type CampaignLeadCalls = {
  /**
   * Its 200 latest calls, the newest first, without those in campaigns that you do not manage.
   */
  calls: Array<CampaignLeadCall>;
};

/**
 * What changes of a list.
 */
export type CampaignListChange = {
  /**
   * Whether its leads are left alone.
   */
  paused?: boolean | null;
  /**
   * Its share of the calls, from 1 to 1,000.
   */
  weight?: number | null;
};

/**
 * A list's name.
 */
export type CampaignListName = {
  /**
   * Up to 100 characters.
   */
  name: string;
};

/**
 * A list and how far its leads are.
 */
export type CampaignListProgress = {
  /**
   * Its leads in each state.
   */
  leads: Record<string, number>;
  /**
   * Its name.
   */
  name: string;
  /**
   * Its number.
   */
  number: number;
  /**
   * `loading`, `active`, `paused`, or `unchecked` while it waits for its source to answer.
   */
  state: string;
  /**
   * Its share of the calls, against the weights of the other lists.
   */
  weight: number;
};

/**
 * A running campaign on the floor.
 */
export type CampaignLive = {
  /**
   * The limit on `today.abandoned_percent`.
   */
  abandon_limit_percent: number;
  /**
   * Those of them that are more than a minute overdue.
   */
  callbacks_late?: number;
  /**
   * Its promised callbacks that have not been made.
   */
  callbacks_open?: number;
  /**
   * Its calls in progress.
   */
  calls: number;
  /**
   * All its leads, by state.
   */
  leads: Record<string, number>;
  /**
   * Its leads that were handed over and wait for an agent.
   */
  leads_for_agents: number;
  /**
   * Its leads that are on hold.
   */
  leads_held: number;
  /**
   * Its leads that are still to be dialled.
   */
  leads_waiting: number;
  /**
   * How its calls are started.
   */
  mode: DialingMode;
  /**
   * Its name.
   */
  name: string;
  /**
   * It has used 95 % of that limit, after at least 100 answered calls.
   */
  near_abandon_limit: boolean;
  /**
   * Its number.
   */
  number: number;
  /**
   * Its queue.
   */
  queue?: string | null;
  /**
   * Calls that are being dialled, or are answered and not yet connected.
   */
  ringing: number;
  /**
   * How far it is.
   */
  state: CampaignStage;
  /**
   * Why it dials or does not.
   */
  status: CampaignStatus;
  /**
   * Calls in which a person talks with an agent, or hears the agentless call.
   */
  talking: number;
  /**
   * Its attempts that were dialled since midnight in its time zone, and have ended.
   */
  today: CampaignFigures;
};

/**
 * A campaign that an agent works in.
 */
export type CampaignOfAgent = {
  /**
   * How its calls are started.
   */
  mode: DialingMode;
  /**
   * Its name.
   */
  name: string;
  /**
   * Its number.
   */
  number: number;
};

/**
 * What came of an attempt. An agentless call that a person answers is `not-heard`, `partial`, or `reached` if complete.
 */
export type CampaignOutcome = "connected" | "reached" | "abandoned" | "hung-up" | "mailbox" | "message-left" | "screening" | "menu" | "unavailable" | "busy" | "no-answer" | "invalid-number" | "rejected" | "congestion" | "failed" | "not-dialed" | "switched-off" | "suspended" | "not-heard" | "partial";

/**
 * Which page.
 */
export type CampaignPageQuery = {
  /**
   * The `next` of the page before.
   */
  after?: number | null;
  /**
   * Rows: 100 unless given, 1,000 at most.
   */
  limit?: number | null;
};

/**
 * Which campaigns and attempts to report on.
 */
export type CampaignPeriodQuery = {
  /**
   * The number of one campaign; all that you supervise by default.
   */
  campaign?: number | null;
  /**
   * The numbers of several campaigns, comma-separated.
   */
  campaigns?: string | null;
  /**
   * Dialled at or after, in Unix milliseconds.
   */
  from?: number;
  /**
   * Dialled before, in Unix milliseconds.
   */
  to?: number | null;
};

/**
 * A question that is answered with keys.
 */
export type CampaignQuestion = {
  /**
   * The first branch that fits the answer says what follows. If none does, the next question follows.
   */
  branches?: Array<QuestionBranch>;
  /**
   * Keys from 0 to 8, and the answer that each stands for. Empty: the answer is a number.
   */
  choices?: Record<string, string>;
  /**
   * The most digits of that number, unless it has a range.
   */
  digits?: number;
  /**
   * The name of its answer: lower-case letters, digits and `_`.
   */
  name: string;
  /**
   * The numbers that are accepted. After any other, the question is asked again.
   */
  range?: AnswerRange | null;
  /**
   * What is said.
   */
  text: string;
};

/**
 * The results of campaigns.
 */
export type CampaignReport = {
  /**
   * With `by=hour`: the hour in which people answered the largest share of attempts, of those with at least 30.
   */
  best_hour?: number | null;
  /**
   * The key of that group, also with `by=weekday` and `by=weekday-hour`.
   */
  best_time?: string | null;
  /**
   * The groups that have attempts.
   */
  groups: Array<CampaignGroup>;
  /**
   * The leads that wait for an agent now, whatever the period.
   */
  leads_for_agents: number;
  /**
   * All of them together.
   */
  total: CampaignFigures;
};

/**
 * Which campaigns and attempts to report on.
 */
export type CampaignReportQuery = {
  /**
   * What to group by; `campaign` by default.
   */
  by?: CampaignGrouping;
  /**
   * The number of one campaign; all that you supervise by default.
   */
  campaign?: number | null;
  /**
   * The numbers of several campaigns, comma-separated.
   */
  campaigns?: string | null;
  /**
   * Dialled at or after, in Unix milliseconds.
   */
  from?: number;
  /**
   * Dialled before, in Unix milliseconds.
   */
  to?: number | null;
};

/**
 * A result that an agent can choose.
 */
export type CampaignResult = {
  /**
   * What is stored.
   */
  code: string;
  /**
   * The letter or digit that chooses it at the desk.
   */
  key?: string | null;
  /**
   * What it does to the lead.
   */
  kind: CampaignResultKind;
  /**
   * What agents see.
   */
  label: string;
};

/**
 * What a result does to its lead.
 */
export type CampaignResultKind = "sale" | "done" | "retry" | "callback" | "mailbox" | "do-not-call" | "passed-on";

/**
 * The result of a call with a lead was saved or corrected.
 */
export type CampaignResultSavedWebhook = {
  data: WebhookAttemptData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "campaign.result_saved";
};

/**
 * When a lead is called again after an outcome.
 */
export type CampaignRetry = {
  /**
   * The least wait.
   */
  after_minutes: number;
  /**
   * How often a lead is called again after this outcome.
   */
  max: number;
  /**
   * Its next number is dialled, if it has several.
   */
  next_number?: boolean;
  /**
   * The wait is made longer until the time of day differs by at least three hours.
   */
  other_time_of_day?: boolean;
};

/**
 * A rule set, and when a campaign dialled under it.
 */
export type CampaignRulesUsed = {
  /**
   * The first attempt of the period under it, in Unix milliseconds.
   */
  first_ms: number;
  /**
   * The last one.
   */
  last_ms: number;
  /**
   * The campaign's purpose at the time, which decides the do-not-call entries that held. Null: all of them.
   */
  purpose?: CallPurpose | null;
  /**
   * The rules.
   */
  rules: CallingRules;
};

/**
 * An agent's result as it was saved or corrected.
 */
export type CampaignSavedResult = {
  /**
   * Whose result it is.
   */
  agent: string;
  /**
   * When.
   */
  at_ms: number;
  /**
   * It counts for the call.
   */
  decides: boolean;
  /**
   * No correction has replaced it.
   */
  is_current: boolean;
  /**
   * What its code meant then.
   */
  kind: CampaignResultKind;
  /**
   * The result.
   */
  saved: CampaignCallResult;
  /**
   * The agent, or the manager who corrected it.
   */
  saved_by: string;
};

/**
 * A piece of a script with the lead's values.
 */
export type CampaignScriptPart = {
  /**
   * What is shown.
   */
  text: string;
  /**
   * Where it leads, if it is a link.
   */
  url?: string | null;
};

/**
 * How a campaign calls.
 */
export type CampaignSettings = {
  /**
   * What a person hears if no agent is free, after the organisation, the opt-out and the caller ID.
   */
  abandoned_text?: string;
  /**
   * Whether agents' phones answer by themselves before the customer is dialled. Left out: by each agent's setting.
   */
  auto_answer?: boolean | null;
  /**
   * The number that customers see. Empty: the one that the first trunk shows.
   */
  caller_id?: string;
  /**
   * Caller IDs by region. The first that covers a lead is shown in place of `caller_id`.
   */
  caller_ids?: Array<RegionalCallerId>;
  /**
   * New calls a second. 0: no limit.
   */
  calls_per_second?: number;
  /**
   * What calls cost, for the reports.
   */
  costs?: CampaignCosts;
  /**
   * Whether to listen for mailboxes and call screening before a call goes to an agent or the message.
   */
  detects_machines?: boolean;
  /**
   * A configured flow that an agentless call runs in place of the message and the questions.
   */
  flow?: string | null;
  /**
   * What agents fill in.
   */
  form?: Array<CampaignField>;
  /**
   * Nothing is dialled before this time, in Unix milliseconds.
   */
  from_ms?: number | null;
  /**
   * Which leads go to an agent.
   */
  handover?: CampaignHandover;
  /**
   * Agents who are kept free for inbound calls.
   */
  inbound_reserve?: number;
  /**
   * The language in which its texts are spoken.
   */
  language?: CampaignLanguage;
  /**
   * Calls at a time. 0: no limit, or 10 in an agentless campaign.
   */
  lines?: number;
  /**
   * What is said to a mailbox that is detected, or that an agent has reached. Empty: the call ends.
   */
  mailbox_text?: string;
  /**
   * What an agentless call says first.
   */
  message?: string;
  /**
   * How calls are started.
   */
  mode?: DialingMode;
  /**
   * Its name, which customers never hear.
   */
  name?: string;
  /**
   * The name that customers hear first, in the apology for an abandoned call and in an agentless call.
   */
  organisation?: string;
  /**
   * Why it calls. Without a purpose, every do-not-call entry blocks it, and its opt-outs cover all calls.
   */
  purpose?: CallPurpose | null;
  /**
   * What an agentless call asks.
   */
  questions?: Array<CampaignQuestion>;
  /**
   * The queue whose agents take the calls. Only an agentless campaign needs none.
   */
  queue?: string | null;
  /**
   * In power mode: calls for each free agent, from 1 to 10.
   */
  ratio?: number;
  /**
   * What agents choose from after a call. Empty: one of each kind, in the campaign's language.
   */
  results?: Array<CampaignResult>;
  /**
   * When a lead is called again. A lead is not called again after an outcome without a rule, except that
   * `not-heard` and `partial` then follow the rule of `hung-up`, and `switched-off` and `suspended` that of `no-answer`.
   * A suspended line then waits at least three days, and is called again only once.
   */
  retries?: {
    abandoned?: CampaignRetry;
    busy?: CampaignRetry;
    congestion?: CampaignRetry;
    connected?: CampaignRetry;
    failed?: CampaignRetry;
    "hung-up"?: CampaignRetry;
    "invalid-number"?: CampaignRetry;
    mailbox?: CampaignRetry;
    menu?: CampaignRetry;
    "message-left"?: CampaignRetry;
    "no-answer"?: CampaignRetry;
    "not-dialed"?: CampaignRetry;
    "not-heard"?: CampaignRetry;
    partial?: CampaignRetry;
    reached?: CampaignRetry;
    rejected?: CampaignRetry;
    screening?: CampaignRetry;
    suspended?: CampaignRetry;
    "switched-off"?: CampaignRetry;
    unavailable?: CampaignRetry;
  };
  /**
   * How long a customer's phone rings.
   */
  ring_seconds?: number;
  /**
   * Its own copy of a rule set.
   */
  rules?: CallingRules;
  /**
   * What is said to a call screening if no agent takes the call. Empty: it is treated as a person.
   */
  screening_text?: string;
  /**
   * What agents read. Here and in spoken texts, `{name}`, `{phone}` and `{column}` stand for the lead's values.
   */
  script?: string;
  /**
   * The IANA time zone of the campaign's days. Empty: saving fills in that of the first calendar, or UTC.
   */
  time_zone?: string;
  /**
   * The key from 0 to 8 that transfers an agentless call to an agent of the queue.
   */
  transfer_key?: string | null;
  /**
   * Nothing is dialled from this time on.
   */
  until_ms?: number | null;
  /**
   * How long an agent has after a call.
   */
  wrap_up_seconds?: number;
};

/**
 * Which table.
 */
export type CampaignSheet = "results" | "answers" | "days" | "rules" | "refusals" | "attempts" | "calls";

/**
 * How far a campaign is.
 */
export type CampaignStage = "draft" | "approved" | "running" | "paused" | "finished";

/**
 * A new state.
 */
export type CampaignStateChange = {
  /**
   * If given, the settings must still be of this revision.
   */
  revision?: number | null;
  /**
   * The state.
   */
  state: CampaignStage;
};

/**
 * A campaign has a new state.
 */
export type CampaignStateChangedWebhook = {
  data: WebhookCampaignData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "campaign.state_changed";
};

/**
 * Why a campaign dials or does not.
 */
export type CampaignStatus = {
  /**
   * For programs. Later releases add codes.
   */
  code: string;
  /**
   * It cannot dial until a person removes the cause.
   */
  needs_attention?: boolean;
  /**
   * In English.
   */
  text: string;
  /**
   * In Chinese.
   */
  text_zh: string;
  /**
   * When that ends by itself, if it is known.
   */
  until_ms?: number | null;
};

/**
 * A campaign in a list.
 */
export type CampaignSummary = {
  /**
   * Those of them that are more than a minute overdue.
   */
  callbacks_late?: number;
  /**
   * Its promised callbacks that have not been made.
   */
  callbacks_open?: number;
  /**
   * Its calls in progress.
   */
  calls: number;
  /**
   * All its leads, by state.
   */
  leads: Record<string, number>;
  /**
   * Its leads that were handed over and wait for an agent.
   */
  leads_for_agents: number;
  /**
   * Its leads that are on hold.
   */
  leads_held: number;
  /**
   * Its leads that are still to be dialled.
   */
  leads_waiting: number;
  /**
   * How its calls are started.
   */
  mode: DialingMode;
  /**
   * Its name.
   */
  name: string;
  /**
   * Its number.
   */
  number: number;
  /**
   * Its queue.
   */
  queue?: string | null;
  /**
   * How far it is.
   */
  state: CampaignStage;
  /**
   * Why it dials or does not.
   */
  status: CampaignStatus;
};

/**
 * What an agent has to do in campaigns.
 */
export type CampaignWork = {
  /**
   * In the answer to a result that books a callback: when that is due.
   */
  booked?: CallbackBooking | null;
  /**
   * Their first 100 personal callbacks, the earliest first.
   */
  callbacks: Array<CampaignLead>;
  /**
   * The running campaigns of their queues.
   */
  campaigns: Array<CampaignOfAgent>;
  /**
   * The lead that they talk to, have taken or been given, or else owe a result for.
   */
  current?: CampaignWorkItem | null;
  /**
   * Their five latest results that they can still correct, the newest first.
   */
  recent: Array<CampaignWorkItem>;
  /**
   * Their other conversations without a result: 20 at most. A returned call is here for ten minutes.
   */
  unfinished: Array<CampaignWorkItem>;
};

/**
 * A lead with what an agent needs for its call.
 */
export type CampaignWorkItem = {
  /**
   * The lead's ten latest other calls, the newest first.
   */
  attempts: Array<CampaignEarlierAttempt>;
  /**
   * The call that takes a result; none before the lead is dialled.
   */
  call?: string | null;
  /**
   * If the calling rules forbid a callback right now: the earliest time for one.
   */
  callback_from_ms?: number | null;
  /**
   * The name of the campaign.
   */
  campaign_name: string;
  /**
   * The agent can leave the campaign's message on a mailbox now.
   */
  can_leave_message: boolean;
  /**
   * What other agents have saved in that call.
   */
  colleagues: Array<CampaignColleagueResult>;
  /**
   * What to fill in.
   */
  form: Array<CampaignField>;
  /**
   * The agent's result of that call is saved.
   */
  has_result: boolean;
  /**
   * The lead rang, or was dialled by hand. A result is optional, since the call may be about something else.
   */
  is_returned: boolean;
  /**
   * The lead.
   */
  lead: CampaignLead;
  /**
   * The script's variables that the lead has no value for. They stay in it as they are written.
   */
  missing: Array<string>;
  /**
   * The time of the lead's open callback. It is personal if the lead's state is `callback`.
   */
  promised_ms?: number | null;
  /**
   * The texts of the campaign's spoken questions, by their names.
   */
  question_texts: Record<string, string>;
  /**
   * What to choose from.
   */
  results: Array<CampaignResult>;
  /**
   * That result.
   */
  saved?: CampaignCallResult | null;
  /**
   * What to read, with the lead's values.
   */
  script: string;
  /**
   * The same as text and links.
   */
  script_parts: Array<CampaignScriptPart>;
  /**
   * While the call lasts: what the lead answered before a survey transferred them.
   */
  survey_answers: Record<string, string>;
};

/**
 * A call-detail record.
 */
export type CdrView = {
  /**
   * The agent who talked last or dialled.
   */
  agent?: string | null;
  /**
   * When it was answered.
   */
  answered?: number | null;
  /**
   * When it began.
   */
  arrived: number;
  /**
   * The call.
   */
  call: string;
  /**
   * Why.
   */
  cause: Reason;
  /**
   * Its customer. Only `GET /api/v1/cdrs` has it, for those who may look up customers.
   */
  customer?: NamedCustomer | null;
  /**
   * The direction of the call.
   */
  direction: CallDirection;
  /**
   * The disposition that was saved last, by any of its agents.
   */
  disposition?: string | null;
  /**
   * When it ended.
   */
  ended: number;
  /**
   * The side that ended it.
   */
  ended_by: Party;
  /**
   * Why the dialled number was not reached.
   */
  failure?: DialFailure | null;
  /**
   * The flow that it went through last.
   */
  flow?: string | null;
  /**
   * The caller.
   */
  from: Caller;
  /**
   * Milliseconds on hold.
   */
  hold_ms: number;
  /**
   * The node that handled it at its end.
   */
  node: number;
  /**
   * The note that was saved last.
   */
  note?: string | null;
  /**
   * The notes of the call's other agents, the oldest first.
   */
  other_notes?: Array<AgentNote>;
  /**
   * The outcome.
   */
  outcome: Outcome;
  /**
   * Parties in its largest conversation; above 2 in a conference.
   */
  parties: number;
  /**
   * The queue that it was in last.
   */
  queue?: string | null;
  /**
   * The recording.
   */
  recording?: string | null;
  /**
   * Offers that came back.
   */
  redirects: number;
  /**
   * Each agent's own disposition and note, in the order in which they talked.
   */
  results?: Array<AgentResult>;
  /**
   * The caller's scores from 0 to 10, by question.
   */
  scores?: Record<string, number>;
  /**
   * Its stretches of time: flows, queues, conversations.
   */
  segments: Array<SegmentView>;
  /**
   * The SIP status that the caller was refused with; of an outbound call, that the far end sent.
   */
  status?: number | null;
  /**
   * The supervisors who were in it.
   */
  supervisors?: Array<string>;
  /**
   * How many times another node took it over.
   */
  takeovers: number;
  /**
   * Milliseconds of conversation, without hold.
   */
  talk_ms: number;
  /**
   * The dialled number.
   */
  to: string;
  /**
   * How many times it was transferred.
   */
  transfers: number;
  /**
   * The trunk that it left by last.
   */
  trunk?: string | null;
  /**
   * The variables that the IVR collected.
   */
  variables: Record<string, string>;
  /**
   * Milliseconds in queues.
   */
  wait_ms: number;
};

/**
 * Which records; they match all given conditions. The newest come first.
 */
export type CdrsQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: string | null;
  /**
   * The agent who talked last or dialled.
   */
  agent?: string | null;
  /**
   * One call.
   */
  call?: string | null;
  /**
   * Arrived at or after, in Unix milliseconds.
   */
  from?: number | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
  /**
   * The calling or called number; with `*` at its end, its beginning.
   */
  number?: string | null;
  /**
   * The outcome.
   */
  outcome?: Outcome | null;
  /**
   * The last queue.
   */
  queue?: string | null;
  /**
   * Arrived before, in Unix milliseconds.
   */
  to?: number | null;
  /**
   * A further condition as JSON, see `docs/reference/records.md`.
   */
  where?: string | null;
};

/**
 * A language of the desk.
 */
export type CentreLanguage = "en" | "zh";

/**
 * A part of the product that not every centre uses.
 */
export type CentreModule = "sales" | "campaigns" | "orders" | "knowledge" | "learning" | "quality" | "shifts";

/**
 * That somebody has passed.
 */
export type Certificate = {
  /**
   * Since when.
   */
  issued: number;
  /**
   * Its name, which is that of a skill.
   */
  name: string;
  /**
   * Whose it is.
   */
  person: string;
  /**
   * Why.
   */
  reason?: string | null;
  /**
   * Who revoked it.
   */
  revoker?: string | null;
  /**
   * The sitting that has earned it.
   */
  sitting: number;
  /**
   * Whether it holds.
   */
  state: CertificateState;
  /**
   * The end of its validity, or when it was revoked.
   */
  until?: number | null;
};

/**
 * Whether a certificate holds.
 */
export type CertificateState = "holds" | "expired" | "revoked";

/**
 * A change of one of the texts.
 */
export type Change = {
  /**
   * The change.
   */
  edit: Edit;
  /**
   * The flow that changes; without it, the text.
   */
  flow?: string | null;
};

/**
 * What a change would do.
 */
export type ChangePreview = {
  /**
   * What its author should confirm. Empty if it has faults, or is not risky.
   */
  consequences: Array<Explanation>;
  /**
   * Why it would be refused; the first 100.
   */
  faults: Array<ObjectFault>;
};

/**
 * A draft, and changes to it.
 */
export type Changes = {
  /**
   * The draft before the changes.
   */
  draft: Draft;
  /**
   * Made in this order.
   */
  edits?: Array<Change>;
};

/**
 * Either `changes` or `draft`.
 */
export type ChangesToPreview = {
  /**
   * 1 to 1,000 changes of objects.
   */
  changes?: Array<ObjectChange> | null;
  /**
   * A whole configuration.
   */
  draft?: Draft | null;
};

/**
 * The kind of a number or address.
 */
export type Channel = "phone" | "fax" | "email" | "wechat";

/**
 * An error of a channel.
 */
export type ChannelError = {
  /**
   * When, in Unix milliseconds. While the error repeats, this is updated once a minute.
   */
  at: number;
  /**
   * The node that saw it.
   */
  node: number;
  /**
   * What failed.
   */
  part: ChannelPart;
  /**
   * Why, without secrets.
   */
  reason: string;
};

/**
 * The conversations of a channel that began in a period.
 */
export type ChannelFigures = {
  /**
   * Answered by a person.
   */
  answered: number;
  /**
   * Of them: the flow or the bot helped the customer, without a person.
   */
  by_bot: number;
  /**
   * Its id.
   */
  channel: string;
  /**
   * Those in which the customer or an agent wrote, unless they were merged into another.
   */
  conversations: number;
  /**
   * Of ours: failed.
   */
  failed: number;
  /**
   * The mean time from the beginning to a person's first answer.
   */
  first_answer_ms?: number | null;
  /**
   * The number of first answers in that mean.
   */
  first_answers?: number;
  /**
   * Conversations that were closed within their service level.
   */
  in_time: number;
  /**
   * Conversations that have missed a deadline of it.
   */
  late: number;
  /**
   * Not closed.
   */
  open: number;
  /**
   * Conversations that the customer rated.
   */
  rated: number;
  /**
   * Customers' messages.
   */
  received: number;
  /**
   * Of them: with 4 or 5.
   */
  satisfied: number;
  /**
   * Ours.
   */
  sent: number;
  /**
   * Of ours: nobody knows.
   */
  unknown: number;
};

/**
 * A period.
 */
export type ChannelFiguresQuery = {
  /**
   * Its first moment, in Unix milliseconds.
   */
  from: number;
  /**
   * The first one after it.
   */
  to: number;
};

/**
 * What a channel is to customers.
 */
export type ChannelKind = "chat" | "mail" | "form" | "sms" | "wechat" | "hook" | "fax";

/**
 * The parts of a channel, each of which can fail on its own.
 */
export type ChannelPart = "connection" | "check" | "push" | "send";

/**
 * Whether a channel works.
 */
export type ChannelState = "working" | "unverified" | "failing";

/**
 * The result of a test.
 */
export type ChannelTest = {
  /**
   * What was verified, or why it failed. Without secrets.
   */
  detail: string;
  /**
   * The verdict.
   */
  result: ChannelTestResult;
};

/**
 * The verdict of a test.
 */
export type ChannelTestResult = "passed" | "failed" | "not-checked";

/**
 * A channel and its status. A form has the status of the mailbox that answers it.
 */
export type ChannelView = {
  /**
   * Since when it has been failing, in Unix milliseconds.
   */
  failing_since?: number | null;
  /**
   * Its id.
   */
  id: string;
  /**
   * What it is.
   */
  kind: ChannelKind;
  /**
   * Why it is failing. If it is not, its most recent error.
   */
  last_error?: ChannelError | null;
  /**
   * Its name for people.
   */
  name: string;
  /**
   * Whether it works.
   */
  state: ChannelState;
};

/**
 * What a visitor of a web chat does: any of these at once.
 */
export type ChatPost = {
  /**
   * Where they want the answer if they have left by then. Only the first address counts.
   */
  email?: string | null;
  /**
   * Its files, uploaded to this chat.
   */
  files?: Array<SaidFile>;
  /**
   * Of a message: different for each, 64 bytes at most. One that comes again, at any node, is taken once.
   */
  id?: string | null;
  /**
   * Their page is being closed.
   */
  leaves?: boolean;
  /**
   * They have read up to this message.
   */
  read?: number | null;
  /**
   * Its words.
   */
  text?: string;
  /**
   * The visitor is typing. Every five seconds at most.
   */
  typing?: boolean;
};

/**
 * What a visitor has seen.
 */
export type ChatQuery = {
  /**
   * The messages before this one.
   */
  before?: number | null;
  /**
   * With `version`: the answer waits for up to 20 seconds while both are still so.
   */
  conversation?: number | null;
  /**
   * See `conversation`.
   */
  version?: number | null;
};

/**
 * What a visitor of a web chat sees.
 */
export type ChatView = {
  /**
   * They have left one, and get the answer by mail if they leave.
   */
  answers_by_mail?: boolean;
  /**
   * Their last conversation; 0 if there is none.
   */
  conversation: number;
  /**
   * What stands above the first message.
   */
  greeting: string;
  /**
   * Whether there are earlier ones.
   */
  has_more: boolean;
  /**
   * Nobody who could answer is signed in.
   */
  is_unstaffed?: boolean;
  /**
   * Whether they can call from the page.
   */
  may_call: boolean;
  /**
   * The last 100 messages of all their conversations, or those before the one that was named; the oldest first.
   * `agent` is the person's name.
   */
  messages: Array<Said>;
  /**
   * Its place in its queue, from 1, while it waits.
   */
  position?: number | null;
  /**
   * The last of the visitor's messages that an agent has seen.
   */
  read: number;
  /**
   * The addresses of all nodes, as host and port: any of them goes on.
   */
  servers: Array<string>;
  /**
   * Its state.
   */
  state: ConversationState;
  /**
   * The visitor can leave a mail address, to get the answer there.
   */
  takes_email?: boolean;
  /**
   * What the chat is called.
   */
  title: string;
  /**
   * For how many milliseconds more an agent counts as typing.
   */
  typing_ms: number;
  /**
   * Its version.
   */
  version: number;
};

/**
 * What is checked.
 */
export type ChecklistCheck = "people" | "trunk" | "number" | "test_call" | "emergency" | "retention";

/**
 * One condition for going live.
 */
export type ChecklistItem = {
  /**
   * Which.
   */
  check: ChecklistCheck;
  /**
   * What is missing or doubtful.
   */
  detail?: Explanation | null;
  /**
   * Whether it holds now.
   */
  done: boolean;
};

/**
 * How the cluster's time was changed.
 */
export type ClockSet = {
  /**
   * The time before, in Unix milliseconds.
   */
  from: number;
  /**
   * Records that the wrong clock has dated in the future; they keep these dates. Missing if they cannot be counted.
   */
  future?: FutureRows | null;
  /**
   * The time after.
   */
  to: number;
};

/**
 * The cluster's time. All times are Unix milliseconds.
 */
export type ClockView = {
  /**
   * The time that calls and records are stamped with.
   */
  cluster: number;
  /**
   * The time before a jump that waits for confirmation. Deadlines and deletions are paused meanwhile.
   */
  jumped_from?: number | null;
  /**
   * The wall clocks of the voters that the answering node hears.
   */
  nodes: Array<NodeClock>;
};

/**
 * A colleague. Supervisors find more in `/api/v1/agents`.
 */
export type Colleague = {
  /**
   * The name to use for a consultation.
   */
  agent: string;
  /**
   * The name for people.
   */
  name: string;
  /**
   * Whether they have no phone that could ring, so that they are offered no calls.
   */
  no_phone?: boolean;
  /**
   * The state.
   */
  state: State;
};

/**
 * Which colleagues. With any of these, exact matches of `q` come first, then those who are ready, and those who are signed out
 * last. Without any, everybody is listed by id.
 */
export type ColleaguesQuery = {
  /**
   * Only the person with this id.
   */
  agent?: string | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
  /**
   * A part of the id or the name, in any case.
   */
  q?: string | null;
  /**
   * Leaves out those who are signed out, unless `q` is their whole id or name.
   */
  signed_in?: boolean;
};

/**
 * How a column is compared.
 */
export type ColumnComparison = "equal" | "not-equal" | "less" | "at-most" | "greater" | "at-least" | "empty" | "not-empty" | "days-ago";

/**
 * A condition on a column.
 */
export type ColumnCondition = {
  /**
   * The column.
   */
  column: string;
  /**
   * The comparison.
   */
  is: ColumnComparison;
  /**
   * What it is compared with, read as the column's type.
   */
  value?: string;
};

/**
 * What a column is imported as. Later releases add values.
 */
export type ColumnMeaning = "customer-id" | "account" | "name" | "given-name" | "middle-name" | "family-name" | "company" | "address" | "address-part" | "class" | "note" | "phone" | "fax" | "email" | "wechat" | "country-code" | "other-fields" | "time-zone" | "consent" | "reference" | "their-reference" | "type" | "text" | "state" | "answer" | "reporter" | "reporter-detail" | "question-id" | "question-type" | "question" | "options" | "option" | "solution" | "points" | "explanation" | "article" | "login" | "employee" | "password" | "role" | "team" | "queues" | "extension" | "date" | "start" | "end" | "hours" | "day" | "opened" | "closed" | "rating" | "sales-order" | "product" | "quantity" | "price" | "purpose" | "field" | "nothing";

/**
 * What became of a column.
 */
export type ColumnReport = {
  /**
   * Its letters, as in a spreadsheet.
   */
  column: string;
  /**
   * Its heading.
   */
  heading: string;
  /**
   * Whether it is hidden.
   */
  is_hidden: boolean;
  /**
   * What it is imported as.
   */
  meaning: ColumnMeaning;
  /**
   * The beginnings of its first three filled cells.
   */
  samples: Array<string>;
};

/**
 * How a column of a file is used.
 */
export type ColumnSaid = {
  /**
   * How it is used.
   */
  becomes: Becomes;
  /**
   * Its heading.
   */
  heading: string;
};

/**
 * A command with the id that the client gives it.
 */
export type CommandFrame = {
  /**
   * The last index that the client had received when it gave the command: of a reply, events, a
   * snapshot or a pong. A node that was frozen or cut off may read the command much later, after
   * it was repeated elsewhere and 64 other commands followed. Its first result is no longer
   * known then, and only this field shows that it is late. Repeat it unchanged.
   */
  after?: number | null;
  /**
   * What to do.
   */
  command: Do;
  /**
   * Different for each command of an agent, 1 to 64 bytes, such as a random UUID. A command that
   * is repeated with the same id, here or at another node, is not done again and gets the first
   * result.
   */
  id: string;
};

/**
 * Which recordings are compressed.
 */
export type CompressRecordings = {
  /**
   * Those that ended at least so many days ago; 0 for all.
   */
  older_than_days: number;
};

/**
 * One warning.
 */
export type ConfigurationWarning = {
  /**
   * In English.
   */
  message: string;
  /**
   * Its code and values. People and trunks appear by their display names.
   */
  reason?: ErrorReason | null;
};

/**
 * Warnings about the configuration in force.
 */
export type ConfigurationWarnings = {
  /**
   * The same warnings, with what a client needs to translate them.
   */
  items: Array<ConfigurationWarning>;
  /**
   * Each says in English what would happen, and what to change. The wording may change.
   */
  warnings: Array<string>;
};

/**
 * Which entries.
 */
export type ConfiguredQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: string | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
};

/**
 * What an unclear value means.
 */
export type ConsentDecision = {
  /**
   * If false, its leads are blocked when they are due. For `column = value`, true only means that it does not forbid calls.
   */
  is_consent: boolean;
  /**
   * The value, or `*` for every unclear value that has no decision of its own.
   */
  value: string;
};

/**
 * A value of the consent column that is neither a known yes nor a known no, or `column = value` for a column that looks like
 * a request not to be called. Its leads are on hold until a planner says what it means.
 */
export type ConsentValue = {
  /**
   * What a planner has said that it means. None: nobody has.
   */
  is_consent?: boolean | null;
  /**
   * How many leads have it.
   */
  leads: number;
  /**
   * As one lead has it. Others may differ in case, dates and long numbers. `*` stands for all further values.
   */
  value: string;
};

/**
 * A consultation during a conversation.
 */
export type ConsultationView = {
  /**
   * Whether the consulted party has answered.
   */
  answered: boolean;
  /**
   * Whether the agent talks with the consulted party now; otherwise with the others, while the
   * consulted party waits.
   */
  aside: boolean;
  /**
   * The leg of the agent who consults.
   */
  by: number;
  /**
   * The leg of the consulted party, if there is one yet.
   */
  with?: number | null;
};

/**
 * A way to reach somebody.
 */
export type ContactDetail = "phone" | "email";

/**
 * What is inspected.
 */
export type ContactKind = "call" | "conversation" | "order";

/**
 * A number or address.
 */
export type ContactView = {
  /**
   * Numbers may be written in any way, and are kept with the country's code.
   */
  address: string;
  /**
   * The kind of number or address.
   */
  channel: Channel;
};

/**
 * What a customer and the centre write to each other about one matter, on one channel.
 */
export type Conversation = {
  /**
   * The address that wrote first, or that was written to.
   */
  address: string;
  /**
   * The current or last agent.
   */
  agent?: string | null;
  /**
   * The alias of the mailbox that was written to. Answers are sent from it.
   */
  alias?: string | null;
  /**
   * When it began. All times are Unix milliseconds.
   */
  began: number;
  /**
   * Where the service counts: what may still be sent.
   */
  budget?: ConversationBudget | null;
  /**
   * The id of its channel.
   */
  channel: string;
  /**
   * When it was closed.
   */
  closed?: number | null;
  /**
   * Others who follow it: they joined, or were whispered to.
   */
  colleagues: Array<string>;
  /**
   * What its flow found out, for the agent.
   */
  data: Record<string, string>;
  /**
   * Since when the customer waits for a person's answer.
   */
  due_since?: number | null;
  /**
   * When a person first answered.
   */
  first_answered?: number | null;
  /**
   * In lists: the beginning of the customer's first message, which says what a chat is about. It is not stored.
   */
  first_text?: string | null;
  /**
   * Its sender is blocked: their further messages are added here, and nobody is told.
   */
  is_blocked?: boolean;
  /**
   * It waits for its `agent`, even while they are signed out. It takes no capacity, and colleagues can take it.
   */
  is_reserved?: boolean;
  /**
   * It was closed as spam.
   */
  is_spam?: boolean;
  /**
   * An agent's message was not delivered, and nobody has dealt with that yet.
   */
  is_undelivered?: boolean;
  /**
   * The kind of that.
   */
  kind: ChannelKind;
  /**
   * Its labels.
   */
  labels?: Array<string>;
  /**
   * `zh` or `en`, by what the customer writes.
   */
  language: string;
  /**
   * When its last message was written.
   */
  last_at: number;
  /**
   * The beginning of that.
   */
  last_text: string;
  /**
   * The people with an unread mention, or an unread notification from a rule.
   */
  mentioned?: Array<string>;
  /**
   * The conversation that it goes on in.
   */
  merged_into?: number | null;
  /**
   * Its number.
   */
  number: number;
  /**
   * Added to its queue's.
   */
  priority: number;
  /**
   * What the customer asked the bot before it handed them over.
   */
  question?: string | null;
  /**
   * Its queue; none before it has left its flow.
   */
  queue?: string | null;
  /**
   * The customer's rating, from 1 to 5.
   */
  rating?: number | null;
  /**
   * Where answers by mail, SMS or fax go, if not to `address`.
   */
  recipient?: string | null;
  /**
   * How it ended: one of the results in the inbox's settings.
   */
  result?: string | null;
  /**
   * Its deadlines, if a service level applies.
   */
  service?: ConversationDeadlines | null;
  /**
   * The state, which says whose turn it is.
   */
  state: ConversationState;
  /**
   * Of a mail or a form.
   */
  subject: string;
  /**
   * Until when somebody counts as typing, by log-in name; the customer's is empty.
   */
  typing: Record<string, number>;
  /**
   * The details in `who` that a visitor typed and no agent has confirmed. They link no customer.
   */
  unconfirmed?: Array<ContactDetail>;
  /**
   * The customer's messages that its agent has not seen.
   */
  unread: number;
  /**
   * Rises with each change of it or its messages.
   */
  version: number;
  /**
   * Of a web chat: since when the visitor's page is closed.
   */
  visitor_left?: number | null;
  /**
   * When it wakes, while it is snoozed.
   */
  wakes?: number | null;
  /**
   * Who the customer is, as far as that is known.
   */
  who: Writer;
};

/**
 * What is done with a conversation.
 */
export type ConversationAct = {
  /**
   * Of `label`: the labels to add.
   */
  add_labels?: Array<string>;
  /**
   * Of `hand` and `whisper`: the colleague.
   */
  agent?: string | null;
  /**
   * Of `say`: the article that it was taken from.
   */
  article?: number | null;
  /**
   * Of `say` and `forward` by mail: who gets a blind copy.
   */
  bcc?: Array<string>;
  /**
   * Of `spam`: also block the sender.
   */
  blocks?: boolean;
  /**
   * Of `say` and `forward` by mail: who gets a copy.
   */
  cc?: Array<string>;
  /**
   * Of `say`: this is the result. It closes the conversation, and may take the last message of a budget.
   */
  closes?: boolean;
  /**
   * Of `say`, `forward` and `whisper`: uploaded files.
   */
  files?: Array<SaidFile>;
  /**
   * Of `merge`: the conversation that it goes on in.
   */
  into?: number | null;
  /**
   * Of `say` and `forward` by mail: `text` is Markdown, and is sent as HTML too.
   */
  markdown?: boolean;
  /**
   * Of `resend` and `split`: the number of the message. Of `forward`: only this one, not the whole conversation.
   */
  message?: number | null;
  /**
   * Of `move`, by supervisors: 0 to 9.
   */
  priority?: number | null;
  /**
   * Of `move`: the queue.
   */
  queue?: string | null;
  /**
   * Of `say` by mail: quote the customer's last mail below the answer.
   */
  quote?: boolean;
  /**
   * Of `label`: the labels to remove.
   */
  remove_labels?: Array<string>;
  /**
   * Of `label`, `close` and `say`: the conversation's result. Empty: none.
   */
  result?: string | null;
  /**
   * Of `say`, `read` and `close`: the number of the last message on the screen.
   */
  seen?: number | null;
  /**
   * Of `say`, `forward` and `whisper`. With `hand` and `move` it is an internal note, with `split` the new subject.
   */
  text?: string;
  /**
   * Of `redirect`: the mail address or telephone number. Of `forward`: the mail address.
   */
  to?: string | null;
  /**
   * Of `snooze`: when it wakes, within a year.
   */
  until?: number | null;
  /**
   * The verb.
   */
  verb: ConversationVerb;
  /**
   * Of `identify`: who the customer is.
   */
  who?: Writer | null;
};

/**
 * A conversation has a new agent.
 */
export type ConversationAssignedWebhook = {
  data: WebhookConversationData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "conversation.assigned";
};

/**
 * What a service still lets the centre send.
 */
export type ConversationBudget = {
  /**
   * So many messages; each file is one.
   */
  left: number;
  /**
   * Until then.
   */
  until: number;
};

/**
 * A conversation was closed.
 */
export type ConversationClosedWebhook = {
  data: WebhookConversationData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "conversation.closed";
};

/**
 * The deadlines that a service level gives a conversation.
 */
export type ConversationDeadlines = {
  /**
   * When the first answer is due.
   */
  answer_by?: number | null;
  /**
   * The first answer was late, or is.
   */
  is_answer_late: boolean;
  /**
   * An unanswered conversation was merged into it, so `answer_by` holds for the next answer.
   */
  is_answer_owed?: boolean;
  /**
   * The resolution was late, or is.
   */
  is_resolution_late: boolean;
  /**
   * When it has to be closed. This moves while it is the customer's turn.
   */
  resolve_by?: number | null;
};

/**
 * A conversation with its messages.
 */
export type ConversationDetail = {
  /**
   * It.
   */
  conversation: Conversation;
  /**
   * Whether there are earlier ones.
   */
  has_more: boolean;
  /**
   * The last 200, or those before the one that was named; the oldest first.
   */
  messages: Array<Said>;
  /**
   * Its place in its queue, from 1, while it waits.
   */
  position?: number | null;
};

/**
 * A list of conversations. In all but `closed` and `spam`, who has waited longest for an answer comes first.
 */
export type ConversationList = "mine" | "waiting" | "open" | "closed" | "overdue" | "spam";

/**
 * The customer, an agent or the bot has written.
 */
export type ConversationMessageWebhook = {
  data: WebhookMessageData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "conversation.message";
};

/**
 * A conversation was opened or reopened.
 */
export type ConversationOpenedWebhook = {
  data: WebhookConversationData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "conversation.opened";
};

/**
 * What came of an entry.
 */
export type ConversationResult = {
  /**
   * The message that it wrote, or had written before.
   */
  message?: number | null;
  /**
   * The conversation that it reached.
   */
  number: number;
};

/**
 * How soon customers got a person's first answer. The target is that of their service level, or else 2 minutes for chats and 4 hours for mail.
 */
export type ConversationService = {
  /**
   * Answered within the target.
   */
  in_time: number;
  /**
   * `mail` for mail and forms, `chat` for all other channels.
   */
  kind: string;
  /**
   * Answered later, or unanswered when the target passed.
   */
  late: number;
  /**
   * The id of the queue.
   */
  queue: string;
};

/**
 * Who has to act on a conversation.
 */
export type ConversationState = "flow" | "waiting" | "given" | "open" | "answered" | "snoozed" | "closed";

/**
 * The conversations with one label or result.
 */
export type ConversationTopic = {
  /**
   * How many began in the period.
   */
  conversations: number;
  /**
   * `label` or `result`.
   */
  kind: string;
  /**
   * Its name.
   */
  name: string;
  /**
   * Of them: not closed.
   */
  open: number;
};

/**
 * The verbs. What a colleague has can be read, joined, whispered in, labelled and identified; only supervisors do the rest with it.
 */
export type ConversationVerb = "read" | "type" | "say" | "whisper" | "take" | "join" | "hand" | "move" | "snooze" | "close" | "merge" | "identify" | "resend" | "redirect" | "forward" | "label" | "split" | "spam" | "not-spam";

/**
 * Which conversations are listed.
 */
export type ConversationsQuery = {
  /**
   * The `next` of the page before.
   */
  after?: string | null;
  /**
   * Only those that this agent has, or had last.
   */
  agent?: string | null;
  /**
   * Only of this channel.
   */
  channel?: string | null;
  /**
   * Only with this label.
   */
  label?: string | null;
  /**
   * So many at most.
   */
  limit?: number | null;
  /**
   * Which list.
   */
  list?: ConversationList;
  /**
   * Words of them, in place of a list.
   */
  q?: string | null;
  /**
   * Only of this queue.
   */
  queue?: string | null;
};

/**
 * A document as the content of an article.
 */
export type ConvertedDocument = {
  /**
   * Markdown with tables: 500,000 bytes at most. `![…](file:HASH)` shows one of its files.
   */
  body?: string;
  /**
   * Its pictures and attachments: 200 at most.
   */
  files?: Array<ArticleFile>;
  /**
   * Valid from, in Unix milliseconds.
   */
  from?: number | null;
  /**
   * Other words by which it is found: 50 at most.
   */
  keywords?: Array<string>;
  /**
   * Ways in which people ask for it: 100 at most.
   */
  phrasings?: Array<string>;
  /**
   * By which it is listed: 50 at most.
   */
  tags?: Array<string>;
  /**
   * Its title, or its question: 200 characters at most.
   */
  title?: string;
  /**
   * Valid until before.
   */
  until?: number | null;
  /**
   * What was left out, guessed or not read, if the request asked for it.
   */
  warnings?: Array<DocumentWarning> | null;
};

/**
 * What the times of a work order are counted in.
 */
export type CountedIn = "working_days" | "days" | "hours" | "minutes";

/**
 * Articles to be read.
 */
export type Course = {
  /**
   * In their order.
   */
  steps: Array<CourseStep>;
  /**
   * Its title.
   */
  title: string;
};

/**
 * An article to be read.
 */
export type CourseStep = {
  /**
   * Its number.
   */
  article: number;
  /**
   * Its title.
   */
  title?: string;
};

/**
 * A new API key.
 */
export type CreatedApiKey = {
  /**
   * What is stored.
   */
  key: ApiKeyView;
  /**
   * Send it as `Authorization: Bearer …`. It cannot be shown again.
   */
  secret: string;
};

/**
 * The new data of a customer. Fields that are left out are deleted.
 */
export type CustomerBody = {
  /**
   * The customer's account number in other systems.
   */
  account?: string | null;
  /**
   * The postal address, in lines.
   */
  address?: string | null;
  /**
   * The class of the customer.
   */
  class?: string | null;
  /**
   * Where to reach them, the preferred first; 32 at most.
   */
  contacts?: Array<ContactView>;
  /**
   * Further fields by name, 32 at most.
   */
  fields?: Record<string, string>;
  /**
   * The name.
   */
  name?: string;
  /**
   * A free note.
   */
  note?: string | null;
  /**
   * The version that was edited; 0 or nothing for a new customer.
   */
  version?: number;
};

/**
 * The latest change of a customer.
 */
export type CustomerChange = {
  /**
   * What has happened.
   */
  change: CustomerChangeKind;
  /**
   * When, in Unix milliseconds.
   */
  changed: number;
  /**
   * Who did it.
   */
  changed_by: string;
  /**
   * The customer as they are now, if they were saved.
   */
  customer?: CustomerView | null;
  /**
   * The customer's id.
   */
  id: string;
  /**
   * The id of the customer who stayed, if they were merged.
   */
  into?: string | null;
};

/**
 * What has happened to a customer.
 */
export type CustomerChangeKind = "saved" | "merged" | "deleted" | "erased";

/**
 * A customer was edited.
 */
export type CustomerChangedWebhook = {
  data: WebhookCustomerData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "customer.changed";
};

/**
 * A page of changes.
 */
export type CustomerChanges = {
  /**
   * Whether more changes can be read at once.
   */
  has_more: boolean;
  /**
   * The oldest first.
   */
  items: Array<CustomerChange>;
  /**
   * The `after` of your next request, also when there are no items. It does not expire.
   */
  next: string;
};

/**
 * Which changes to read. Without `after` and `since`, the feed begins with all customers.
 */
export type CustomerChangesQuery = {
  /**
   * The `next` of the previous answer.
   */
  after?: string | null;
  /**
   * The number of changes, 1,000 at most; 100 by default.
   */
  limit?: number | null;
  /**
   * Only changes at this time or later, in Unix milliseconds. Use it for the first request, and `after` from then on.
   */
  since?: number | null;
};

/**
 * A call, a conversation or a work order.
 */
export type CustomerContact = {
  /**
   * Who had it last.
   */
  agent?: string | null;
  /**
   * When it began.
   */
  at: number;
  /**
   * Of a call: why the dialled number was not reached.
   */
  failure?: DialFailure | null;
  /**
   * The id of the call, or the number of the other.
   */
  id: string;
  /**
   * `call`, `order`, or the kind of a channel.
   */
  kind: string;
  /**
   * Its queue.
   */
  queue?: string | null;
  /**
   * Its state, or what the call came to.
   */
  state: string;
  /**
   * Its subject or first words; empty where you may not read it.
   */
  text: string;
};

/**
 * A customer was added.
 */
export type CustomerCreatedWebhook = {
  data: WebhookCustomerData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "customer.created";
};

/**
 * A customer's record was deleted.
 */
export type CustomerDeletedWebhook = {
  data: WebhookCustomerRemovalData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "customer.deleted";
};

/**
 * A customer is being erased. Erase your copy too.
 */
export type CustomerErasedWebhook = {
  data: WebhookCustomerRemovalData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "customer.erased";
};

/**
 * How an erasure is answered.
 */
export type CustomerErasureQuery = {
  /**
   * Answers 202 with the job as soon as it has started, instead of waiting for the result.
   */
  background?: boolean;
  /**
   * An id of 1 to 64 bytes. A request that is repeated with one gets the erasure that you have started, instead of 404.
   */
  command?: string | null;
};

/**
 * An erasure of a customer.
 */
export type CustomerErasureRequest = {
  /**
   * The version of the customer, as you have read it.
   */
  version: number;
};

/**
 * A field that the customer form offers. A centre has at most 32.
 */
export type CustomerField = {
  /**
   * The 1 to 200 values of a `choice`.
   */
  choices?: Array<string>;
  /**
   * Its key in a customer's `fields`, by default the name. To rename a field and keep its values, put the first name here.
   */
  key?: string | null;
  /**
   * Its label, and its heading in imports and exports. At most 60 characters.
   */
  name: string;
  /**
   * What it holds.
   */
  type?: CustomerFieldType;
};

/**
 * The type of a customer field.
 */
export type CustomerFieldType = "text" | "number" | "date" | "yes-no" | "choice";

/**
 * The centre's own fields of customers.
 */
export type CustomerFields = {
  /**
   * In the order of the form.
   */
  items: Array<CustomerField>;
};

/**
 * Everything of one customer.
 */
export type CustomerHistory = {
  /**
   * Their last 100 calls, conversations and work orders, the latest first.
   */
  contacts: Array<CustomerContact>;
  /**
   * The conversation is not linked to `who.customer`. Its details only suggest them, until an agent sends `identify`.
   */
  is_suggested?: boolean;
  /**
   * The last 100 items of their timeline. Without the right to see customers, only conversations have their text.
   */
  items: Array<TimelineItem>;
  /**
   * Older calls are archived in PostgreSQL, and lack their notes and recordings here because they cannot be read now.
   */
  older_missing?: boolean;
  /**
   * Who they are.
   */
  who: Writer;
};

/**
 * Whether a customer is on legal hold.
 */
export type CustomerHold = {
  /**
   * The hold, if there is one.
   */
  held?: Held | null;
};

/**
 * An import has added or changed customers.
 */
export type CustomerImportedWebhook = {
  data: WebhookCustomerImportData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "customer.imported";
};

/**
 * A customer's place in a campaign.
 */
export type CustomerLead = {
  /**
   * Its campaign.
   */
  campaign: number;
  /**
   * The campaign's name.
   */
  campaign_name: string;
  /**
   * The lead's number.
   */
  number: number;
  /**
   * Its state.
   */
  state: LeadState;
};

/**
 * Whose leads.
 */
export type CustomerLeadsQuery = {
  /**
   * The customer's id.
   */
  customer: string;
};

/**
 * A merge of two customers.
 */
export type CustomerMerge = {
  /**
   * The id of the customer who is removed.
   */
  duplicate: string;
  /**
   * Their version.
   */
  duplicate_version: number;
  /**
   * The version of the customer who stays, as you have read it.
   */
  version: number;
};

/**
 * A duplicate was merged into another customer.
 */
export type CustomerMergedWebhook = {
  data: WebhookCustomerMergeData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "customer.merged";
};

/**
 * In which order customers are listed.
 */
export type CustomerOrder = "added" | "newest" | "name";

/**
 * Changes to a customer, as a JSON merge patch (RFC 7396). What is left out stays, and null or an empty text deletes a value.
 */
export type CustomerPatch = {
  /**
   * The customer's account number in other systems.
   */
  account?: string | null;
  /**
   * The postal address, in lines.
   */
  address?: string | null;
  /**
   * The class of the customer.
   */
  class?: string | null;
  /**
   * Replaces all numbers and addresses.
   */
  contacts?: Array<ContactView> | null;
  /**
   * Sets or deletes the named fields, and keeps the others.
   */
  fields?: Record<string, string | null> | null;
  /**
   * The name, which cannot be deleted.
   */
  name?: string | null;
  /**
   * A free note.
   */
  note?: string | null;
  /**
   * If given, the customer must still have this version.
   */
  version?: number | null;
};

/**
 * How a customer is read.
 */
export type CustomerQuery = {
  /**
   * Whether the answer must include every change that any node has acknowledged.
   */
  linear?: boolean;
};

/**
 * What a customer's orders add up to.
 */
export type CustomerValue = {
  /**
   * When they last ordered, in Unix milliseconds.
   */
  last_order: number;
  /**
   * What those are worth, in hundredths.
   */
  money: number;
  /**
   * How many orders they have kept, wholly or in part.
   */
  orders: number;
  /**
   * The scores at this moment.
   */
  scores: ValueScores;
  /**
   * The id of their standard segment.
   */
  segment: string;
};

/**
 * A customer as it is now.
 */
export type CustomerView = {
  /**
   * The customer's account number in other systems; it is unique.
   */
  account?: string | null;
  /**
   * The postal address, in lines.
   */
  address?: string | null;
  /**
   * When it was edited last.
   */
  changed: number;
  /**
   * Who edited it last.
   */
  changed_by: string;
  /**
   * The class of the customer, such as `gold`.
   */
  class?: string | null;
  /**
   * Where to reach them, the preferred first.
   */
  contacts: Array<ContactView>;
  /**
   * Further fields by name.
   */
  fields?: Record<string, string>;
  /**
   * The id.
   */
  id: string;
  /**
   * The name.
   */
  name: string;
  /**
   * A free note.
   */
  note?: string | null;
  /**
   * The version, to be sent with an edit that is based on it.
   */
  version: number;
};

/**
 * The kind of file to export.
 */
export type CustomersExportQuery = {
  /**
   * CSV by default.
   */
  format?: FileFormat;
};

/**
 * Which customers to find. The first of `number`, `account` and `q` that is given counts. Without
 * them all are listed, for supervisors only.
 */
export type CustomersQuery = {
  /**
   * An account number.
   */
  account?: string | null;
  /**
   * The `next` of the previous page.
   */
  after?: number | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
  /**
   * Whether the answer must include every change that any node has acknowledged. This takes up
   * to a tenth of a second.
   */
  linear?: boolean;
  /**
   * A telephone or fax number, in any notation.
   */
  number?: string | null;
  /**
   * The order; the oldest first by default.
   */
  order?: CustomerOrder;
  /**
   * Parts of words in the name, account number and postal address, all of which must match; or
   * at least the last three digits of a telephone or fax number. If nobody matches, mail addresses and the values of
   * fields are searched, for 1,000 customers at most.
   */
  q?: string | null;
};

/**
 * What a query has found.
 */
export type DatabaseAnswer = {
  /**
   * The values of the variables in `save`; null if there is no row.
   */
  row?: Record<string, string> | null;
};

/**
 * A column that the database's user may read.
 */
export type DatabaseColumn = {
  /**
   * Whether results can be written into it.
   */
  is_writable: boolean;
  name: string;
  /**
   * As SQL writes it.
   */
  type: string;
};

/**
 * The step `database` with the values of its parameters.
 */
export type DatabaseQuery = {
  /**
   * The id of a `[[database]]`.
   */
  database: string;
  /**
   * The values of its placeholders, in order.
   */
  parameters?: Array<string>;
  /**
   * The SQL.
   */
  query: string;
  /**
   * The column for each variable.
   */
  save?: Record<string, string>;
  /**
   * How long it may take: 100 to 4,500.
   */
  timeout_ms: number;
};

/**
 * A table or view that the database's user may read.
 */
export type DatabaseTable = {
  columns: Array<DatabaseColumn>;
  name: string;
  schema: string;
};

/**
 * What a database's user may read.
 */
export type DatabaseTables = {
  /**
   * By schema and name.
   */
  tables: Array<DatabaseTable>;
};

/**
 * What happened where a flow waited.
 */
export type Deed = {
  deed: "listened";
} | {
  deed: "pressed";
  keys: string;
} | {
  deed: "said";
  text: string;
} | {
  deed: "waited";
} | {
  deed: "answered";
  fields: Record<string, string>;
} | {
  deed: "failed";
} | {
  deed: "unavailable";
};

/**
 * The address of a new demonstration.
 */
export type DemoAt = {
  /**
   * The address of its desk.
   */
  server: string;
};

/**
 * Whether this is a demonstration.
 */
export type DemoView = {
  /**
   * The number of nodes.
   */
  nodes: number;
  /**
   * Whether this is a demonstration, in which all callers are simulated.
   */
  simulated: boolean;
};

/**
 * Why a call to a trunk or a SIP address was not answered.
 */
export type DialFailure = {
  /**
   * The Q.850 cause in that response's Reason header.
   */
  q850_cause?: number | null;
  /**
   * Whether the called phone rang, or may have: 180 or early media came first.
   */
  rang: boolean;
  /**
   * What the status and the cause mean.
   */
  reason: FailureReason;
  /**
   * The final SIP status as it was received; missing if no final response came.
   */
  sip_status?: number | null;
};

/**
 * How calls are started.
 */
export type DialingMode = "manual" | "preview" | "progressive" | "power" | "predictive" | "agentless";

/**
 * Why a saved dialogue failed.
 */
export type DialogueCause = "task" | "slot" | "reply" | "ended";

/**
 * The first turn that did not go as saved.
 */
export type DialogueFailure = {
  /**
   * What came instead.
   */
  actual: string;
  /**
   * What differs.
   */
  cause: DialogueCause;
  /**
   * What was saved.
   */
  expected: string;
  /**
   * What the customer says in it.
   */
  say: string;
  /**
   * The slot that differs, if one does.
   */
  slot?: string | null;
  /**
   * From 1.
   */
  turn: number;
};

/**
 * How one saved dialogue went.
 */
export type DialogueResult = {
  /**
   * None if it passed.
   */
  failure?: DialogueFailure | null;
  /**
   * Its name.
   */
  name: string;
};

/**
 * How the saved dialogues went.
 */
export type DialogueResults = {
  /**
   * In the order of the flow.
   */
  items: Array<DialogueResult>;
};

/**
 * A flow whose saved dialogues are to run.
 */
export type DialogueTest = {
  /**
   * The flow, as TOML.
   */
  text: string;
};

/**
 * The disk of a node's data.
 */
export type DiskForecast = {
  /**
   * The measured growth. Unknown during the first day.
   */
  bytes_per_day?: number | null;
  /**
   * Days until the node would refuse calls. None if the growth is unknown or 0.
   */
  days_left?: number | null;
  /**
   * Bytes that are free.
   */
  free_bytes: number;
  /**
   * Bytes in use, by any program.
   */
  used_bytes: number;
};

/**
 * A command.
 */
export type Do = {
  /**
   * Another agent; for supervisors.
   */
  agent?: string | null;
  do: "ready";
} | {
  /**
   * Another agent; for supervisors.
   */
  agent?: string | null;
  do: "not-ready";
  /**
   * A code of the snapshot's `reasons`, or anything if it lists none.
   */
  reason: string;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "accept";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "decline";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "hold";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "retrieve";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "hang-up";
} | {
  do: "dial";
  /**
   * The number.
   */
  to: string;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "consult";
  /**
   * The number.
   */
  to: string;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "alternate";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "reconnect";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "conference";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "drop-party";
  /**
   * The leg, as in `conferenced` and the call's `parties`.
   */
  leg: number;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "transfer";
  /**
   * The number, or `mailbox:PERSON` for a voicemail; without it: the consulted party.
   */
  to?: string | null;
} | {
  /**
   * The call's id.
   */
  call: string;
  /**
   * A code of the queue's dispositions, or anything if it lists none. Empty: only the note is
   * saved, and the earlier disposition stays.
   */
  disposition: string;
  do: "dispose";
  /**
   * A free note.
   */
  note?: string | null;
} | {
  do: "end-wrap-up";
} | {
  /**
   * Another agent; for supervisors.
   */
  agent?: string | null;
  do: "sign-out";
} | {
  /**
   * The agent's name.
   */
  agent: string;
  do: "supervise";
  /**
   * Who hears the supervisor.
   */
  mode: SupervisionMode;
} | {
  /**
   * The agent's name.
   */
  agent: string;
  do: "take-over";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "prioritise";
  /**
   * Higher is served first; without it: high enough to be the first.
   */
  priority?: number | null;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "move-to-queue";
  /**
   * The queue's id.
   */
  queue: string;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "mute";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "unmute";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "send-keys";
  /**
   * `0`–`9`, `*`, `#`, `A`–`D`, at most 32.
   */
  keys: string;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "pause-recording";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "resume-recording";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "deflect";
  /**
   * The number.
   */
  to: string;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "park";
} | {
  do: "pick-up";
  /**
   * 1 to 99.
   */
  slot: number;
} | {
  do: "extend-wrap-up";
  /**
   * Additional seconds, up to the queue's limit.
   */
  seconds: number;
} | {
  do: "use-phone";
  /**
   * Its name, as `/api/v1/phones` lists it; without it: the agent's own phone.
   */
  phone?: string | null;
} | {
  do: "handle-message";
  /**
   * The message's id.
   */
  message: string;
} | {
  /**
   * Whether a key ends them; the key counts for the next question. Without it: yes.
   */
  barge_in?: boolean | null;
  /**
   * The call's id.
   */
  call: string;
  do: "play";
  /**
   * 1 to 32, one after the other.
   */
  prompts: Array<Prompt>;
} | {
  /**
   * Whether keys count while the prompts play. Without it: yes.
   */
  barge_in?: boolean | null;
  /**
   * Milliseconds from key to key; without it 3,000.
   */
  between_digits_ms?: number | null;
  /**
   * The call's id.
   */
  call: string;
  /**
   * The answer is complete at this number of digits, 1 to 64.
   */
  digits_max: number;
  do: "collect";
  /**
   * Milliseconds to the first key after the prompts, 100 to 60,000; without it 5,000.
   */
  first_digit_ms?: number | null;
  /**
   * Prompts to play first, at most 32.
   */
  prompts?: Array<Prompt>;
  /**
   * The key that ends the answer and is not part of it; without it `#`, empty: none.
   */
  terminator?: string | null;
} | {
  /**
   * The call's id.
   */
  call: string;
  /**
   * What the agent sees: names and texts.
   */
  data?: Record<string, string>;
  do: "enqueue";
  /**
   * 0 to 9, higher is served first; without it 0.
   */
  priority?: number | null;
  /**
   * The queue's id.
   */
  queue: string;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "set";
  /**
   * Name and text.
   */
  variables: Record<string, string>;
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "continue";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "end-call";
} | {
  /**
   * The call's id.
   */
  call: string;
  do: "leave-note";
  /**
   * At most 4,000 characters. It replaces an earlier note; an empty one removes it.
   */
  note: string;
} | {
  /**
   * Another agent; for supervisors.
   */
  agent?: string | null;
  do: "forward";
  /**
   * The number or colleague; without it the forwarding ends.
   */
  to?: string | null;
};

/**
 * The result of a do-not-call import.
 */
export type DoNotCallCounts = {
  /**
   * Numbers that are new on the list.
   */
  added?: number;
  /**
   * Numbers that were on the list before.
   */
  already_listed?: number;
  /**
   * Numbers that the file repeats.
   */
  duplicates?: number;
  /**
   * Entries of the file that block only the calls of one purpose. Left out if 0.
   */
  for_one_purpose?: number;
  /**
   * Rows without a number, or with one that cannot be read. Their other numbers are added.
   */
  invalid?: number;
  /**
   * Rows that were read.
   */
  rows?: number;
  /**
   * Numbers that their country's numbering plan does not have. They are added, but may be misspelt.
   */
  unknown?: number;
};

/**
 * A number that must not be called.
 */
export type DoNotCallEntry = {
  /**
   * Who added it; none if a flow did.
   */
  added_by?: string | null;
  /**
   * When it was added.
   */
  at_ms: number;
  /**
   * The number in E.164.
   */
  phone: string;
  /**
   * The only kind of call that it forbids. Absent: all calls.
   */
  purpose?: CallPurpose | null;
  /**
   * Where the request came from.
   */
  source: string;
};

/**
 * Which entries to export.
 */
export type DoNotCallExportQuery = {
  /**
   * For people: `added_by` has names in place of ids.
   */
  language?: CentreLanguage | null;
  /**
   * Only numbers that begin like this, with the country code.
   */
  prefix?: string;
};

/**
 * How to import a do-not-call file.
 */
export type DoNotCallImportQuery = {
  /**
   * The answers to `file.questions` of the preview, as a JSON object: `{"state:parked":"open","date-order":"day-first"}`.
   */
  answers?: string | null;
  /**
   * Answers 202 as soon as the job has started, with the counts that are expected.
   */
  background?: boolean;
  /**
   * Different for each import, 1 to 64 bytes. A request that is repeated with the same id starts no second job.
   */
  command?: string | null;
  /**
   * The country code of numbers that are written without it, such as `1`.
   */
  country_code?: string;
  /**
   * A preview: only reports what would be added.
   */
  dry_run?: boolean;
  /**
   * The encoding of a text file, such as `windows-1250`, if it cannot be detected.
   */
  encoding?: string | null;
  /**
   * Choices for sheets and columns, separated by commas. `1.C:phone` imports column C of the first sheet as a phone
   * number. `2:skip` leaves the second sheet out, `2:read` reads it even if it is hidden, and `2:visible` reads
   * only its visible rows.
   */
  mapping?: string | null;
  /**
   * Changes nothing, and describes the file even if it would be refused: `file.error` then says why.
   */
  preview?: boolean;
  /**
   * Blocks only calls with this purpose, unless a row names its own. By default all calls.
   */
  purpose?: CallPurpose | null;
};

/**
 * A part of the list, in the order of the numbers.
 */
export type DoNotCallPage = {
  /**
   * At most 50 entries.
   */
  items: Array<DoNotCallEntry>;
  /**
   * Where the next page begins, if there is one.
   */
  next?: string | null;
};

/**
 * Which part of the list.
 */
export type DoNotCallQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: string;
  /**
   * Only numbers that begin like this, with the country code.
   */
  prefix?: string;
};

/**
 * Which entries of a number to remove.
 */
export type DoNotCallRemoval = {
  /**
   * A purpose, or `all` for the entry that forbids all calls. Absent: every entry.
   */
  only?: string | null;
};

/**
 * The result of importing a do-not-call file, or its preview.
 */
export type DoNotCallReport = {
  /**
   * The rows, counted by outcome.
   */
  counts: DoNotCallCounts;
  /**
   * The result for each sheet, column and row of a file.
   */
  file?: ImportReport;
  /**
   * The job that imports it. None in a preview.
   */
  job?: number | null;
  /**
   * The same with codes, which can be translated.
   */
  problem_details: Array<RowProblem>;
  /**
   * The first 20 invalid rows and unknown numbers, each with its line and the reason.
   */
  problems: Array<string>;
  /**
   * The invalid rows as a CSV file with the reason in the first column. It can be corrected and imported.
   */
  skipped_csv?: string | null;
};

/**
 * A request not to be called.
 */
export type DoNotCallRequest = {
  /**
   * The number, with its country code unless `[numbering]` gives that.
   */
  phone: string;
  /**
   * The only kind of call to forbid. Absent: all calls.
   */
  purpose?: CallPurpose | null;
  /**
   * Where the request came from.
   */
  source?: string;
};

/**
 * Something that the author should compare with the original.
 */
export type DocumentWarning = {
  /**
   * The message in English, with the pages, cells or names concerned.
   */
  en: string;
  /**
   * What it is about.
   */
  kind: DocumentWarningKind;
  /**
   * The message in Chinese.
   */
  zh: string;
};

/**
 * What a warning is about. The most serious kinds come first.
 */
export type DocumentWarningKind = "unread-page" | "missing-package" | "damaged" | "recognised" | "characters" | "overlap" | "table" | "formulas" | "object" | "drawing" | "cell-error" | "merged" | "encoding" | "hidden-cells" | "hidden-text" | "strikethrough" | "text-boxes" | "changes" | "comments" | "slides" | "watermark" | "margins";

/**
 * The texts that can be edited and published.
 */
export type Draft = {
  /**
   * The flows, as TOML, by name.
   */
  flows: Record<string, string>;
  /**
   * Queues, agents, numbers and the like, as TOML.
   */
  text: string;
};

/**
 * Why a node drains.
 */
export type DrainQuery = {
  /**
   * Whether it is to be removed from the cluster next, and votes until then. Otherwise it is to
   * be stopped, which is refused if the other nodes have no majority.
   */
  leaves?: boolean;
};

/**
 * The end of a time, and how it was counted.
 */
export type Due = {
  /**
   * When it ends, in Unix milliseconds.
   */
  at: number;
  /**
   * How long it is, in what the order's type counts.
   */
  count: number;
  /**
   * When it began.
   */
  from: number;
  /**
   * Holidays that were not counted.
   */
  holidays?: Array<string>;
  /**
   * Days that were counted though their weekday is closed.
   */
  make_up_days?: Array<string>;
  /**
   * Whether it lies in a year whose holidays the calendar does not have yet.
   */
  provisional?: boolean;
};

/**
 * One change.
 */
export type Edit = {
  /**
   * Which entry of it. Without one: all of it.
   */
  entry?: Entry | null;
  /**
   * The key at the top of the file, such as `queue`, or `steps` in a flow.
   */
  key: string;
  /**
   * What is there from now on; `null`: nothing.
   */
  value?: unknown;
};

/**
 * How an edit is made.
 */
export type EditQuery = {
  /**
   * Different for each edit, 1 to 64 bytes: one that is repeated with the same id, at any node,
   * is not done again and gets the first result. Ids are kept for a day. The header `Idempotency-Key`
   * does the same.
   */
  command?: string | null;
};

/**
 * The configuration in force.
 */
export type Edition = {
  /**
   * The ids of archived objects, by kind. Give new objects other ids.
   */
  archived?: Record<string, Array<string>>;
  /**
   * The entries of the text.
   */
  entries: unknown;
  /**
   * All errors. Without any, it can be published.
   */
  faults: Array<Fault>;
  /**
   * The flows, as TOML, by name.
   */
  flows: Record<string, string>;
  /**
   * Its revision, to be sent when another one is published; 0: the files of the nodes are in
   * force.
   */
  revision: number;
  /**
   * The steps of the flows, by name.
   */
  steps: Record<string, unknown>;
  /**
   * Queues, agents, numbers and the like, as TOML.
   */
  text: string;
};

/**
 * How a work order was closed.
 */
export type Ending = "answered" | "refused" | "merged" | "finished";

/**
 * An entry of a list or table.
 */
export type Entry = number | string;

/**
 * The result of a change.
 */
export type EntryChanged = {
  /**
   * False if the entry already was as requested.
   */
  changed: boolean;
  /**
   * The person's permanent id, if the path has their login instead.
   */
  id?: string | null;
  /**
   * Whether the nodes' files were in force until now. Their people, queues, numbers and flows have no effect any more.
   */
  replaced_files: boolean;
  /**
   * A revision of the configuration that has the change; 0: the nodes' files have it.
   */
  revision: number;
};

/**
 * The result of an erasure.
 */
export type ErasureReport = {
  /**
   * How many records of each kind were erased.
   */
  erased: Record<string, number>;
  /**
   * What was kept, by reason.
   */
  kept: Record<string, KeptData>;
};

/**
 * An error.
 */
export type ErrorBody = {
  /**
   * What went wrong, for programs.
   */
  code: ErrorCode;
  /**
   * What went wrong, for people.
   */
  message: string;
  /**
   * The state that was needed.
   */
  needed?: string | null;
  /**
   * Exactly which error this is. Not every error has a reason.
   */
  reason?: ErrorReason | null;
  /**
   * The present state, which does not allow it.
   */
  state?: string | null;
};

/**
 * What went wrong, for programs.
 */
export type ErrorCode = "bad-request" | "unknown-frame" | "unknown-command" | "wrong-version" | "too-large" | "not-logged-in" | "wrong-password" | "locked" | "wrong-role" | "not-signed-in" | "not-found" | "not-your-call" | "wrong-state" | "wrong-phase" | "not-allowed" | "cannot-dial" | "conflict" | "bad-configuration" | "unavailable" | "unknown" | "internal";

/**
 * A stable code for one error, with the values that its message contains.
 */
export type ErrorReason = {
  /**
   * One of the codes in `docs/reference/errors.md`. Later releases add codes.
   */
  code: string;
  /**
   * The values, by name.
   */
  params: Record<string, string>;
};

/**
 * A kind of event that clients get on the WebSocket.
 */
export type EventKind = {
  /**
   * When it is published.
   */
  description: string;
  /**
   * The `what` of a change, or the `event` of an event.
   */
  name: string;
  /**
   * The `subject` of a change. Absent for the events of calls and agents.
   */
  subject?: string | null;
};

/**
 * A kind of evidence.
 */
export type Evidence = "state" | "log" | "records" | "wire";

/**
 * How papers are drawn and judged. A change leaves sittings alone that have begun.
 */
export type Exam = {
  /**
   * How often somebody may try until they pass; without it, at will.
   */
  attempts?: number | null;
  /**
   * The certificate for who passes, which is the name of a skill.
   */
  certificate?: string | null;
  /**
   * Every sitting ends by then.
   */
  closes?: number | null;
  /**
   * Whether everybody may sit it, and not only those who have it in a plan.
   */
  for_all?: boolean;
  /**
   * The time of a sitting, 1 to 1,440.
   */
  minutes: number;
  /**
   * No sitting begins before.
   */
  opens?: number | null;
  /**
   * Where the questions come from.
   */
  parts: Array<ExamPart>;
  /**
   * The share of the points that passes, 1 to 100.
   */
  pass_percent: number;
  /**
   * Whether each paper has its own order of questions and options.
   */
  shuffles?: boolean;
  /**
   * Its title.
   */
  title: string;
  /**
   * How long it holds, 1 to 3,660; without it, until it is revoked.
   */
  valid_days?: number | null;
};

/**
 * The results of an exam.
 */
export type ExamAnalysis = {
  /**
   * The questions of the sittings that are marked; first those that got the least share of their points.
   */
  questions: Array<ExamQuestionFigures>;
  /**
   * Every sitting, the oldest first.
   */
  sittings: Array<Sitting>;
};

/**
 * A bank of questions.
 */
export type ExamBank = {
  /**
   * Its title.
   */
  title: string;
};

/**
 * Questions from one bank.
 */
export type ExamPart = {
  /**
   * The bank's number.
   */
  bank: number;
  /**
   * So many, drawn for each paper; without it, all.
   */
  count?: number | null;
  /**
   * Only those of this kind.
   */
  kind?: ExamQuestionKind | null;
};

/**
 * A question.
 */
export type ExamQuestion = {
  /**
   * The article that teaches it.
   */
  article?: number | null;
  /**
   * Why; of a text, the model answer.
   */
  explanation?: string;
  /**
   * How it is answered.
   */
  kind: ExamQuestionKind;
  /**
   * 2 to 10 for `one` and `many`, else none.
   */
  options?: Array<string>;
  /**
   * 0.5 to 100, in halves.
   */
  points?: number;
  /**
   * The places of the right ones, from 0.
   */
  right?: Array<number>;
  /**
   * What is asked.
   */
  text: string;
};

/**
 * How a question was answered.
 */
export type ExamQuestionFigures = {
  /**
   * Papers that had it.
   */
  asked: number;
  /**
   * Those without an answer.
   */
  blank: number;
  /**
   * How often each option was chosen, in the order of the bank.
   */
  chosen: Array<number>;
  /**
   * The points that all got together.
   */
  got: number;
  /**
   * The question.
   */
  question: ExamQuestion;
  /**
   * Those with all its points.
   */
  right: number;
};

/**
 * How a question is answered.
 */
export type ExamQuestionKind = "one" | "many" | "true-false" | "text";

/**
 * The questions of a bank.
 */
export type ExamQuestions = {
  /**
   * All of them.
   */
  items: Array<LearningExamQuestion>;
};

/**
 * What happens to a row whose lead the campaign already has.
 */
export type ExistingLeads = "skip" | "update" | "update-and-reset";

/**
 * A sentence for an administrator.
 */
export type Explanation = {
  /**
   * In English.
   */
  message: string;
  /**
   * Its stable code, if it has one.
   */
  reason?: ErrorReason | null;
};

/**
 * Which records to export, and how.
 */
export type ExportQuery = {
  /**
   * The kind of file; CSV by default.
   */
  format?: FileFormat;
  /**
   * For people: headings in this language, names in place of ids, the customer, and times and durations with which spreadsheets compute; a CSV file opens
   * by a double click. Without it a file is for programs: times in RFC 3339, and seconds.
   */
  language?: Language | null;
  /**
   * A condition as JSON, see `docs/reference/records.md`. All records by default.
   */
  where?: string | null;
  /**
   * The time zone by its name in the tz database, such as `Europe/Berlin`; by default the centre's, or else UTC.
   */
  zone?: string | null;
};

/**
 * What became of asking for more time, which is done once.
 */
export type Extension = "asked" | "granted" | "denied";

/**
 * The kind of failure of an outgoing call.
 */
export type FailureReason = "busy" | "no-answer" | "invalid-number" | "rejected" | "congestion" | "error" | "call-limit" | "number-closed" | "switched-off" | "suspended";

/**
 * An error in a draft.
 */
export type Fault = {
  /**
   * The character in the line, from 1.
   */
  column?: number | null;
  /**
   * The flow with the error; without it, the error is in the text.
   */
  flow?: string | null;
  /**
   * The line, from 1; missing if the error concerns the whole.
   */
  line?: number | null;
  /**
   * The error.
   */
  message: string;
  /**
   * Its stable code, if it has one.
   */
  reason?: ErrorReason | null;
  /**
   * The step of the flow that has the error, if one has.
   */
  step?: string | null;
};

/**
 * The pages of a fax, and how its transmission went.
 */
export type FaxDetails = {
  /**
   * Of ours: how often it was dialled.
   */
  attempts: number;
  /**
   * In bits per second.
   */
  bit_rate: number;
  /**
   * Of ours: how many of them the other side has confirmed.
   */
  confirmed: number;
  /**
   * Of ours: the subject on its cover page. None if it has no cover.
   */
  cover?: string | null;
  /**
   * Of a received one: the pages with damaged lines, from 1.
   */
  damaged_pages: Array<number>;
  /**
   * The hash of the PDF with its pages, among the conversation's files. None before it is converted, if no page came, or if
   * its cover page named somebody who was erased.
   */
  document?: string | null;
  /**
   * Whether error correction was used.
   */
  ecm: boolean;
  /**
   * Why the last attempt failed, or why a received fax is incomplete. The message's `detail` says more.
   */
  failure?: FaxFailure | null;
  /**
   * Of ours: its own header.
   */
  header?: string | null;
  /**
   * How many pages that has.
   */
  pages: number;
  /**
   * The other machine's station ID.
   */
  remote_id: string;
  /**
   * Of ours: when it is tried again, in Unix milliseconds.
   */
  retry_at?: number | null;
  /**
   * Whether T.38 was used, as opposed to G.711.
   */
  t38: boolean;
  /**
   * Of a received one: the text that was recognised, for search. It may have errors.
   */
  text: string;
  /**
   * Why `text` is missing or incomplete.
   */
  text_failure?: string | null;
};

/**
 * Why a fax did not get through.
 */
export type FaxFailure = "busy" | "no-answer" | "invalid-number" | "not-allowed" | "call-limit" | "call-failed" | "transmission" | "interrupted" | "document" | "cancelled";

/**
 * The events of one feature.
 */
export type FeatureEvents = {
  /**
   * Its events.
   */
  events: Array<EventKind>;
  /**
   * The feature.
   */
  feature: string;
};

/**
 * What one feature has found.
 */
export type FeatureHits = {
  /**
   * Why some or all of the feature's hits are missing.
   */
  error?: ErrorBody | null;
  /**
   * The feature.
   */
  feature: string;
  /**
   * Whether it has more.
   */
  has_more: boolean;
  /**
   * Its hits, the best first.
   */
  hits: Array<SearchHit>;
};

/**
 * The live figures of one feature.
 */
export type FeatureTotals = {
  /**
   * The feature.
   */
  feature: string;
  /**
   * Its totals by name, for the whole call centre.
   */
  totals: Record<string, number>;
  /**
   * What waits in each queue that you supervise.
   */
  waiting: Array<WaitingItems>;
};

/**
 * Which figures of work orders.
 */
export type FiguresQuery = {
  /**
   * What they are grouped by; the unit by default.
   */
  by?: Grouping;
  /**
   * Opened at or after, in Unix milliseconds.
   */
  from: number;
  /**
   * Opened before.
   */
  to: number;
  /**
   * The time zone of days and months, such as `Asia/Shanghai`; by default the centre's, or else UTC.
   */
  zone?: string | null;
};

/**
 * A kind of file.
 */
export type FileFormat = "csv" | "xlsx";

/**
 * How a file is read.
 */
export type FileOptions = {
  /**
   * The answers to `file.questions` of the preview, as a JSON object: `{"state:parked":"open","date-order":"day-first"}`.
   */
  answers?: string | null;
  /**
   * The encoding of a text file, such as `windows-1250`, if it cannot be detected.
   */
  encoding?: string | null;
  /**
   * Choices for sheets and columns, separated by commas. `1.C:phone` imports column C of the first sheet as a phone
   * number. `2:skip` leaves the second sheet out, `2:read` reads it even if it is hidden, and `2:visible` reads
   * only its visible rows.
   */
  mapping?: string | null;
  /**
   * Changes nothing, and describes the file even if it would be refused: `file.error` then says why.
   */
  preview?: boolean;
};

/**
 * The state of the cluster's files at the last check.
 */
export type FileReport = {
  /**
   * When the check ended, in Unix milliseconds.
   */
  at: number;
  /**
   * Why the object store could not be used, if so.
   */
  bucket_error?: string | null;
  /**
   * Copies that the check made.
   */
  copied: number;
  /**
   * Lost files whose loss an administrator has accepted.
   */
  loss_accepted: number;
  /**
   * Files that no member has, without those whose loss was accepted.
   */
  lost: number;
  /**
   * The names or hashes of up to 20 lost files.
   */
  lost_examples: Array<string>;
  /**
   * Files that recordings, attachments and prompts need.
   */
  needed: number;
  /**
   * Members that did not answer.
   */
  silent: Array<number>;
  /**
   * Files that have one copy and should have two.
   */
  under_replicated: number;
  /**
   * Files that only members that do not answer, or a failing object store, may have.
   */
  unreachable: number;
};

/**
 * Something that contradicts the claim.
 */
export type Finding = {
  /**
   * The call that it is about.
   */
  call?: string | null;
  /**
   * The evidence that shows it.
   */
  evidence: Evidence;
  /**
   * Where in the log.
   */
  index?: number | null;
  /**
   * The contradiction, in words.
   */
  what: string;
};

/**
 * A person's decision on a finding.
 */
export type FindingDecision = {
  /**
   * A course to assign to the agent, if it is confirmed.
   */
  course?: number | null;
  /**
   * True confirms it, and false overrules it. A decision can be changed.
   */
  is_right: boolean;
};

/**
 * Where a rule has found something.
 */
export type FindingEvidence = {
  /**
   * The agent concerned.
   */
  agent: string;
  /**
   * The rule's phrase or the measured value. If it is unclear: `model-failed`, `quote-not-found`, `too-long`, `no-audio`,
   * or `model-waiting` while the model is not available and will be asked again.
   */
  detail: string;
  /**
   * When it begins, in Unix milliseconds.
   */
  from: number;
  /**
   * The rule could not decide, so a person has to look.
   */
  is_unclear: boolean;
  /**
   * When it ends.
   */
  to: number;
};

/**
 * The status of a finding.
 */
export type FindingState = "open" | "unclear" | "confirmed" | "overruled";

/**
 * Which findings. The newest come first.
 */
export type FindingsQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: number | null;
  /**
   * Of this agent.
   */
  agent?: string | null;
  /**
   * Of contacts that began at or after, in Unix milliseconds.
   */
  from?: number | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
  /**
   * Of this rule.
   */
  rule?: number | null;
  /**
   * In this state. `open` includes `unclear`.
   */
  state?: FindingState | null;
  /**
   * And before.
   */
  to?: number | null;
};

/**
 * A customer as they would be after the import.
 */
export type FirstView = {
  /**
   * The present name of the customer, if they exist.
   */
  before?: string | null;
  /**
   * The customer after the import.
   */
  customer: CustomerBody;
  /**
   * The line of the file.
   */
  line: number;
};

/**
 * A flow, and what the caller has done so far.
 */
export type FlowTrial = {
  /**
   * The dialled number.
   */
  called?: string;
  /**
   * The caller's number.
   */
  caller?: string;
  /**
   * Whether all calendars are closed.
   */
  closed?: boolean;
  /**
   * What the caller did, at each place where the flow waits, 500 at most.
   */
  deeds?: Array<Deed>;
  /**
   * Whether the flow is heard as with a speech process. Otherwise it works by keys.
   */
  speech?: boolean;
  /**
   * The flow, as TOML.
   */
  text: string;
};

/**
 * The course of the flow so far.
 */
export type FlowTrialView = {
  /**
   * How the flow ended, if it did.
   */
  end?: TrialEnd | null;
  /**
   * Each place where the flow waited, and where it waits now.
   */
  places: Array<TrialPlace>;
  /**
   * The variables now.
   */
  variables: Record<string, string>;
};

/**
 * What sources and notices can name.
 */
export type FollowUpChoices = {
  /**
   * The SMS and mail channels.
   */
  channels: Array<InboxChannel>;
  /**
   * The ids of the databases that you may use.
   */
  databases: Array<string>;
  /**
   * The types of work orders that are not confidential.
   */
  order_types: Array<OrderTypeChoice>;
  /**
   * The queues that you supervise.
   */
  queues: Array<string>;
  /**
   * The templates.
   */
  templates: Array<InboxTemplate>;
};

/**
 * Half an hour in a queue, in which something was expected or came.
 */
export type ForecastSlot = {
  /**
   * The calls that came and have ended; null until the half hour is over.
   */
  actual_calls?: number | null;
  /**
   * The conversations that came; null until the half hour is over.
   */
  actual_conversations?: number | null;
  /**
   * The agents who answer 80 % of them in 20 s.
   */
  agents: number;
  /**
   * The expected calls.
   */
  calls: number;
  /**
   * The expected conversations, on all written channels.
   */
  conversations: number;
  /**
   * When it begins, in Unix milliseconds.
   */
  from: number;
  /**
   * Whether the queue's calendar has special hours on that day, or is closed.
   */
  is_holiday: boolean;
  /**
   * The queue.
   */
  queue: string;
};

/**
 * The format of a recording.
 */
export type Format = "wav" | "alaw" | "opus" | "mp3" | "gsm" | "adpcm";

/**
 * A root that people have to remove from their computers.
 */
export type FormerHttpsRoot = {
  /**
   * Its SHA-256, in hexadecimal.
   */
  fingerprint: string;
  /**
   * Whether the nodes still serve its certificates. Choosing a certificate ends that.
   */
  served: boolean;
};

/**
 * The names behind ids that only records have.
 */
export type FormerNames = {
  /**
   * Of the flows in force.
   */
  flows: Record<string, string>;
  /**
   * Of the people who have left.
   */
  people: Record<string, string>;
  /**
   * Of removed queues.
   */
  queues: Record<string, string>;
};

/**
 * How many rows are dated in the future.
 */
export type FutureRows = {
  /**
   * Calls.
   */
  calls: number;
  /**
   * Work orders. Their due dates are late by as much.
   */
  orders: number;
};

/**
 * A gap in a recording, which is filled with silence.
 */
export type Gap = {
  /**
   * Where it begins in the joined file.
   */
  at_ms: number;
  /**
   * How long it is.
   */
  length_ms: number;
  /**
   * Why.
   */
  reason: GapReason;
};

/**
 * Why a stretch of a recording has no audio.
 */
export type GapReason = "takeover" | "pause" | "lost";

/**
 * What to search for.
 */
export type GlobalSearchQuery = {
  /**
   * The number of hits for each feature, 50 at most; 5 by default.
   */
  limit?: number | null;
  /**
   * Words, a telephone number, a mail address, or the number of an account, an order or a conversation.
   */
  q: string;
};

/**
 * How long a part is.
 */
export type Grain = "hour" | "day" | "week" | "month";

/**
 * What the figures of work orders are grouped by.
 */
export type Grouping = "unit" | "type" | "area" | "handler" | "day" | "month";

/**
 * A protection from deletion.
 */
export type Held = {
  /**
   * Who set it.
   */
  by?: string | null;
  /**
   * The reason.
   */
  reason: string;
  /**
   * When.
   */
  since: number;
};

/**
 * A conversation that an agent is working on. A chat whose visitor has left counts as mail.
 */
export type HeldConversation = {
  /**
   * The id of the agent.
   */
  agent: string;
  /**
   * Its number.
   */
  conversation: number;
  /**
   * `mail` for mail and forms, `chat` for all other channels.
   */
  kind: string;
};

/**
 * Whose history: one of these.
 */
export type HistoryQuery = {
  /**
   * Of who writes in this conversation.
   */
  conversation?: number | null;
  /**
   * Of the customer with this id.
   */
  customer?: string | null;
  /**
   * Of who has this telephone number, in any notation.
   */
  phone?: string | null;
};

/**
 * What a field holds.
 */
export type Holds = "text" | "choice" | "tree" | "date" | "place" | "plate" | "file" | "number";

/**
 * A word or a place that several work orders have.
 */
export type HotSpot = {
  /**
   * The word or place.
   */
  name: string;
  /**
   * How many have it.
   */
  orders: number;
};

/**
 * Where the certificate comes from.
 */
export type HttpsChoice = {
  method: "authority";
  /**
   * Up to 20 host names or addresses; by default the host of this request. The nodes' present addresses are added.
   * A name that the present authority cannot sign for gets a new authority, whose root everybody has to install.
   */
  names?: Array<string>;
} | {
  method: "upload";
  /**
   * The certificate, its chain and its private key, in any order.
   */
  pem: string;
} | {
  method: "acme";
  /**
   * What to order.
   */
  order: AcmeOrder;
};

/**
 * Where the certificate in use comes from. `file` is `[https]` in the node's file, which overrides the others.
 */
export type HttpsMethod = "off" | "file" | "authority" | "upload" | "acme";

/**
 * Whether clients must use HTTPS.
 */
export type HttpsRequirement = {
  /**
   * Only a request over HTTPS can turn this on.
   */
  required: boolean;
};

/**
 * HTTPS at the node that answers.
 */
export type HttpsStatus = {
  /**
   * Whether it serves a certificate that has not expired.
   */
  active: boolean;
  /**
   * The names that were chosen for the centre's own authority.
   */
  authority_names: Array<string>;
  /**
   * When it expires, in Unix milliseconds.
   */
  expires_at?: number | null;
  /**
   * A root that could sign for any site, until an administrator confirms that no computer trusts it.
   */
  former_root?: FormerHttpsRoot | null;
  /**
   * Whether this node cannot open the private key, as after a restore. Choosing a certificate again ends that.
   */
  key_lost: boolean;
  /**
   * Where that comes from.
   */
  method: HttpsMethod;
  /**
   * The names and addresses in the certificate.
   */
  names: Array<string>;
  /**
   * The latest ACME order.
   */
  order?: AcmeOrder | null;
  /**
   * Why it failed, in English.
   */
  order_failure?: string | null;
  /**
   * Whether it is still running.
   */
  ordering: boolean;
  /**
   * What keeps this node from following the setup, in English.
   */
  problem?: string | null;
  /**
   * Whether plain HTTP is redirected or refused.
   */
  required: boolean;
  /**
   * The SHA-256 of that authority's root certificate, in hexadecimal.
   */
  root_fingerprint?: string | null;
  /**
   * All names and addresses that it can sign for. Any other needs a new authority.
   */
  root_names: Array<string>;
  /**
   * The certificate that all nodes serve, or the root that issues theirs, as DER in Base64. None with `file`.
   */
  trust_anchor?: string | null;
};

/**
 * How to import a file.
 */
export type ImportQuery = {
  /**
   * The answers to `file.questions` of the preview, as a JSON object: `{"state:parked":"open","date-order":"day-first"}`.
   */
  answers?: string | null;
  /**
   * Answers 202 with the job as soon as it has started, instead of waiting for the result. It is
   * ignored in a dry run.
   */
  background?: boolean;
  /**
   * As for an edit.
   */
  command?: string | null;
  /**
   * Only shows what would be imported, and how each column would be used. Nothing is changed.
   */
  dry_run?: boolean;
  /**
   * The encoding of a text file, such as `windows-1250`, if it cannot be detected.
   */
  encoding?: string | null;
  /**
   * Choices for sheets and columns, separated by commas. `1.C:phone` imports column C of the first sheet as a phone
   * number. `2:skip` leaves the second sheet out, `2:read` reads it even if it is hidden, and `2:visible` reads
   * only its visible rows.
   */
  mapping?: string | null;
  /**
   * Changes nothing, and describes the file even if it would be refused: `file.error` then says why.
   */
  preview?: boolean;
  /**
   * If some rows have errors, imports the others and returns the bad ones. Without it, nothing
   * is imported then.
   */
  skip_bad?: boolean;
};

/**
 * Words of a file that need an answer, and what they can mean.
 */
export type ImportQuestion = {
  /**
   * The possible answers.
   */
  choices: Array<string>;
  /**
   * What is asked, such as `state` or `date-order`.
   */
  topic: string;
  /**
   * The first 100 words, including those that are answered.
   */
  words: Array<UnknownWord>;
};

/**
 * What became of a file.
 */
export type ImportReport = {
  /**
   * The encoding of a text file.
   */
  encoding?: string | null;
  /**
   * In a preview: why the file would be refused.
   */
  error?: ErrorBody | null;
  /**
   * What a column can be mapped to in this import.
   */
  meanings: Array<ColumnMeaning>;
  /**
   * What the import does not guess. A row is refused until its words are answered.
   */
  questions?: Array<ImportQuestion>;
  /**
   * All sheets, in order. A text file has one without a name.
   */
  sheets: Array<SheetReport>;
};

/**
 * The result of an import, or of a dry run.
 */
export type Imported = {
  /**
   * Customers that are new.
   */
  added: number;
  /**
   * How many existing customers were found by a number or an address, and not by id or account.
   */
  by_number?: number;
  /**
   * Existing customers that changed.
   */
  changed: number;
  /**
   * How each column was used.
   */
  columns?: Array<ColumnSaid>;
  /**
   * The result for each sheet, column and row.
   */
  file?: ImportReport;
  /**
   * In a dry run: the first customers of the file as they would be.
   */
  first?: Array<FirstView>;
  /**
   * Rows that were skipped because they are duplicates that were merged into another customer.
   */
  merged?: number;
  /**
   * The first 20 errors.
   */
  problems?: Array<string>;
  /**
   * Rows with errors.
   */
  refused?: number;
  /**
   * Rows that were skipped because an earlier row has their name and contacts, although their other cells differ.
   * They also count as `unchanged`.
   */
  repeated?: number;
  /**
   * The lines of the first 20 of those rows.
   */
  repeated_lines?: Array<number>;
  /**
   * The rows with errors as a CSV file, with the error in the first column: correct them and
   * import this file.
   */
  to_mend?: string | null;
  /**
   * Existing customers that are the same in the file.
   */
  unchanged: number;
};

/**
 * A channel.
 */
export type InboxChannel = {
  /**
   * Its id.
   */
  id: string;
  /**
   * Its kind.
   */
  kind: ChannelKind;
  /**
   * Its name for people.
   */
  name: string;
  /**
   * What is added to each message, and counts among the parts of an SMS.
   */
  signature: string;
};

/**
 * How a rule closes a conversation.
 */
export type InboxClosing = "closed" | "spam";

/**
 * Something that has to be true of a conversation. Upper and lower case are the same.
 */
export type InboxCondition = {
  /**
   * What is tested.
   */
  field: InboxField;
  /**
   * None of them may fit.
   */
  is_negated?: boolean;
  /**
   * How.
   */
  test: InboxTest;
  /**
   * One of these has to fit. 50 at most, of 200 characters each.
   */
  values: Array<string>;
};

/**
 * What a condition tests. The message is the customer's last one.
 */
export type InboxField = "subject" | "text" | "anywhere" | "from" | "to" | "channel" | "queue" | "label" | "language" | "calendar";

/**
 * What you have saved in the inbox.
 */
export type InboxPreferences = {
  /**
   * Your canned answers, by what you type behind `/`. 200 at most.
   */
  answers: Record<string, string>;
  /**
   * Your views by name: the parameters of `GET /api/v1/conversations`, as a query string. 50 at most.
   */
  views: Record<string, string>;
};

/**
 * What happens to conversations that meet some conditions.
 */
export type InboxRule = {
  /**
   * The agent to assign it to. A mail waits for them; a chat goes to them only if they are free.
   */
  agent?: string | null;
  /**
   * How it is closed. Later rules do not run then.
   */
  close?: InboxClosing | null;
  /**
   * All have to hold. 20 at most.
   */
  conditions: Array<InboxCondition>;
  /**
   * It is kept, and does not run.
   */
  is_off?: boolean;
  /**
   * The labels to add.
   */
  labels?: Array<string>;
  /**
   * Of `waiting`: after so many minutes without an answer.
   */
  minutes?: number | null;
  /**
   * Its name, which the conversation shows.
   */
  name: string;
  /**
   * The people to notify. 10 at most.
   */
  notify?: Array<string>;
  /**
   * Its priority, from 0 to 9.
   */
  priority?: number | null;
  /**
   * The queue to move it to. Only `waiting` takes it from an agent who has it.
   */
  queue?: string | null;
  /**
   * An automatic reply. `{name}` and `{conversation}` stand for their values.
   */
  reply?: string | null;
  /**
   * When it runs.
   */
  trigger: InboxTrigger;
};

/**
 * What a rule would have applied to.
 */
export type InboxRuleTrial = {
  /**
   * The latest 20 of these.
   */
  examples: Array<Conversation>;
  /**
   * How many of them it applies to.
   */
  matched: number;
  /**
   * How many conversations were tried: those of the latest 500 that you may see, and in which a customer wrote.
   */
  tried: number;
};

/**
 * How soon some conversations are answered and resolved.
 */
export type InboxServiceLevel = {
  /**
   * The time until a person's first answer.
   */
  answer_minutes?: number | null;
  /**
   * The calendar whose open hours count. Without it, all hours do.
   */
  calendar?: string | null;
  /**
   * Only on this channel.
   */
  channel?: string | null;
  /**
   * Only with this label.
   */
  label?: string | null;
  /**
   * Its name.
   */
  name: string;
  /**
   * Only in this queue.
   */
  queue?: string | null;
  /**
   * The time until it is closed, without the time in which it waits for the customer.
   */
  resolution_minutes?: number | null;
};

/**
 * The inbox's settings. Each list has 200 entries at most.
 */
export type InboxSettings = {
  /**
   * The labels that are offered. Agents can type others.
   */
  labels: Array<string>;
  /**
   * The ids of the channels on which customers are asked for a rating.
   */
  rated_channels: Array<string>;
  /**
   * Whether agents have to choose a result to close a conversation.
   */
  requires_result: boolean;
  /**
   * The results that a conversation can have.
   */
  results: Array<string>;
  /**
   * The rules, which run in this order.
   */
  rules: Array<InboxRule>;
  /**
   * The service levels. The first that fits a conversation applies.
   */
  service_levels: Array<InboxServiceLevel>;
  /**
   * Counts their changes. Send back the one that you have read.
   */
  version: number;
};

/**
 * The channels, and the canned answers.
 */
export type InboxSetup = {
  /**
   * The names of the calendars.
   */
  calendars?: Array<string>;
  /**
   * The channels.
   */
  channels: Array<InboxChannel>;
  /**
   * The labels that are offered.
   */
  labels?: Array<string>;
  /**
   * All queues, with their names for people.
   */
  queues: Record<string, string>;
  /**
   * Whether agents have to choose a result to close a conversation.
   */
  requires_result?: boolean;
  /**
   * The results that a conversation can have.
   */
  results?: Array<string>;
  /**
   * The templates.
   */
  templates: Array<InboxTemplate>;
};

/**
 * A canned answer. `{name}`, `{agent}` and the names of a conversation's data stand for their values.
 */
export type InboxTemplate = {
  /**
   * Its id, which agents type behind a `/`.
   */
  id: string;
  /**
   * Its text.
   */
  text: string;
};

/**
 * How a field is compared with a value.
 */
export type InboxTest = "contains" | "equals" | "matches";

/**
 * When a rule runs.
 */
export type InboxTrigger = "new" | "message" | "waiting";

/**
 * A contact as reviewers see it.
 */
export type InspectedContact = {
  /**
   * Who handled it, in order.
   */
  agents: Array<string>;
  /**
   * When it began, in Unix milliseconds.
   */
  began: number;
  /**
   * When it ended.
   */
  ended?: number | null;
  /**
   * The findings that you may see.
   */
  findings: Array<QualityFinding>;
  /**
   * Whether some of what was said or written is missing.
   */
  has_gaps: boolean;
  /**
   * Whether words could be checked in it.
   */
  has_text: boolean;
  /**
   * The messages of a conversation, or the request and replies of an order. A call's are in its transcript.
   */
  lines: Array<TranscriptLine>;
  /**
   * Its queue; empty if there is none.
   */
  queue: string;
  /**
   * When the recording of a call begins, if it has one. The recording has the call's id.
   */
  recorded_from?: number | null;
  /**
   * The reviews that you may see.
   */
  reviews: Array<QualityReview>;
};

/**
 * What an inspection rule looks for.
 */
export type InspectionCheck = "agent-says" | "customer-says" | "never-says" | "no-greeting" | "no-closing" | "promised-order" | "silence" | "talk-over" | "speed" | "long-hold" | "transfers" | "agent-hangs-up" | "question";

/**
 * A finding of a trial.
 */
export type InspectionExample = {
  /**
   * The id of that.
   */
  contact: string;
  /**
   * Where it is.
   */
  evidence: FindingEvidence;
  /**
   * What it is in.
   */
  kind: ContactKind;
};

/**
 * Something that every contact is checked for.
 */
export type InspectionRule = {
  /**
   * Supervisors are told of a finding at once. `agent-says` and `customer-says` are then checked during the call.
   */
  alerts?: boolean;
  /**
   * What it looks for.
   */
  check: InspectionCheck;
  /**
   * Its id; 0 for a new one.
   */
  id?: number;
  /**
   * It is kept, but not applied.
   */
  is_off?: boolean;
  /**
   * What it looks at. Checks of timing and events are only for calls.
   */
  kinds: Array<ContactKind>;
  /**
   * For checks of timing and events; see `check`.
   */
  limit?: number;
  /**
   * What its findings are called.
   */
  name: string;
  /**
   * For checks of words: any one of them counts. In calls, Chinese is matched by sound.
   */
  phrases?: Array<string>;
  /**
   * For `question`.
   */
  question?: string;
  /**
   * Only in these queues; in all if empty. Work orders have no queue, and are always checked.
   */
  queues?: Array<string>;
};

/**
 * What a rule would have found.
 */
export type InspectionTrial = {
  /**
   * The latest 20 findings.
   */
  examples: Array<InspectionExample>;
  /**
   * Of them, those with a finding.
   */
  found: number;
  /**
   * The contacts that it was tried on.
   */
  tried: number;
  /**
   * Of them, those without what it needs, such as a whole transcript.
   */
  unchecked: number;
};

/**
 * Which numbers. With any of these, exact matches of `q` come first. Without any, the first 5,000 are listed.
 */
export type InternalNumbersQuery = {
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
  /**
   * A part of the number or the name, in any case.
   */
  q?: string | null;
};

/**
 * The interval and its parts, and what counts as answered in time.
 */
export type Interval = {
  /**
   * The beginning, in Unix milliseconds; without it, from the first record.
   */
  from?: number;
  /**
   * Separate figures for each hour, day, week or month; without it, for the whole interval.
   */
  grain?: Grain | null;
  /**
   * A first call counts as successful if the caller does not come to the queue again within this
   * number of days; 7 by default.
   */
  repeat_days?: number;
  /**
   * Callers who hang up within this number of seconds do not count against the queue; 5 by
   * default.
   */
  short_seconds?: number;
  /**
   * The longest wait in seconds that counts as answered in time; by default each queue's `service_seconds`, or else 20.
   */
  threshold_seconds?: number | null;
  /**
   * The end, in Unix milliseconds.
   */
  to?: number | null;
  /**
   * The time zone of the days and hours, by its name in the tz database; UTC by default.
   */
  zone?: string | null;
};

/**
 * The state of a job.
 */
export type JobState = "running" | "undoing" | "done" | "failed" | "cancelled";

/**
 * A job: an import, an erasure or other long work.
 */
export type JobView = {
  /**
   * What it works on, if the kind does not say.
   */
  about: string;
  /**
   * Whether it can still be cancelled.
   */
  can_cancel: boolean;
  /**
   * How much of `total` is done.
   */
  done: number;
  /**
   * Why it failed; for a running job, why its last step has to be repeated.
   */
  error?: ErrorBody | null;
  /**
   * Its id.
   */
  id: number;
  /**
   * What it does, such as `customer-import`.
   */
  kind: string;
  /**
   * Who started it; absent if a node did.
   */
  owner?: string | null;
  /**
   * The result of a job that is done. Its form depends on the kind.
   */
  result?: unknown;
  /**
   * When it was started, in Unix milliseconds.
   */
  started: number;
  /**
   * Its state.
   */
  state: JobState;
  /**
   * The amount of work. Only the ratio of `done` to `total` has a meaning.
   */
  total: number;
  /**
   * When it last made progress or ended, in Unix milliseconds.
   */
  updated: number;
};

/**
 * Which page of jobs.
 */
export type JobsQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: number | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
};

/**
 * A draft with its entries and errors.
 */
export type Judged = {
  /**
   * The entries of the text.
   */
  entries: unknown;
  /**
   * All errors. Without any, it can be published.
   */
  faults: Array<Fault>;
  /**
   * The flows, as TOML, by name.
   */
  flows: Record<string, string>;
  /**
   * The steps of the flows, by name.
   */
  steps: Record<string, unknown>;
  /**
   * Queues, agents, numbers and the like, as TOML.
   */
  text: string;
};

/**
 * A recording.
 */
export type Kept = {
  /**
   * Its call.
   */
  call: CdrView;
  /**
   * The protection from deletion, if there is one.
   */
  held?: Held | null;
  /**
   * Its name.
   */
  recording: string;
};

/**
 * Something that an erasure has kept.
 */
export type KeptData = {
  /**
   * The first 100 items concerned, if they can be named.
   */
  items: Array<string>;
  /**
   * The number of further items.
   */
  more: number;
  /**
   * What it is, why it was kept, and what can be done about it.
   */
  why: string;
};

/**
 * The answer to a suggestion.
 */
export type KnowledgeAnswer = {
  /**
   * 5,000 characters at most.
   */
  text: string;
};

/**
 * What a reader did.
 */
export type KnowledgeDeed = "opened" | "confirmed" | "sent" | "helped" | "unhelpful" | "missed";

/**
 * Which file is sent.
 */
export type KnowledgeDocumentQuery = {
  /**
   * Its name, which is the title if it has none.
   */
  name?: string;
  /**
   * Adds `warnings` to the answer. Without it, the answer can be sent back unchanged as an article's content.
   */
  warnings?: boolean;
};

/**
 * What waits for somebody.
 */
export type KnowledgeDuties = {
  /**
   * Announcements to confirm.
   */
  unread: number;
  /**
   * Revisions to review, approve or publish.
   */
  waiting: number;
};

/**
 * A suggestion, with what became of it.
 */
export type KnowledgeFeedback = {
  /**
   * The answer.
   */
  answer?: string | null;
  /**
   * Who gave that.
   */
  answered_by?: string | null;
  /**
   * When.
   */
  at: number;
  /**
   * Who suggests it.
   */
  by: string;
  /**
   * Its number.
   */
  number: number;
  /**
   * What is suggested.
   */
  suggestion: KnowledgeSuggestion;
  /**
   * The title of its article then.
   */
  title?: string | null;
};

/**
 * Which suggestions.
 */
export type KnowledgeFeedbackQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: number | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
  /**
   * Only those without an answer.
   */
  open?: boolean;
};

/**
 * The figures of some days.
 */
export type KnowledgeFigures = {
  /**
   * How many questions were asked.
   */
  asked: number;
  /**
   * For how many nothing was found or taken.
   */
  missed: number;
  /**
   * Those that were asked most.
   */
  most_asked: Array<KnowledgeQuestion>;
  /**
   * The articles that were used most.
   */
  most_used: Array<ArticleFigures>;
  /**
   * The questions that were missed most.
   */
  not_found: Array<KnowledgeQuestion>;
  /**
   * Those that most often did not help, or were called wrong.
   */
  unhelpful: Array<ArticleFigures>;
};

/**
 * Of which days.
 */
export type KnowledgeFiguresQuery = {
  /**
   * So many of the latest, in UTC; 30 by default. Questions are kept for 90, counts of articles for 730.
   */
  days?: number | null;
};

/**
 * What a reader did, for the figures and the ranking.
 */
export type KnowledgeNote = {
  /**
   * What the caller answered in the flow, one `name=value` a line.
   */
  answers?: string | null;
  /**
   * With which article. All but `missed` need it.
   */
  article?: number | null;
  /**
   * The caller's number.
   */
  caller?: string | null;
  /**
   * What they had searched for.
   */
  question?: string | null;
  /**
   * The queue of their call.
   */
  queue?: string | null;
  /**
   * The revision that they had. `confirmed` fails with `conflict` if it is old.
   */
  revision?: number | null;
  /**
   * What.
   */
  what: KnowledgeDeed;
};

/**
 * A question that was asked.
 */
export type KnowledgeQuestion = {
  /**
   * How often.
   */
  asked: number;
  /**
   * How often nothing was found or taken.
   */
  missed: number;
  /**
   * Of these, by customers.
   */
  of_bot: number;
  /**
   * Its words.
   */
  text: string;
};

/**
 * What came of an entry.
 */
export type KnowledgeResult = {
  /**
   * The article, the library or the suggestion.
   */
  number: number;
  /**
   * Of an import: the number of each article, by its key.
   */
  numbers?: Record<string, number>;
  /**
   * How many articles were moved, or new in an import.
   */
  taken: number;
  /**
   * Its version now.
   */
  version: number;
};

/**
 * An article in one language or both.
 */
export type KnowledgeSample = {
  /**
   * Its folder in Chinese, and in English.
   */
  category?: Array<string>;
  /**
   * In English.
   */
  en?: ArticleContent | null;
  /**
   * Whether it is in the tree of questions.
   */
  faq?: boolean;
  /**
   * Whether it is for staff alone, and so in a library that the bot does not read.
   */
  internal?: boolean;
  /**
   * What the solution calls it. One that is there already is left as it is.
   */
  key: string;
  /**
   * Its tags.
   */
  tags?: Array<string>;
  /**
   * In Chinese.
   */
  zh?: ArticleContent | null;
};

/**
 * What came of samples.
 */
export type KnowledgeSampled = {
  /**
   * The number of each, by its key and then its language.
   */
  numbers: Record<string, Record<string, number>>;
  /**
   * How many articles were new.
   */
  taken: number;
};

/**
 * What a reader suggests.
 */
export type KnowledgeSuggestion = {
  /**
   * The article, if it is about one.
   */
  article?: number | null;
  /**
   * In their words: 5,000 characters at most.
   */
  text: string;
  /**
   * What it is about.
   */
  topic: KnowledgeTopic;
};

/**
 * What a suggestion is about.
 */
export type KnowledgeTopic = "wrong" | "policy" | "process" | "wording";

/**
 * What is known about a caller.
 */
export type KnownCaller = {
  /**
   * The customers with this number, if there are several; ten at most.
   */
  candidates?: Array<CustomerView>;
  /**
   * The customer with this number, if there is exactly one; otherwise the one with the account
   * number that the flow collected as `account`. An agent's choice for the call comes before both.
   */
  customer?: CustomerView | null;
  /**
   * The customer's latest calls, or else those with the number that belong to no customer. The newest first.
   */
  history: Array<PastCall>;
};

/**
 * A column of the ladder.
 */
export type Lane = "caller" | "node" | "queue" | "agent";

/**
 * The language of a file.
 */
export type Language = "en" | "zh";

/**
 * What is done to leads.
 */
export type LeadAction = "reset" | "move" | "remove";

/**
 * A person to call.
 */
export type LeadBody = {
  /**
   * The evidence of consent, such as `web form 2026-03-01`. Put `yes:` before evidence in your own words.
   */
  consent?: string | null;
  /**
   * Up to 40 texts for agents and flows. Their names consist of small letters, digits and underscores.
   */
  fields?: Record<string, string>;
  /**
   * The person's name.
   */
  name?: string;
  /**
   * Up to ten numbers, in the order in which they are tried.
   */
  phones: Array<string>;
  /**
   * The person's key in your own system.
   */
  reference?: string | null;
  /**
   * IANA time zones, comma-separated. They are added to those of the numbers.
   */
  time_zone?: string | null;
};

/**
 * A change to many leads.
 */
export type LeadChange = {
  /**
   * What to do.
   */
  action: LeadAction;
  /**
   * To which leads. An empty filter means all.
   */
  filter: LeadFilter;
  /**
   * Also changes leads that have bought in this campaign.
   */
  include_buyers?: boolean;
  /**
   * The destination of a move.
   */
  to?: LeadDestination | null;
};

/**
 * How to change leads.
 */
export type LeadChangeQuery = {
  /**
   * Answers 202 with the job as soon as it has started.
   */
  background?: boolean;
  /**
   * Different for each change, 1 to 64 bytes. A request that is repeated with the same id starts no second job.
   */
  command?: string | null;
  /**
   * A preview: only reports what would be changed.
   */
  dry_run?: boolean;
};

/**
 * What a change has done, or would do.
 */
export type LeadChangeReport = {
  /**
   * The leads that are changed.
   */
  changed: number;
  /**
   * The leads that are left alone, by reason.
   */
  skipped: Record<string, number>;
  /**
   * In a preview: matching leads beyond the 50,000 that it checks.
   */
  unchecked: number;
};

/**
 * Which leads to choose from.
 */
export type LeadChoicesQuery = {
  /**
   * Rows: 100 unless given, 1,000 at most.
   */
  limit?: number | null;
  /**
   * The beginning of a number with its country code, or part of a name among the first 5,000 due leads.
   */
  q?: string;
};

/**
 * How many leads match.
 */
export type LeadCount = {
  /**
   * The names of the fields of each list's first leads, for further filters.
   */
  fields: Array<string>;
  /**
   * The count.
   */
  leads: number;
};

/**
 * Which leads to count.
 */
export type LeadCountQuery = {
  /**
   * A `LeadFilter` as JSON.
   */
  filter?: string | null;
};

/**
 * A customer whom a lead belongs to.
 */
export type LeadCustomer = {
  /**
   * Their id.
   */
  id: string;
  /**
   * Their name.
   */
  name: string;
};

/**
 * Where leads are moved to.
 */
export type LeadDestination = {
  /**
   * The same campaign, or another one.
   */
  campaign: number;
  /**
   * One of its lists.
   */
  list?: number | null;
  /**
   * Or the name of a new list.
   */
  name?: string | null;
};

/**
 * A lead with its customer.
 */
export type LeadDetails = {
  /**
   * When it was last dialled.
   */
  called_ms?: number | null;
  /**
   * Its customer, or two who share its number. Empty if you may not read customers.
   */
  customers: Array<LeadCustomer>;
  /**
   * The lead.
   */
  lead: CampaignLead;
  /**
   * The name of its list.
   */
  list_name: string;
  /**
   * The outcome of that attempt.
   */
  outcome?: string | null;
  /**
   * Why it is not being called. None if it is in a call or was reached.
   */
  reason?: LeadReason | null;
  /**
   * When it was last reset.
   */
  reset_ms?: number | null;
  /**
   * The result code of its last call, which may be one that the person made.
   */
  result?: string | null;
};

/**
 * Which leads to export.
 */
export type LeadExportQuery = {
  /**
   * A `LeadFilter` as JSON.
   */
  filter?: string | null;
  /**
   * The kind of file; CSV by default.
   */
  format?: FileFormat;
  /**
   * For people: states, outcomes, results and reasons as words of this language. Without it they are codes.
   */
  language?: CentreLanguage | null;
};

/**
 * Which leads of a campaign. They match all given conditions. Erased leads match none.
 */
export type LeadFilter = {
  /**
   * At most so many attempts.
   */
  attempts_max?: number | null;
  /**
   * At least so many attempts.
   */
  attempts_min?: number | null;
  /**
   * Last dialled before, in Unix milliseconds. An ISO 8601 date or time works too.
   */
  called_before_ms?: number | null;
  /**
   * Last dialled at or after, in Unix milliseconds. An ISO 8601 date or time works too.
   */
  called_from_ms?: number | null;
  /**
   * Up to five fields with their whole values. The case of A to Z is ignored. An empty value finds leads without one.
   */
  fields?: Record<string, string>;
  /**
   * Only these leads, 1,000 at most.
   */
  leads?: Array<number> | null;
  /**
   * Their list.
   */
  list?: number | null;
  /**
   * The last attempt had any of these outcomes.
   */
  outcomes?: Array<CampaignOutcome>;
  /**
   * A part of the name or of a number, or the whole reference.
   */
  q?: string;
  /**
   * The last call had any of these result codes.
   */
  results?: Array<string>;
  /**
   * Any of these states.
   */
  states?: Array<LeadState>;
};

/**
 * Why a lead was handed to agents.
 */
export type LeadHandover = {
  /**
   * That answer.
   */
  answer?: string | null;
  /**
   * The outcome of the attempt.
   */
  outcome: CampaignOutcome;
  /**
   * The question, if an answer is the reason.
   */
  question?: string | null;
};

/**
 * Why a lead is on hold.
 */
export type LeadHold = {
  /**
   * The cause.
   */
  cause: LeadHoldCause;
  /**
   * The variable that the lead has no usable value for.
   */
  field?: string | null;
};

/**
 * What keeps a lead from being dialled.
 */
export type LeadHoldCause = "no-route" | "missing-value";

/**
 * Which leads.
 */
export type LeadPageQuery = {
  /**
   * The `next` of the page before.
   */
  after?: number | null;
  /**
   * Rows: 100 unless given, 1,000 at most.
   */
  limit?: number | null;
  /**
   * Part of a name or of a telephone number, or a whole reference.
   */
  q?: string;
};

/**
 * Why a lead is not being called.
 */
export type LeadReason = {
  /**
   * The cause.
   */
  code: LeadReasonCode;
  /**
   * The region, holiday or field that it is about.
   */
  detail?: string | null;
  /**
   * When this wait ends, in Unix milliseconds.
   */
  until_ms?: number | null;
};

/**
 * What keeps a lead from being called.
 */
export type LeadReasonCode = "erased" | "do-not-call" | "opted-out" | "opt-out-corrected" | "no-consent" | "regional-consent" | "recording-consent" | "unclear-consent" | "no-route" | "missing-value" | "attempts-used" | "retries-used" | "invalid-number" | "new-number" | "campaign-inactive" | "list-inactive" | "no-hours" | "outside-hours" | "regional-hours" | "holiday" | "period-limit" | "too-soon" | "resting" | "with-agent" | "callback" | "retry" | "postponed" | "queued";

/**
 * Which page of leads.
 */
export type LeadSearchQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: number | null;
  /**
   * A `LeadFilter` as JSON.
   */
  filter?: string | null;
  /**
   * Rows: 100 by default, 1,000 at most.
   */
  limit?: number | null;
};

/**
 * How far a lead is.
 */
export type LeadState = "waiting" | "calling" | "talked" | "callback" | "needs-agent" | "held" | "done" | "exhausted" | "blocked";

/**
 * A lead with its last call.
 */
export type LeadView = {
  /**
   * When it was last dialled.
   */
  called_ms?: number | null;
  /**
   * The lead.
   */
  lead: CampaignLead;
  /**
   * The name of its list.
   */
  list_name: string;
  /**
   * The outcome of that attempt.
   */
  outcome?: string | null;
  /**
   * Why it is not being called. None if it is in a call or was reached.
   */
  reason?: LeadReason | null;
  /**
   * When it was last reset.
   */
  reset_ms?: number | null;
  /**
   * The result code of its last call, which may be one that the person made.
   */
  result?: string | null;
};

/**
 * Which node is to lead.
 */
export type LeaderRequest = {
  /**
   * The node.
   */
  node: number;
};

/**
 * The leads of a new list.
 */
export type LeadsBody = {
  /**
   * In the order in which they are called.
   */
  leads: Array<LeadBody>;
};

/**
 * What somebody does. All but `read`, `start`, `answer` and `hand-in` is for supervisors and administrators.
 */
export type LearningAct = {
  do: "save";
  number?: number | null;
  thing: LearningThing;
  version?: number | null;
} | {
  do: "remove";
  number: number;
} | {
  bank: number;
  do: "save-question";
  number?: number | null;
  question: ExamQuestion;
  version?: number | null;
} | {
  bank: number;
  do: "remove-question";
  number: number;
} | {
  article: number;
  course: number;
  do: "read";
} | {
  do: "start";
  exam: number;
} | {
  answer: SittingAnswer;
  do: "answer";
  place: number;
  sitting: number;
} | {
  do: "hand-in";
  sitting: number;
} | {
  do: "mark";
  marks: Array<SittingMark>;
  sitting: number;
} | {
  do: "give-back";
  sitting: number;
} | {
  do: "revoke";
  reason: string;
  sitting: number;
};

/**
 * Something as it is kept.
 */
export type LearningCourse = {
  /**
   * What it says.
   */
  it: Course;
  /**
   * Its number.
   */
  number: number;
  /**
   * What a change of it must name.
   */
  version: number;
};

/**
 * Something as it is kept.
 */
export type LearningExam = {
  /**
   * What it says.
   */
  it: Exam;
  /**
   * Its number.
   */
  number: number;
  /**
   * What a change of it must name.
   */
  version: number;
};

/**
 * Something as it is kept.
 */
export type LearningExamBank = {
  /**
   * What it says.
   */
  it: ExamBank;
  /**
   * Its number.
   */
  number: number;
  /**
   * What a change of it must name.
   */
  version: number;
};

/**
 * Something as it is kept.
 */
export type LearningExamQuestion = {
  /**
   * What it says.
   */
  it: ExamQuestion;
  /**
   * Its number.
   */
  number: number;
  /**
   * What a change of it must name.
   */
  version: number;
};

/**
 * A language of samples.
 */
export type LearningLanguage = "zh" | "en";

/**
 * Something as it is kept.
 */
export type LearningLearningPlan = {
  /**
   * What it says.
   */
  it: LearningPlan;
  /**
   * Its number.
   */
  number: number;
  /**
   * What a change of it must name.
   */
  version: number;
};

/**
 * Who has to learn what, and by when.
 */
export type LearningPlan = {
  /**
   * To be read.
   */
  courses?: Array<number>;
  /**
   * By when.
   */
  due?: number | null;
  /**
   * To be passed.
   */
  exams?: Array<number>;
  /**
   * And for these.
   */
  people?: Array<string>;
  /**
   * It is for all who have exactly one of these roles, now or later.
   */
  roles?: Array<Role>;
  /**
   * Its title.
   */
  title: string;
};

/**
 * What came of it.
 */
export type LearningResult = {
  /**
   * Questions of a file that are new.
   */
  added: number;
  /**
   * Questions of a file that replace others.
   */
  changed: number;
  /**
   * The number of the thing, question or sitting; of samples, the exam's; of an answer, the `order` of the one
   * that stays.
   */
  number: number;
};

/**
 * A question in two languages.
 */
export type LearningSample = {
  /**
   * The key of the article that teaches it.
   */
  article?: string | null;
  /**
   * In English.
   */
  en?: LearningWording | null;
  /**
   * How it is answered.
   */
  kind: ExamQuestionKind;
  /**
   * The places of the right options, from 0. Without options, 0 is true and 1 false.
   */
  right?: Array<number>;
  /**
   * In Chinese.
   */
  zh?: LearningWording | null;
};

/**
 * What a solution brings.
 */
export type LearningSamples = {
  /**
   * The numbers of the course's articles, by the keys that questions name.
   */
  articles: Record<string, number>;
  /**
   * The name of the certificate.
   */
  certificate: string;
  /**
   * Which wording of the questions is taken.
   */
  language: LearningLanguage;
  /**
   * The bank.
   */
  questions: Array<LearningSample>;
  /**
   * Of the bank, the course, the exam and the plan.
   */
  title: string;
};

/**
 * All that trainers have set up, and what waits for them.
 */
export type LearningSetup = {
  /**
   * The articles of courses that were archived, have expired or were deleted. Plans do not require them.
   */
  archived_articles?: Array<number>;
  /**
   * The banks.
   */
  banks: Array<LearningExamBank>;
  /**
   * The courses.
   */
  courses: Array<LearningCourse>;
  /**
   * The exams.
   */
  exams: Array<LearningExam>;
  /**
   * The plans.
   */
  plans: Array<LearningLearningPlan>;
  /**
   * Sittings with texts that nobody has marked: the oldest 1,000.
   */
  to_mark: Array<Sitting>;
};

/**
 * One of the things that trainers set up.
 */
export type LearningThing = {
  bank: ExamBank;
} | {
  course: Course;
} | {
  exam: Exam;
} | {
  plan: LearningPlan;
};

/**
 * A question in one language.
 */
export type LearningWording = {
  /**
   * Why, or the model answer.
   */
  explanation?: string;
  /**
   * What can be chosen.
   */
  options?: Array<string>;
  /**
   * What is asked.
   */
  text: string;
};

/**
 * How far one party of a call is.
 */
export type LegPhase = "arriving" | "answering" | "dialing" | "ringing" | "answered" | "refusing" | "ending" | "ended";

/**
 * The audio of one leg, as one node measured it.
 */
export type LegQuality = {
  /**
   * The agent, if the leg is an agent's phone.
   */
  agent?: string | null;
  /**
   * The last codec.
   */
  codec: string;
  /**
   * When the measurement ended, in Unix milliseconds.
   */
  ended: number;
  /**
   * Its mean jitter.
   */
  jitter_ms?: number | null;
  /**
   * The leg's number in its call. The first is 0.
   */
  leg: number;
  /**
   * The loss of audio from the far end, from 0 to 100.
   */
  loss_percent?: number | null;
  /**
   * The estimated mean opinion score of the worse direction, from 1 to 4.4. Null if no audio came.
   */
  mos?: number | null;
  /**
   * The node.
   */
  node: number;
  /**
   * RTP packets from the far end.
   */
  packets_received: number;
  /**
   * RTP packets to the far end.
   */
  packets_sent: number;
  /**
   * The mean jitter that it reports.
   */
  remote_jitter_ms?: number | null;
  /**
   * The loss of audio to the far end, if it reports that by RTCP.
   */
  remote_loss_percent?: number | null;
  /**
   * The mean round trip, if the far end sends RTCP.
   */
  round_trip_ms?: number | null;
  /**
   * The trunk, if the leg used one.
   */
  trunk?: string | null;
};

/**
 * The kind of a party.
 */
export type LegRole = "caller" | "agent" | "trunk" | "target";

/**
 * One party of a call.
 */
export type LegView = {
  /**
   * The agent, if it is an agent's phone.
   */
  agent?: string | null;
  /**
   * Whether its phone holds the call.
   */
  held: boolean;
  /**
   * Whether its agent is muted.
   */
  muted?: boolean;
  /**
   * Its number in the call.
   */
  number: number;
  /**
   * The kind of party.
   */
  role: LegRole;
  /**
   * The state of the leg.
   */
  state: LegPhase;
  /**
   * The called address; empty for the caller.
   */
  target: string;
};

/**
 * A message to a partner, and what became of it.
 */
export type LetterView = {
  /**
   * When it was written, in Unix milliseconds.
   */
  at: number;
  /**
   * What went wrong last.
   */
  detail: string;
  /**
   * To which partner.
   */
  partner: string;
  /**
   * `waiting`, `sending`, `accepted`, `failed`, or `unknown`: it may have arrived.
   */
  state: string;
};

/**
 * A library.
 */
export type Library = {
  /**
   * Who approves revisions and phrasings.
   */
  approvers?: LibraryCircle;
  /**
   * Whether those who wrote a revision are kept from reviewing and approving it.
   */
  four_eyes?: boolean;
  /**
   * By which an archive knows it. The node gives it.
   */
  key?: string;
  /**
   * Its name. That of the first one may be empty.
   */
  name?: string;
  /**
   * Whether a review has to come before the approval.
   */
  needs_review?: boolean;
  /**
   * Its number; 0 makes a new one.
   */
  number?: number;
  /**
   * Whether the bot tells customers what is published in it.
   */
  public?: boolean;
  /**
   * Who publishes, archives and moves.
   */
  publishers?: LibraryCircle;
  /**
   * Who reads what is published, and may share an experience. All below do, too.
   */
  readers?: LibraryCircle;
  /**
   * Who reviews, and changes everybody's.
   */
  reviewers?: LibraryCircle;
  /**
   * The version that was read.
   */
  version?: number;
  /**
   * Who writes articles, and changes their own.
   */
  writers?: LibraryCircle;
};

/**
 * Who has a right. Administrators always do.
 */
export type LibraryCircle = {
  /**
   * And these people.
   */
  people?: Array<string>;
  /**
   * Everybody of this role or a higher one.
   */
  role?: Role | null;
};

/**
 * A folder that has published articles of a kind and a language.
 */
export type LibraryFolder = {
  /**
   * How many, without those below it.
   */
  articles: number;
  /**
   * Its path.
   */
  folder: string;
  /**
   * The kind.
   */
  kind: string;
  /**
   * The language.
   */
  language: string;
};

/**
 * A branch of a library's tree gets another name or place.
 */
export type LibraryMove = {
  /**
   * The folder as it is.
   */
  from: string;
  /**
   * The library.
   */
  library: number;
  /**
   * As it is to be.
   */
  to: string;
};

/**
 * A library as somebody has it.
 */
export type LibraryView = {
  /**
   * Whether they approve.
   */
  approves: boolean;
  /**
   * Its trees.
   */
  folders: Array<LibraryFolder>;
  /**
   * The library. Only administrators are told who is named in its rights.
   */
  library: Library;
  /**
   * Whether they review, approve or publish.
   */
  looks_after: boolean;
  /**
   * Whether they publish.
   */
  publishes: boolean;
  /**
   * Whether the asker writes in it.
   */
  writes: boolean;
};

/**
 * What a call limit applies to.
 */
export type LimitScope = "agent" | "flow" | "trunk";

/**
 * How the customer of a call was determined.
 */
export type LinkSource = "number" | "account" | "campaign" | "agent" | "inferred" | "shared" | "erased";

/**
 * How a column of a list is used.
 */
export type ListColumn = {
  /**
   * `phone`, `country-code`, `name`, `time-zone`, `consent`, `reference`, `field` or `nothing`.
   */
  becomes: string;
  /**
   * The name of the field, which is also its variable in flows.
   */
  field?: string | null;
  /**
   * Its heading.
   */
  heading: string;
};

/**
 * The rows of a list, counted by outcome. `rows` is the sum of the six counts that follow it, `updated`, `unchanged`
 * and `changed_meanwhile`. Counts about existing leads are left out if they are 0.
 */
export type ListCounts = {
  /**
   * Numbers that a status such as DNC added to the do-not-call list.
   */
  added_to_do_not_call?: number;
  /**
   * Rows whose first number belongs to a lead that the campaign already has.
   */
  already_in_campaign?: number;
  /**
   * Leads that VICIdial had marked for a callback.
   */
  callbacks?: number;
  /**
   * Leads that VICIdial has called. Its `called_count` counts towards the campaign's limit of attempts.
   */
  called_before?: number;
  /**
   * Rows whose lead was edited, moved or removed while the list was loading.
   */
  changed_meanwhile?: number;
  /**
   * Existing leads that are no longer called, because their row has a refusal or a final status.
   */
  closed?: number;
  /**
   * Rows whose numbers are all on the do-not-call list, or that say that the person has refused.
   */
  do_not_call?: number;
  /**
   * Rows whose first number belongs to an earlier row.
   */
  duplicates?: number;
  /**
   * Rows whose VICIdial status needs no further call, such as SALE.
   */
  finished?: number;
  /**
   * Rows without a valid number, or with another error.
   */
  invalid?: number;
  /**
   * Rows that became leads.
   */
  loaded?: number;
  /**
   * Existing leads that get a new number, but have used up their retries and stay closed.
   */
  need_reset?: number;
  /**
   * Existing leads that were not reset, because of `attempts_max`, an opt-out, a callback or a sale.
   */
  not_reset?: number;
  /**
   * Numbers that were left out of a lead that has others, because they are invalid or on the do-not-call list.
   */
  numbers_dropped?: number;
  /**
   * Existing leads that had used up their retries, and are called again.
   */
  reset?: number;
  /**
   * Rows that were read.
   */
  rows?: number;
  /**
   * Leads that may be in several time zones.
   */
  several_time_zones?: number;
  /**
   * Rows whose existing lead already had their values.
   */
  unchanged?: number;
  /**
   * Rows that changed an existing lead.
   */
  updated?: number;
  /**
   * Leads without evidence of consent, or with a value that nobody has confirmed.
   */
  without_consent?: number;
  /**
   * Those of them whose region requires consent. Left out if 0.
   */
  without_regional_consent?: number;
  /**
   * Leads that got the campaign's time zone, because no other is known.
   */
  without_time_zone?: number;
};

/**
 * How a row changes an existing lead.
 */
export type ListLeadChange = {
  /**
   * The lead.
   */
  lead: number;
  /**
   * The row's line.
   */
  line: number;
  /**
   * Its name before the change, or else its phone number.
   */
  name: string;
  /**
   * The values that change.
   */
  values: Array<ListValueChange>;
};

/**
 * The result of loading a list, or its preview.
 */
export type ListReport = {
  /**
   * The first ten existing leads that change.
   */
  changes?: Array<ListLeadChange>;
  /**
   * How each column of the file is used.
   */
  columns: Array<ListColumn>;
  /**
   * The values of the consent column that are neither a known yes nor a known no.
   */
  consent_values?: Array<ConsentValue>;
  /**
   * The rows, counted by outcome.
   */
  counts: ListCounts;
  /**
   * The result for each sheet, column and row of a file.
   */
  file?: ImportReport;
  /**
   * The first ten leads as they are loaded. Their `time_zone` may have several names.
   */
  first: Array<LeadBody>;
  /**
   * The job that loads it. None in a preview.
   */
  job?: number | null;
  /**
   * The new list. None in a preview, while the job runs, and if no row became a lead.
   */
  list?: number | null;
  /**
   * A sentence for each count that needs one.
   */
  notes: Array<string>;
  /**
   * The same in Chinese.
   */
  notes_zh: Array<string>;
  /**
   * The same with codes, which can be translated.
   */
  problem_details: Array<RowProblem>;
  /**
   * The first 20 rows or numbers that were skipped, each with its line and the reason.
   */
  problems: Array<string>;
  /**
   * The skipped rows as a CSV file with the reason in the first column. It can be corrected and loaded.
   */
  skipped_csv?: string | null;
};

/**
 * Where a list's leads come from.
 */
export type ListSource = {
  /**
   * Also loads numbers that their country's numbering plan does not have.
   */
  allow_unknown_numbers?: boolean;
  /**
   * The evidence of consent for rows that have no column or field for it.
   */
  consent?: string | null;
  /**
   * Reads again after so many seconds, 5 to 86,400. Without it, the source is read once.
   */
  every_seconds?: number | null;
  /**
   * What is read.
   */
  from: SourceOrigin;
};

/**
 * A change of a source.
 */
export type ListSourceChange = {
  /**
   * Whether it adds no further leads. Results are still written back.
   */
  stopped: boolean;
};

/**
 * A list's source, and how it is doing.
 */
export type ListSourceStatus = {
  /**
   * All its rows so far, counted by outcome.
   */
  counts: ListCounts;
  /**
   * What fails now. It is tried again by itself.
   */
  errors: Array<SourceError>;
  /**
   * The list.
   */
  list: number;
  /**
   * The list's name.
   */
  name: string;
  /**
   * A sentence for each count that needs one.
   */
  notes: Array<string>;
  /**
   * The same in Chinese.
   */
  notes_zh: Array<string>;
  /**
   * When it was last read to its end. A pass that finds nothing is noted once a minute.
   */
  read_ms?: number | null;
  /**
   * The last 20 rows that were skipped.
   */
  skipped: Array<SkippedSourceRow>;
  /**
   * What is read.
   */
  source: ListSource;
  /**
   * How far it is.
   */
  state: SourceState;
  /**
   * Leads that were closed because they needed no call any more.
   */
  withdrawn: number;
  /**
   * The write-back; none if the source has none.
   */
  writes?: WriteBackStatus | null;
};

/**
 * The sources of a campaign.
 */
export type ListSources = {
  /**
   * The oldest first.
   */
  sources: Array<ListSourceStatus>;
};

/**
 * A value of a lead that a row changes.
 */
export type ListValueChange = {
  /**
   * The new value. May be empty.
   */
  after: string;
  /**
   * The old value. May be empty.
   */
  before: string;
  /**
   * `name`, `phone`, `time_zone`, `consent`, `reference`, or the name of a field.
   */
  field: string;
};

/**
 * One backup.
 */
export type ListedBackup = {
  /**
   * Its size, much of which it shares with other backups. Unknown for those of `tandem backup`.
   */
  bytes?: number | null;
  /**
   * When it was last read back, in Unix milliseconds.
   */
  checked?: number | null;
  /**
   * Whether that showed that it cannot be restored.
   */
  damaged: boolean;
  /**
   * When, in Unix milliseconds.
   */
  made: number;
  /**
   * How many of its recordings and files are in no backup of the same place.
   */
  missing_files: number;
  /**
   * The node that took it.
   */
  node: number;
};

/**
 * The conversations of the queues that you supervise.
 */
export type LiveConversations = {
  /**
   * Those that wait for an agent's answer.
   */
  held: Array<HeldConversation>;
  /**
   * For each queue and kind that had conversations in the period.
   */
  service: Array<ConversationService>;
};

/**
 * Since when the service level is counted.
 */
export type LiveConversationsQuery = {
  /**
   * In Unix milliseconds, usually the beginning of today. An earlier time than 48 hours ago counts as 48 hours ago.
   */
  from: number;
};

/**
 * The load of a trunk in one direction.
 */
export type Load = {
  /**
   * Calls that began since the trunk was configured.
   */
  begun: number;
  /**
   * Calls now.
   */
  calls: number;
  /**
   * The highest number of calls; 0: any number.
   */
  calls_max: number;
  /**
   * Calls that began in the last whole second.
   */
  per_second: number;
  /**
   * The highest number of new calls a second; 0: any number.
   */
  per_second_max: number;
};

/**
 * How to load a list.
 */
export type LoadListQuery = {
  /**
   * Also loads numbers that their country's numbering plan does not have, such as those of a test system.
   */
  allow_unknown_numbers?: boolean;
  /**
   * The answers to `file.questions` of the preview, as a JSON object: `{"state:parked":"open","date-order":"day-first"}`.
   */
  answers?: string | null;
  /**
   * Answers 202 as soon as the job has started, with the counts that are expected.
   */
  background?: boolean;
  /**
   * Different for each list, 1 to 64 bytes. A request that is repeated with the same id starts no second job.
   */
  command?: string | null;
  /**
   * For a file: the country code of numbers that are written without it, such as `1`.
   */
  country_code?: string;
  /**
   * A preview: only reports what would be loaded.
   */
  dry_run?: boolean;
  /**
   * The encoding of a text file, such as `windows-1250`, if it cannot be detected.
   */
  encoding?: string | null;
  /**
   * What happens to a row whose lead the campaign already has; `skip` by default.
   */
  existing?: ExistingLeads;
  /**
   * Choices for sheets and columns, separated by commas. `1.C:phone` imports column C of the first sheet as a phone
   * number. `2:skip` leaves the second sheet out, `2:read` reads it even if it is hidden, and `2:visible` reads
   * only its visible rows.
   */
  mapping?: string | null;
  /**
   * The list's name, up to 100 characters. Only a preview needs none.
   */
  name?: string;
  /**
   * Changes nothing, and describes the file even if it would be refused: `file.error` then says why.
   */
  preview?: boolean;
  /**
   * The list's share of the campaign's calls, from 1 to 1,000; 1 by default.
   */
  weight?: number | null;
};

/**
 * The answer to a log-in.
 */
export type LoginAnswer = {
  /**
   * The person's permanent id.
   */
  agent: string;
  /**
   * Of a custom role: the preset that it equals in each area of the product. In the others it is a handler.
   */
  areas?: Record<string, Role> | null;
  /**
   * When the token expires, in Unix milliseconds.
   */
  expires: number;
  /**
   * Their login, if it differs from the id.
   */
  login?: string | null;
  /**
   * The name for people.
   */
  name: string;
  /**
   * What the person may do. Of a custom role: what it may do at the phone and on the live floor.
   */
  role: Role;
  /**
   * The token, to be sent as `Authorization: Bearer …`, or in `hello`.
   */
  token: string;
};

/**
 * A log-in.
 */
export type LoginRequest = {
  /**
   * For a person with a second factor: the code of their authenticator app, or a recovery code.
   */
  code?: string | null;
  /**
   * The password.
   */
  password: string;
  /**
   * The login, or the mail address.
   */
  user: string;
};

/**
 * The node that was ended.
 */
export type LostNode = {
  /**
   * Its number.
   */
  node: number;
};

/**
 * The headers of a mail that an agent needs. Addresses are in small letters, and their domains in Unicode.
 */
export type MailEnvelope = {
  /**
   * The mailbox's alias that it was written to, or that it is sent from.
   */
  alias?: string | null;
  /**
   * Of ours: who got a blind copy.
   */
  bcc?: Array<string>;
  /**
   * Who got a copy.
   */
  cc?: Array<string>;
  /**
   * Of a customer's: when it says it was written, in Unix milliseconds.
   */
  date?: number | null;
  /**
   * Its recipients.
   */
  to?: Array<string>;
  /**
   * Of a customer's: the group, list or other address that passed it on.
   */
  via?: string | null;
};

/**
 * One member of the cluster.
 */
export type MemberView = {
  /**
   * Where the others reach it.
   */
  address: string;
  /**
   * Its HTTP address.
   */
  http?: string | null;
  /**
   * Whether it leads.
   */
  leader: boolean;
  /**
   * The last index that it has confirmed to the leader; only the leader gives it.
   */
  matched?: number | null;
  /**
   * The node.
   */
  node: number;
  /**
   * Whether the answering node is in contact with it.
   */
  reachable: boolean;
  /**
   * Whether it votes.
   */
  voter: boolean;
  /**
   * Whether it only votes, without calls and desks.
   */
  witness?: boolean;
};

/**
 * Which kinds of messages are listed.
 */
export type MessageKindFilter = "voicemail" | "missed-call" | "cut-off" | "all";

/**
 * A voicemail, a missed call or a customer who was cut off.
 */
export type MessageView = {
  /**
   * The call in which it was left.
   */
  call: string;
  /**
   * When it was handled, in Unix milliseconds; missing while it is unhandled.
   */
  handled?: number | null;
  /**
   * Who handled it; missing for an entry that was closed as the oldest of too many.
   */
  handled_by?: string | null;
  /**
   * Its id. That of a voicemail is also the id of its recording.
   */
  id: string;
  /**
   * `voicemail`, `missed-call` or `cut-off`. Only voicemail has a recording.
   */
  kind: string;
  /**
   * When it was left, in Unix milliseconds.
   */
  left: number;
  /**
   * How long it is.
   */
  length_ms: number;
  /**
   * The name that came with it.
   */
  name?: string | null;
  /**
   * The caller's number; empty or `anonymous` when hidden.
   */
  number: string;
  /**
   * The person, if it is in a person's mailbox.
   */
  person?: string | null;
  /**
   * The queue; empty in a person's mailbox.
   */
  queue: string;
};

/**
 * Which messages.
 */
export type MessagesBefore = {
  /**
   * Those before this one.
   */
  before?: number | null;
};

/**
 * Which messages.
 */
export type MessagesQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: string | null;
  /**
   * Of this kind only; `voicemail` by default.
   */
  kind?: MessageKindFilter;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
  /**
   * Those in this person's mailbox instead of those of queues. Only administrators may name somebody else.
   */
  person?: string | null;
  /**
   * `true`: also those in your own mailbox. Administrators also get those of people who are suspended or have left.
   */
  personal?: boolean;
  /**
   * For this queue only.
   */
  queue?: string | null;
  /**
   * `true`: only unhandled ones; `false`: only handled ones; both by default.
   */
  waiting?: boolean | null;
};

/**
 * Sentences of one flow that differ only in case, punctuation and long numbers.
 */
export type MisunderstoodSentence = {
  /**
   * How often it was said.
   */
  count: number;
  /**
   * The flow.
   */
  flow: string;
  /**
   * What they are dismissed by.
   */
  id: number;
  /**
   * The language of its dialogue.
   */
  language: string;
  /**
   * When it was said last, in Unix milliseconds.
   */
  last_at: number;
  /**
   * The first 200 characters of the latest one. Numbers of four digits or more are masked.
   */
  text: string;
};

/**
 * The most frequent sentences that were not understood.
 */
export type MisunderstoodSentences = {
  /**
   * At most 200, the most frequent first.
   */
  items: Array<MisunderstoodSentence>;
  /**
   * How many different sentences there are.
   */
  total: number;
};

/**
 * A customer's id and present name.
 */
export type NamedCustomer = {
  /**
   * The id.
   */
  id: string;
  /**
   * The name.
   */
  name: string;
};

/**
 * The names behind some ids. An id that is unknown is in none of the lists.
 */
export type NamesById = {
  /**
   * Of what internal numbers lead to.
   */
  numbers: Record<string, string>;
  /**
   * Of all objects of the configuration, also removed ones, by kind and id. People are under `agent`.
   */
  objects: Record<string, Record<string, ObjectName>>;
  /**
   * Of colleagues, and of people who have left.
   */
  people: Record<string, string>;
  /**
   * Of queues, also removed ones.
   */
  queues: Record<string, string>;
  /**
   * The labels of results, by code and queue.
   */
  results: Record<string, Record<string, string>>;
};

/**
 * Whose names.
 */
export type NamesQuery = {
  /**
   * Ids of people or other objects, internal numbers or codes of results, separated by commas; 200 at most.
   */
  ids: string;
};

/**
 * An API key to create.
 */
export type NewApiKey = {
  /**
   * The logins that it may name in `Tandem-Act-As`; `*` is everybody.
   */
  acts_for?: Array<string>;
  /**
   * When it expires, in Unix milliseconds: in a year by default, and in ten at most.
   */
  expires?: number | null;
  /**
   * Its name in the audit log: 1 to 64 characters.
   */
  name: string;
  /**
   * The person that it acts as without `Tandem-Act-As`; by default, you. It ends when they are removed.
   */
  owner?: string | null;
  /**
   * Whether it may only read within its scopes.
   */
  read_only?: boolean;
  /**
   * What it may do.
   */
  scopes: Array<Permission>;
};

/**
 * A person's first message, by mail or SMS.
 */
export type NewConversation = {
  /**
   * Of a mail: who gets a blind copy.
   */
  bcc?: Array<string>;
  /**
   * Of a mail: who gets a copy.
   */
  cc?: Array<string>;
  /**
   * The id of the channel.
   */
  channel: string;
  /**
   * Uploaded files.
   */
  files?: Array<SaidFile>;
  /**
   * Of a mail: `text` is Markdown, and is sent as HTML too.
   */
  markdown?: boolean;
  /**
   * Of a mail.
   */
  subject?: string;
  /**
   * Its words.
   */
  text: string;
  /**
   * The address or number.
   */
  to: string;
  /**
   * Who the customer is.
   */
  who?: Writer;
};

/**
 * A legal hold to place.
 */
export type NewCustomerHold = {
  /**
   * Why, such as a case number. An existing hold keeps its reason.
   */
  reason: string;
};

/**
 * A fax to send.
 */
export type NewFax = {
  /**
   * The id of a fax channel.
   */
  channel: string;
  /**
   * The conversation that this answers. Without it, a new one begins.
   */
  conversation?: number | null;
  /**
   * Whether to begin with a cover page.
   */
  cover?: boolean;
  /**
   * Uploaded documents and pictures, in the order of their pages.
   */
  files?: Array<SaidFile>;
  /**
   * With `conversation`: it goes to a third party, and the customer still waits for an answer.
   */
  forward?: boolean;
  /**
   * The text at the top of each page, in place of the channel's.
   */
  header?: string | null;
  /**
   * Of a new conversation: the work order that it is made from. Erasing that order erases the conversation.
   */
  order?: number | null;
  /**
   * With `conversation`: the last message on the screen. `conflict` if a colleague has answered since.
   */
  seen?: number | null;
  /**
   * Shown in the inbox and on the cover page.
   */
  subject?: string;
  /**
   * A message, which is printed before the files.
   */
  text?: string;
  /**
   * The recipient's fax number.
   */
  to: string;
  /**
   * Of a new conversation: who the customer is.
   */
  who?: Writer;
};

/**
 * A list that is filled from a source.
 */
export type NewListSource = {
  /**
   * Also loads numbers that their country's numbering plan does not have.
   */
  allow_unknown_numbers?: boolean;
  /**
   * The evidence of consent for rows that have no column or field for it.
   */
  consent?: string | null;
  /**
   * Reads again after so many seconds, 5 to 86,400. Without it, the source is read once.
   */
  every_seconds?: number | null;
  /**
   * What is read.
   */
  from: SourceOrigin;
  /**
   * The list's name, up to 100 characters. Only a preview needs none.
   */
  name?: string;
  /**
   * Reads nothing until it is resumed.
   */
  stopped?: boolean;
  /**
   * The list's share of the campaign's calls, from 1 to 1,000; 1 by default.
   */
  weight?: number | null;
};

/**
 * A node that is to become a member.
 */
export type NewMember = {
  /**
   * Where the other nodes reach it: a host name or an IP address, with a port.
   */
  address: string;
  /**
   * Its `http.listen`, told to clients of nodes whose configuration does not name it.
   */
  http?: string | null;
  /**
   * Its `node.id`, which no other member may have.
   */
  node: number;
};

/**
 * A notice. It keeps the channel's sending hours, and is not sent to who has opted out.
 */
export type NewNotice = {
  /**
   * The id of the channel.
   */
  channel?: string;
  /**
   * What the sender calls it. One that comes again under the same is not sent again.
   */
  reference?: string | null;
  /**
   * The id of a template.
   */
  template?: string | null;
  /**
   * Or else its words.
   */
  text?: string;
  /**
   * The address there. For WeChat, a web chat or a webhook also the telephone number of somebody who has written there.
   */
  to?: string;
  /**
   * The values of its places.
   */
  values?: Record<string, string>;
};

/**
 * A work order that is to be opened.
 */
export type NewOrder = {
  /**
   * What the caller was told, if it is answered at once.
   */
  answer?: string | null;
  /**
   * The fields of its type.
   */
  fields?: Record<string, string>;
  /**
   * What is attached.
   */
  files?: Array<Attachment>;
  /**
   * Whether it is a major one.
   */
  major?: boolean;
  /**
   * What the sender calls it. An order that comes again under the same one is not opened again.
   */
  reference?: string | null;
  /**
   * Who wants it.
   */
  reporter?: Reporter;
  /**
   * What the caller wants: 20,000 characters at most.
   */
  text: string;
  /**
   * Its type.
   */
  type?: string;
};

/**
 * A new password.
 */
export type NewPassword = {
  /**
   * The new password: at least 8 characters, at most 256 bytes.
   */
  new: string;
  /**
   * The present password.
   */
  old: string;
};

/**
 * How a link is sent.
 */
export type NewPasswordLink = {
  /**
   * `zh` for a mail in Chinese; otherwise it is in English.
   */
  language?: string;
};

/**
 * A review to begin.
 */
export type NewReview = {
  /**
   * The reviewed agent; by default, the contact's last agent.
   */
  agent?: string | null;
  /**
   * The id of the score card.
   */
  card: number;
  /**
   * The id of that.
   */
  contact: string;
  /**
   * What is reviewed.
   */
  kind: ContactKind;
  /**
   * Who reviews; by default, you. Two or more make a calibration.
   */
  reviewers?: Array<string>;
};

/**
 * A line of a new sales order.
 */
export type NewSalesLine = {
  /**
   * The catalogue's price that the buyer was told, in hundredths. If it has changed, the order is refused.
   */
  expected_price?: number | null;
  /**
   * The price of one in hundredths, instead of the catalogue's. For supervisors.
   */
  price?: number | null;
  /**
   * The product's id.
   */
  product: string;
  /**
   * How many: 1 to 100,000.
   */
  quantity: number;
};

/**
 * A sales order to be placed.
 */
export type NewSalesOrder = {
  /**
   * Where to deliver. By default it is the address of the call's lead, if that is the buyer, or else the customer's.
   */
  address?: string | null;
  /**
   * When a past order was placed, in Unix milliseconds. It is entered as delivered and paid. For supervisors.
   */
  at?: number | null;
  /**
   * The call in which it was sold. In a campaign, the call's orders are its revenue, and close its lead.
   */
  call?: string | null;
  /**
   * The buyer's id. Without it, `phone` finds the buyer.
   */
  customer?: string | null;
  /**
   * With `phone` and without `customer`: adds a customer although others have that number.
   */
  is_new_customer?: boolean;
  /**
   * What is bought: 1 to 100 different products.
   */
  lines: Array<NewSalesLine>;
  /**
   * The name of that new customer. It also chooses among customers who share the number.
   */
  name?: string | null;
  /**
   * The seller's note.
   */
  note?: string | null;
  /**
   * The buyer's phone number. If no customer has it, one is added.
   */
  phone?: string | null;
  /**
   * What the sender calls it. An order that comes again with the same reference is not placed again.
   */
  reference?: string | null;
};

/**
 * A key for an authenticator app: TOTP with SHA-1, six digits and 30 seconds.
 */
export type NewSecondFactor = {
  /**
   * The code that the app shows for it now.
   */
  code: string;
  /**
   * 20 random bytes in Base32.
   */
  secret: string;
};

/**
 * Which lead to take.
 */
export type NextLeadQuery = {
  /**
   * A lead that you may dial: any that waits in manual mode, or your own. Without it, the next one.
   */
  lead?: number | null;
};

/**
 * The wall clock of a node.
 */
export type NodeClock = {
  /**
   * The node.
   */
  node: number;
  /**
   * What it shows, in Unix milliseconds.
   */
  time: number;
};

/**
 * A node and its load.
 */
export type NodeView = {
  /**
   * Calls that it owns.
   */
  calls: number;
  /**
   * Whether it drains: its calls move to other nodes, and it gets no new ones.
   */
  draining: boolean;
  /**
   * Service addresses that it holds.
   */
  homes: number;
  /**
   * Whether it leads, as far as the answering node knows.
   */
  leader: boolean;
  /**
   * The node.
   */
  node: number;
  /**
   * The oldest and the newest version of commands and state that its build reads; both 0 if it
   * has not said.
   */
  reads: Array<number>;
  /**
   * Its site, if it has one.
   */
  site?: string | null;
  /**
   * Whether it is up, as the cluster has decided; without a leader, whether the answering node
   * is in contact with it.
   */
  up: boolean;
  /**
   * Whether it only votes and has no calls; then it never counts as up, and never as lost.
   */
  witness: boolean;
};

/**
 * One thing that happened to a call.
 */
export type Note = {
  /**
   * When.
   */
  at: number;
  /**
   * What happened, in words.
   */
  what: string;
};

/**
 * The figures of the calls with a number.
 */
export type NumberReport = {
  /**
   * The caller hung up while waiting for a person.
   */
  abandoned: number;
  /**
   * Their average talk time in seconds: the measure `talk`.
   */
  agent_talk_seconds?: number | null;
  /**
   * Calls in which an agent talked, once for each queue.
   */
  agent_talks?: number;
  /**
   * Two people talked.
   */
  answered: number;
  /**
   * Waits in queues that an agent answered.
   */
  answered_waits?: number;
  /**
   * Their average in seconds: the measure `wait`.
   */
  asa_seconds?: number | null;
  /**
   * Its calls: the sum of the next four.
   */
  calls: number;
  /**
   * When the latest call came, in Unix milliseconds.
   */
  latest: number;
  /**
   * Of the unserved, those who hung up in a flow, perhaps with their answer.
   */
  left_in_flow?: number;
  /**
   * The number; empty if it was hidden.
   */
  number: string;
  /**
   * A flow served the caller completely, or the caller left a message.
   */
  served: number;
  /**
   * Conversation ÷ answered, in seconds. None without such calls.
   */
  talk_seconds?: number | null;
  /**
   * The caller did not reach anybody: busy, no answer, closed, refused, full, too long a wait,
   * a fault, or a hang-up in a flow.
   */
  unserved: number;
  /**
   * Wait in queues ÷ calls, in seconds.
   */
  wait_seconds: number;
};

/**
 * An internal number. Numbers that only refuse calls are left out.
 */
export type NumberView = {
  /**
   * Where it leads, for people: the name of a queue, an agent or a flow. Empty where it depends.
   */
  name: string;
  /**
   * What to dial. For a queue without a number, it is `queue:ID`.
   */
  number: string;
  /**
   * The queue to which it leads.
   */
  queue?: string | null;
  /**
   * Agents who could get a call from that queue now.
   */
  ready?: number | null;
  /**
   * Callers who are waiting there.
   */
  waiting?: number | null;
};

/**
 * Which numbers a report is about.
 */
export type NumbersOf = "dialled" | "callers" | "called";

/**
 * Which numbers, between which times.
 */
export type NumbersQuery = {
  /**
   * Arrived at or after, in Unix milliseconds.
   */
  from?: number | null;
  /**
   * Which numbers; `dialled` by default.
   */
  of?: NumbersOf;
  /**
   * Arrived before, in Unix milliseconds.
   */
  to?: number | null;
};

/**
 * What is done with an object.
 */
export type ObjectAction = "set" | "archive" | "restore";

/**
 * A change of one object.
 */
export type ObjectChange = {
  /**
   * What to do.
   */
  action: ObjectAction;
  /**
   * With `archive`. Takes a queue or team off its people. Takes a person off queues, teams, units and capacities, and removes their numbers.
   */
  detach?: boolean;
  /**
   * Its permanent id.
   */
  id: string;
  /**
   * Its section in the configuration, or `flow`.
   */
  kind: string;
  /**
   * The keys to set; `null` removes one.
   */
  value?: Record<string, unknown>;
  /**
   * Refuses all changes unless the object has this version. A new one has 0.
   */
  version?: number | null;
};

/**
 * Changes that take effect together.
 */
export type ObjectChanges = {
  /**
   * 1 to 1,000, made in this order. Only the result has to be valid.
   */
  changes: Array<ObjectChange>;
};

/**
 * New values for some keys of an object.
 */
export type ObjectEdit = {
  /**
   * Keys that are left out keep their values, and `null` removes one.
   */
  value?: Record<string, unknown>;
  /**
   * Refuses the change unless the object has this version. A new one has 0.
   */
  version?: number | null;
};

/**
 * An error, with its place as far as that is known.
 */
export type ObjectFault = {
  /**
   * Its id, unless it is a whole section.
   */
  id?: string | null;
  /**
   * The key with the error.
   */
  key?: string | null;
  /**
   * The object's kind.
   */
  kind?: string | null;
  /**
   * The line in a flow or in the draft's text, from 1.
   */
  line?: number | null;
  /**
   * In English.
   */
  message: string;
  /**
   * Its stable code, if it has one.
   */
  reason?: ErrorReason | null;
  /**
   * The step of a flow.
   */
  step?: string | null;
};

/**
 * What people call an object.
 */
export type ObjectName = {
  /**
   * Its name, or its id if it has none.
   */
  name: string;
  /**
   * Its name on Chinese pages, if that is another.
   */
  name_zh?: string | null;
};

/**
 * A revision that changed an object or its members. The newest comes first.
 */
export type ObjectSave = {
  /**
   * When it was made, in Unix milliseconds.
   */
  at: number;
  /**
   * By whom.
   */
  by: string;
  /**
   * The members that it added, each with its key that names the object.
   */
  joined: Array<ObjectUse>;
  /**
   * The members that it removed. A removal also lists the supervisors, teams, units and capacities that it changed.
   */
  left: Array<ObjectUse>;
  /**
   * The object after it.
   */
  object: ObjectView;
  /**
   * Its number.
   */
  revision: number;
};

/**
 * The result of a test.
 */
export type ObjectTest = {
  /**
   * In order. Invalid settings are failed steps.
   */
  steps: Array<ObjectTestStep>;
};

/**
 * One finding of a test.
 */
export type ObjectTestStep = {
  /**
   * In English.
   */
  message: string;
  /**
   * Whether it succeeded.
   */
  ok: boolean;
  /**
   * Its stable code, if it has one.
   */
  reason?: ErrorReason | null;
};

/**
 * Settings that are not saved.
 */
export type ObjectToTest = {
  /**
   * Its id.
   */
  id: string;
  /**
   * `trunk`, `channel`, `identity_provider` or `credential`.
   */
  kind: string;
  /**
   * The keys that differ from the stored object, if there is one.
   */
  value?: Record<string, unknown>;
};

/**
 * Something that refers to an object.
 */
export type ObjectUse = {
  /**
   * Its id.
   */
  id: string;
  /**
   * The key with the reference. For a flow, the step.
   */
  key: string;
  /**
   * A kind of object, `campaign` or `inbox_rule`.
   */
  kind: string;
  /**
   * Its name for people, if it has one.
   */
  name?: string | null;
};

/**
 * One version of an object. The newest comes first.
 */
export type ObjectVersionView = {
  /**
   * Whether it was removed.
   */
  archived: boolean;
  /**
   * When it was made, in Unix milliseconds.
   */
  at: number;
  /**
   * By whom.
   */
  by: string;
  /**
   * A flow's file as JSON.
   */
  flow?: unknown;
  /**
   * Its permanent id.
   */
  id: string;
  /**
   * The secret keys that are set. `password_hash` counts as `password`.
   */
  secrets: Array<string>;
  /**
   * Its keys as they were written, without secrets. A flow has `text`, and a whole section has `entries`.
   */
  value: Record<string, unknown>;
  /**
   * The revision that last changed it; 0 until it is stored as an object.
   */
  version: number;
};

/**
 * A person, queue, trunk, flow or other part of the configuration.
 */
export type ObjectView = {
  /**
   * Whether it was removed.
   */
  archived: boolean;
  /**
   * A flow's file as JSON.
   */
  flow?: unknown;
  /**
   * Its permanent id.
   */
  id: string;
  /**
   * The secret keys that are set. `password_hash` counts as `password`.
   */
  secrets: Array<string>;
  /**
   * Its keys as they were written, without secrets. A flow has `text`, and a whole section has `entries`.
   */
  value: Record<string, unknown>;
  /**
   * The revision that last changed it; 0 until it is stored as an object.
   */
  version: number;
};

/**
 * Which objects.
 */
export type ObjectsQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: string | null;
  /**
   * Lists the archived ones instead.
   */
  archived?: boolean;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
};

/**
 * When a notice is sent.
 */
export type Occasion = "opened" | "extended" | "answered" | "refused" | "assigned" | "urged" | "warning" | "overdue" | "escalation";

/**
 * What somebody is to a work order.
 */
export type Office = "agent" | "reviewer" | "dispatcher" | "approver" | "unit";

/**
 * A state in which leads wait for somebody.
 */
export type OpenLeadState = "needs-agent" | "callback" | "held";

/**
 * Which leads.
 */
export type OpenLeadsQuery = {
  /**
   * The `next` of the page before.
   */
  after?: number | null;
  /**
   * Rows: 100 unless given, 1,000 at most.
   */
  limit?: number | null;
  /**
   * Their state.
   */
  state: OpenLeadState;
};

/**
 * Whether notices are sent to one address of a customer on one channel.
 */
export type OptOut = {
  /**
   * The number or address.
   */
  address: string;
  /**
   * The id of the channel.
   */
  channel: string;
  /**
   * Whether none are sent. Agents can still answer.
   */
  opted_out: boolean;
};

/**
 * What a manager has found out about such an opt-out.
 */
export type OptOutResolution = {
  /**
   * The caller's number. Absent: it cannot be found.
   */
  phone?: string | null;
};

/**
 * What an opt-out covers.
 */
export type OptedOutNumbers = {
  /**
   * The person's numbers in E.164.
   */
  phones: Array<string>;
};

/**
 * An action on a work order.
 *
 * `answer`, `refuse`, `return`, `extend`, `deny`, `reply`, `redo`, `reopen` and `reveal` need a `text`. So does `close`
 * if the order has no answer, and `note` if it has no `files`.
 */
export type OrderAct = {
  /**
   * Of `urge`: the call in which the caller urged, which counts once.
   */
  call?: string | null;
  /**
   * Of `edit`: type, text, fields, reporter and whether it is major, as they are to be.
   */
  edited?: NewOrder | null;
  /**
   * What is attached with it.
   */
  files?: Array<Attachment>;
  /**
   * Of `merge`: the other order.
   */
  into?: number | null;
  /**
   * Of `split`: the texts of 2 to 20 parts.
   */
  parts?: Array<string>;
  /**
   * Of `rate`: 1 to 5. Up to 2 the caller is dissatisfied.
   */
  score?: number | null;
  /**
   * Of `advance`: the stage.
   */
  stage?: string | null;
  /**
   * The reason, the reply, the answer or the note.
   */
  text?: string;
  /**
   * Of `assign`: the unit; without it, the one on duty.
   */
  unit?: string | null;
  /**
   * The verb.
   */
  verb: Verb;
  /**
   * The version that was read. All but `note`, `urge` and `call` need it, and fail with `conflict` if it is old.
   */
  version?: number | null;
};

/**
 * A state that a type of work order may go through.
 */
export type OrderCheck = "review" | "approval" | "dispatch" | "acceptance" | "callback";

/**
 * An order was closed.
 */
export type OrderClosedWebhook = {
  data: WebhookOrderData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "order.closed";
};

/**
 * What became of work orders: accepted = answered + refused + merged + finished + open.
 */
export type OrderCounts = {
  /**
   * Opened.
   */
  accepted: number;
  /**
   * Answered at once.
   */
  answered: number;
  /**
   * Worked on and closed.
   */
  finished: number;
  /**
   * The caller had an answer when it was due.
   */
  in_time: number;
  /**
   * Merged into others.
   */
  merged: number;
  /**
   * Still open.
   */
  open: number;
  /**
   * The caller had it later, or is still waiting after it was due.
   */
  overdue: number;
  /**
   * Rated by the caller.
   */
  rated: number;
  /**
   * Sent back to a unit at least once.
   */
  redone: number;
  /**
   * Refused, or withdrawn by their sender.
   */
  refused: number;
  /**
   * Rated 3 or better.
   */
  satisfied: number;
};

/**
 * A work order with all that belongs to it.
 */
export type OrderDetail = {
  /**
   * Whether the asker can `reopen` it. That verb is not in `verbs`, which clients of earlier versions read.
   */
  can_reopen?: boolean;
  /**
   * The id of the reporter's customer record, if there is exactly one and the asker may know the reporter.
   */
  customer?: string | null;
  /**
   * For who may merge it: open orders of the same caller, plate or place, or with much the same words.
   */
  duplicates: Array<WorkOrder>;
  /**
   * Its parts, and what was merged into it.
   */
  family: Array<WorkOrder>;
  /**
   * What was sent to partners about it.
   */
  letters: Array<LetterView>;
  /**
   * Its text without the details of confidential reporters, for passing it on. Only if there is such a reporter.
   */
  masked_text?: string | null;
  /**
   * The names of the people in its history, by login name.
   */
  names?: Record<string, string>;
  /**
   * Those of `verbs` that need a text.
   */
  need_words: Array<Verb>;
  /**
   * The unit on duty.
   */
  on_duty?: string | null;
  /**
   * The order.
   */
  order: WorkOrder;
  /**
   * What reporters have replied to its notices, the latest 100. Only for those who may know the reporter.
   */
  replies?: Array<OrderReply>;
  /**
   * The stages that it can move to.
   */
  stages: Array<string>;
  /**
   * Its history, the latest 1,000 steps.
   */
  steps: Array<OrderStep>;
  /**
   * Its type, as it goes by it.
   */
  type: OrderType;
  /**
   * What the asker can do with it now, the likeliest first.
   */
  verbs: Array<Verb>;
};

/**
 * Something that is asked of each order of a type.
 */
export type OrderField = {
  /**
   * What it holds.
   */
  holds?: Holds;
  /**
   * Its name in files and the API. A variable of the call with this name fills it in. Figures are grouped by `area`.
   */
  id: string;
  /**
   * Its name for people.
   */
  name?: string | null;
  /**
   * Its name on Chinese pages.
   */
  name_zh?: string | null;
  /**
   * Whether people have to fill it in.
   */
  required?: boolean;
  /**
   * What can be chosen. In a tree, ` / ` stands between the levels.
   */
  values?: Array<string>;
  /**
   * The same on Chinese pages, in the same order.
   */
  values_zh?: Array<string>;
};

/**
 * The figures of work orders.
 */
export type OrderFigures = {
  /**
   * By their keys.
   */
  groups: Array<OrderGroup>;
  /**
   * The places with most orders.
   */
  places: Array<HotSpot>;
  /**
   * The words that most of the period's latest 2,000 orders have.
   */
  words: Array<HotSpot>;
};

/**
 * The figures of one group.
 */
export type OrderGroup = {
  /**
   * The unit, type, area, handler, day or month; empty for orders without one.
   */
  key: string;
  /**
   * In the period.
   */
  now: OrderCounts;
  /**
   * In the period before: as many whole months, or else as long a time. Of a day or month, the one before it.
   */
  period_before: OrderCounts;
  /**
   * A year earlier.
   */
  year_before: OrderCounts;
};

/**
 * What another order has in common with this one.
 */
export type OrderLikeness = "reporter" | "field" | "text";

/**
 * A message that goes by a channel, or that a partner passes on.
 */
export type OrderNotice = {
  /**
   * Or the channel by which it goes to those whom `on` names: to the caller's address, or to each person's `email` or `mobile`.
   */
  channel?: string | null;
  /**
   * When it is sent.
   */
  on?: Occasion;
  /**
   * The partner that gets it.
   */
  partner?: string | null;
  /**
   * With a channel: a template, in place of `text`.
   */
  template?: string | null;
  /**
   * What it says. `{number}`, `{due}` and `{answer}` stand for those of the order.
   */
  text?: string;
};

/**
 * A work order or sales order was created.
 */
export type OrderOpenedWebhook = {
  data: WebhookOrderData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "order.opened";
};

/**
 * A reporter's reply to a notice.
 */
export type OrderReply = {
  /**
   * When it arrived.
   */
  at: number;
  /**
   * The conversation that has the reply.
   */
  conversation: number;
  /**
   * The names of its files, which are in the conversation.
   */
  files: Array<string>;
  /**
   * The order that sent the notice: this one, or one that was merged into it.
   */
  order: number;
  /**
   * What it says.
   */
  text: string;
};

/**
 * What came of an entry.
 */
export type OrderResult = {
  /**
   * The order that it reached; of a file, the last one.
   */
  number: number;
  /**
   * How many orders or answers were new: 0 for a repetition.
   */
  taken: number;
  /**
   * Its version now.
   */
  version: number;
};

/**
 * Who may use a verb on the orders of a type.
 */
export type OrderRule = {
  /**
   * Who may. Empty: nobody.
   */
  by?: Array<Office>;
  /**
   * The verb.
   */
  verb?: Verb;
};

/**
 * What is configured of work orders, and what the asker is to them.
 */
export type OrderSetup = {
  /**
   * The types of which the asker may open orders.
   */
  may_open: Array<string>;
  /**
   * The ids of the partners.
   */
  partners: Array<string>;
  /**
   * The types.
   */
  types: Array<OrderType>;
  /**
   * The units.
   */
  units: Array<Unit>;
};

/**
 * What a list of work orders is sorted by.
 */
export type OrderSort = "number" | "due" | "type" | "unit" | "state";

/**
 * A state of the work on an order, such as `shipped`. The unit moves the order from one to the next.
 */
export type OrderStage = {
  /**
   * The stages that it follows. Empty: it is a first one.
   */
  follows?: Array<string>;
  /**
   * Its name in the API.
   */
  id: string;
  /**
   * Whether the work may end here. If any stage says so, a unit replies only in these.
   */
  last?: boolean;
  /**
   * Its name for people.
   */
  name?: string | null;
  /**
   * Its name on Chinese pages.
   */
  name_zh?: string | null;
};

/**
 * Where a work order is.
 */
export type OrderState = "new" | "approval" | "unassigned" | "split" | "assigned" | "working" | "replied" | "callback" | "closed";

/**
 * Something that happened to a work order.
 */
export type OrderStep = {
  /**
   * When.
   */
  at: number;
  /**
   * Who did it; missing for a caller, a partner or the clock.
   */
  by?: string | null;
  /**
   * The unit, the stage, the other order, the score, or which clock.
   */
  detail: string;
  /**
   * In their words. Of an edit, what it said before.
   */
  text: string;
  /**
   * A verb, or another event: `warning`, `overdue`, `escalation`, `joined` and `left` (another order was merged or
   * unmerged), `gathered` (all child orders are closed), `recounted` (a calendar changed), `orphaned` (its unit was
   * removed), `released` (its handler has left), `deserted` (nobody is left in its unit), `feedback`,
   * `withdrawn`, `undelivered` or `erased`. Sales orders have further events.
   */
  what: string;
};

/**
 * What is known of an order that may be needed.
 */
export type OrderSuggestionQuery = {
  /**
   * The variables of the call or the `data` of the conversation, with what the bot has handed over.
   */
  collected?: Record<string, string>;
  /**
   * The id of the reporter's customer record. The access log records a search for it.
   */
  customer?: string | null;
  /**
   * The fields that have been filled in.
   */
  fields?: Record<string, string>;
  /**
   * The reporter's telephone number. The access log records a search for it.
   */
  phone?: string | null;
  /**
   * Whether the text comes from speech recognition.
   */
  spoken?: boolean;
  /**
   * The customer's words, a message on each line, or the description so far. The first 2,000 characters are read.
   */
  text?: string;
  /**
   * The type that has been chosen.
   */
  type?: string | null;
};

/**
 * What may help with an order.
 */
export type OrderSuggestions = {
  /**
   * The same for the chosen type, if you may open it.
   */
  chosen?: SuggestedOrder | null;
  /**
   * Up to five open orders that you may see.
   */
  similar: Array<SimilarOrder>;
  /**
   * Up to two types that you may open, the likeliest first. Empty if none is likely.
   */
  types: Array<SuggestedOrder>;
};

/**
 * A type of work order: docs/administer/orders-setup.md.
 */
export type OrderType = {
  /**
   * The calendar whose open days are working days, and in whose zone dates are told.
   */
  calendar?: string | null;
  /**
   * The queue that gives each to one of its agents when its caller is to be called back.
   */
  call_back_queue?: string | null;
  /**
   * The states that it goes through beside the work itself.
   */
  checks?: Array<OrderCheck>;
  /**
   * Whether units and partners do not see who reported it, until an approver lets them.
   */
  confidential?: boolean;
  /**
   * What its times are counted in.
   */
  counted_in?: CountedIn;
  /**
   * The time until the caller has an answer, from the opening. It never starts again.
   */
  due?: number;
  /**
   * How long after `due` approvers, the unit's leaders and supervisors are told.
   */
  escalate_after?: number | null;
  /**
   * What an extension adds to `due` and `unit_due`; without it there is none.
   */
  extension?: number | null;
  /**
   * What is asked beside the text.
   */
  field?: Array<OrderField>;
  /**
   * Its name in flows, files and the API.
   */
  id: string;
  /**
   * How long an order is kept after it is closed; without it, for ever.
   */
  keep_days?: number | null;
  /**
   * Its name for people.
   */
  name?: string | null;
  /**
   * Its name on Chinese pages.
   */
  name_zh?: string | null;
  /**
   * Messages that are sent.
   */
  notice?: Array<OrderNotice>;
  /**
   * How often a dissatisfied caller sends it back to the unit.
   */
  redos?: number;
  /**
   * The time in which a unit may return an order; without it, always.
   */
  return_due?: number | null;
  /**
   * The queue that gives each order to one of its agents for reviewing. They have to be reviewers.
   */
  review_queue?: string | null;
  /**
   * Who may use a verb, where that is not as usual.
   */
  rule?: Array<OrderRule>;
  /**
   * The time of a unit to sign for an order.
   */
  sign_due?: number | null;
  /**
   * The states of the work.
   */
  stage?: Array<OrderStage>;
  /**
   * The time of a unit to reply, from each assignment.
   */
  unit_due?: number | null;
  /**
   * How long before `due` and `unit_due` there is a warning.
   */
  warn_before?: number | null;
};

/**
 * A type of work orders.
 */
export type OrderTypeChoice = {
  id: string;
  name?: string | null;
  name_zh?: string | null;
};

/**
 * An order has changed, or a deadline is near or has passed.
 */
export type OrderUpdatedWebhook = {
  data: WebhookOrderData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "order.updated";
};

/**
 * How to import a file of work orders. A row that comes again is passed over.
 */
export type OrdersImportQuery = {
  /**
   * The answers to `file.questions` of the preview, as a JSON object: `{"state:parked":"open","date-order":"day-first"}`.
   */
  answers?: string | null;
  /**
   * Answers 202 with the job as soon as it has started, instead of waiting for the result.
   */
  background?: boolean;
  /**
   * As for an edit.
   */
  command?: string | null;
  /**
   * The encoding of a text file, such as `windows-1250`, if it cannot be detected.
   */
  encoding?: string | null;
  /**
   * Whether it has that partner's answers to orders that were handed out.
   */
  feedback?: boolean;
  /**
   * Choices for sheets and columns, separated by commas. `1.C:phone` imports column C of the first sheet as a phone
   * number. `2:skip` leaves the second sheet out, `2:read` reads it even if it is hidden, and `2:visible` reads
   * only its visible rows.
   */
  mapping?: string | null;
  /**
   * The partner that it comes from.
   */
  partner?: string | null;
  /**
   * Changes nothing, and describes the file even if it would be refused: `file.error` then says why.
   */
  preview?: boolean;
  /**
   * The type of rows that name none.
   */
  type?: string | null;
  /**
   * The time zone of its times; by default the centre's, or else UTC.
   */
  zone?: string | null;
};

/**
 * The result of an import of orders or feedback, or its preview.
 */
export type OrdersImported = {
  /**
   * The result for each sheet, column and row.
   */
  file: ImportReport;
  /**
   * The order that it reached; of a file, the last one.
   */
  number: number;
  /**
   * How many orders or answers were new: 0 for a repetition.
   */
  taken: number;
  /**
   * Its version now.
   */
  version: number;
};

/**
 * Which work orders.
 */
export type OrdersQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: string | null;
  /**
   * With `sort`: the highest first.
   */
  descending?: boolean;
  /**
   * Leaves out the orders that belong to another customer than this one. If it is empty, those of all customers.
   */
  for_customer?: string | null;
  /**
   * Opened at or after, in Unix milliseconds.
   */
  from?: number | null;
  /**
   * Of a CSV or Excel file for people: headings and names in this language. Without it, a file has ids and is for programs.
   */
  language?: CentreLanguage | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
  /**
   * Only major ones, or only others.
   */
  major?: boolean | null;
  /**
   * With `sort`: how many orders to skip, 100,000 at most.
   */
  offset?: number | null;
  /**
   * The reporter's telephone number, in any notation.
   */
  phone?: string | null;
  /**
   * The number of an order, or words, numbers and file names in it. The best come first, and there is no next page.
   */
  q?: string | null;
  /**
   * Sorts by this instead of the list's own order. Pages are then chosen by `offset`, and have no `next`.
   */
  sort?: OrderSort | null;
  /**
   * From this source, such as `partner:province`.
   */
  source?: string | null;
  /**
   * In this state.
   */
  state?: OrderState | null;
  /**
   * Opened before.
   */
  to?: number | null;
  /**
   * Which list; all by default.
   */
  tray?: Tray;
  /**
   * Of this type.
   */
  type?: string | null;
  /**
   * Of this unit.
   */
  unit?: string | null;
  /**
   * Of a file: the time zone of its times; by default the centre's, or else UTC.
   */
  zone?: string | null;
};

/**
 * The outcome of a call.
 */
export type Outcome = "answered" | "abandoned" | "rejected" | "busy" | "no-answer" | "ivr-completed" | "waited-too-long" | "queue-full" | "failed" | "closed" | "not-reached" | "left-message";

/**
 * A page of a list.
 */
export type PageOfAccessView = {
  /**
   * The rows.
   */
  items: Array<AccessView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfAdherence = {
  /**
   * The rows.
   */
  items: Array<Adherence>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfAgent = {
  /**
   * The rows.
   */
  items: Array<Agent>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfAgentReport = {
  /**
   * The rows.
   */
  items: Array<AgentReport>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfAlarm = {
  /**
   * The rows.
   */
  items: Array<Alarm>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfApiKeyView = {
  /**
   * The rows.
   */
  items: Array<ApiKeyView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfArticleItem = {
  /**
   * The rows.
   */
  items: Array<ArticleItem>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfAudioQualityReport = {
  /**
   * The rows.
   */
  items: Array<AudioQualityReport>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfAuditEntry = {
  /**
   * The rows.
   */
  items: Array<AuditEntry>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfBanView = {
  /**
   * The rows.
   */
  items: Array<BanView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfCallPage = {
  /**
   * The rows.
   */
  items: Array<CallPage>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfCallView = {
  /**
   * The rows.
   */
  items: Array<CallView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfCallback = {
  /**
   * The rows.
   */
  items: Array<Callback>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfCampaignCallback = {
  /**
   * The rows.
   */
  items: Array<CampaignCallback>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfCampaignLead = {
  /**
   * The rows.
   */
  items: Array<CampaignLead>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfCampaignLive = {
  /**
   * The rows.
   */
  items: Array<CampaignLive>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfCampaignSummary = {
  /**
   * The rows.
   */
  items: Array<CampaignSummary>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list that may have archived calls.
 */
export type PageOfCdrView = {
  /**
   * The rows.
   */
  items: Array<CdrView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
  /**
   * Older calls are archived in PostgreSQL, and are missing here because they cannot be read now.
   */
  older_missing?: boolean;
};

/**
 * A page of a list.
 */
export type PageOfChannelView = {
  /**
   * The rows.
   */
  items: Array<ChannelView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfChecklistItem = {
  /**
   * The rows.
   */
  items: Array<ChecklistItem>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfColleague = {
  /**
   * The rows.
   */
  items: Array<Colleague>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfConsentValue = {
  /**
   * The rows.
   */
  items: Array<ConsentValue>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfConversation = {
  /**
   * The rows.
   */
  items: Array<Conversation>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfCustomerLead = {
  /**
   * The rows.
   */
  items: Array<CustomerLead>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfCustomerView = {
  /**
   * The rows.
   */
  items: Array<CustomerView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfJobView = {
  /**
   * The rows.
   */
  items: Array<JobView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list that may have archived calls.
 */
export type PageOfKept = {
  /**
   * The rows.
   */
  items: Array<Kept>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
  /**
   * Older calls are archived in PostgreSQL, and are missing here because they cannot be read now.
   */
  older_missing?: boolean;
};

/**
 * A page of a list.
 */
export type PageOfKnowledgeFeedback = {
  /**
   * The rows.
   */
  items: Array<KnowledgeFeedback>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfLeadView = {
  /**
   * The rows.
   */
  items: Array<LeadView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfMemberView = {
  /**
   * The rows.
   */
  items: Array<MemberView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfMessageView = {
  /**
   * The rows.
   */
  items: Array<MessageView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfNodeView = {
  /**
   * The rows.
   */
  items: Array<NodeView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfNumberReport = {
  /**
   * The rows.
   */
  items: Array<NumberReport>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfNumberView = {
  /**
   * The rows.
   */
  items: Array<NumberView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfObjectSave = {
  /**
   * The rows.
   */
  items: Array<ObjectSave>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfObjectUse = {
  /**
   * The rows.
   */
  items: Array<ObjectUse>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfObjectVersionView = {
  /**
   * The rows.
   */
  items: Array<ObjectVersionView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfObjectView = {
  /**
   * The rows.
   */
  items: Array<ObjectView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfPersonEntry = {
  /**
   * The rows.
   */
  items: Array<PersonEntry>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfPhoneView = {
  /**
   * The rows.
   */
  items: Array<PhoneView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfPromptView = {
  /**
   * The rows.
   */
  items: Array<PromptView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfQualityFinding = {
  /**
   * The rows.
   */
  items: Array<QualityFinding>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfQualityReview = {
  /**
   * The rows.
   */
  items: Array<QualityReview>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfQueueEntry = {
  /**
   * The rows.
   */
  items: Array<QueueEntry>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfQueueReport = {
  /**
   * The rows.
   */
  items: Array<QueueReport>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfQueueView = {
  /**
   * The rows.
   */
  items: Array<QueueView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfRegistrationView = {
  /**
   * The rows.
   */
  items: Array<RegistrationView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfReportContact = {
  /**
   * The rows.
   */
  items: Array<ReportContact>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfRevisionView = {
  /**
   * The rows.
   */
  items: Array<RevisionView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfSalesOrder = {
  /**
   * The rows.
   */
  items: Array<SalesOrder>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfSegmentMember = {
  /**
   * The rows.
   */
  items: Array<SegmentMember>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfSignInSession = {
  /**
   * The rows.
   */
  items: Array<SignInSession>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfSlot = {
  /**
   * The rows.
   */
  items: Array<Slot>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfTeamEntry = {
  /**
   * The rows.
   */
  items: Array<TeamEntry>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list that may have archived calls.
 */
export type PageOfTimelineItem = {
  /**
   * The rows.
   */
  items: Array<TimelineItem>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
  /**
   * Older calls are archived in PostgreSQL, and are missing here because they cannot be read now.
   */
  older_missing?: boolean;
};

/**
 * A page of a list.
 */
export type PageOfTrunkView = {
  /**
   * The rows.
   */
  items: Array<TrunkView>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * A page of a list.
 */
export type PageOfWorkOrder = {
  /**
   * The rows.
   */
  items: Array<WorkOrder>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: string | null;
};

/**
 * One file of a recording.
 */
export type PartView = {
  /**
   * The time of its first sample.
   */
  began: number;
  /**
   * Bytes of the file.
   */
  bytes: number;
  /**
   * The epoch of the call: how many nodes have handled it before.
   */
  epoch: number;
  /**
   * The name of the file in the folder of recordings.
   */
  file: string;
  /**
   * How long it is.
   */
  length_ms: number;
  /**
   * The node that wrote it.
   */
  node: number;
  /**
   * The nodes that have it.
   */
  places: Array<number>;
  /**
   * The checksum of the file; missing while it is being written.
   */
  sha256?: string | null;
};

/**
 * What organisations tell each other of work orders.
 */
export type PartnerMessage = {
  /**
   * The order, with the sender's `reference`.
   */
  order: NewOrder;
  what: "order";
} | {
  /**
   * The answer, or why it is refused.
   */
  answer: string;
  /**
   * The `reference` that the order came with.
   */
  reference: string;
  /**
   * Whether it is refused.
   */
  refused?: boolean;
  what: "feedback";
} | {
  /**
   * Its `reference`.
   */
  reference: string;
  what: "withdrawal";
};

/**
 * One side of a call.
 */
export type Party = "caller" | "agent" | "called" | "system";

/**
 * A new link. It replaces the person's earlier one, and cannot be shown again.
 */
export type PasswordLink = {
  /**
   * When it expires, in Unix milliseconds.
   */
  expires: number;
  /**
   * Why mailing it failed.
   */
  mail_problem?: string | null;
  /**
   * Where it was mailed. Without it, pass it on yourself.
   */
  mailed_to?: string | null;
  /**
   * The link, on the address of this request.
   */
  url: string;
};

/**
 * Whose link it is.
 */
export type PasswordLinkOwner = {
  /**
   * The name to sign in with.
   */
  login: string;
};

/**
 * The account whose password was forgotten.
 */
export type PasswordLinkRequest = {
  /**
   * `zh` for a mail in Chinese; otherwise it is in English.
   */
  language?: string;
  /**
   * Their login or mail address.
   */
  user: string;
};

/**
 * The use of a link.
 */
export type PasswordLinkUse = {
  /**
   * The new password. Without it, the link is only checked.
   */
  password?: string | null;
  /**
   * The last part of the link.
   */
  token: string;
};

/**
 * A call that has ended.
 */
export type PastCall = {
  /**
   * The agent who talked last or dialled.
   */
  agent?: string | null;
  /**
   * When.
   */
  arrived: number;
  /**
   * The call.
   */
  call: string;
  /**
   * The direction of the call.
   */
  direction: CallDirection;
  /**
   * The disposition that the agent gave.
   */
  disposition?: string | null;
  /**
   * Why the dialled number was not reached.
   */
  failure?: DialFailure | null;
  /**
   * The agent's note.
   */
  note?: string | null;
  /**
   * The outcome.
   */
  outcome: Outcome;
  /**
   * The queue that it was in last.
   */
  queue?: string | null;
  /**
   * Each agent's own disposition and note, in the order in which they talked.
   */
  results?: Array<AgentResult>;
  /**
   * Milliseconds of conversation.
   */
  talk_ms: number;
};

/**
 * The people of a file.
 */
export type PeopleFile = {
  /**
   * The result for each sheet, column and row.
   */
  file: ImportReport;
  /**
   * One for each row.
   */
  people: Array<PersonRow>;
};

/**
 * Something that a custom role allows.
 */
export type Permission = "take-calls" | "supervise-calls" | "read-calls" | "delete-recordings" | "answer-conversations" | "manage-conversations" | "edit-customers" | "manage-customers" | "erase-data" | "open-orders" | "manage-orders" | "work-in-campaigns" | "manage-campaigns" | "write-knowledge" | "publish-knowledge" | "manage-training" | "review-quality" | "plan-shifts" | "read-reports" | "watch-system" | "administer";

/**
 * An entry of `[[agent]]` in the configuration, with its defaults.
 */
export type PersonEntry = {
  /**
   * Whether calls are offered without a log-in, for automatic agents.
   */
  always_ready?: boolean;
  /**
   * What takes an offered call.
   */
  answers_on?: AnswersOn;
  /**
   * A custom role, which replaces `role`.
   */
  custom_role?: string | null;
  /**
   * The phone's address; without it, the place from which `id` registered.
   */
  device?: string | null;
  /**
   * Where invitations and password links are sent. The person can also sign in with it.
   */
  email?: string | null;
  /**
   * The number shown on emergency calls from the person's own phone; without it, that of their site.
   */
  emergency_caller_id?: string | null;
  /**
   * A number that rings this person's phone.
   */
  extension?: string | null;
  /**
   * A mobile that rings in addition to the person's phone, for direct calls only, and also while they are signed
   * out. Write it as an agent would dial it. The person presses 1 to take the call.
   */
  follow_me?: string | null;
  /**
   * Whether `follow_me` rings only after the phone has rung in vain. Otherwise both ring together.
   */
  follow_me_after_phone?: boolean;
  /**
   * Where direct calls go while the person is in another call, or when they decline.
   */
  forward_busy?: string | null;
  /**
   * Where direct calls go that have rung in vain.
   */
  forward_no_answer?: string | null;
  /**
   * Where direct calls go while the person is signed out, or their phone cannot be reached.
   */
  forward_signed_out?: string | null;
  /**
   * The permanent id, by which records and other entries refer to this person. Their phone registers under it.
   */
  id: string;
  /**
   * Who this person is for single sign-on, as `ISSUER#SUBJECT`. Such a person has no password.
   */
  identity?: string | null;
  /**
   * The name to sign in with, in any script; without it, the id. It can change, and pass to somebody else.
   */
  login?: string | null;
  /**
   * A number outside, as an agent would dial it, that is the person's only phone, for all their calls. It is called
   * through a trunk, and the person presses 1 to take each call. For a mobile beside a phone, see `follow_me`.
   */
  mobile?: string | null;
  /**
   * The name for people, at most 200 characters; without it, the id.
   */
  name?: string | null;
  /**
   * The queues served.
   */
  queues?: Array<string>;
  /**
   * What this person may do.
   */
  role?: PersonRole;
  /**
   * Whose work a supervisor sees. In a file, leaving it out means `everybody-until-assigned`. Publishing writes every
   * supervisor's scope down, so `limited` outlasts their last team or queue.
   */
  scope?: SupervisorScope | null;
  /**
   * The number shown to people whom this person calls; without it, the trunk's.
   */
  shows?: string | null;
  /**
   * The site at which the person works. Calls at other sites prefer their own agents.
   */
  site?: string | null;
  /**
   * The person's skills: names with levels from 1 to 100.
   */
  skills?: Record<string, number>;
  /**
   * The queues whose agents and callers a supervisor supervises. See also `scope`.
   */
  supervises?: Array<string>;
  /**
   * A suspended person keeps their settings, but cannot sign in, register a phone, get calls or use API keys.
   */
  suspended?: boolean;
  /**
   * The person's team.
   */
  team?: string | null;
  /**
   * Whether direct calls that are neither taken nor forwarded go to the person's voicemail.
   */
  voicemail?: boolean;
  /**
   * Whether that voicemail is also mailed to `email`, with the audio and a transcript.
   */
  voicemail_by_email?: boolean;
};

/**
 * The keys to set. Keys that are left out keep their values, and `null` removes one.
 */
export type PersonEntryChange = {
  /**
   * Whether calls are offered without a log-in, for automatic agents.
   */
  always_ready?: boolean;
  /**
   * What takes an offered call.
   */
  answers_on?: AnswersOn;
  /**
   * A custom role, which replaces `role`.
   */
  custom_role?: string | null;
  /**
   * The phone's address; without it, the place from which `id` registered.
   */
  device?: string | null;
  /**
   * Where invitations and password links are sent. The person can also sign in with it.
   */
  email?: string | null;
  /**
   * The number shown on emergency calls from the person's own phone; without it, that of their site.
   */
  emergency_caller_id?: string | null;
  /**
   * A number that rings this person's phone.
   */
  extension?: string | null;
  /**
   * A mobile that rings in addition to the person's phone, for direct calls only, and also while they are signed
   * out. Write it as an agent would dial it. The person presses 1 to take the call.
   */
  follow_me?: string | null;
  /**
   * Whether `follow_me` rings only after the phone has rung in vain. Otherwise both ring together.
   */
  follow_me_after_phone?: boolean;
  /**
   * Where direct calls go while the person is in another call, or when they decline.
   */
  forward_busy?: string | null;
  /**
   * Where direct calls go that have rung in vain.
   */
  forward_no_answer?: string | null;
  /**
   * Where direct calls go while the person is signed out, or their phone cannot be reached.
   */
  forward_signed_out?: string | null;
  /**
   * If given, it must be the id in the path.
   */
  id?: string;
  /**
   * Who this person is for single sign-on, as `ISSUER#SUBJECT`. Such a person has no password.
   */
  identity?: string | null;
  /**
   * The name to sign in with, in any script; without it, the id. It can change, and pass to somebody else.
   */
  login?: string | null;
  /**
   * A number outside, as an agent would dial it, that is the person's only phone, for all their calls. It is called
   * through a trunk, and the person presses 1 to take each call. For a mobile beside a phone, see `follow_me`.
   */
  mobile?: string | null;
  /**
   * The name for people, at most 200 characters; without it, the id.
   */
  name?: string | null;
  /**
   * The password itself, hashed when it is read. For trying things out.
   */
  password?: string | null;
  /**
   * The Argon2 hash of the password, as `tandem hash-password` prints it. Without a
   * password this person cannot log in.
   */
  password_hash?: string | null;
  /**
   * The password with which the phone registers (digest authentication needs it in
   * clear). Without it and its file, no phone can register under this name.
   */
  phone_password?: string | null;
  /**
   * The queues served.
   */
  queues?: Array<string>;
  /**
   * What this person may do.
   */
  role?: PersonRole;
  /**
   * Whose work a supervisor sees. In a file, leaving it out means `everybody-until-assigned`. Publishing writes every
   * supervisor's scope down, so `limited` outlasts their last team or queue.
   */
  scope?: SupervisorScope | null;
  /**
   * The number shown to people whom this person calls; without it, the trunk's.
   */
  shows?: string | null;
  /**
   * The site at which the person works. Calls at other sites prefer their own agents.
   */
  site?: string | null;
  /**
   * The person's skills: names with levels from 1 to 100.
   */
  skills?: Record<string, number>;
  /**
   * The queues whose agents and callers a supervisor supervises. See also `scope`.
   */
  supervises?: Array<string>;
  /**
   * A suspended person keeps their settings, but cannot sign in, register a phone, get calls or use API keys.
   */
  suspended?: boolean;
  /**
   * The person's team.
   */
  team?: string | null;
  /**
   * Whether direct calls that are neither taken nor forwarded go to the person's voicemail.
   */
  voicemail?: boolean;
  /**
   * Whether that voicemail is also mailed to `email`, with the audio and a transcript.
   */
  voicemail_by_email?: boolean;
};

/**
 * What goes with an entry.
 */
export type PersonRemoval = {
  /**
   * Also takes it off the people, queues, teams, units and capacities that list it, and removes the numbers that lead to a person.
   */
  detach?: boolean;
};

/**
 * What a person may do.
 */
export type PersonRole = "handler" | "agent" | "supervisor" | "administrator";

/**
 * A person as a file has them. What it does not say is empty.
 */
export type PersonRow = {
  /**
   * The email address.
   */
  email?: string;
  /**
   * The number that rings their phone.
   */
  extension?: string;
  /**
   * The login name.
   */
  id: string;
  /**
   * The line in the file, from 1.
   */
  line: number;
  /**
   * The name for people.
   */
  name: string;
  /**
   * The first password. It is only for a person who is new.
   */
  password: string;
  /**
   * The ids or the names of the queues.
   */
  queues: Array<string>;
  /**
   * The id or the name of the role.
   */
  role: string;
  /**
   * Whether the file says that they have left or may not sign in.
   */
  suspended?: boolean;
  /**
   * The id or the name of the team.
   */
  team: string;
};

/**
 * Everything that is stored about a customer.
 */
export type PersonalDataExport = {
  /**
   * When it was made, in Unix milliseconds.
   */
  at: number;
  /**
   * The sections that lack records because the export reached 64 MiB.
   */
  incomplete: Array<string>;
  /**
   * The records by section, such as `customer`, `calls` or `messages`. Sections without records are absent.
   */
  sections: Record<string, Array<unknown>>;
  /**
   * The customer's numbers and addresses that another customer has too. What is linked only by them is left out.
   */
  shared_contacts: Array<string>;
};

/**
 * The phase of a call.
 */
export type Phase = "arriving" | "ivr" | "queued" | "offered" | "dialing" | "bridged" | "consulting" | "conference" | "echo" | "ended" | "parked";

/**
 * A shared phone.
 */
export type PhoneView = {
  /**
   * The agent who uses it.
   */
  agent?: string | null;
  /**
   * Its name, for `use-phone`.
   */
  name: string;
  /**
   * Whether it is registered. A phone with a configured address need not be.
   */
  registered: boolean;
};

/**
 * The past period to plan from, and the target.
 */
export type Plan = {
  /**
   * The seconds of an agent's work for one conversation, up to 7,200; 300 by default. With 0, only calls need agents.
   */
  conversation_seconds?: number;
  /**
   * The beginning, in Unix milliseconds; four weeks before `to` by default.
   */
  from?: number | null;
  /**
   * The percentage of callers to answer within the threshold; 80 by default.
   */
  target_percent?: number;
  /**
   * The threshold in seconds; 20 by default.
   */
  threshold_seconds?: number;
  /**
   * The end, in Unix milliseconds; now by default.
   */
  to?: number | null;
  /**
   * The time zone by its name in the tz database; UTC by default.
   */
  zone?: string | null;
};

/**
 * What lets a browser play a recording.
 */
export type Playback = {
  /**
   * For the parameter `ticket` of `GET /api/v1/recordings/{id}`, at any node. It ends with the token that asked for it.
   */
  ticket: string;
};

/**
 * A product of the catalogue.
 */
export type Product = {
  /**
   * The group that it belongs to.
   */
  category?: string | null;
  /**
   * Its id.
   */
  id: string;
  /**
   * Its name.
   */
  name: string;
  /**
   * The price of one, in hundredths.
   */
  price: number;
  /**
   * Whether it is no longer sold.
   */
  retired: boolean;
  /**
   * What they were sold for, in hundredths.
   */
  revenue: number;
  /**
   * How many were sold, net of returns and cancellations.
   */
  sold: number;
};

/**
 * The catalogue.
 */
export type ProductCatalogue = {
  /**
   * All products, by category and name.
   */
  products: Array<Product>;
};

/**
 * A product as a supervisor enters it.
 */
export type ProductInput = {
  /**
   * The group that it belongs to.
   */
  category?: string | null;
  /**
   * Its name.
   */
  name: string;
  /**
   * The price of one, in hundredths. Existing orders keep theirs.
   */
  price: number;
  /**
   * Whether it is no longer sold.
   */
  retired?: boolean;
};

/**
 * What a caller hears: exactly one of `text`, `spell` and `file`.
 */
export type Prompt = {
  /**
   * A file in the folder of prompts.
   */
  file?: string | null;
  /**
   * The language of the text; without it `en`.
   */
  language?: string | null;
  /**
   * Text to be spoken character by character, as a number by its digits.
   */
  spell?: string | null;
  /**
   * Text to be spoken.
   */
  text?: string | null;
};

/**
 * How a prompt is uploaded.
 */
export type PromptQuery = {
  /**
   * Whether it replaces a prompt of the same name. With `false` the old one stays, and the
   * answer is `conflict`.
   */
  replace?: boolean;
};

/**
 * An uploaded prompt, as people see it.
 */
export type PromptView = {
  /**
   * When, in Unix milliseconds.
   */
  at: number;
  /**
   * Who uploaded it.
   */
  by: string;
  /**
   * How large it is.
   */
  bytes: number;
  /**
   * Where in the log it was uploaded.
   */
  index: number;
  /**
   * Its name in flows.
   */
  name: string;
};

/**
 * An identity provider.
 */
export type ProviderName = {
  /**
   * A browser signs in at `/sso/ID`.
   */
  id: string;
  /**
   * Its name for people.
   */
  name: string;
};

/**
 * Whether an identity provider can be used.
 */
export type ProviderStatus = {
  /**
   * A browser signs in at `/sso/ID`.
   */
  id: string;
  /**
   * Its name for people.
   */
  name: string;
  /**
   * Why this node cannot read its discovery document or its keys.
   */
  problem?: ErrorBody | null;
  /**
   * The redirect URI for the address of this request.
   */
  redirect_uri: string;
};

/**
 * The published revision.
 */
export type PublishedAs = {
  /**
   * Its number.
   */
  revision: number;
};

/**
 * What the pages of quality inspection offer and name.
 */
export type QualityChoices = {
  /**
   * The titles of courses, by number.
   */
  courses: Record<string, string>;
  /**
   * Whether this node has a language model, which questions need.
   */
  has_model: boolean;
  /**
   * Whether this node transcribes calls, which checks of their words need.
   */
  has_transcripts: boolean;
  /**
   * Who may review.
   */
  reviewers: Array<string>;
  /**
   * The people whose work you may see, and all reviewers.
   */
  staff: Staff;
};

/**
 * Something that a rule has found in a contact.
 */
export type QualityFinding = {
  /**
   * When the contact began, in Unix milliseconds.
   */
  began: number;
  /**
   * The id of that.
   */
  contact: string;
  /**
   * The course that the agent was given for it.
   */
  course?: number | null;
  /**
   * Who confirmed or overruled it.
   */
  decided_by?: string | null;
  /**
   * Where it is.
   */
  evidence: FindingEvidence;
  /**
   * What it was found in.
   */
  kind: ContactKind;
  /**
   * The rule's name at the time.
   */
  name: string;
  /**
   * Its number.
   */
  number: number;
  /**
   * The queue; empty if there is none.
   */
  queue: string;
  /**
   * The id of the rule.
   */
  rule: number;
  /**
   * Its status.
   */
  state: FindingState;
};

/**
 * What a command has written.
 */
export type QualityResult = {
  /**
   * The number of the review or finding, or the new version of the settings.
   */
  number: number;
};

/**
 * One reviewer's judgement of one agent in one contact.
 */
export type QualityReview = {
  /**
   * The reviewed agent.
   */
  agent: string;
  /**
   * One for each question of the card, in their order.
   */
  answers: Array<ReviewAnswer | null>;
  /**
   * When it began, in Unix milliseconds. Reports count the score at this time.
   */
  began: number;
  /**
   * The id of the score card.
   */
  card: number;
  /**
   * The version of that.
   */
  card_version: number;
  /**
   * The id of that.
   */
  contact: string;
  /**
   * Its corrections and its withdrawal, the oldest first.
   */
  corrections?: Array<ReviewCorrection>;
  /**
   * The course that the agent was given.
   */
  course?: number | null;
  /**
   * The score before an appeal was decided.
   */
  first_score?: number | null;
  /**
   * Whether the score reaches the card's pass mark.
   */
  has_passed?: boolean | null;
  /**
   * It is one of several by which reviewers compare themselves. The agent does not see it, and reports do not count it.
   */
  is_calibration: boolean;
  /**
   * What is reviewed.
   */
  kind: ContactKind;
  /**
   * Its number.
   */
  number: number;
  /**
   * Its queue; empty if there is none.
   */
  queue: string;
  /**
   * Who decided the appeal.
   */
  resolved_by?: string | null;
  /**
   * Who reviews. Without one, the first supervisor who saves it.
   */
  reviewer?: string | null;
  /**
   * The sampling rule that picked it.
   */
  sampled_by?: string | null;
  /**
   * From 0 to 100.
   */
  score?: number | null;
  /**
   * How far it is.
   */
  state: QualityReviewState;
};

/**
 * How far a review is.
 */
export type QualityReviewState = "open" | "scored" | "accepted" | "appealed" | "resolved" | "withdrawn";

/**
 * Score cards, inspection rules and sampling rules.
 */
export type QualitySetup = {
  /**
   * The score cards.
   */
  cards: Array<ScoreCard>;
  /**
   * The inspection rules. They apply to contacts that end from then on.
   */
  rules: Array<InspectionRule>;
  /**
   * The sampling rules.
   */
  samplings: Array<SamplingRule>;
  /**
   * The version that was read. Saving is refused if there is a newer one.
   */
  version: number;
};

/**
 * What follows some answers. Without `answer` and `range`, it follows all.
 */
export type QuestionBranch = {
  /**
   * For a question with choices: one of its answers.
   */
  answer?: string | null;
  /**
   * For a number: its range.
   */
  range?: AnswerRange | null;
  /**
   * The name of a later question, `#end`, or `#agent` for a transfer.
   */
  to: string;
};

/**
 * How to import a file of questions.
 */
export type QuestionImportQuery = {
  /**
   * The answers to `file.questions` of the preview, as a JSON object: `{"state:parked":"open","date-order":"day-first"}`.
   */
  answers?: string | null;
  /**
   * Answers 202 with the job as soon as it has started, instead of waiting for the result.
   */
  background?: boolean;
  /**
   * Different for each import, 1 to 64 bytes. A request that is repeated with the same id starts no second job.
   */
  command?: string | null;
  /**
   * The encoding of a text file, such as `windows-1250`, if it cannot be detected.
   */
  encoding?: string | null;
  /**
   * Choices for sheets and columns, separated by commas. `1.C:phone` imports column C of the first sheet as a phone
   * number. `2:skip` leaves the second sheet out, `2:read` reads it even if it is hidden, and `2:visible` reads
   * only its visible rows.
   */
  mapping?: string | null;
  /**
   * Changes nothing, and describes the file even if it would be refused: `file.error` then says why.
   */
  preview?: boolean;
};

/**
 * The result of an import of questions, or its preview.
 */
export type QuestionsImported = {
  /**
   * Questions of a file that are new.
   */
  added: number;
  /**
   * Questions of a file that replace others.
   */
  changed: number;
  /**
   * The result for each sheet, column and row.
   */
  file: ImportReport;
  /**
   * The number of the thing, question or sitting; of samples, the exam's; of an answer, the `order` of the one
   * that stays.
   */
  number: number;
};

/**
 * What happens to waiting callers when their queue closes.
 */
export type QueueClosing = "serve" | "send_on";

/**
 * An entry of `[[queue]]` in the configuration, with its defaults.
 */
export type QueueEntry = {
  /**
   * The flow that a customer hears when the agent has left the conversation, such as a survey.
   * Without it the call ends.
   */
  after_flow?: string | null;
  /**
   * How many seconds of waiting raise the priority by one, so that callers of low priority are
   * served in the end. 0: a higher priority always comes first.
   */
  age_seconds?: number;
  /**
   * Whether waiting callers are answered and hear music; otherwise they hear ringing, and
   * are answered when an agent is.
   */
  answer?: boolean;
  /**
   * When it takes callers. Without it: always.
   */
  calendar?: string | null;
  /**
   * How long a customer waits to be called back before the call ends. The default is a working
   * day: a call at night about a question from the morning is not welcome.
   */
  call_back_minutes_max?: number;
  /**
   * How long to wait before calling back again a customer who did not answer. Below 5 minutes
   * the line is often still busy with the same call; above 60 the customer may have called
   * another company.
   */
  call_back_retry_minutes?: number;
  /**
   * How many times a customer is called back without an answer before the call ends.
   */
  call_back_tries?: number;
  /**
   * What happens to waiting callers when the queue closes.
   */
  closing?: QueueClosing;
  /**
   * Whether the agent must give a disposition before the wrap-up can end.
   */
  disposition_required?: boolean;
  /**
   * How long the agent may still give it after the wrap-up. Then the agent is set not ready, so
   * that a supervisor sees it. Less than a minute interrupts agents who are still writing; a
   * long time hides an agent who has left the desk.
   */
  disposition_seconds?: number;
  /**
   * The dispositions that an agent can give a call: codes with their names for people. Empty:
   * anything.
   */
  dispositions?: Record<string, string>;
  /**
   * What its agents are also given while they are in a call, as far as their points go.
   */
  during_calls?: Array<QueueMedium>;
  /**
   * Its permanent id in commands, flows and records.
   */
  id: string;
  /**
   * Callers can enter only if at least one agent is in this state; otherwise they go to
   * `overflow_empty`.
   */
  join_needs?: QueueStaffing;
  /**
   * How long a returning caller waits for their last agent, if that agent is signed in. 0: not
   * at all.
   */
  last_agent_seconds?: number;
  /**
   * Callers who wait at a time; one more is refused.
   */
  length_max?: number;
  /**
   * Special settings for some of its agents.
   */
  member?: Array<QueueMember>;
  /**
   * The file among the prompts that its callers hear while they wait or are on hold. Without it, that of `[media]`.
   */
  music?: string | null;
  /**
   * Its name for people, at most 200 characters; without it, the id.
   */
  name?: string | null;
  /**
   * What is added to the penalty of an agent who does not answer, until they take a call or
   * sign in anew. Without it such an agent is set not ready.
   */
  no_answer_penalty?: number | null;
  /**
   * Overflow: the destination to which callers are sent when the queue is full or closed, when it has
   * no agents, or when they have waited too long. Without it they hear why, and the call ends.
   */
  overflow?: string | null;
  /**
   * Overflow when the queue is closed, in place of `overflow`.
   */
  overflow_closed?: string | null;
  /**
   * Overflow when no agent is there, in place of `overflow`.
   */
  overflow_empty?: string | null;
  /**
   * Overflow when the queue is full, in place of `overflow`.
   */
  overflow_full?: string | null;
  /**
   * Overflow when the wait is too long, in place of `overflow`.
   */
  overflow_wait?: string | null;
  /**
   * Priority of this queue among other queues with the same agents; the higher number is served
   * first.
   */
  priority?: number;
  /**
   * Whether conversations are recorded, one side on each channel.
   */
  record?: boolean;
  /**
   * Which agents may take a caller, by time of waiting. Without any: all agents of the queue.
   */
  ring?: Array<QueueRing>;
  /**
   * How long an offer rings before the call goes to the next agent and the agent is set
   * not ready. 15 s is five rings. Below 5 s agents miss calls that they would have taken;
   * above 30 s callers hang up first.
   */
  ring_seconds?: number;
  /**
   * Its service target: a call that is answered within this time is in time. 20 seconds by default. A change applies to later calls.
   */
  service_seconds?: number | null;
  /**
   * Callers can enter and stay only while at least one agent is in this state; when the last one
   * leaves it, they go to `overflow_empty`.
   */
  stay_needs?: QueueStaffing;
  /**
   * How it chooses an agent.
   */
  strategy?: QueueStrategy;
  /**
   * Up to 10 addresses to which its voicemail is mailed, with the audio and a transcript.
   */
  voicemail_email?: Array<string>;
  /**
   * How long a caller waits before the call is ended. 0 is without limit.
   */
  wait_seconds_max?: number;
  /**
   * The flow that callers hear while they wait: announcements, keys, music. Without it they hear
   * music.
   */
  waiting_flow?: string | null;
  /**
   * By how much an agent may extend a wrap-up. 0: not at all.
   */
  wrap_up_extension_seconds?: number;
  /**
   * How long an agent may write after a call before the next one. 0 is none.
   */
  wrap_up_seconds?: number;
};

/**
 * The keys to set. Keys that are left out keep their values, and `null` removes one.
 */
export type QueueEntryChange = {
  /**
   * The flow that a customer hears when the agent has left the conversation, such as a survey.
   * Without it the call ends.
   */
  after_flow?: string | null;
  /**
   * How many seconds of waiting raise the priority by one, so that callers of low priority are
   * served in the end. 0: a higher priority always comes first.
   */
  age_seconds?: number;
  /**
   * Whether waiting callers are answered and hear music; otherwise they hear ringing, and
   * are answered when an agent is.
   */
  answer?: boolean;
  /**
   * When it takes callers. Without it: always.
   */
  calendar?: string | null;
  /**
   * How long a customer waits to be called back before the call ends. The default is a working
   * day: a call at night about a question from the morning is not welcome.
   */
  call_back_minutes_max?: number;
  /**
   * How long to wait before calling back again a customer who did not answer. Below 5 minutes
   * the line is often still busy with the same call; above 60 the customer may have called
   * another company.
   */
  call_back_retry_minutes?: number;
  /**
   * How many times a customer is called back without an answer before the call ends.
   */
  call_back_tries?: number;
  /**
   * What happens to waiting callers when the queue closes.
   */
  closing?: QueueClosing;
  /**
   * Whether the agent must give a disposition before the wrap-up can end.
   */
  disposition_required?: boolean;
  /**
   * How long the agent may still give it after the wrap-up. Then the agent is set not ready, so
   * that a supervisor sees it. Less than a minute interrupts agents who are still writing; a
   * long time hides an agent who has left the desk.
   */
  disposition_seconds?: number;
  /**
   * The dispositions that an agent can give a call: codes with their names for people. Empty:
   * anything.
   */
  dispositions?: Record<string, string>;
  /**
   * What its agents are also given while they are in a call, as far as their points go.
   */
  during_calls?: Array<QueueMedium>;
  /**
   * If given, it must be the id in the path.
   */
  id?: string;
  /**
   * Callers can enter only if at least one agent is in this state; otherwise they go to
   * `overflow_empty`.
   */
  join_needs?: QueueStaffing;
  /**
   * How long a returning caller waits for their last agent, if that agent is signed in. 0: not
   * at all.
   */
  last_agent_seconds?: number;
  /**
   * Callers who wait at a time; one more is refused.
   */
  length_max?: number;
  /**
   * Special settings for some of its agents.
   */
  member?: Array<QueueMember>;
  /**
   * The file among the prompts that its callers hear while they wait or are on hold. Without it, that of `[media]`.
   */
  music?: string | null;
  /**
   * Its name for people, at most 200 characters; without it, the id.
   */
  name?: string | null;
  /**
   * What is added to the penalty of an agent who does not answer, until they take a call or
   * sign in anew. Without it such an agent is set not ready.
   */
  no_answer_penalty?: number | null;
  /**
   * Overflow: the destination to which callers are sent when the queue is full or closed, when it has
   * no agents, or when they have waited too long. Without it they hear why, and the call ends.
   */
  overflow?: string | null;
  /**
   * Overflow when the queue is closed, in place of `overflow`.
   */
  overflow_closed?: string | null;
  /**
   * Overflow when no agent is there, in place of `overflow`.
   */
  overflow_empty?: string | null;
  /**
   * Overflow when the queue is full, in place of `overflow`.
   */
  overflow_full?: string | null;
  /**
   * Overflow when the wait is too long, in place of `overflow`.
   */
  overflow_wait?: string | null;
  /**
   * Priority of this queue among other queues with the same agents; the higher number is served
   * first.
   */
  priority?: number;
  /**
   * Whether conversations are recorded, one side on each channel.
   */
  record?: boolean;
  /**
   * Which agents may take a caller, by time of waiting. Without any: all agents of the queue.
   */
  ring?: Array<QueueRing>;
  /**
   * How long an offer rings before the call goes to the next agent and the agent is set
   * not ready. 15 s is five rings. Below 5 s agents miss calls that they would have taken;
   * above 30 s callers hang up first.
   */
  ring_seconds?: number;
  /**
   * Its service target: a call that is answered within this time is in time. 20 seconds by default. A change applies to later calls.
   */
  service_seconds?: number | null;
  /**
   * Callers can enter and stay only while at least one agent is in this state; when the last one
   * leaves it, they go to `overflow_empty`.
   */
  stay_needs?: QueueStaffing;
  /**
   * How it chooses an agent.
   */
  strategy?: QueueStrategy;
  /**
   * Up to 10 addresses to which its voicemail is mailed, with the audio and a transcript.
   */
  voicemail_email?: Array<string>;
  /**
   * How long a caller waits before the call is ended. 0 is without limit.
   */
  wait_seconds_max?: number;
  /**
   * The flow that callers hear while they wait: announcements, keys, music. Without it they hear
   * music.
   */
  waiting_flow?: string | null;
  /**
   * By how much an agent may extend a wrap-up. 0: not at all.
   */
  wrap_up_extension_seconds?: number;
  /**
   * How long an agent may write after a call before the next one. 0 is none.
   */
  wrap_up_seconds?: number;
};

/**
 * What is not a call.
 */
export type QueueMedium = "chat" | "mail" | "order";

/**
 * Special settings for an agent in a queue.
 */
export type QueueMember = {
  /**
   * The agent, whose `queues` name this queue.
   */
  agent: string;
  /**
   * Agents with a higher penalty get no call while an agent with a lower one is ready.
   */
  penalty?: number;
  /**
   * Which queue's callers the agent takes first: those of the queue with the highest number
   * here, whatever the callers' priority.
   */
  preference?: number;
  /**
   * The place in the order of the strategies `linear` and `round_robin`; the lower number
   * first.
   */
  rank?: number;
  /**
   * The share of calls with the strategy `weighted_random`.
   */
  weight?: number;
};

/**
 * The figures of the calls that entered a queue in an interval.
 */
export type QueueReport = {
  /**
   * The caller hung up.
   */
  abandoned: number;
  /**
   * Of the abandoned, those within the short time.
   */
  abandoned_short: number;
  /**
   * 100 × (abandoned − abandoned short) ÷ (offered − abandoned short).
   */
  abandonment_percent?: number | null;
  /**
   * Average handle time: (talk with hold + wrap-up) ÷ calls that were handled, in seconds.
   */
  aht_seconds?: number | null;
  /**
   * An agent answered them.
   */
  answered: number;
  /**
   * Of the answered, those within the threshold.
   */
  answered_in_time: number;
  /**
   * Average speed of answer: waits of the answered ÷ answered, in seconds.
   */
  asa_seconds?: number | null;
  /**
   * The beginning of the part, in Unix milliseconds, if `grain` is given.
   */
  begins?: number | null;
  /**
   * First contact resolution: 100 × known callers who did not come to the queue again ÷ known
   * callers.
   */
  first_contact_percent?: number | null;
  /**
   * They went on to another destination.
   */
  flowed_out: number;
  /**
   * Calls that entered it and are still in progress. They are not among the offered.
   */
  going_on?: number;
  /**
   * The calls that its agents handled, which is the divisor of that.
   */
  handled?: number;
  /**
   * Of the answered, those whose number is known.
   */
  known_callers: number;
  /**
   * The longest wait of all, in milliseconds.
   */
  longest_wait_ms: number;
  /**
   * Calls that entered it and have ended: the sum of the next four.
   */
  offered: number;
  /**
   * The queue.
   */
  queue: string;
  /**
   * They were ended: the queue was full or the wait too long, and it does not overflow.
   */
  refused: number;
  /**
   * Their average rating, from 0 to 10. A call's rating is the average of its answers.
   */
  score_average?: number | null;
  /**
   * Calls that their callers have rated.
   */
  scores: number;
  /**
   * 100 × answered in time ÷ (offered − abandoned short). None without such calls.
   */
  service_level_percent?: number | null;
};

/**
 * Which agents may take a caller after some time of waiting.
 */
export type QueueRing = {
  /**
   * After how many seconds of waiting. 0 for the first ring; each later one has a higher number.
   */
  after_seconds: number;
  /**
   * Queues whose agents may take the caller as well.
   */
  queues?: Array<string>;
  /**
   * The skills that an agent must have, with the lowest level.
   */
  skills?: Record<string, number>;
  /**
   * Whether the skills that the caller's class or flow asks for no longer count.
   */
  waives_caller?: boolean;
};

/**
 * The state that at least one agent of a queue must have.
 */
export type QueueStaffing = "nothing" | "signed_in" | "available";

/**
 * How a queue chooses among ready agents.
 */
export type QueueStrategy = "longest_idle" | "round_robin" | "ring_all" | "fewest_calls" | "least_talk_time" | "linear" | "weighted_random" | "highest_level";

/**
 * One queue.
 */
export type QueueView = {
  /**
   * Of them, given up by the caller.
   */
  abandoned: number;
  /**
   * Of them, answered by an agent.
   */
  answered: number;
  /**
   * The average wait of answered callers in milliseconds.
   */
  answered_wait_ms: number;
  /**
   * Of them, those who are ready, in a call or in wrap-up.
   */
  available: number;
  /**
   * The dispositions that an agent can give: code and name. Empty: anything.
   */
  dispositions: Record<string, string>;
  /**
   * Calls that entered since it was configured.
   */
  entered: number;
  /**
   * The expected wait of a new caller in milliseconds, if it can be estimated.
   */
  expected_wait_ms?: number | null;
  /**
   * Since when the first of them waits.
   */
  first_since?: number | null;
  /**
   * Its id.
   */
  id: string;
  /**
   * Unhandled voicemail messages.
   */
  messages?: number;
  /**
   * The name for people.
   */
  name: string;
  /**
   * Of them, overflowed or ended by the queue.
   */
  overflowed: number;
  /**
   * Agents who could get a call from it.
   */
  ready: number;
  /**
   * Agents who serve it and are signed in.
   */
  signed_in: number;
  /**
   * Of them, those who have left the line and are to be called back.
   */
  to_call_back?: number;
  /**
   * Callers in it.
   */
  waiting: number;
};

/**
 * Whose limits are raised.
 */
export type RaiseCallLimit = {
  /**
   * Its name.
   */
  name: string;
  /**
   * What it is.
   */
  per: LimitScope;
  /**
   * The `raises` that you have seen. If it has changed since, nothing happens, so the request can be repeated.
   */
  raises?: number | null;
};

/**
 * How a value is read.
 */
export type ReadQuery = {
  /**
   * Whether a node without a majority refuses, instead of answering with what it has. With a majority, every answer
   * includes all acknowledged changes.
   */
  linear?: boolean;
};

/**
 * Why a leg or a call ended.
 */
export type Reason = "hung-up" | "cancelled" | "refused" | "no-answer" | "lost" | "peer-gone" | "withdrawn" | "flow-ended" | "waited-too-long" | "reconfigured" | "failed" | "transferred";

/**
 * A recording was deleted.
 */
export type RecordingDeletedWebhook = {
  data: WebhookRecordingData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "recording.deleted";
};

/**
 * A recording has ended.
 */
export type RecordingEndedWebhook = {
  data: WebhookRecordingData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "recording.ended";
};

/**
 * The form in which a recording is sent.
 */
export type RecordingQuery = {
  /**
   * Whether browsers save it as a file instead of playing it. The list of accesses shows it,
   * too.
   */
  download?: boolean;
  /**
   * The format; `wav` by default.
   */
  format?: Format;
  /**
   * From `GET /api/v1/recordings/{id}/playback`, in place of the bearer token. A range then has at most 512 KiB.
   */
  ticket?: string | null;
};

/**
 * A recording, as the cluster knows it.
 */
export type RecordingView = {
  /**
   * Bytes of the joined file, at this moment.
   */
  bytes: number;
  /**
   * Gaps in the recording, which are filled with silence.
   */
  gaps: Array<Gap>;
  /**
   * The recording.
   */
  id: string;
  /**
   * Its files, in their order.
   */
  parts: Array<PartView>;
  /**
   * Samples a second of each of its two channels.
   */
  rate_hz: number;
};

/**
 * One of the centre's numbers, and the leads who see it.
 */
export type RegionalCallerId = {
  /**
   * A number that a trunk allows.
   */
  caller_id: string;
  /**
   * Number prefixes such as `+1212`, or codes such as `US-CA`.
   */
  regions: Array<string>;
};

/**
 * What holds in some regions besides the rest of the rule set.
 */
export type RegionalRules = {
  /**
   * Further limits on attempts.
   */
  caps?: Array<AttemptCap>;
  /**
   * Further holidays.
   */
  holidays?: Array<CallingHoliday>;
  /**
   * Calling hours by weekday. If any day has some, nobody is called on a day without.
   */
  hours?: Record<string, string>;
  /**
   * Only leads with evidence of consent are called.
   */
  needs_consent?: boolean;
  /**
   * Codes such as `US-FL`, or number prefixes such as `+1305`.
   */
  regions?: Array<string>;
};

/**
 * A phone that is registered or was refused. A person with several phones has several.
 */
export type RegistrationView = {
  /**
   * The address that it gave. Missing if it is not registered.
   */
  contact?: string | null;
  /**
   * The name that it registers as: an agent's, or that of a shared phone.
   */
  phone: string;
  /**
   * Why the answering node has refused it since then.
   */
  refused?: string | null;
  /**
   * The time of the last refusal, in Unix milliseconds.
   */
  refused_at?: number | null;
  /**
   * The address from which it sends: another one if there is a router with NAT in between.
   */
  seen_at?: string | null;
  /**
   * How it is reached: `udp`, `tcp` or `tls`.
   */
  transport?: string | null;
  /**
   * Until when the registration holds, in Unix milliseconds.
   */
  until?: number | null;
};

/**
 * How a member is removed.
 */
export type RemovalQuery = {
  /**
   * Remove it even if some of its files cannot be moved to the other members.
   */
  accept_loss?: boolean;
};

/**
 * How a customer is removed.
 */
export type RemoveQuery = {
  /**
   * As for an edit.
   */
  command?: string | null;
  /**
   * The version that the client has read. Without the current one, the request is refused.
   */
  version?: number;
};

/**
 * Whose records are discarded, and whose are copied.
 */
export type ReplaceRecords = {
  /**
   * The node whose records are right.
   */
  from: number;
  /**
   * The node whose records are wrong.
   */
  node: number;
};

/**
 * A command was done.
 */
export type ReplyFrame = {
  /**
   * The client's id of the command.
   */
  id: string;
  /**
   * The index at which it was done, or was found to be done. Its events may come before or
   * after this.
   */
  index: number;
  /**
   * The result.
   */
  result: ResultView;
};

/**
 * The result of an audit.
 */
export type Report = {
  /**
   * What was proven, from which evidence, and over which range.
   */
  covers: Array<string>;
  /**
   * What is wrong.
   */
  findings: Array<Finding>;
  /**
   * The number of further findings.
   */
  findings_more: number;
  /**
   * Where the evidence is incomplete.
   */
  gaps: Array<string>;
  /**
   * Whether every call has exactly one end and one record, no page is damaged, and the nodes' rows are equal.
   */
  good: boolean;
  /**
   * The last command that the state has.
   */
  index: number;
  /**
   * The node whose data was audited; 0 if unknown.
   */
  node: number;
  /**
   * A hash of the state: equal on all nodes at equal commands.
   */
  state_hash: string;
};

/**
 * What a report can be filtered by, and mailed through.
 */
export type ReportChoices = {
  /**
   * The ids of the mail channels.
   */
  mailboxes: Array<string>;
  /**
   * For each dimension, the names of its known values. Under `field` are the fields of work orders, and under
   * `field:NAME` the choices of one.
   */
  names: Record<string, Record<string, string>>;
};

/**
 * In which language.
 */
export type ReportChoicesQuery = {
  /**
   * `zh`, or else English.
   */
  language?: string | null;
};

/**
 * The period to compare with. If the report's period goes on, only as much of it counts.
 */
export type ReportComparison = "before" | "year";

/**
 * A contact behind a figure. Texts are empty where it has none.
 */
export type ReportContact = {
  /**
   * The agent whom it counts for.
   */
  agent: string;
  /**
   * When it began, or came to this queue and agent, in Unix milliseconds.
   */
  at: number;
  /**
   * Its value in the dimension `channel`.
   */
  channel: string;
  /**
   * Its id or number.
   */
  id: string;
  /**
   * How it ended.
   */
  outcome: string;
  /**
   * The queue that it counts for.
   */
  queue: string;
  /**
   * The result that the agent chose.
   */
  result: string;
  /**
   * `call`, `conversation` or `order`.
   */
  source: string;
  /**
   * Its own value of the measure.
   */
  value?: number | null;
};

/**
 * Which page.
 */
export type ReportContactsQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: string | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
};

/**
 * A report without its period.
 */
export type ReportDefinition = {
  /**
   * Adds the figures of an earlier period.
   */
  compare?: ReportComparison | null;
  /**
   * What its rows are, three at most: `kind`, `channel`, `queue`, `agent`, `team`, `outcome`, `result`, `unit`, `area`,
   * `label`, or `field:` and the name of an order's field, a flow's variable or a campaign's question.
   */
  dimensions?: Array<string>;
  /**
   * For each dimension here, only contacts with one of these values. An empty text means none.
   * `dialled`, `callers` and `called` filter calls by a telephone number, as in `/reports/numbers`.
   */
  filters?: Record<string, Array<string>>;
  /**
   * Splits the period.
   */
  grain?: Grain | null;
  /**
   * Its figures, in this order.
   */
  measures?: Array<ReportMeasure>;
};

/**
 * How often a report is mailed.
 */
export type ReportFrequency = "daily" | "weekly" | "monthly";

/**
 * A figure of a report. Shares go from 0 to 1, and times are seconds.
 */
export type ReportMeasure = "contacts" | "handled" | "handled-share" | "lost" | "lost-share" | "wait" | "talk-total" | "talk" | "in-time" | "rated" | "satisfaction" | "reviewed" | "quality" | "flagged" | "handle-time" | "transfer-share" | "missed-offers" | "resolution" | "self-service" | "first-contact" | "service-level" | "business-wait" | "business-resolution" | "offered" | "answered" | "abandoned" | "abandoned-share" | "overflowed" | "rejected" | "hold-total" | "wrap-up-total" | "other-talk-total" | "target-met" | "target-missed" | "satisfied";

/**
 * A period that moves with the calendar. Weeks begin on Monday.
 */
export type ReportPeriod = "today" | "yesterday" | "this-week" | "last-week" | "this-month" | "last-month" | "this-year";

/**
 * A report with its period.
 */
export type ReportRequest = {
  /**
   * Contacts that began at or after, in Unix milliseconds. An ISO 8601 date or time works too.
   */
  from: number;
  /**
   * What it shows.
   */
  report: ReportDefinition;
  /**
   * And before, in the same forms.
   */
  to: number;
  /**
   * The time zone of days and months; by default the centre's, or else UTC.
   */
  zone?: string | null;
};

/**
 * The figures of a report.
 */
export type ReportResult = {
  /**
   * The beginning and the end of the period to compare with.
   */
  compared?: [number, number] | null;
  /**
   * Contacts from before an upgrade are still being added, so the figures may be too low.
   */
  is_incomplete: boolean;
  /**
   * You lead a team, and its queues have calls that these figures leave out: unanswered ones, and those of other teams.
   */
  is_team_only: boolean;
  /**
   * By time, and then by their keys.
   */
  rows: Array<ReportRow>;
  /**
   * All contacts, each counted once. The rows count one for each of its labels, queues and agents.
   */
  total: ReportRow;
};

/**
 * One row of a report.
 */
export type ReportRow = {
  /**
   * The same in the period to compare with.
   */
  before?: Array<number | null> | null;
  /**
   * The beginning of its part of the period, in Unix milliseconds.
   */
  from: number;
  /**
   * Its value in each dimension.
   */
  keys: Array<string>;
  /**
   * The end of that.
   */
  to: number;
  /**
   * One for each measure; null for an average of nothing.
   */
  values: Array<number | null>;
};

/**
 * When and to whom a report is mailed.
 */
export type ReportSchedule = {
  /**
   * The id of the mail channel that sends it.
   */
  channel: string;
  /**
   * On which days.
   */
  frequency: ReportFrequency;
  /**
   * At which hour, 0 to 23.
   */
  hour: number;
  /**
   * The mail is in Chinese, not in English.
   */
  is_chinese?: boolean;
  /**
   * The mail addresses, 20 at most.
   */
  to: Array<string>;
  /**
   * In this time zone, which is also that of the report's days.
   */
  zone: string;
};

/**
 * Who wants something, and the call in which they said so.
 */
export type Reporter = {
  /**
   * The call, by which its record and recording are found.
   */
  call?: string | null;
  /**
   * Where the call came in, and what its flow had learned.
   */
  context?: Record<string, string>;
  /**
   * The conversation that the order was made from. It is dropped likewise.
   */
  conversation?: number | null;
  /**
   * The id of their customer record.
   */
  customer?: string | null;
  /**
   * Their e-mail address.
   */
  email?: string | null;
  /**
   * Their name.
   */
  name?: string | null;
  /**
   * Their telephone number.
   */
  phone?: string | null;
};

/**
 * The result of a command.
 */
export type ResultView = {
  is: "done";
} | {
  is: "already";
} | {
  /**
   * The call's id.
   */
  call: string;
  is: "dialing";
} | {
  is: "signed-in";
} | {
  is: "afterwards";
} | {
  is: "parked";
  /**
   * 1 to 99.
   */
  slot: number;
};

/**
 * A line of a return.
 */
export type ReturnedLine = {
  /**
   * The product's id.
   */
  product: string;
  /**
   * How many come back.
   */
  quantity: number;
};

/**
 * An answer on a score card.
 */
export type ReviewAnswer = "yes" | "partly" | "no" | "not-applicable";

/**
 * The agent has appealed.
 */
export type ReviewAppealedWebhook = {
  data: WebhookReviewData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "review.appealed";
};

/**
 * A quality review has begun.
 */
export type ReviewAssignedWebhook = {
  data: WebhookReviewData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "review.assigned";
};

/**
 * Something written on a review.
 */
export type ReviewComment = {
  /**
   * The moment of the contact that it is about, in Unix milliseconds.
   */
  about?: number | null;
  /**
   * When it was written, in Unix milliseconds.
   */
  at: number;
  /**
   * Who wrote it.
   */
  author: string;
  /**
   * `comment`, `appeal`, `decision`, `correction` or `withdrawal`.
   */
  purpose: string;
  /**
   * The text.
   */
  text: string;
};

/**
 * A review was corrected or withdrawn.
 */
export type ReviewCorrectedWebhook = {
  data: WebhookReviewData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "review.corrected";
};

/**
 * What a review said before it was corrected or withdrawn. The comment with the same time gives the reason.
 */
export type ReviewCorrection = {
  /**
   * When it was changed, in Unix milliseconds.
   */
  at: number;
  /**
   * Who changed it.
   */
  by: string;
  /**
   * The answers until then.
   */
  former_answers: Array<ReviewAnswer | null>;
  /**
   * The score until then.
   */
  former_score?: number | null;
};

/**
 * A review with all that belongs to it.
 */
export type ReviewDetail = {
  /**
   * Its score card, in its version.
   */
  card: ScoreCard;
  /**
   * Its comments, the oldest first.
   */
  comments: Array<ReviewComment>;
  /**
   * The review.
   */
  review: QualityReview;
};

/**
 * An appeal was decided.
 */
export type ReviewResolvedWebhook = {
  data: WebhookReviewData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "review.resolved";
};

/**
 * A review has its score.
 */
export type ReviewScoredWebhook = {
  data: WebhookReviewData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "review.scored";
};

/**
 * A step of a review.
 */
export type ReviewStep = {
  answers: Array<ReviewAnswer | null>;
  do: "save";
} | {
  answers: Array<ReviewAnswer | null>;
  course?: number | null;
  do: "submit";
} | {
  about?: number | null;
  do: "comment";
  text: string;
} | {
  do: "take";
} | {
  do: "discard";
} | {
  do: "accept";
} | {
  do: "appeal";
  text: string;
} | {
  answers: Array<ReviewAnswer | null>;
  do: "resolve";
  text: string;
} | {
  answers: Array<ReviewAnswer | null>;
  do: "correct";
  text: string;
} | {
  agent?: string | null;
  do: "withdraw";
  text: string;
};

/**
 * Which reviews. The newest come first.
 */
export type ReviewsQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: number | null;
  /**
   * Of this agent.
   */
  agent?: string | null;
  /**
   * Of contacts that began at or after, in Unix milliseconds.
   */
  from?: number | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
  /**
   * In this state.
   */
  state?: QualityReviewState | null;
  /**
   * And before.
   */
  to?: number | null;
  /**
   * Only those that wait for you.
   */
  waiting?: boolean;
};

/**
 * How a revision is read.
 */
export type RevisionQuery = {
  /**
   * Takes the people, teams and roles from the configuration in force, so that restoring it changes nobody's account.
   * Newer queues stay if somebody serves them, and a queue that was removed returns with its agents.
   */
  keep_people?: boolean;
};

/**
 * The published texts, without passwords.
 */
export type RevisionText = {
  /**
   * The flows, as TOML, by name.
   */
  flows: Record<string, string>;
  /**
   * Queues, agents, numbers and the like, as TOML.
   */
  text: string;
};

/**
 * A published revision.
 */
export type RevisionView = {
  /**
   * When, in Unix milliseconds.
   */
  at: number;
  /**
   * Who published it.
   */
  by: string;
  /**
   * Whether the files of the nodes are in force since then.
   */
  is_of_files: boolean;
  /**
   * The note of the person who published it.
   */
  note: string;
  /**
   * Its number: its place in the log.
   */
  revision: number;
};

/**
 * Which revisions.
 */
export type RevisionsQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: number | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
};

/**
 * The permissions of a person or program. Each role of a person includes those before it.
 */
export type Role = "service" | "handler" | "agent" | "supervisor" | "administrator";

/**
 * An object of the configuration.
 */
export type RouteObject = {
  /**
   * Its id.
   */
  id: string;
  /**
   * Its kind, such as `queue`.
   */
  kind: string;
  /**
   * Its name for people.
   */
  name: string;
};

/**
 * A step on a call's path.
 */
export type RouteStep = {
  /**
   * The steps of a branch follow it, and are one deeper.
   */
  depth: number;
  /**
   * What happens.
   */
  kind: RouteStepKind;
  /**
   * What the step is about.
   */
  objects: Array<RouteObject>;
  /**
   * A key, number or text, as `kind` says; or empty.
   */
  value: string;
};

/**
 * What happens in a step.
 */
export type RouteStepKind = "blocked" | "class" | "unknown-number" | "number" | "open" | "closed" | "rule-for-other-times" | "rule-for-other-callers" | "rule-for-other-site" | "rule-matches" | "share" | "flow" | "hears" | "if-key" | "if-no-key" | "if-task" | "depends" | "if-failed" | "queue" | "queue-closed" | "agents" | "no-agents" | "if-unstaffed" | "if-waited" | "if-full" | "person" | "forwards-all" | "mobile-together" | "mobile-after" | "sent" | "no-trunk" | "voicemail" | "outside" | "fax" | "echo" | "returns" | "rejected" | "unreachable" | "hang-up";

/**
 * Something that is wrong with a row.
 */
export type RowProblem = {
  /**
   * What is wrong.
   */
  error: ErrorBody;
  /**
   * Whether the whole row is left out.
   */
  is_skipped: boolean;
  /**
   * The row's line.
   */
  line: number;
};

/**
 * A row that is not imported.
 */
export type RowReport = {
  /**
   * The column with the error, from 1.
   */
  column?: number | null;
  /**
   * Whether it has an error. Otherwise it is skipped.
   */
  is_refused: boolean;
  /**
   * Its line, from 1.
   */
  line: number;
  /**
   * Why.
   */
  reason: ErrorBody;
};

/**
 * Why a row did not become a lead.
 */
export type RowSkipReason = "invalid" | "duplicate" | "already-in-campaign" | "do-not-call" | "finished";

/**
 * A message of a conversation.
 */
export type Said = {
  /**
   * The log-in name of the person who wrote or did it.
   */
  agent?: string | null;
  /**
   * The article and the revision that it quotes.
   */
  article?: [number, number] | null;
  /**
   * When it was taken.
   */
  at: number;
  /**
   * What it is.
   */
  by: SaidBy;
  /**
   * What the customer can answer with a click.
   */
  choices: Array<SaidChoice>;
  /**
   * Its conversation: that which was asked for, or one that was merged into it.
   */
  conversation: number;
  /**
   * What went wrong with it last.
   */
  detail: string;
  /**
   * Of a mail.
   */
  envelope?: MailEnvelope | null;
  /**
   * Of ours: `waiting`, `sending`, `accepted`, `delivered`, `read`, `failed`, or `unknown`: it may have arrived.
   */
  fate?: string | null;
  /**
   * Of a fax: its pages and its transmission.
   */
  fax?: FaxDetails | null;
  /**
   * Its files.
   */
  files: Array<SaidFile>;
  /**
   * Of the customer's: who sent it, if not the conversation's `address`.
   */
  from?: string | null;
  /**
   * Of a mail: all of it, as HTML that runs and fetches nothing.
   */
  html?: string | null;
  /**
   * Of the customer's: what their side calls it.
   */
  id?: string | null;
  /**
   * Whether a machine of the customer's wrote it.
   */
  is_automatic: boolean;
  /**
   * Of our mail or fax: it went to a third party, and is no answer to the customer.
   */
  is_forward?: boolean;
  /**
   * Of our mail: `text` is Markdown.
   */
  is_markdown?: boolean;
  /**
   * Whether it is a notice about a confidential work order. Only its recipient gets the text.
   */
  is_sealed?: boolean;
  /**
   * Its number, which rises over all conversations.
   */
  number: number;
  /**
   * Of a customer's mail: its recipients other than our mailboxes, to whom *Reply all* goes.
   */
  others?: Array<string>;
  /**
   * Of a customer's mail: the history that it quotes below `text`.
   */
  quoted?: string;
  /**
   * Of our mail: the numbers of the messages that it quotes.
   */
  quotes?: Array<number>;
  /**
   * Plain text. Of an event: `given`, `taken`, `back`, `handed`, `moved`, `snoozed`, `woke`, `closed`, `reopened`,
   * `merged`, `joined`, `called`, `opted-out`, `do-not-call`, `do-not-call-open`,
   * `redirected`, `unlinked`, `undelivered`, `rule`, `rule-reply-withheld`,
   * `overdue`, `rated`, `spam`, `blocked`, `split` or `split-from`, and maybe a space and whom or what that concerns.
   */
  text: string;
  /**
   * Of ours: where it was sent, if not to the conversation's `address`.
   */
  to?: string | null;
};

/**
 * What a message is.
 */
export type SaidBy = "customer" | "agent" | "bot" | "notice" | "whisper" | "event";

/**
 * An answer that is offered. The customer sends either of both as text.
 */
export type SaidChoice = {
  /**
   * A digit.
   */
  key: string;
  /**
   * What it means.
   */
  label: string;
};

/**
 * A file of a message.
 */
export type SaidFile = {
  /**
   * Its size. Nor this.
   */
  bytes?: number;
  /**
   * As its upload answered.
   */
  hash: string;
  /**
   * What it is, by its content. Who attaches it need not say.
   */
  media_type?: string;
  /**
   * What its sender calls it.
   */
  name: string;
};

/**
 * What is done with a sales order. Amounts are in hundredths.
 */
export type SalesAction = {
  action: "pay";
  /**
   * At most the balance.
   */
  amount: number;
  /**
   * How it was paid.
   */
  method?: string | null;
} | {
  action: "ship";
  /**
   * The carrier.
   */
  carrier?: string | null;
  /**
   * The carrier's number for it.
   */
  tracking?: string | null;
} | {
  action: "deliver";
} | {
  action: "return";
  /**
   * Which ones.
   */
  lines: Array<ReturnedLine>;
  /**
   * Why.
   */
  reason: string;
} | {
  action: "refund";
  /**
   * At most what is owed to the customer.
   */
  amount: number;
  /**
   * How it was paid.
   */
  method?: string | null;
} | {
  action: "cancel";
  /**
   * Why.
   */
  reason: string;
} | {
  action: "set-address";
  /**
   * The new address.
   */
  address: string;
};

/**
 * Who owes money for a sales order.
 */
export type SalesBalance = "unpaid" | "refund-due";

/**
 * A customer who would get a sales order.
 */
export type SalesBuyer = {
  /**
   * Their account number.
   */
  account?: string | null;
  /**
   * Their postal address.
   */
  address?: string | null;
  /**
   * Their id.
   */
  id: string;
  /**
   * Their name.
   */
  name: string;
};

/**
 * Who would get a sales order.
 */
export type SalesBuyers = {
  /**
   * The customers who match, 50 at most. Without one, an order adds a customer.
   */
  customers: Array<SalesBuyer>;
  /**
   * The address of the call's lead, if that is the buyer. It takes precedence over the customer's.
   */
  lead_address?: string | null;
};

/**
 * The buyer, as a new sales order would name them.
 */
export type SalesBuyersQuery = {
  /**
   * The call in which it is sold.
   */
  call?: string | null;
  /**
   * The buyer's id. Without it, `phone` is required.
   */
  customer?: string | null;
  /**
   * The buyer's phone number.
   */
  phone?: string | null;
};

/**
 * How to import a file of past sales orders. An order that comes again is skipped.
 */
export type SalesImportQuery = {
  /**
   * The answers to `file.questions` of the preview, as a JSON object: `{"state:parked":"open","date-order":"day-first"}`.
   */
  answers?: string | null;
  /**
   * Answers 202 with the job as soon as it has started, instead of waiting for the result.
   */
  background?: boolean;
  /**
   * As for an edit.
   */
  command?: string | null;
  /**
   * The encoding of a text file, such as `windows-1250`, if it cannot be detected.
   */
  encoding?: string | null;
  /**
   * Choices for sheets and columns, separated by commas. `1.C:phone` imports column C of the first sheet as a phone
   * number. `2:skip` leaves the second sheet out, `2:read` reads it even if it is hidden, and `2:visible` reads
   * only its visible rows.
   */
  mapping?: string | null;
  /**
   * Changes nothing, and describes the file even if it would be refused: `file.error` then says why.
   */
  preview?: boolean;
  /**
   * The time zone of its times; by default the centre's, or else UTC.
   */
  zone?: string | null;
};

/**
 * The result of an import of sales orders, or its preview.
 */
export type SalesImported = {
  /**
   * The number of new orders.
   */
  added: number;
  /**
   * The result for each sheet, column and row.
   */
  file: ImportReport;
};

/**
 * A line of a sales order.
 */
export type SalesLine = {
  /**
   * Its name when it was sold.
   */
  name: string;
  /**
   * The price of one, in hundredths.
   */
  price: number;
  /**
   * The product's id.
   */
  product: string;
  /**
   * How many were bought.
   */
  quantity: number;
  /**
   * How many of them have come back.
   */
  returned: number;
};

/**
 * A sales order. Money is in hundredths, times are Unix milliseconds. The address, the carrier and the tracking number are
 * `fields` of the work order with the same number.
 */
export type SalesOrder = {
  /**
   * When it was placed.
   */
  at: number;
  /**
   * What the customer owes. Below 0, a refund is due.
   */
  balance: number;
  /**
   * The call in which it was sold; missing likewise.
   */
  call?: string | null;
  /**
   * The buyer's id. It is missing after an erasure, and for handlers.
   */
  customer?: string | null;
  /**
   * When it arrived.
   */
  delivered?: number | null;
  /**
   * What was bought.
   */
  lines: Array<SalesLine>;
  /**
   * The total less returns; 0 if it is cancelled.
   */
  net: number;
  /**
   * Its number.
   */
  number: number;
  /**
   * The sum of the payments.
   */
  paid: number;
  /**
   * The sum of the refunds.
   */
  refunded: number;
  /**
   * When it left.
   */
  shipped?: number | null;
  /**
   * Who placed it.
   */
  sold_by?: string | null;
  /**
   * Where the goods are.
   */
  state: SalesState;
  /**
   * The sum of the lines.
   */
  total: number;
};

/**
 * Which sales orders; they match all given conditions. The highest number comes first.
 */
export type SalesOrdersQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: number | null;
  /**
   * Who owes money.
   */
  balance?: SalesBalance | null;
  /**
   * The call in which they were sold.
   */
  call?: string | null;
  /**
   * The buyer's id.
   */
  customer?: string | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
  /**
   * Their state.
   */
  state?: SalesState | null;
};

/**
 * The change is saved.
 */
export type SalesSaved = Record<string, unknown>;

/**
 * Where the goods of a sales order are.
 */
export type SalesState = "open" | "shipped" | "delivered" | "returned" | "cancelled";

/**
 * Picks ended contacts for reviewers. The first rule that picks a contact gets it.
 */
export type SamplingRule = {
  /**
   * The name of the score card.
   */
  card: string;
  /**
   * What it picks.
   */
  kind: ContactKind;
  /**
   * Its name.
   */
  name: string;
  /**
   * Only contacts with a finding.
   */
  needs_finding?: boolean;
  /**
   * The share of them that is picked, 1 to 100.
   */
  percent: number;
  /**
   * Only from these queues; from all if empty.
   */
  queues?: Array<string>;
  /**
   * Of those who supervise the contact, the one with the fewest open reviews gets it. Without one, anybody may take it.
   */
  reviewers: Array<string>;
  /**
   * Only calls with at least so many seconds of talk.
   */
  seconds_min?: number;
  /**
   * No more is picked of an agent who has so many reviews of contacts in the last seven days.
   */
  weekly_max?: number | null;
};

/**
 * A report to keep.
 */
export type SavedReport = {
  /**
   * All supervisors see it, each with the figures of their own scope.
   */
  is_shared?: boolean;
  /**
   * Its name.
   */
  name: string;
  /**
   * It is on the dashboard of everybody who sees it.
   */
  on_dashboard?: boolean;
  /**
   * For which period.
   */
  period: ReportPeriod;
  /**
   * What it shows.
   */
  report: ReportDefinition;
  /**
   * When and to whom it is mailed, with the figures of its owner's scope.
   */
  schedule?: ReportSchedule | null;
};

/**
 * Which report a command was about.
 */
export type SavedReportId = {
  /**
   * The id of a report that was saved; otherwise 0.
   */
  id: number;
};

/**
 * Filters of the list of work orders under a name.
 */
export type SavedView = {
  /**
   * The parameters in the address of the desk's list. The node does not read them.
   */
  filters?: Record<string, string>;
  /**
   * Its name, which replaces an earlier view of that name.
   */
  name: string;
  /**
   * Whether everybody has it. Only supervisors change those.
   */
  shared?: boolean;
};

/**
 * Which view.
 */
export type SavedViewName = {
  /**
   * Its name.
   */
  name: string;
  /**
   * Whether it is a shared one.
   */
  shared?: boolean;
};

/**
 * Which schedule, and in which past period.
 */
export type Schedule = {
  /**
   * The calendar with the planned hours.
   */
  calendar: string;
  /**
   * The beginning, in Unix milliseconds; four weeks before `to` by default.
   */
  from?: number | null;
  /**
   * The end, in Unix milliseconds; now by default.
   */
  to?: number | null;
};

/**
 * The form on which a contact is reviewed.
 */
export type ScoreCard = {
  /**
   * Its id; 0 for a new one.
   */
  id?: number;
  /**
   * Its name, which no other card has.
   */
  name: string;
  /**
   * The lowest score that passes, 1 to 100.
   */
  pass_mark: number;
  /**
   * Its sections.
   */
  sections: Array<ScoreCardSection>;
  /**
   * Rises when it is saved with changes. A review keeps the version with which it began.
   */
  version?: number;
};

/**
 * A question to which yes is the good answer.
 */
export type ScoreCardQuestion = {
  /**
   * A no makes the whole score 0.
   */
  is_critical?: boolean;
  /**
   * The question.
   */
  text: string;
  /**
   * Its weight within its section, 1 to 100.
   */
  weight: number;
};

/**
 * Questions that count together.
 */
export type ScoreCardSection = {
  /**
   * Its name.
   */
  name: string;
  /**
   * Its questions.
   */
  questions: Array<ScoreCardQuestion>;
  /**
   * Its weight among the sections, 1 to 100.
   */
  weight: number;
};

/**
 * Something that a search has found.
 */
export type SearchHit = {
  /**
   * When it began or last changed, in Unix milliseconds.
   */
  at?: number | null;
  /**
   * What tells it from similar hits, such as its state or an excerpt.
   */
  detail: string;
  /**
   * Its id or number.
   */
  id: string;
  /**
   * `customer`, `call`, `conversation`, `order`, `article`, `course` or `exam`. Later versions add kinds.
   */
  kind: string;
  /**
   * Its name, subject or first words.
   */
  title: string;
};

/**
 * A change of one's own second factor. It needs no token, because some roles get none without a second factor.
 */
export type SecondFactorChange = {
  /**
   * A code or recovery code of the present second factor, if there is one.
   */
  code?: string | null;
  /**
   * The new second factor. Without it, the second factor is turned off.
   */
  new?: NewSecondFactor | null;
  /**
   * The password.
   */
  password: string;
  /**
   * The login.
   */
  user: string;
};

/**
 * The result of a change. The person's other sessions have ended.
 */
export type SecondFactorChanged = {
  /**
   * Each works once in place of a code. They are not shown again.
   */
  recovery_codes: Array<string>;
  /**
   * The new session.
   */
  session: LoginAnswer;
};

/**
 * A customer of a segment.
 */
export type SegmentMember = {
  /**
   * Their id.
   */
  customer: string;
  /**
   * Their name.
   */
  name: string;
  /**
   * Their first phone number.
   */
  phone?: string | null;
  /**
   * Their value.
   */
  value: CustomerValue;
};

/**
 * Which page of a segment.
 */
export type SegmentMembersQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: string | null;
  /**
   * The number of rows, 1,000 at most; 100 by default.
   */
  limit?: number | null;
};

/**
 * A custom segment.
 */
export type SegmentName = {
  /**
   * Its id.
   */
  id: string;
  /**
   * Its name.
   */
  name: string;
};

/**
 * The segments of customers.
 */
export type SegmentOverview = {
  /**
   * The standard segments, the best first, and then the custom ones.
   */
  segments: Array<SegmentSize>;
  /**
   * What the scores need.
   */
  thresholds: ValueThresholds;
};

/**
 * Who belongs to a custom segment: buyers who meet all given conditions.
 */
export type SegmentRule = {
  /**
   * A category of which they have bought and kept a product.
   */
  category?: string | null;
  /**
   * The same for frequency.
   */
  frequency?: Array<number> | null;
  /**
   * The same for money.
   */
  money?: Array<number> | null;
  /**
   * The segment's name.
   */
  name: string;
  /**
   * The id of a product that they have bought and kept.
   */
  product?: string | null;
  /**
   * The lowest and the highest score for recency.
   */
  recency?: Array<number> | null;
};

/**
 * A segment and its size.
 */
export type SegmentSize = {
  /**
   * How many customers it has.
   */
  customers: number;
  /**
   * Its id.
   */
  id: string;
  /**
   * What their orders are worth, in hundredths.
   */
  money: number;
  /**
   * The rule of a custom segment.
   */
  rule?: SegmentRule | null;
};

/**
 * A stretch of a call.
 */
export type SegmentView = {
  /**
   * When it began.
   */
  began: number;
  /**
   * The result: `answered`, `abandoned`, `flowed-out`, `refused` or `ended`.
   */
  came_to: string;
  /**
   * When it ended.
   */
  ended?: number | null;
  /**
   * Milliseconds of it on hold.
   */
  held_ms: number;
  /**
   * The kind: `ivr`, `queue`, `ringing`, `talk`, `echo` or `park`.
   */
  kind: string;
  /**
   * Milliseconds of it in which the call rang at an agent.
   */
  rang_ms: number;
  /**
   * The flow, queue or agent.
   */
  with?: string | null;
};

/**
 * Sentences that were dealt with. One that is said again is listed again.
 */
export type SentenceDismissal = {
  /**
   * At most 200. Those that are gone already are ignored.
   */
  ids: Array<number>;
};

/**
 * Which sentences are listed.
 */
export type SentenceQuery = {
  /**
   * Only those of this flow.
   */
  flow?: string | null;
};

/**
 * How urgent it is.
 */
export type Severity = "ticket" | "page";

/**
 * What became of a sheet.
 */
export type SheetReport = {
  /**
   * Rows that are imported. Every row but the headings and empty ones is accepted, skipped or refused.
   */
  accepted: number;
  /**
   * Its columns.
   */
  columns: Array<ColumnReport>;
  /**
   * Whether it is imported. If not, all its rows count as skipped.
   */
  is_read: boolean;
  /**
   * Its name.
   */
  name: string;
  /**
   * Rows with errors.
   */
  refused: number;
  /**
   * The first 100 skipped rows and the first 100 refused rows.
   */
  rows: Array<RowReport>;
  /**
   * Rows that need no import, such as titles and duplicates.
   */
  skipped: number;
  /**
   * What somebody should check.
   */
  warnings: Array<ErrorBody>;
};

/**
 * When somebody is to work.
 */
export type Shift = {
  /**
   * When it begins, in Unix milliseconds.
   */
  from: number;
  /**
   * A few words, such as its name.
   */
  note?: string;
  /**
   * Their login name.
   */
  person: string;
  /**
   * When it ends, 24 hours later at most.
   */
  to: number;
};

/**
 * Changes of the shift plan.
 */
export type ShiftChanges = {
  /**
   * Shifts to add. Each replaces those of its person that it overlaps.
   */
  add?: Array<Shift>;
  /**
   * Shifts to remove, which are known by their person and beginning.
   */
  remove?: Array<Shift>;
};

/**
 * A named shift, or another word that rosters use.
 */
export type ShiftCode = {
  /**
   * When it ends. That is on the next day unless it is after `start`.
   */
  end?: string | null;
  /**
   * What it stands for.
   */
  kind: ShiftCodeKind;
  /**
   * Up to 60 characters. Case and spaces do not matter.
   */
  name: string;
  /**
   * When a shift begins, such as `06:00`.
   */
  start?: string | null;
};

/**
 * Changes of shift codes.
 */
export type ShiftCodeChanges = {
  /**
   * Codes to add. Each replaces the one of its name.
   */
  add?: Array<ShiftCode>;
  /**
   * The names of codes to remove.
   */
  remove?: Array<string>;
};

/**
 * What a code stands for.
 */
export type ShiftCodeKind = "shift" | "leave" | "excused" | "day-off";

/**
 * Half an hour in which somebody is planned or needed.
 */
export type ShiftCoverage = {
  /**
   * When it begins, in Unix milliseconds.
   */
  from: number;
  /**
   * The agents that the queues need together to answer 80 % of calls and conversations in 20 s, by the last four weeks.
   */
  needed: number;
  /**
   * The people of these queues whose shifts cover its middle, unless they are on leave or excused.
   */
  planned: number;
};

/**
 * How a file of shifts is read.
 */
export type ShiftFileQuery = {
  /**
   * The answers to `file.questions` of the preview, as a JSON object: `{"state:parked":"open","date-order":"day-first"}`.
   */
  answers?: string | null;
  /**
   * The encoding of a text file, such as `windows-1250`, if it cannot be detected.
   */
  encoding?: string | null;
  /**
   * Choices for sheets and columns, separated by commas. `1.C:phone` imports column C of the first sheet as a phone
   * number. `2:skip` leaves the second sheet out, `2:read` reads it even if it is hidden, and `2:visible` reads
   * only its visible rows.
   */
  mapping?: string | null;
  /**
   * Changes nothing, and describes the file even if it would be refused: `file.error` then says why.
   */
  preview?: boolean;
  /**
   * The time zone of its times; by default the centre's, or else UTC.
   */
  zone?: string | null;
};

/**
 * The tolerance for lateness.
 */
export type ShiftGrace = {
  /**
   * From 0 to 60.
   */
  minutes: number;
};

/**
 * The shifts of a period.
 */
export type ShiftPlan = {
  /**
   * Their leave and excused absence in the period.
   */
  absences: Array<Absence>;
  /**
   * The centre's shift codes.
   */
  codes: Array<ShiftCode>;
  /**
   * Their shifts that touch the period.
   */
  shifts: Array<Shift>;
  /**
   * The people whom you supervise, or you.
   */
  staff: Staff;
};

/**
 * What has changed.
 */
export type ShiftsChanged = {
  /**
   * Shifts, absences or codes that were added.
   */
  added: number;
  /**
   * Those that were removed.
   */
  removed: number;
  /**
   * Those that they replaced.
   */
  replaced: number;
};

/**
 * The result of an import of shifts, or its preview.
 */
export type ShiftsImported = {
  /**
   * Its days of leave and excused absence.
   */
  absences: number;
  /**
   * The shifts of the file.
   */
  added: number;
  /**
   * The result for each sheet, column and row.
   */
  file: ImportReport;
  /**
   * Shifts that they replaced; 0 in a preview.
   */
  replaced: number;
  /**
   * Up to 200 words that are not shift codes yet. One that stands alone refuses the file; beside hours, the hours are taken.
   */
  unknown_words: Array<string>;
};

/**
 * A period of 62 days at most.
 */
export type ShiftsQuery = {
  /**
   * Its beginning, in Unix milliseconds; now by default.
   */
  from?: number | null;
  /**
   * Only this queue, or the people who serve it.
   */
  queue?: string | null;
  /**
   * Its end; a week later by default.
   */
  to?: number | null;
  /**
   * The time zone of its days; by default the centre's, or else UTC.
   */
  zone?: string | null;
};

/**
 * How a person signs in.
 */
export type SignInAccount = {
  /**
   * Their mail address.
   */
  email?: string | null;
  /**
   * Whether they have a password.
   */
  has_password: boolean;
  /**
   * Their permanent id.
   */
  id: string;
  /**
   * `ISSUER#SUBJECT`, if they use single sign-on.
   */
  identity?: string | null;
  /**
   * Whether their last single sign-on was refused because of their groups.
   */
  is_refused: boolean;
  /**
   * When the latest link from an administrator expires or expired, in Unix milliseconds, unless it was used.
   */
  link_expires?: number | null;
  /**
   * Their login.
   */
  login: string;
  /**
   * Their name for people.
   */
  name: string;
  /**
   * Their unused recovery codes, if they have a second factor.
   */
  recovery_codes_left?: number | null;
  /**
   * Whether they can work.
   */
  state: AccountState;
};

/**
 * What the sign-in page offers besides a password.
 */
export type SignInOptions = {
  /**
   * Whether a link can be mailed to somebody who has forgotten their password.
   */
  mails_password_links: boolean;
  /**
   * The identity providers.
   */
  providers: Array<ProviderName>;
  /**
   * Why this browser's last single sign-on failed.
   */
  refusal?: ErrorBody | null;
};

/**
 * A session that began with one sign-in.
 */
export type SignInSession = {
  /**
   * The client's latest address.
   */
  address: string;
  /**
   * When it began, in Unix milliseconds.
   */
  began: number;
  /**
   * The client's `User-Agent`.
   */
  client: string;
  /**
   * Its id.
   */
  id: string;
  /**
   * Whether this request belongs to it.
   */
  is_current: boolean;
};

/**
 * What to end.
 */
export type SignOutQuery = {
  /**
   * Only deletes the browser's cookie. The session goes on.
   */
  cookie_only?: boolean;
};

/**
 * An open order that may be about the same matter.
 */
export type SimilarOrder = {
  /**
   * The order, without its reporter.
   */
  order: WorkOrder;
  /**
   * What it has in common.
   */
  same: OrderLikeness;
};

/**
 * Whether a message was received or sent.
 */
export type SipDirection = "in" | "out";

/**
 * The SIP messages of all legs of a call.
 */
export type SipTrace = {
  /**
   * Nodes whose memory does not reach back to the beginning of the call, or that keep no traces.
   */
  expired_nodes: Array<number>;
  /**
   * The messages, the oldest first.
   */
  messages: Array<TracedMessage>;
  /**
   * How many messages in the middle are left out, because the trace is too long.
   */
  omitted: number;
  /**
   * Nodes that did not answer. Their messages are missing.
   */
  unreachable_nodes: Array<number>;
};

/**
 * One attempt at an exam.
 */
export type Sitting = {
  /**
   * Whether it counts as an attempt.
   */
  counts: boolean;
  /**
   * When its time is up.
   */
  ends: number;
  /**
   * The exam's.
   */
  exam: number;
  /**
   * When it was handed in: `ends`, if the deadline did it.
   */
  handed_in?: number | null;
  /**
   * Its number.
   */
  number: number;
  /**
   * The share of the points that passed then.
   */
  pass_percent: number;
  /**
   * Who sits.
   */
  person: string;
  /**
   * The points that it got, once all is marked.
   */
  score?: number | null;
  /**
   * When it began.
   */
  started: number;
  /**
   * How far it is.
   */
  state: SittingState;
  /**
   * The exam's title at the start.
   */
  title: string;
  /**
   * The points of its paper.
   */
  total: number;
};

/**
 * An answer.
 */
export type SittingAnswer = {
  /**
   * The places of the options on the paper, from 0.
   */
  chosen?: Array<number>;
  /**
   * Of the answers to a question, the one with the highest number stays, in whatever order they arrive.
   * From 1; the desk takes the time at which it was given.
   */
  order: number;
  /**
   * The words.
   */
  text?: string;
};

/**
 * What trainers see of a question on a paper.
 */
export type SittingKey = {
  /**
   * Why, or the model answer.
   */
  explanation: string;
  /**
   * The points that the answer got.
   */
  got?: number | null;
  /**
   * Who gave them, if a person did.
   */
  marker?: string | null;
  /**
   * The places of the right options on this paper.
   */
  right: Array<number>;
};

/**
 * What a trainer gives for an answer.
 */
export type SittingMark = {
  /**
   * For the trainee to read.
   */
  comment?: string;
  /**
   * The place on the paper, from 0.
   */
  place: number;
  /**
   * From 0 to those of the question, in halves.
   */
  points: number;
};

/**
 * A sitting with its paper.
 */
export type SittingPaper = {
  /**
   * What it has earned.
   */
  certificate?: Certificate | null;
  /**
   * The questions, in their places.
   */
  questions: Array<SittingQuestion>;
  /**
   * The sitting.
   */
  sitting: Sitting;
  /**
   * Once all is marked: the articles of the questions that lost points.
   */
  to_read: Array<CourseStep>;
};

/**
 * A question on a paper.
 */
export type SittingQuestion = {
  /**
   * The answer; its `order` is 0 until there is one.
   */
  answer: SittingAnswer;
  /**
   * What a marker wrote.
   */
  comment: string;
  /**
   * Only for trainers, on the papers of others.
   */
  key?: SittingKey | null;
  /**
   * How it is answered.
   */
  kind: ExamQuestionKind;
  /**
   * In the order of this paper.
   */
  options: Array<string>;
  /**
   * What it is worth.
   */
  points: number;
  /**
   * What is asked.
   */
  text: string;
};

/**
 * How far a sitting is.
 */
export type SittingState = "sitting" | "marking" | "passed" | "failed";

/**
 * A row that did not become a lead.
 */
export type SkippedSourceRow = {
  /**
   * Its key; none after an erasure.
   */
  key?: string | null;
  /**
   * Why.
   */
  reason: RowSkipReason;
};

/**
 * A step that was not performed.
 */
export type SkippedStep = {
  /**
   * `http`, `open`, `find`, `urge`, `rate`, `notify`, `customer`, `query`, `sms`, `record` or `service`.
   */
  action: string;
  /**
   * The request or the message, with secrets masked.
   */
  detail: string;
  /**
   * Whether the test lets it fail.
   */
  failed: boolean;
  /**
   * The variables that it would have filled, and that the test does not give.
   */
  missing: Array<string>;
  /**
   * Its name.
   */
  step: string;
};

/**
 * Half an hour of the week in a queue.
 */
export type Slot = {
  /**
   * The least number of agents who reach the target.
   */
  agents: number;
  /**
   * Whether the queue has answered nobody, so that the handle time is that of the other queues, or else 180 seconds.
   */
  aht_is_assumed?: boolean;
  /**
   * Average handle time of the queue in the whole period, in seconds.
   */
  aht_seconds: number;
  /**
   * Calls that came in it, on average.
   */
  calls: number;
  /**
   * Conversations that came in it on all written channels, on average.
   */
  conversations: number;
  /**
   * When it begins, in minutes from midnight.
   */
  minute: number;
  /**
   * The queue.
   */
  queue: string;
  /**
   * The percentage of callers whom they answer within the threshold.
   */
  service_level_percent: number;
  /**
   * The day of the week, from 1, Monday, to 7.
   */
  weekday: number;
};

/**
 * An installed solution.
 */
export type SolutionInstalled = {
  /**
   * What is left for an administrator to do.
   */
  left: Array<SolutionTask>;
};

/**
 * The solutions.
 */
export type SolutionList = {
  /**
   * All of them.
   */
  items: Array<SolutionView>;
};

/**
 * Something to do after an installation.
 */
export type SolutionTask = {
  /**
   * In English.
   */
  message: string;
  /**
   * Its stable code, as in errors.
   */
  reason?: ErrorReason | null;
};

/**
 * A ready-made call centre.
 */
export type SolutionView = {
  /**
   * Its id.
   */
  id: string;
  /**
   * Its name in English.
   */
  name: string;
  /**
   * Its name in Chinese.
   */
  name_zh: string;
  /**
   * What it has, in English.
   */
  summary: string;
  /**
   * What it has, in Chinese.
   */
  summary_zh: string;
};

/**
 * What is done for a source.
 */
export type SourceDuty = "read" | "check" | "write";

/**
 * A duty that fails.
 */
export type SourceError = {
  /**
   * Which.
   */
  duty: SourceDuty;
  /**
   * Why.
   */
  error: ErrorBody;
  /**
   * Since when.
   */
  since_ms: number;
};

/**
 * What a source reads.
 */
export type SourceOrigin = {
  /**
   * Their class.
   */
  class?: string | null;
  /**
   * Values that their fields must have.
   */
  fields?: Record<string, string>;
  kind: "customers";
  /**
   * Parts of words in the name, account number and postal address.
   */
  q?: string | null;
  /**
   * Value segments, of which they must be in one.
   */
  segments?: Array<string>;
} | {
  /**
   * The wait after the call.
   */
  delay_minutes?: number;
  kind: "missed-calls";
  /**
   * Their queues. Empty: all that you supervise.
   */
  queues?: Array<string>;
  /**
   * Calls are left out if the wait ended longer ago.
   */
  within_hours?: number;
} | {
  /**
   * The wait after an order is closed.
   */
  delay_minutes?: number;
  kind: "work-orders";
  /**
   * The question or form field whose answer, 1 to 5, becomes the order's rating.
   */
  rating_question?: string | null;
  /**
   * The ids of their types.
   */
  types: Array<string>;
  /**
   * Orders are left out if the wait ended longer ago.
   */
  within_hours?: number;
} | {
  /**
   * All must hold.
   */
  conditions?: Array<ColumnCondition>;
  /**
   * The evidence of consent.
   */
  consent_column?: string | null;
  /**
   * For numbers that are written without one.
   */
  country_code?: string;
  /**
   * The id of a `[[database]]` in the configuration.
   */
  database: string;
  /**
   * Further columns for agents, spoken texts and notices.
   */
  field_columns?: Array<string>;
  /**
   * A column that is unique and never empty. Each key is called once.
   */
  key_column: string;
  kind: "database";
  /**
   * The person's name.
   */
  name_column?: string | null;
  /**
   * Telephone numbers, in the order in which they are tried.
   */
  phone_columns: Array<string>;
  /**
   * A row is called again whenever this column has a new value, such as the due date of the next bill.
   */
  repeat_column?: string | null;
  /**
   * The table's schema.
   */
  schema?: string;
  /**
   * The table or view.
   */
  table: string;
  /**
   * IANA time zones.
   */
  time_zone_column?: string | null;
  /**
   * What is written into the row after each call.
   */
  write_back?: Array<WrittenColumn>;
};

/**
 * What a source would add now.
 */
export type SourcePreview = {
  /**
   * The consent values that are neither a known yes nor a known no.
   */
  consent_values: Array<ConsentValue>;
  /**
   * The rows, counted by outcome.
   */
  counts: ListCounts;
  /**
   * The first ten leads.
   */
  first: Array<LeadBody>;
  /**
   * Whether the source has more rows than were read: 2,000, or what five seconds allow.
   */
  is_partial: boolean;
  /**
   * A sentence for each count that needs one.
   */
  notes: Array<string>;
  /**
   * The same in Chinese.
   */
  notes_zh: Array<string>;
  /**
   * The first 20 rows that would be skipped.
   */
  problems: Array<SourceProblem>;
};

/**
 * A row that would be skipped.
 */
export type SourceProblem = {
  /**
   * The details. A line is a position among the rows that were read.
   */
  error: ErrorBody;
  /**
   * Its key.
   */
  key: string;
  /**
   * Why.
   */
  reason: RowSkipReason;
};

/**
 * How far a source is.
 */
export type SourceState = "reading" | "watching" | "done" | "stopped";

/**
 * People and teams.
 */
export type Staff = {
  /**
   * The people, by id.
   */
  people: Array<StaffMember>;
  /**
   * The names of the queues, by id.
   */
  queues: Record<string, string>;
  /**
   * The names of the teams, by id.
   */
  teams: Record<string, string>;
};

/**
 * A person.
 */
export type StaffMember = {
  /**
   * Their permanent id.
   */
  id: string;
  /**
   * Their name for people.
   */
  name: string;
  /**
   * The queues that they serve.
   */
  queues: Array<string>;
  /**
   * Their role; of a custom role, its highest preset.
   */
  role: Role;
  /**
   * The id of their team.
   */
  team?: string | null;
};

/**
 * How an import is started.
 */
export type StartJobQuery = {
  /**
   * Answers 202 with the job as soon as it has started, instead of waiting for the result.
   */
  background?: boolean;
  /**
   * Different for each import, 1 to 64 bytes. A request that is repeated with the same id, at any
   * node, starts no second job and gets the result of the first.
   */
  command?: string | null;
};

/**
 * The state of an agent.
 */
export type State = "logged-out" | "not-ready" | "ready" | "reserved" | "ringing" | "talking" | "held" | "wrap-up";

/**
 * The node and its cluster, in a few numbers.
 */
export type Status = {
  /**
   * Agents by state.
   */
  agents: Record<string, number>;
  /**
   * The version of commands and state that the cluster has agreed on.
   */
  agreed: number;
  /**
   * The last index applied here.
   */
  applied: number;
  /**
   * Calls by phase.
   */
  calls: Record<string, number>;
  /**
   * The last index known to be committed.
   */
  committed: number;
  /**
   * The node that leads, if one does.
   */
  leader?: number | null;
  /**
   * The node that answers.
   */
  node: number;
  /**
   * Whether it takes new calls and clients.
   */
  ready: boolean;
  /**
   * Why it is not ready.
   */
  reasons: Array<string>;
  /**
   * Desks signed in, on all nodes.
   */
  sessions: number;
  /**
   * The Raft term.
   */
  term: number;
  /**
   * The version of its program.
   */
  version: string;
  /**
   * Callers in queues.
   */
  waiting: number;
};

/**
 * One thing that happened.
 */
export type Step = {
  /**
   * When, in Unix milliseconds.
   */
  at: number;
  /**
   * The side that acts.
   */
  from: Lane;
  /**
   * The command in the log that caused it.
   */
  index: number;
  /**
   * The state of the call after it.
   */
  state: string;
  /**
   * The side that it concerns.
   */
  to: Lane;
  /**
   * What happened, in words.
   */
  what: string;
  /**
   * Why this agent was chosen, a reason in each line.
   */
  why: Array<string>;
};

/**
 * An uploaded file.
 */
export type StoredFile = {
  /**
   * Its size.
   */
  bytes: number;
  /**
   * The SHA-256 of its content, by which it is attached.
   */
  hash: string;
  /**
   * What it is, by its content. Anything but pictures, sound, video and PDF is `application/octet-stream`.
   */
  media_type: string;
};

/**
 * A saved report with the delivery status of its mails.
 */
export type StoredReport = {
  /**
   * Its id.
   */
  id: number;
  /**
   * When it was last to be mailed.
   */
  mailed?: number | null;
  /**
   * When it is mailed next, in Unix milliseconds.
   */
  next?: number | null;
  /**
   * Who saved it. Only they and administrators can change it.
   */
  owner: string;
  /**
   * Why that failed.
   */
  problem?: ErrorBody | null;
  /**
   * What was saved.
   */
  saved: SavedReport;
};

/**
 * The story of a call.
 */
export type Story = {
  /**
   * The call.
   */
  call: string;
  /**
   * Steps that are not kept, all of them after step `dropped_behind`.
   */
  dropped: number;
  /**
   * The number of steps before those that are not kept.
   */
  dropped_behind: number;
  /**
   * Whether the call has ended.
   */
  ended: boolean;
  /**
   * The caller.
   */
  from: string;
  /**
   * What happened, the oldest first.
   */
  steps: Array<Step>;
  /**
   * The dialled number.
   */
  to: string;
};

/**
 * The beginning of an order.
 */
export type SuggestedOrder = {
  /**
   * Valid values for its fields, by their ids.
   */
  fields: Record<string, string>;
  /**
   * Whether the bot was about to open it.
   */
  from_bot: boolean;
  /**
   * The telephone number that the customer has given.
   */
  phone?: string | null;
  /**
   * The description that the customer has given the bot.
   */
  text?: string | null;
  /**
   * Its type.
   */
  type: string;
};

/**
 * The language of a summary's own words.
 */
export type SummaryLanguage = "en" | "zh";

/**
 * Who hears the supervisor. The supervisor always hears the whole conversation.
 */
export type SupervisionMode = "listen" | "whisper" | "barge";

/**
 * A supervisor in an agent's conversation.
 */
export type SupervisionView = {
  /**
   * The supervisor.
   */
  by: string;
  /**
   * The leg of the supervisor's phone.
   */
  leg: number;
  /**
   * Who hears the supervisor.
   */
  mode: SupervisionMode;
  /**
   * The agent.
   */
  of: string;
};

/**
 * Whose work a supervisor sees.
 */
export type SupervisorScope = "limited" | "everybody" | "everybody-until-assigned";

/**
 * A task that a sentence may mean.
 */
export type TaskMatch = {
  /**
   * Its example that is most like the sentence.
   */
  example: string;
  /**
   * From 0 to 1.
   */
  score: number;
  /**
   * Its id.
   */
  task: string;
};

/**
 * An entry of `[[team]]` in the configuration, with its defaults.
 */
export type TeamEntry = {
  /**
   * Its id.
   */
  id: string;
  /**
   * The supervisor who leads it. They see the members of their teams and the queues in their `supervises`, and no others.
   */
  lead?: string | null;
  /**
   * The name for people; without it, the id.
   */
  name?: string | null;
};

/**
 * The keys to set. Keys that are left out keep their values, and `null` removes one.
 */
export type TeamEntryChange = {
  /**
   * If given, it must be the id in the path.
   */
  id?: string;
  /**
   * The supervisor who leads it. They see the members of their teams and the queues in their `supervises`, and no others.
   */
  lead?: string | null;
  /**
   * The name for people; without it, the id.
   */
  name?: string | null;
};

/**
 * A flow, and all that the customer has said so far.
 */
export type TestChat = {
  /**
   * In writing, the language unless the first line shows it. In a call, the value of `bot_language`.
   */
  language?: TestLanguage | null;
  /**
   * At most 50, of 1,000 characters each.
   */
  lines?: Array<string>;
  /**
   * Whether the language model is asked when the bot is unsure.
   */
  model?: boolean;
  /**
   * The flow, as TOML.
   */
  text: string;
  /**
   * What the flow begins with, and what its look-ups return. `failing_steps` names the steps that fail.
   */
  variables?: Record<string, string>;
  /**
   * Whether it is a call. A line of digits is then keys, and an empty line is silence.
   */
  voice?: boolean;
};

/**
 * The course of a test chat.
 */
export type TestChatView = {
  /**
   * How the flow ended, if it did. An empty queue is that of the channel.
   */
  end?: TrialEnd | null;
  /**
   * One for each line until the flow ends. A call, and a chat without lines, begin with the greeting.
   */
  turns: Array<TestTurn>;
  /**
   * The variables now.
   */
  variables: Record<string, string>;
};

/**
 * The language of a test chat.
 */
export type TestLanguage = "en" | "zh";

/**
 * What follows from one line.
 */
export type TestTurn = {
  /**
   * The answers that are offered.
   */
  buttons: Array<SaidChoice>;
  /**
   * Whether the next line is a secret.
   */
  is_secret: boolean;
  /**
   * What the customer reads or hears.
   */
  replies: Array<string>;
  /**
   * The line; none for the greeting.
   */
  say?: string | null;
  /**
   * What a real dialogue would have done.
   */
  skipped: Array<SkippedStep>;
  /**
   * The steps that spoke, waited or asked for something. `set` and `branch` are not listed.
   */
  steps: Array<string>;
  /**
   * How the bot took the line, and where its task stands afterwards. None if no bot took part.
   */
  why?: BotExplanation | null;
};

/**
 * A call, a conversation or a work order of a customer.
 */
export type TimelineItem = {
  /**
   * Who handled it last.
   */
  agent?: string | null;
  /**
   * When it began, in Unix milliseconds.
   */
  at: number;
  /**
   * The direction of a call, the kind of a conversation's channel, or the type of an order.
   */
  category: string;
  /**
   * The disposition that the agent gave a call.
   */
  disposition?: string | null;
  /**
   * Why a dialled call was not answered.
   */
  failure?: DialFailure | null;
  /**
   * The id of the call, or the number of the conversation or order.
   */
  id: string;
  /**
   * `call`, `conversation` or `order`. Later versions add kinds.
   */
  kind: string;
  /**
   * How a call was linked to the customer.
   */
  link?: LinkSource | null;
  /**
   * The whole note of a call, if `text` has only its beginning.
   */
  note?: string | null;
  /**
   * Its queue, or the unit of an order.
   */
  queue?: string | null;
  /**
   * The recordings and voicemail of a call whose record you may open.
   */
  recordings: Array<string>;
  /**
   * Of a call: each agent's own disposition and note, in the order in which they talked.
   */
  results?: Array<AgentResult>;
  /**
   * The outcome of a call, or the state of a conversation or order. A closed order has its ending here.
   */
  state: string;
  /**
   * The beginning of its note, subject or text. Empty if there is none, or you may not read it.
   */
  text: string;
};

/**
 * Which page of a timeline.
 */
export type TimelinePageQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: string | null;
  /**
   * The number of items, 1,000 at most; 100 by default.
   */
  limit?: number | null;
};

/**
 * A draft to publish.
 */
export type ToPublish = {
  /**
   * Different for each publication, 1 to 64 bytes: one that is repeated with the same id is not
   * done again.
   */
  command?: string | null;
  /**
   * What to publish. Without it, the files of the nodes are used again.
   */
  draft?: Draft | null;
  /**
   * Why, in a few words.
   */
  note?: string;
  /**
   * The revision on which it is based.
   */
  over: number;
};

/**
 * One SIP message.
 */
export type TracedMessage = {
  /**
   * When, in Unix microseconds by the node's clock.
   */
  at_us: number;
  /**
   * Whether the node received or sent it.
   */
  direction: SipDirection;
  /**
   * The node's address.
   */
  local: string;
  /**
   * The node that had the call.
   */
  node: number;
  /**
   * The address of the phone or trunk.
   */
  remote: string;
  /**
   * The message, with its secrets blanked.
   */
  text: string;
  /**
   * `udp`, `tcp` or `tls`.
   */
  transport: string;
};

/**
 * Somebody who learns.
 */
export type Trainee = {
  /**
   * Their name.
   */
  name: string;
  /**
   * Their id.
   */
  person: string;
  /**
   * Their role.
   */
  role: Role;
};

/**
 * A course, and what somebody has read of it.
 */
export type TraineeCourse = {
  /**
   * Its number.
   */
  number: number;
  /**
   * Its articles.
   */
  steps: Array<TraineeStep>;
  /**
   * Its title.
   */
  title: string;
};

/**
 * An exam, and where somebody stands with it.
 */
export type TraineeExam = {
  /**
   * Attempts that are left, if they are counted.
   */
  attempts_left?: number | null;
  /**
   * Its rules.
   */
  exam: Exam;
  /**
   * Why they cannot begin one.
   */
  hindrance?: TraineeHindrance | null;
  /**
   * Its number.
   */
  number: number;
  /**
   * Whether they have passed, and hold its certificate if it has one.
   */
  passed: boolean;
  /**
   * The sitting that goes on.
   */
  sitting?: number | null;
};

/**
 * All about one person's learning.
 */
export type TraineeFile = {
  /**
   * Their certificates, also those that have ended.
   */
  certificates: Array<Certificate>;
  /**
   * Every course: anybody may read any.
   */
  courses: Array<TraineeCourse>;
  /**
   * The exams of their plans, and those for all.
   */
  exams: Array<TraineeExam>;
  /**
   * Their plans.
   */
  plans: Array<TraineePlan>;
  /**
   * Their sittings, the oldest first.
   */
  sittings: Array<Sitting>;
  /**
   * Whose.
   */
  trainee: Trainee;
};

/**
 * Why somebody cannot begin an exam.
 */
export type TraineeHindrance = "passed" | "marking" | "no-attempts" | "not-yet" | "closed";

/**
 * How far everybody is.
 */
export type TraineeList = {
  /**
   * The people whom you supervise.
   */
  items: Array<TraineeSummary>;
};

/**
 * How far somebody is with a plan.
 */
export type TraineePlan = {
  /**
   * Its courses.
   */
  courses: Array<number>;
  /**
   * Those that are read or passed.
   */
  done: number;
  /**
   * By when.
   */
  due?: number | null;
  /**
   * Its exams.
   */
  exams: Array<number>;
  /**
   * Its number.
   */
  number: number;
  /**
   * Whether its time is over and it is not done.
   */
  overdue: boolean;
  /**
   * Its exams, and its articles that are not archived.
   */
  steps: number;
  /**
   * Its title.
   */
  title: string;
};

/**
 * An article of a course.
 */
export type TraineeStep = {
  /**
   * Its number.
   */
  article: number;
  /**
   * Whether it was archived, has expired or was deleted. Plans do not require it then.
   */
  is_archived?: boolean;
  /**
   * When it was read.
   */
  read?: number | null;
  /**
   * Its title.
   */
  title: string;
};

/**
 * How far somebody is.
 */
export type TraineeSummary = {
  /**
   * The certificates that hold.
   */
  certificates: Array<Certificate>;
  /**
   * Their plans.
   */
  plans: Array<TraineePlan>;
  /**
   * Who.
   */
  trainee: Trainee;
};

/**
 * What was said in a recording.
 */
export type Transcript = {
  /**
   * When the recording begins, in Unix milliseconds. A line is heard at its `from` minus this.
   */
  began: number;
  /**
   * Its lines, the earliest first.
   */
  lines: Array<TranscriptLine>;
  /**
   * The model of the second pass.
   */
  model?: string | null;
  /**
   * The `about` of its changes on the WebSocket; 0 while the state is `none`.
   */
  number: number;
  /**
   * Why it is not complete.
   */
  problem?: string | null;
  /**
   * How far it is.
   */
  state: TranscriptState;
};

/**
 * A transcript is final, partial or has failed.
 */
export type TranscriptFinishedWebhook = {
  data: WebhookTranscriptData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "transcript.finished";
};

/**
 * An utterance, or a stretch that could not be recognised.
 */
export type TranscriptLine = {
  /**
   * Which agent.
   */
  agent?: string | null;
  /**
   * When it began, in Unix milliseconds.
   */
  from: number;
  /**
   * Why nothing could be recognised here.
   */
  gap?: string | null;
  /**
   * Who spoke.
   */
  speaker: TranscriptSpeaker;
  /**
   * The words, with card numbers masked. Empty if `gap` is set.
   */
  text: string;
  /**
   * When it ended.
   */
  to: number;
};

/**
 * Who spoke.
 */
export type TranscriptSpeaker = "customer" | "agent" | "other";

/**
 * How far a transcript is.
 */
export type TranscriptState = "none" | "live" | "waiting" | "final" | "partial" | "failed";

/**
 * A list of work orders.
 */
export type Tray = "all" | "open" | "inbox" | "due" | "back";

/**
 * How many work orders each list has. Counting stops at 100,000.
 */
export type TrayCounts = {
  /**
   * Of `all`.
   */
  all: number;
  /**
   * Of `back`.
   */
  back: number;
  /**
   * Of `due`.
   */
  due: number;
  /**
   * Of `inbox`.
   */
  inbox: number;
  /**
   * Of `open`.
   */
  open: number;
};

/**
 * Something that is rising.
 */
export type Trend = {
  /**
   * The contacts that have it. Above 2,000 contacts in all, this is estimated from a sample.
   */
  count: number;
  /**
   * The latest five, each as `call`, `conversation` or `order`, and its id.
   */
  examples: Array<[string, string]>;
  /**
   * How many would have it at its earlier share.
   */
  expected: number;
  /**
   * What it is.
   */
  kind: TrendKind;
  /**
   * Its name.
   */
  term: string;
};

/**
 * What a trend is of.
 */
export type TrendKind = "order-type" | "result" | "label" | "place" | "word";

/**
 * The trends of the latest hours.
 */
export type Trends = {
  /**
   * The alerts of the last 30 days, the newest first, each with its time. Only for those who supervise everything.
   */
  alerts: Array<[number, Trend]>;
  /**
   * Whether the counts are estimated from a sample.
   */
  is_sampled: boolean;
  /**
   * Whether there are too few earlier contacts to compare with.
   */
  lacks_history: boolean;
  /**
   * The most surprising first.
   */
  rising: Array<Trend>;
};

/**
 * Which trends.
 */
export type TrendsQuery = {
  /**
   * Of the last so many hours, 744 at most; 24 by default.
   */
  hours?: number | null;
};

/**
 * A possible call. It is sent in the body and not in the address, since proxies log addresses, and
 * telephone numbers are personal data.
 */
export type Trial = {
  /**
   * When: `2026-12-24T13:00+01:00`, `2026-12-24T13:00[Europe/Berlin]`, or `2026-12-24 13:00` in the time of
   * the calendars, if all are in one zone. Without it: now.
   */
  at?: string | null;
  /**
   * The caller's number; empty: hidden.
   */
  from: string;
  /**
   * The site of the node at which it comes in. Without it: none.
   */
  site?: string | null;
  /**
   * The dialled number.
   */
  to: string;
};

/**
 * How a flow ended.
 */
export type TrialEnd = {
  /**
   * What the agent sees.
   */
  data: Record<string, string>;
  end: "queue";
  /**
   * The queue.
   */
  queue: string;
} | {
  end: "number";
  /**
   * The number, or a destination such as `person:ID`.
   */
  number: string;
} | {
  /**
   * The cause, as in the step `hang_up`.
   */
  cause: string;
  end: "hung-up";
} | {
  end: "call-back";
  /**
   * The number to call; without it, the caller's own.
   */
  number?: string | null;
};

/**
 * How a flow listens at a place of a trial.
 */
export type TrialListening = {
  /**
   * What the caller is expected to say.
   */
  expect: "choice" | "digits" | "sentence";
  /**
   * `en` or `zh`, possibly with a region.
   */
  language: string;
  /**
   * The phrases that the flow listens for, one on each line.
   */
  phrases?: string;
};

/**
 * A place where a flow waits.
 */
export type TrialPlace = {
  /**
   * The flow to which a transfer has led; missing in the flow under test.
   */
  flow?: string | null;
  /**
   * What the caller hears.
   */
  hears: Array<TrialPrompt>;
  /**
   * How the flow listens, if it does here: the parameters of `POST /api/v1/flows/try/speech`.
   */
  listens?: TrialListening | null;
  /**
   * What the flow asks a database, if it does here: the body of `POST /api/v1/flows/try/query`.
   */
  query?: DatabaseQuery | null;
  /**
   * The step.
   */
  step: string;
  /**
   * The address of the web service.
   */
  url?: string | null;
  /**
   * What the flow waits for.
   */
  waits: Waits;
};

/**
 * What a caller hears.
 */
export type TrialPrompt = {
  /**
   * The language of the words; none of a file.
   */
  language?: string | null;
  /**
   * The words, or the name of the file.
   */
  text: string;
};

/**
 * What was understood.
 */
export type TrialSpeech = {
  /**
   * The phrase, the number or the sentence, as the text of the deed `said`. None if nobody spoke.
   */
  text?: string | null;
};

/**
 * A failure of a trunk.
 */
export type TrunkError = {
  /**
   * When, in Unix milliseconds.
   */
  at: number;
  /**
   * What failed and why, in English.
   */
  reason: string;
};

/**
 * One thing that a step of a trunk's test found.
 */
export type TrunkFinding = {
  /**
   * In English.
   */
  message: string;
  /**
   * Its stable code, if it has one.
   */
  reason?: ErrorReason | null;
};

/**
 * What a step of a trunk's test tests.
 */
export type TrunkStep = "dns" | "reach" | "register";

/**
 * The result of testing a trunk.
 */
export type TrunkTest = {
  /**
   * Whether every step succeeded.
   */
  ok: boolean;
  /**
   * The steps in order. Nothing follows a failed `dns`, and only a trunk that registers has `register`.
   */
  steps: Array<TrunkTestStep>;
};

/**
 * One step of a trunk's test.
 */
export type TrunkTestStep = {
  /**
   * What was found, in English.
   */
  detail: string;
  /**
   * The parts of `detail`, each with its code.
   */
  findings: Array<TrunkFinding>;
  /**
   * Whether it succeeded.
   */
  ok: boolean;
  /**
   * What was tested.
   */
  step: TrunkStep;
};

/**
 * A trunk, with its load on all nodes together.
 */
export type TrunkView = {
  /**
   * Calls that come in here.
   */
  incoming: Load;
  /**
   * What people call it.
   */
  label?: string | null;
  /**
   * The latest failure of a registration, of probes or of a call that the provider refused. It stays when the
   * trunk works again.
   */
  last_error?: TrunkError | null;
  /**
   * Its name.
   */
  name: string;
  /**
   * Calls that go out here.
   */
  outgoing: Load;
  /**
   * The beginning of the dialled numbers that go out here.
   */
  prefix: string;
  /**
   * Which trunk of the prefix is tried first: the lowest.
   */
  priority: number;
  /**
   * The node that registers with its provider, if a registration is configured.
   */
  registers?: number | null;
  /**
   * Since when it is registered, or is not, in Unix milliseconds.
   */
  registers_since?: number | null;
  /**
   * Until when it takes no calls, by its own `Retry-After`, in Unix milliseconds.
   */
  rests_until?: number | null;
  /**
   * Nodes whose checks (OPTIONS) it does not answer: their calls use other trunks, if those
   * answer.
   */
  unreached_by: Array<number>;
  /**
   * Why it is not registered. Missing if it is, or if no registration is configured.
   */
  unregistered?: string | null;
  /**
   * Its share among equals.
   */
  weight: number;
};

/**
 * People who work on orders together: a department, an office of the centre, or another organisation.
 */
export type Unit = {
  /**
   * What it is responsible for: ids of types, values of choices, or branches of trees. The unit of whose duties an
   * order has most is on duty.
   */
  duties?: Array<string>;
  /**
   * Its name in files and the API.
   */
  id: string;
  /**
   * Who belongs to it and is told of escalations.
   */
  leaders?: Array<string>;
  /**
   * Its name for people.
   */
  name?: string | null;
  /**
   * Its name on Chinese pages.
   */
  name_zh?: string | null;
  /**
   * What its people are to all orders of its types. Supervisors have every office but `unit`.
   */
  offices?: Array<Office>;
  /**
   * The organisation that it is: what is assigned to it is handed out.
   */
  partner?: string | null;
  /**
   * Who belongs to it, by the `id` of their `[[agent]]`.
   */
  people?: Array<string>;
  /**
   * The types that it works on. Empty: all.
   */
  types?: Array<string>;
};

/**
 * A word that the import does not know.
 */
export type UnknownWord = {
  /**
   * The given answer, if it is one of the choices.
   */
  answer?: string | null;
  /**
   * Its key in the parameter `answers`.
   */
  key: string;
  /**
   * The first cell that has it.
   */
  text: string;
};

/**
 * An opt-out of a caller whose number was withheld or had no country code.
 */
export type UnmatchedOptOut = {
  /**
   * When it ended.
   */
  at_ms: number;
  /**
   * The id of the call.
   */
  call: string;
  /**
   * What the caller refuses. Null: all calls.
   */
  purpose?: CallPurpose | null;
};

/**
 * Opt-outs that protect nobody until a manager finds the number.
 */
export type UnmatchedOptOuts = {
  /**
   * The oldest 100.
   */
  items: Array<UnmatchedOptOut>;
};

/**
 * A notice that failed.
 */
export type UnreachedFailure = {
  /**
   * Why.
   */
  error: string;
  /**
   * The lead's number.
   */
  lead: number;
  /**
   * Its telephone number.
   */
  phone: string;
};

/**
 * What people get who were not reached.
 */
export type UnreachedNotice = {
  /**
   * The id of an SMS or mail channel.
   */
  channel: string;
  /**
   * The id of a template.
   */
  template?: string | null;
  /**
   * Or else a text. It may have `{name}`, `{phone}`, `{campaign}`, `{caller_id}`, `{reference}` and the lead's fields.
   */
  text?: string;
};

/**
 * A campaign's notice and its outcomes.
 */
export type UnreachedNoticeStatus = {
  /**
   * Leads by state, without the states that have none.
   */
  counts: Record<string, number>;
  /**
   * The last 20 that failed.
   */
  failures: Array<UnreachedFailure>;
  /**
   * None if nothing is sent.
   */
  notice?: UnreachedNotice | null;
};

/**
 * The result of an upgrade.
 */
export type UpgradeFinalised = {
  /**
   * The format version that the cluster now writes.
   */
  version: number;
};

/**
 * A customer's value, custom segments and items.
 */
export type ValueProfile = {
  /**
   * What they have bought and kept, the most valuable first.
   */
  items: Array<BoughtItem>;
  /**
   * The custom segments that they belong to.
   */
  segments: Array<SegmentName>;
  /**
   * Missing if no order counts.
   */
  value?: CustomerValue | null;
};

/**
 * A customer's scores, each from 1 to 5. Higher is better.
 */
export type ValueScores = {
  /**
   * How often.
   */
  frequency: number;
  /**
   * For how much.
   */
  money: number;
  /**
   * How recently they ordered.
   */
  recency: number;
};

/**
 * What the scores 2, 3, 4 and 5 need. A customer who meets none has the score 1.
 */
export type ValueThresholds = {
  /**
   * At least so many orders.
   */
  frequency: Array<number>;
  /**
   * At least so much money, in hundredths.
   */
  money: Array<number>;
  /**
   * At most so many days since the last order.
   */
  recency_days: Array<number>;
};

/**
 * What is done with a work order.
 */
export type Verb = "open" | "review" | "approve" | "grant" | "deny" | "assign" | "sign" | "advance" | "reply" | "accept" | "rate" | "call" | "answer" | "redo" | "return" | "extend" | "retract" | "urge" | "note" | "edit" | "merge" | "unmerge" | "split" | "reveal" | "refuse" | "close" | "reopen";

/**
 * What waits for an agent in one queue.
 */
export type WaitingItems = {
  /**
   * How many wait.
   */
  count: number;
  /**
   * `call`, `voicemail`, `chat`, `mail` or `order`.
   */
  kind: string;
  /**
   * The queue.
   */
  queue: string;
  /**
   * Since when the oldest has waited, in Unix milliseconds.
   */
  since?: number | null;
};

/**
 * What a flow waits for.
 */
export type Waits = "prompts" | "keys" | "web" | "message" | "service";

/**
 * The loudest sample of each side in each of 480 equal stretches of a recording, from 0 to 255. A long compressed
 * recording is sampled, so a short sound may be missing.
 */
export type Waveform = {
  /**
   * The left channel, which has the caller.
   */
  left: Array<number>;
  /**
   * The right channel.
   */
  right: Array<number>;
};

/**
 * Where a call would go. Present agents and waiting callers are not considered.
 */
export type WayView = {
  /**
   * The time for which this is valid, in Unix milliseconds.
   */
  at: number;
  /**
   * Whether the path was cut off after 300 steps.
   */
  is_truncated?: boolean;
  /**
   * The trunks by which the number is reached when staff dial it, each with the number that it is sent.
   */
  outbound?: Record<string, string>;
  /**
   * The same when it is a customer's number, as in a callback or a campaign. Its first digits are then no dial prefix.
   */
  outbound_to_customer?: Record<string, string>;
  /**
   * The whole path, with its branches. Only administrators see what is inside flows and queues, and people's outside numbers.
   */
  path?: Array<RouteStep>;
  /**
   * Where it ends up.
   */
  to: string;
  /**
   * The decisions on the way, in their order.
   */
  why: Array<string>;
};

export type WebhookAgentStateData = {
  /**
   * The agent's id.
   */
  agent: string;
  /**
   * The call's id.
   */
  call?: string | null;
  /**
   * Why the agent is not ready, or signed out.
   */
  reason?: string | null;
  /**
   * When it began, in Unix milliseconds.
   */
  since?: number | null;
  /**
   * The state after the event.
   */
  state?: string | null;
  /**
   * When the state ends by itself, in Unix milliseconds.
   */
  until?: number | null;
};

export type WebhookAlarmData = {
  /**
   * The node that the alarm is about, if it is not the reporting one.
   */
  about?: number | null;
  /**
   * Of an order, the change. Of an alarm, what to do.
   */
  action?: string | null;
  /**
   * The alarm's id.
   */
  alarm: string;
  /**
   * What is wrong.
   */
  detail?: string | null;
  /**
   * The kind of alarm.
   */
  name?: string | null;
  /**
   * The reporting node.
   */
  node?: number | null;
  /**
   * How urgent the alarm is.
   */
  severity?: string | null;
  /**
   * When it began, in Unix milliseconds.
   */
  since?: number | null;
};

export type WebhookAttemptData = {
  /**
   * The agent's id.
   */
  agent?: string | null;
  /**
   * The amount of a sale, in hundredths.
   */
  amount?: number | null;
  /**
   * The call's id.
   */
  call: string;
  /**
   * The campaign's number.
   */
  campaign?: number | null;
  /**
   * The lead's number.
   */
  lead?: number | null;
  /**
   * How the attempt ended.
   */
  outcome?: string | null;
  /**
   * The lead's key in your system.
   */
  reference?: string | null;
  /**
   * Of a call, its outcome. Of a campaign's call, the result that the agent chose.
   */
  result?: string | null;
  /**
   * The number that was called.
   */
  to?: string | null;
};

export type WebhookCallAgentData = {
  /**
   * The agent's id.
   */
  agent?: string | null;
  /**
   * The call's id.
   */
  call: string;
};

export type WebhookCallData = {
  /**
   * The agent's id.
   */
  agent?: string | null;
  /**
   * The call's id.
   */
  call: string;
  /**
   * The customer's id.
   */
  customer?: string | null;
  /**
   * `inbound` or `outbound`.
   */
  direction?: string | null;
  /**
   * The caller's number.
   */
  from?: string | null;
  /**
   * The name that came with that number.
   */
  from_name?: string | null;
  /**
   * The queue's id.
   */
  queue?: string | null;
  /**
   * The number that was called.
   */
  to?: string | null;
  /**
   * What the flow has attached for the agent's screen.
   */
  variables?: Record<string, string> | null;
};

export type WebhookCallLinkData = {
  /**
   * The agent's id.
   */
  agent?: string | null;
  /**
   * The call's id.
   */
  call: string;
  /**
   * The customer's id.
   */
  customer?: string | null;
};

export type WebhookCampaignData = {
  /**
   * The campaign's number.
   */
  campaign: number;
  /**
   * The state after the event.
   */
  state?: string | null;
};

export type WebhookConversationData = {
  /**
   * The agent's id.
   */
  agent?: string | null;
  /**
   * The channel's id.
   */
  channel?: string | null;
  /**
   * The conversation's number.
   */
  conversation: number;
  /**
   * The customer's id.
   */
  customer?: string | null;
  /**
   * The queue's id.
   */
  queue?: string | null;
  /**
   * The state after the event.
   */
  state?: string | null;
};

export type WebhookCustomerData = {
  /**
   * The name of the API key that made the change.
   */
  api_key?: string | null;
  /**
   * The person who made the change, or for whom an API key made it.
   */
  changed_by?: string | null;
  /**
   * The customer's id.
   */
  customer: string;
  /**
   * The customer's new version.
   */
  version?: number | null;
};

export type WebhookCustomerImportData = {
  /**
   * The number of new customers.
   */
  added?: number | null;
  /**
   * The number of existing customers who were changed.
   */
  changed?: number | null;
  /**
   * The person who made the change, or for whom an API key made it.
   */
  changed_by?: string | null;
  /**
   * The version that the imported customers got.
   */
  import: number;
};

export type WebhookCustomerMergeData = {
  /**
   * The name of the API key that made the change.
   */
  api_key?: string | null;
  /**
   * The person who made the change, or for whom an API key made it.
   */
  changed_by?: string | null;
  /**
   * The customer's id.
   */
  customer: string;
  /**
   * The id of the customer who stays.
   */
  into?: string | null;
};

export type WebhookCustomerRemovalData = {
  /**
   * The name of the API key that made the change.
   */
  api_key?: string | null;
  /**
   * The person who made the change, or for whom an API key made it.
   */
  changed_by?: string | null;
  /**
   * The customer's id.
   */
  customer: string;
};

/**
 * One event for one endpoint.
 */
export type WebhookDelivery = {
  /**
   * When it was queued, in Unix milliseconds.
   */
  at: number;
  /**
   * Attempts since it was queued or replayed.
   */
  attempts: number;
  /**
   * The earliest time of the next attempt, in Unix milliseconds.
   */
  due?: number | null;
  /**
   * Why the last attempt failed, with the beginning of the receiver's answer.
   */
  error?: string | null;
  /**
   * The item whose events keep their order.
   */
  item: string;
  /**
   * Its number.
   */
  number: number;
  /**
   * The body of the request.
   */
  payload: unknown;
  /**
   * Its state.
   */
  state: WebhookState;
  /**
   * The event type.
   */
  type: string;
};

export type WebhookEndedCallData = {
  /**
   * The agent's id.
   */
  agent?: string | null;
  /**
   * When Tandem answered the line, in Unix milliseconds.
   */
  answered?: number | null;
  /**
   * When the call began, in Unix milliseconds.
   */
  arrived?: number | null;
  /**
   * The call's id.
   */
  call: string;
  /**
   * Why the call ended.
   */
  cause?: string | null;
  /**
   * The customer's id.
   */
  customer?: string | null;
  /**
   * `inbound` or `outbound`.
   */
  direction?: string | null;
  /**
   * When the call ended, in Unix milliseconds.
   */
  ended?: number | null;
  /**
   * The side that ended the call.
   */
  ended_by?: string | null;
  /**
   * The caller's number.
   */
  from?: string | null;
  /**
   * The name that came with that number.
   */
  from_name?: string | null;
  /**
   * The time on hold, in milliseconds.
   */
  hold_ms?: number | null;
  /**
   * The queue's id.
   */
  queue?: string | null;
  /**
   * The recording's id.
   */
  recording?: string | null;
  /**
   * Of a call, its outcome. Of a campaign's call, the result that the agent chose.
   */
  result?: string | null;
  /**
   * The time in conversation, in milliseconds.
   */
  talk_ms?: number | null;
  /**
   * The number that was called.
   */
  to?: string | null;
  /**
   * The time in queues, in milliseconds.
   */
  wait_ms?: number | null;
};

/**
 * An endpoint and its state.
 */
export type WebhookEndpoint = {
  /**
   * Successful deliveries in the log.
   */
  delivered: number;
  /**
   * Events that are lost, because the queue was full or they expired in it.
   */
  dropped: number;
  /**
   * Why the last of those failed.
   */
  error?: string | null;
  /**
   * The event types that it wants.
   */
  events: Array<string>;
  /**
   * Deliveries that were given up, and can be replayed.
   */
  failed: number;
  /**
   * When the first of those was, in Unix milliseconds.
   */
  failing_since?: number | null;
  /**
   * Failed attempts since the last success.
   */
  failures: number;
  /**
   * The names of its custom headers. Their values are secret, and always null here.
   */
  headers: Record<string, string | null>;
  /**
   * Its number.
   */
  id: number;
  /**
   * Its name.
   */
  name: string;
  /**
   * Whether events are only queued.
   */
  paused: boolean;
  /**
   * When the secret was last rotated, in Unix milliseconds.
   */
  rotated?: number | null;
  /**
   * Where events are posted, with `***` in place of a password.
   */
  url: string;
  /**
   * Deliveries that are still to be made.
   */
  waiting: number;
};

/**
 * The endpoints.
 */
export type WebhookEndpoints = {
  /**
   * All of them.
   */
  items: Array<WebhookEndpoint>;
};

/**
 * A type of event.
 */
export type WebhookEventType = {
  /**
   * When it is sent.
   */
  description: string;
  /**
   * The same in Chinese.
   */
  description_zh: string;
  /**
   * The fields of `data`. Those without a value are null.
   */
  fields: Array<string>;
  /**
   * The `type` in the payload.
   */
  name: string;
};

/**
 * The catalogue of events.
 */
export type WebhookEventTypes = {
  /**
   * All types.
   */
  items: Array<WebhookEventType>;
};

/**
 * A page of the delivery log.
 */
export type WebhookLog = {
  /**
   * The deliveries.
   */
  items: Array<WebhookDelivery>;
  /**
   * The `after` of the next page, if there is one.
   */
  next?: number | null;
};

/**
 * Filters for the delivery log.
 */
export type WebhookLogQuery = {
  /**
   * The `next` of the previous page.
   */
  after?: number | null;
  /**
   * An item, such as `order:7`, or only its id.
   */
  item?: string | null;
  /**
   * The number of deliveries, 1,000 at most; 50 by default.
   */
  limit?: number | null;
  /**
   * Only deliveries in this state.
   */
  state?: WebhookState | null;
  /**
   * An event type, or a pattern such as `call.*`.
   */
  type?: string | null;
};

export type WebhookMessageData = {
  /**
   * Who wrote it, such as `customer`, `agent` or `bot`.
   */
  by?: string | null;
  /**
   * The conversation's number.
   */
  conversation: number;
  /**
   * The message's number.
   */
  message?: number | null;
};

export type WebhookOrderData = {
  /**
   * Of an order, the change. Of an alarm, what to do.
   */
  action?: string | null;
  /**
   * The deadline, in Unix milliseconds.
   */
  due?: number | null;
  /**
   * How the order was closed.
   */
  ending?: string | null;
  /**
   * The order's number.
   */
  order: number;
  /**
   * The requester's rating.
   */
  rating?: number | null;
  /**
   * The stage of the order's workflow.
   */
  stage?: string | null;
  /**
   * The state after the event.
   */
  state?: string | null;
  /**
   * The order's type.
   */
  type?: string | null;
  /**
   * The unit that has the order.
   */
  unit?: string | null;
};

export type WebhookQueuedCallData = {
  /**
   * The number of callers who are served first.
   */
  ahead?: number | null;
  /**
   * The call's id.
   */
  call: string;
  /**
   * The queue's id.
   */
  queue?: string | null;
};

export type WebhookRecordingData = {
  /**
   * The call's id.
   */
  call: string;
  /**
   * The recording's id.
   */
  recording?: string | null;
};

/**
 * The result of a change.
 */
export type WebhookResult = {
  /**
   * The endpoint.
   */
  id: number;
  /**
   * The signing secret. Only creating an endpoint and rotating its secret show it.
   */
  secret?: string | null;
};

export type WebhookReviewData = {
  /**
   * The agent's id.
   */
  agent?: string | null;
  /**
   * The id of the reviewed call, conversation or order.
   */
  contact?: string | null;
  /**
   * The kind of the reviewed contact.
   */
  kind?: string | null;
  /**
   * The review's number.
   */
  review: number;
  /**
   * The reviewer's id.
   */
  reviewer?: string | null;
  /**
   * The review's score.
   */
  score?: number | null;
  /**
   * The state after the event.
   */
  state?: string | null;
};

/**
 * The settings of an endpoint.
 */
export type WebhookSettings = {
  /**
   * Event types, such as `call.ended`, `order.*` or `*`.
   */
  events: Array<string>;
  /**
   * Up to 10 headers for every request, such as `Authorization`. A null value keeps the stored one. If this is left out, all stay.
   */
  headers?: Record<string, string | null> | null;
  /**
   * What the desk and alarms call it.
   */
  name: string;
  /**
   * While it is paused, events are queued but not sent.
   */
  paused?: boolean;
  /**
   * `whsec_` and 24 to 64 bytes in Base64. Without it, a new endpoint gets a random secret and an existing one keeps its own.
   */
  secret?: string | null;
  /**
   * Where events are posted. `***` in place of a password keeps the stored one.
   */
  url: string;
};

/**
 * The state of a delivery.
 */
export type WebhookState = "waiting" | "delivered" | "failed";

export type WebhookTestData = {
  /**
   * The endpoint's number.
   */
  endpoint: number;
};

/**
 * Somebody has sent a test event. It passes every filter.
 */
export type WebhookTestWebhook = {
  data: WebhookTestData;
  /**
   * An erasure has removed the personal data.
   */
  erased?: boolean;
  /**
   * The same each time that this event is sent.
   */
  id: string;
  /**
   * When it happened.
   */
  timestamp: string;
  type: "webhook.test";
};

export type WebhookTranscriptData = {
  /**
   * The call's id.
   */
  call: string;
  /**
   * The recording's id.
   */
  recording?: string | null;
  /**
   * The state after the event.
   */
  state?: string | null;
};

export type WebhookTransferData = {
  /**
   * The agent's id.
   */
  agent?: string | null;
  /**
   * The call's id.
   */
  call: string;
  /**
   * The number that was called.
   */
  to?: string | null;
};

export type WebhookVoicemailData = {
  /**
   * The call's id.
   */
  call: string;
  /**
   * The customer's id.
   */
  customer?: string | null;
  /**
   * The caller's number.
   */
  from?: string | null;
  /**
   * The name that came with that number.
   */
  from_name?: string | null;
  /**
   * The length of the voicemail, in milliseconds.
   */
  length_ms?: number | null;
  /**
   * The queue's id.
   */
  queue?: string | null;
  /**
   * The recording's id.
   */
  recording?: string | null;
};

export type WebhookWrapUpData = {
  /**
   * The agent's id.
   */
  agent?: string | null;
  /**
   * The call's id.
   */
  call: string;
  /**
   * The customer's id.
   */
  customer?: string | null;
  /**
   * The wrap-up code.
   */
  disposition?: string | null;
  /**
   * The agent's note.
   */
  note?: string | null;
  /**
   * The queue's id.
   */
  queue?: string | null;
};

/**
 * Why something is done with a recording.
 */
export type Why = {
  /**
   * The reason, for the list of accesses.
   */
  reason?: string;
};

/**
 * A work order. Times are Unix milliseconds.
 */
export type WorkOrder = {
  /**
   * What the caller is told.
   */
  answer?: string | null;
  /**
   * When the caller's clock stopped.
   */
  answered?: number | null;
  /**
   * When it was assigned last.
   */
  assigned?: number | null;
  /**
   * How often it was assigned.
   */
  assignments: number;
  /**
   * Whether it was returned or sent back to whoever has it.
   */
  came_back: boolean;
  /**
   * When it was closed.
   */
  closed?: number | null;
  /**
   * Whether its unit does not see who reported it.
   */
  concealed: boolean;
  /**
   * The caller's clock.
   */
  due: Due;
  /**
   * How it was closed.
   */
  ending?: Ending | null;
  /**
   * The state of a request for more time.
   */
  extension?: Extension | null;
  /**
   * The fields of its type.
   */
  fields: Record<string, string>;
  /**
   * What is attached.
   */
  files: Array<Attachment>;
  /**
   * Names, numbers and addresses that edits removed from `reporter`. Texts may still have them, so they stay masked.
   */
  former_reporters?: Array<Reporter>;
  /**
   * Who signed for it, or answered it.
   */
  handler?: string | null;
  /**
   * Whether it is a major one.
   */
  major: boolean;
  /**
   * The state in which it was merged.
   */
  merged_in?: OrderState | null;
  /**
   * The order that it was merged into.
   */
  merged_into?: number | null;
  /**
   * The earliest end of its clocks and of those of the orders that were merged into it.
   */
  next_due: number;
  /**
   * Its number, which callers are told.
   */
  number: number;
  /**
   * When it was opened.
   */
  opened: number;
  /**
   * Who opened it.
   */
  opened_by?: string | null;
  /**
   * The order that it is a part of.
   */
  parent?: number | null;
  /**
   * What the caller said of it last, 1 to 5.
   */
  rating?: number | null;
  /**
   * How often it was sent back to be done again.
   */
  redone: number;
  /**
   * What its source calls it.
   */
  reference?: string | null;
  /**
   * What the unit said last.
   */
  reply?: string | null;
  /**
   * The requester. Empty in lists, and for users who may not see them.
   */
  reporter: Reporter;
  /**
   * The version of that type which it goes by.
   */
  setup: number;
  /**
   * Where it came from: `desk`, `flow`, `file`, `split`, `sales`, or `partner:` and an id.
   */
  source: string;
  /**
   * How far the work is.
   */
  stage?: string | null;
  /**
   * Where it is.
   */
  state: OrderState;
  /**
   * What the caller wants.
   */
  text: string;
  /**
   * Its type.
   */
  type: string;
  /**
   * The unit that has it, or had it at its end.
   */
  unit?: string | null;
  /**
   * The unit's clock.
   */
  unit_due?: Due | null;
  /**
   * How often somebody urged.
   */
  urged: number;
  /**
   * To be sent with a verb.
   */
  version: number;
};

/**
 * A row that could not be written.
 */
export type WriteBackFailure = {
  /**
   * Why.
   */
  error: ErrorBody;
  /**
   * Its key.
   */
  key?: string | null;
  /**
   * When it is tried again; none if only a planner can ask for that.
   */
  retry_ms?: number | null;
};

/**
 * How far the results have been written back.
 */
export type WriteBackStatus = {
  /**
   * Rows whose last write was refused.
   */
  failed: number;
  /**
   * The last 20 of those.
   */
  failures: Array<WriteBackFailure>;
  /**
   * Rows that wait to be written.
   */
  pending: number;
  /**
   * Rows that have been written, or orders that have been rated.
   */
  written: number;
};

/**
 * Who writes. An agent or the customer may have said it: it proves nothing.
 */
export type Writer = {
  /**
   * Their id among the customers.
   */
  customer?: string | null;
  /**
   * Their mail address.
   */
  email?: string | null;
  /**
   * Their name.
   */
  name?: string | null;
  /**
   * Their telephone number.
   */
  phone?: string | null;
};

/**
 * A column that is written back.
 */
export type WrittenColumn = {
  /**
   * The column.
   */
  column: string;
  /**
   * For `answer`: the name of the question or form field.
   */
  question?: string | null;
  /**
   * What goes into it.
   */
  value: WrittenValue;
};

/**
 * What can be written back.
 */
export type WrittenValue = "state" | "outcome" | "called-at" | "attempts" | "result" | "amount" | "note" | "agent" | "needs-person" | "answer";

export interface Routes {
  "GET /access": { takes: { query?: { after?: string | null; agent?: string | null; from?: number | null; limit?: number | null; recording?: string | null; to?: number | null; } }; gives: PageOfAccessView };
  "GET /agents": { takes: { query?: { linear?: boolean; } }; gives: PageOfAgent };
  "GET /alarms": { takes: { }; gives: PageOfAlarm };
  "GET /api-keys": { takes: { }; gives: PageOfApiKeyView };
  "POST /api-keys": { takes: { json: NewApiKey }; gives: CreatedApiKey };
  "DELETE /api-keys/{number}": { takes: { path: { number: number; } }; gives: undefined };
  "GET /articles": { takes: { query?: { after?: number | null; answers?: string | null; caller?: string | null; folder?: string | null; kind?: ArticleKind | null; language?: string | null; library?: number | null; limit?: number | null; prefers?: string | null; public?: boolean; q?: string | null; queue?: string | null; tag?: string | null; tray?: ArticleTray; } }; gives: PageOfArticleItem };
  "POST /articles": { takes: { json: ArticleDraft }; gives: KnowledgeResult };
  "GET /articles/{article}": { takes: { path: { article: number; }; query?: { revision?: number | null; } }; gives: ArticleDetail };
  "POST /articles/{article}": { takes: { path: { article: number; }; json: ArticleAct }; gives: KnowledgeResult };
  "GET /articles/{article}/files/{hash}": { takes: { path: { article: number; hash: string; } }; gives: undefined };
  "GET /articles/{article}/readers": { takes: { path: { article: number; } }; gives: Array<ArticleReader> };
  "GET /attendance": { takes: { query?: { from?: number | null; queue?: string | null; to?: number | null; zone?: string | null; } }; gives: AttendanceReport };
  "GET /audit": { takes: { }; gives: Report };
  "GET /audit-log": { takes: { query?: { action?: string | null; after?: string | null; area?: string | null; export?: boolean | null; from?: number | null; key?: string | null; limit?: number | null; person?: string | null; q?: string | null; refused?: boolean | null; to?: number | null; } }; gives: PageOfAuditEntry };
  "GET /audit-log/export": { takes: { query?: { action?: string | null; after?: string | null; area?: string | null; export?: boolean | null; from?: number | null; key?: string | null; limit?: number | null; person?: string | null; q?: string | null; refused?: boolean | null; to?: number | null; } }; gives: undefined };
  "GET /backups": { takes: { }; gives: BackupOverview };
  "POST /backups": { takes: { }; gives: undefined };
  "POST /backups/verify": { takes: { }; gives: undefined };
  "GET /bans": { takes: { }; gives: PageOfBanView };
  "DELETE /bans/{address}": { takes: { path: { address: string; } }; gives: PageOfBanView };
  "GET /bots/misunderstood": { takes: { query?: { flow?: string | null; } }; gives: MisunderstoodSentences };
  "POST /bots/misunderstood/dismiss": { takes: { json: SentenceDismissal }; gives: undefined };
  "GET /branding": { takes: { }; gives: Branding };
  "GET /call-limits": { takes: { }; gives: CallLimitsView };
  "POST /call-limits/raise": { takes: { json: RaiseCallLimit }; gives: CallLimitsView };
  "GET /call-pages": { takes: { }; gives: PageOfCallPage };
  "GET /callbacks": { takes: { query?: { from?: number | null; to?: number | null; } }; gives: PageOfCallback };
  "GET /callers/{number}": { takes: { path: { number: string; }; query?: { limit?: number | null; } }; gives: KnownCaller };
  "GET /calls": { takes: { query?: { after?: string | null; limit?: number | null; linear?: boolean; to_call_back?: boolean; } }; gives: PageOfCallView };
  "GET /calls/{id}": { takes: { path: { id: string; } }; gives: CallDetail };
  "GET /calls/{id}/audio-quality": { takes: { path: { id: string; } }; gives: CallAudioQuality };
  "GET /calls/{id}/customer": { takes: { path: { id: string; } }; gives: CallCustomer };
  "PUT /calls/{id}/customer": { takes: { path: { id: string; }; json: CallCustomerChoice }; gives: CallCustomer };
  "GET /calls/{id}/sip-trace": { takes: { path: { id: string; } }; gives: SipTrace };
  "GET /calls/{id}/story": { takes: { path: { id: string; } }; gives: Story };
  "GET /campaigns": { takes: { query?: { after?: number | null; limit?: number | null; } }; gives: PageOfCampaignSummary };
  "POST /campaigns": { takes: { json: CampaignSettings }; gives: CampaignDetails };
  "GET /campaigns/callbacks": { takes: { query?: { after?: string | null; campaign?: number | null; limit?: number | null; } }; gives: PageOfCampaignCallback };
  "POST /campaigns/calls/{id}/message": { takes: { path: { id: string; } }; gives: CampaignWork };
  "POST /campaigns/calls/{id}/opt-out": { takes: { path: { id: string; }; json: CallOptOut }; gives: OptedOutNumbers };
  "POST /campaigns/calls/{id}/result": { takes: { path: { id: string; }; json: CampaignCallResult }; gives: CampaignWork };
  "PUT /campaigns/calls/{id}/result": { takes: { path: { id: string; }; query?: { agent?: string | null; }; json: CampaignCallResult }; gives: CampaignWork };
  "GET /campaigns/choices": { takes: { }; gives: CampaignChoices };
  "GET /campaigns/customer-leads": { takes: { query: { customer: string; } }; gives: PageOfCustomerLead };
  "GET /campaigns/do-not-call": { takes: { query?: { after?: string; prefix?: string; } }; gives: DoNotCallPage };
  "POST /campaigns/do-not-call": { takes: { json: DoNotCallRequest }; gives: DoNotCallEntry };
  "GET /campaigns/do-not-call/export": { takes: { query?: { language?: CentreLanguage | null; prefix?: string; } }; gives: undefined };
  "POST /campaigns/do-not-call/import": { takes: { query?: { answers?: string | null; background?: boolean; country_code?: string; dry_run?: boolean; encoding?: string | null; mapping?: string | null; preview?: boolean; purpose?: CallPurpose | null; }; body: Blob }; gives: DoNotCallReport | DoNotCallReport };
  "DELETE /campaigns/do-not-call/{phone}": { takes: { path: { phone: string; }; query?: { only?: string | null; } }; gives: DoNotCallEntry };
  "GET /campaigns/do-not-call/{phone}": { takes: { path: { phone: string; } }; gives: DoNotCallEntry };
  "GET /campaigns/live": { takes: { }; gives: PageOfCampaignLive };
  "GET /campaigns/opt-outs": { takes: { }; gives: UnmatchedOptOuts };
  "POST /campaigns/opt-outs/{id}": { takes: { path: { id: string; }; json: OptOutResolution }; gives: UnmatchedOptOuts };
  "GET /campaigns/rule-sets": { takes: { }; gives: CallingRuleSets };
  "GET /campaigns/work": { takes: { }; gives: CampaignWork };
  "GET /campaigns/{campaign}": { takes: { path: { campaign: number; } }; gives: CampaignDetails };
  "PUT /campaigns/{campaign}": { takes: { path: { campaign: number; }; json: CampaignChange }; gives: CampaignDetails };
  "GET /campaigns/{campaign}/choices": { takes: { path: { campaign: number; }; query?: { limit?: number | null; q?: string; } }; gives: PageOfCampaignLead };
  "GET /campaigns/{campaign}/consent-values": { takes: { path: { campaign: number; } }; gives: PageOfConsentValue };
  "PUT /campaigns/{campaign}/consent-values": { takes: { path: { campaign: number; }; json: ConsentDecision }; gives: CampaignDetails };
  "POST /campaigns/{campaign}/lead-changes": { takes: { path: { campaign: number; }; query?: { background?: boolean; dry_run?: boolean; }; json: LeadChange }; gives: LeadChangeReport | JobView };
  "GET /campaigns/{campaign}/lead-count": { takes: { path: { campaign: number; }; query?: { filter?: string | null; } }; gives: LeadCount };
  "GET /campaigns/{campaign}/lead-export": { takes: { path: { campaign: number; }; query?: { filter?: string | null; format?: FileFormat; language?: CentreLanguage | null; } }; gives: undefined };
  "GET /campaigns/{campaign}/leads": { takes: { path: { campaign: number; }; query?: { after?: number | null; filter?: string | null; limit?: number | null; } }; gives: PageOfLeadView };
  "GET /campaigns/{campaign}/leads/{lead}": { takes: { path: { campaign: number; lead: number; } }; gives: LeadDetails };
  "PUT /campaigns/{campaign}/leads/{lead}": { takes: { path: { campaign: number; lead: number; }; json: LeadBody }; gives: LeadDetails };
  "PUT /campaigns/{campaign}/leads/{lead}/agent": { takes: { path: { campaign: number; lead: number; }; json: CallbackAgent }; gives: CampaignDetails };
  "DELETE /campaigns/{campaign}/leads/{lead}/callback": { takes: { path: { campaign: number; lead: number; } }; gives: CampaignLead };
  "PUT /campaigns/{campaign}/leads/{lead}/callback": { takes: { path: { campaign: number; lead: number; }; json: CampaignCallbackTime }; gives: CallbackBooking };
  "GET /campaigns/{campaign}/leads/{lead}/callback-check": { takes: { path: { campaign: number; lead: number; }; query: { at_ms: number; personal?: boolean; phone?: string | null; } }; gives: CallbackBooking };
  "GET /campaigns/{campaign}/leads/{lead}/calls": { takes: { path: { campaign: number; lead: number; } }; gives: CampaignLeadCalls };
  "DELETE /campaigns/{campaign}/leads/{lead}/claim": { takes: { path: { campaign: number; lead: number; } }; gives: CampaignWork };
  "DELETE /campaigns/{campaign}/leads/{lead}/consent": { takes: { path: { campaign: number; lead: number; } }; gives: CampaignDetails };
  "POST /campaigns/{campaign}/leads/{lead}/dial": { takes: { path: { campaign: number; lead: number; } }; gives: CampaignWork };
  "POST /campaigns/{campaign}/lists": { takes: { path: { campaign: number; }; query?: { allow_unknown_numbers?: boolean; answers?: string | null; background?: boolean; country_code?: string; dry_run?: boolean; encoding?: string | null; existing?: ExistingLeads; mapping?: string | null; name?: string; preview?: boolean; weight?: number | null; }; json: LeadsBody }; gives: ListReport | ListReport };
  "POST /campaigns/{campaign}/lists/import": { takes: { path: { campaign: number; }; query?: { allow_unknown_numbers?: boolean; answers?: string | null; background?: boolean; country_code?: string; dry_run?: boolean; encoding?: string | null; existing?: ExistingLeads; mapping?: string | null; name?: string; preview?: boolean; weight?: number | null; }; body: Blob }; gives: ListReport | ListReport };
  "PUT /campaigns/{campaign}/lists/{list}/dialing": { takes: { path: { campaign: number; list: number; }; json: CampaignListChange }; gives: CampaignDetails };
  "GET /campaigns/{campaign}/lists/{list}/leads": { takes: { path: { campaign: number; list: number; }; query?: { after?: number | null; limit?: number | null; q?: string; } }; gives: PageOfCampaignLead };
  "PUT /campaigns/{campaign}/lists/{list}/name": { takes: { path: { campaign: number; list: number; }; json: CampaignListName }; gives: CampaignListName };
  "POST /campaigns/{campaign}/lists/{list}/removal": { takes: { path: { campaign: number; list: number; }; query?: { background?: boolean; dry_run?: boolean; } }; gives: LeadChangeReport | JobView };
  "POST /campaigns/{campaign}/next": { takes: { path: { campaign: number; }; query?: { lead?: number | null; } }; gives: CampaignWork };
  "GET /campaigns/{campaign}/open-leads": { takes: { path: { campaign: number; }; query: { after?: number | null; limit?: number | null; state: OpenLeadState; } }; gives: PageOfCampaignLead };
  "GET /campaigns/{campaign}/sources": { takes: { path: { campaign: number; } }; gives: ListSources };
  "POST /campaigns/{campaign}/sources": { takes: { path: { campaign: number; }; json: NewListSource }; gives: ListSourceStatus };
  "POST /campaigns/{campaign}/sources/preview": { takes: { path: { campaign: number; }; json: NewListSource }; gives: SourcePreview };
  "PUT /campaigns/{campaign}/sources/{list}": { takes: { path: { campaign: number; list: number; }; json: ListSourceChange }; gives: ListSourceStatus };
  "POST /campaigns/{campaign}/state": { takes: { path: { campaign: number; }; json: CampaignStateChange }; gives: CampaignDetails };
  "DELETE /campaigns/{campaign}/unreached-notice": { takes: { path: { campaign: number; } }; gives: UnreachedNoticeStatus };
  "GET /campaigns/{campaign}/unreached-notice": { takes: { path: { campaign: number; } }; gives: UnreachedNoticeStatus };
  "PUT /campaigns/{campaign}/unreached-notice": { takes: { path: { campaign: number; }; json: UnreachedNotice }; gives: UnreachedNoticeStatus };
  "GET /cdrs": { takes: { query?: { after?: string | null; agent?: string | null; call?: string | null; from?: number | null; limit?: number | null; number?: string | null; outcome?: Outcome | null; queue?: string | null; to?: number | null; where?: string | null; } }; gives: PageOfCdrView };
  "GET /cdrs/export": { takes: { query?: { format?: FileFormat; language?: Language | null; where?: string | null; zone?: string | null; } }; gives: undefined };
  "GET /channels": { takes: { }; gives: PageOfChannelView };
  "GET /channels/{id}/chat": { takes: { path: { id: string; }; query?: { before?: number | null; conversation?: number | null; version?: number | null; } }; gives: ChatView };
  "POST /channels/{id}/chat": { takes: { path: { id: string; }; json: ChatPost }; gives: ConversationResult };
  "POST /channels/{id}/chat/files": { takes: { path: { id: string; }; body: Blob }; gives: StoredFile };
  "GET /channels/{id}/chat/files/{hash}": { takes: { path: { id: string; hash: string; } }; gives: undefined };
  "POST /channels/{id}/form": { takes: { path: { id: string; }; json: { email: string; name?: string; phone?: string; subject?: string; text?: string; } }; gives: undefined };
  "GET /channels/{id}/hook": { takes: { path: { id: string; } }; gives: undefined };
  "POST /channels/{id}/hook": { takes: { path: { id: string; }; body: Blob }; gives: undefined };
  "POST /channels/{id}/test": { takes: { path: { id: string; } }; gives: ChannelTest };
  "GET /checklist": { takes: { }; gives: PageOfChecklistItem };
  "GET /clock": { takes: { }; gives: ClockView };
  "POST /clock": { takes: { }; gives: ClockSet };
  "POST /commands": { takes: { json: CommandFrame }; gives: ReplyFrame };
  "GET /configuration": { takes: { }; gives: Edition };
  "PUT /configuration": { takes: { json: ToPublish }; gives: PublishedAs };
  "POST /configuration/changes": { takes: { json: ObjectChanges }; gives: EntryChanged };
  "POST /configuration/draft": { takes: { json: Changes }; gives: Judged };
  "GET /configuration/objects": { takes: { }; gives: AllObjects };
  "GET /configuration/objects/{kind}": { takes: { path: { kind: string; }; query?: { after?: string | null; archived?: boolean; limit?: number | null; } }; gives: PageOfObjectView };
  "DELETE /configuration/objects/{kind}/{id}": { takes: { path: { kind: string; id: string; }; query?: { detach?: boolean; version?: number | null; } }; gives: EntryChanged };
  "GET /configuration/objects/{kind}/{id}": { takes: { path: { kind: string; id: string; } }; gives: ObjectView };
  "PUT /configuration/objects/{kind}/{id}": { takes: { path: { kind: string; id: string; }; json: ObjectEdit }; gives: EntryChanged };
  "POST /configuration/objects/{kind}/{id}/restore": { takes: { path: { kind: string; id: string; }; json: ObjectEdit }; gives: EntryChanged };
  "GET /configuration/objects/{kind}/{id}/saves": { takes: { path: { kind: string; id: string; }; query?: { after?: number | null; limit?: number | null; } }; gives: PageOfObjectSave };
  "GET /configuration/objects/{kind}/{id}/uses": { takes: { path: { kind: string; id: string; } }; gives: PageOfObjectUse };
  "GET /configuration/objects/{kind}/{id}/versions": { takes: { path: { kind: string; id: string; }; query?: { after?: number | null; limit?: number | null; } }; gives: PageOfObjectVersionView };
  "GET /configuration/people": { takes: { query?: { after?: string | null; limit?: number | null; } }; gives: PageOfPersonEntry };
  "POST /configuration/people": { takes: { query?: { answers?: string | null; encoding?: string | null; mapping?: string | null; preview?: boolean; }; body: Blob }; gives: PeopleFile };
  "DELETE /configuration/people/{id}": { takes: { path: { id: string; }; query?: { detach?: boolean; } }; gives: EntryChanged };
  "GET /configuration/people/{id}": { takes: { path: { id: string; } }; gives: PersonEntry };
  "PUT /configuration/people/{id}": { takes: { path: { id: string; }; json: PersonEntryChange }; gives: EntryChanged };
  "POST /configuration/preview": { takes: { json: ChangesToPreview }; gives: ChangePreview };
  "GET /configuration/queues": { takes: { query?: { after?: string | null; limit?: number | null; } }; gives: PageOfQueueEntry };
  "DELETE /configuration/queues/{id}": { takes: { path: { id: string; }; query?: { detach?: boolean; } }; gives: EntryChanged };
  "GET /configuration/queues/{id}": { takes: { path: { id: string; } }; gives: QueueEntry };
  "PUT /configuration/queues/{id}": { takes: { path: { id: string; }; json: QueueEntryChange }; gives: EntryChanged };
  "GET /configuration/revisions": { takes: { query?: { after?: number | null; limit?: number | null; } }; gives: PageOfRevisionView };
  "GET /configuration/revisions/{id}": { takes: { path: { id: number; }; query?: { keep_people?: boolean; } }; gives: RevisionText };
  "GET /configuration/schema": { takes: { }; gives: Record<string, unknown> };
  "GET /configuration/teams": { takes: { query?: { after?: string | null; limit?: number | null; } }; gives: PageOfTeamEntry };
  "DELETE /configuration/teams/{id}": { takes: { path: { id: string; }; query?: { detach?: boolean; } }; gives: EntryChanged };
  "GET /configuration/teams/{id}": { takes: { path: { id: string; } }; gives: TeamEntry };
  "PUT /configuration/teams/{id}": { takes: { path: { id: string; }; json: TeamEntryChange }; gives: EntryChanged };
  "POST /configuration/test": { takes: { json: ObjectToTest }; gives: ObjectTest };
  "GET /configuration/warnings": { takes: { }; gives: ConfigurationWarnings };
  "GET /conversations": { takes: { query?: { after?: string | null; agent?: string | null; channel?: string | null; label?: string | null; limit?: number | null; list?: ConversationList; q?: string | null; queue?: string | null; } }; gives: PageOfConversation };
  "POST /conversations": { takes: { json: NewConversation }; gives: ConversationResult };
  "GET /conversations/live": { takes: { query: { from: number; } }; gives: LiveConversations };
  "GET /conversations/setup": { takes: { }; gives: InboxSetup };
  "DELETE /conversations/{conversation}": { takes: { path: { conversation: number; } }; gives: ConversationResult };
  "GET /conversations/{conversation}": { takes: { path: { conversation: number; }; query?: { before?: number | null; } }; gives: ConversationDetail };
  "POST /conversations/{conversation}": { takes: { path: { conversation: number; }; json: ConversationAct }; gives: ConversationResult };
  "GET /conversations/{conversation}/files/{hash}": { takes: { path: { conversation: number; hash: string; } }; gives: undefined };
  "GET /cti-schema.json": { takes: { }; gives: Record<string, unknown> };
  "GET /customer-fields": { takes: { }; gives: CustomerFields };
  "GET /customers": { takes: { query?: { account?: string | null; after?: number | null; limit?: number | null; linear?: boolean; number?: string | null; order?: CustomerOrder; q?: string | null; } }; gives: PageOfCustomerView };
  "GET /customers/changes": { takes: { query?: { after?: string | null; limit?: number | null; since?: number | null; } }; gives: CustomerChanges };
  "GET /customers/export": { takes: { query?: { format?: FileFormat; } }; gives: undefined };
  "POST /customers/import": { takes: { query?: { answers?: string | null; background?: boolean; dry_run?: boolean; encoding?: string | null; mapping?: string | null; preview?: boolean; skip_bad?: boolean; }; body: Blob }; gives: Imported | JobView };
  "DELETE /customers/{id}": { takes: { path: { id: string; }; query?: { version?: number; } }; gives: undefined };
  "GET /customers/{id}": { takes: { path: { id: string; }; query?: { linear?: boolean; } }; gives: CustomerView };
  "PATCH /customers/{id}": { takes: { path: { id: string; }; json: CustomerPatch }; gives: CustomerView };
  "PUT /customers/{id}": { takes: { path: { id: string; }; json: CustomerBody }; gives: CustomerView };
  "POST /customers/{id}/erase": { takes: { path: { id: string; }; query?: { background?: boolean; }; json: CustomerErasureRequest }; gives: ErasureReport | JobView };
  "DELETE /customers/{id}/hold": { takes: { path: { id: string; } }; gives: undefined };
  "GET /customers/{id}/hold": { takes: { path: { id: string; } }; gives: CustomerHold };
  "PUT /customers/{id}/hold": { takes: { path: { id: string; }; json: NewCustomerHold }; gives: undefined };
  "POST /customers/{id}/merge": { takes: { path: { id: string; }; json: CustomerMerge }; gives: CustomerView };
  "GET /customers/{id}/opt-outs": { takes: { path: { id: string; } }; gives: Array<OptOut> };
  "PUT /customers/{id}/opt-outs": { takes: { path: { id: string; }; json: OptOut }; gives: Array<OptOut> };
  "GET /customers/{id}/personal-data": { takes: { path: { id: string; } }; gives: PersonalDataExport };
  "GET /customers/{id}/timeline": { takes: { path: { id: string; }; query?: { after?: string | null; limit?: number | null; } }; gives: PageOfTimelineItem };
  "GET /demo": { takes: { }; gives: DemoView };
  "POST /demo": { takes: { }; gives: DemoAt };
  "POST /demo/lost-node": { takes: { }; gives: LostNode };
  "GET /event-kinds": { takes: { }; gives: Array<FeatureEvents> };
  "POST /faxes": { takes: { json: NewFax }; gives: ConversationResult };
  "POST /faxes/preview": { takes: { json: NewFax }; gives: undefined };
  "POST /faxes/{message}/cancel": { takes: { path: { message: number; } }; gives: ConversationResult };
  "POST /file-store/accept-loss": { takes: { }; gives: FileReport };
  "POST /file-store/check": { takes: { }; gives: FileReport };
  "POST /files": { takes: { body: Blob }; gives: StoredFile };
  "GET /flows/databases": { takes: { }; gives: Array<string> };
  "POST /flows/try": { takes: { json: FlowTrial }; gives: FlowTrialView };
  "POST /flows/try/chat": { takes: { json: TestChat }; gives: TestChatView };
  "POST /flows/try/dialogues": { takes: { json: DialogueTest }; gives: DialogueResults };
  "POST /flows/try/query": { takes: { json: DatabaseQuery }; gives: DatabaseAnswer };
  "POST /flows/try/speech": { takes: { query: { expect: "choice" | "digits" | "sentence"; language: string; phrases?: string; }; body: Blob }; gives: TrialSpeech };
  "GET /follow-up/choices": { takes: { }; gives: FollowUpChoices };
  "GET /follow-up/databases/{database}/tables": { takes: { path: { database: string; } }; gives: DatabaseTables };
  "GET /history": { takes: { query?: { conversation?: number | null; customer?: string | null; phone?: string | null; } }; gives: CustomerHistory };
  "DELETE /https": { takes: { }; gives: HttpsStatus };
  "GET /https": { takes: { }; gives: HttpsStatus };
  "PUT /https": { takes: { json: HttpsChoice }; gives: HttpsStatus };
  "DELETE /https/former-root": { takes: { }; gives: HttpsStatus };
  "PUT /https/required": { takes: { json: HttpsRequirement }; gives: HttpsStatus };
  "GET /https/root": { takes: { }; gives: undefined };
  "GET /inbox/preferences": { takes: { }; gives: InboxPreferences };
  "PUT /inbox/preferences": { takes: { json: InboxPreferences }; gives: InboxPreferences };
  "POST /inbox/rule-trials": { takes: { json: InboxRule }; gives: InboxRuleTrial };
  "GET /inbox/settings": { takes: { }; gives: InboxSettings };
  "PUT /inbox/settings": { takes: { json: InboxSettings }; gives: InboxSettings };
  "GET /jobs": { takes: { query?: { after?: number | null; limit?: number | null; } }; gives: PageOfJobView };
  "GET /jobs/{job}": { takes: { path: { job: number; } }; gives: JobView };
  "POST /jobs/{job}/cancel": { takes: { path: { job: number; } }; gives: JobView };
  "GET /knowledge/answers/{article}": { takes: { path: { article: number; } }; gives: BotAnswer };
  "GET /knowledge/archive": { takes: { }; gives: undefined };
  "POST /knowledge/archive": { takes: { query?: { background?: boolean; }; body: Blob }; gives: KnowledgeResult | JobView };
  "GET /knowledge/candidates": { takes: { query?: { for_agent?: boolean; language?: string; q?: string; topic?: number | null; } }; gives: Array<BotCandidate> };
  "POST /knowledge/documents": { takes: { query?: { name?: string; warnings?: boolean; }; body: Blob }; gives: ConvertedDocument };
  "GET /knowledge/duties": { takes: { }; gives: KnowledgeDuties };
  "GET /knowledge/feedback": { takes: { query?: { after?: number | null; limit?: number | null; open?: boolean; } }; gives: PageOfKnowledgeFeedback };
  "POST /knowledge/feedback": { takes: { json: KnowledgeSuggestion }; gives: KnowledgeResult };
  "POST /knowledge/feedback/{number}": { takes: { path: { number: number; }; json: KnowledgeAnswer }; gives: KnowledgeResult };
  "POST /knowledge/moves": { takes: { json: LibraryMove }; gives: KnowledgeResult };
  "POST /knowledge/notes": { takes: { json: KnowledgeNote }; gives: KnowledgeResult };
  "GET /knowledge/phrasings": { takes: { }; gives: Array<BotProposal> };
  "POST /knowledge/phrasings": { takes: { json: BotVerdict }; gives: KnowledgeResult };
  "POST /knowledge/samples": { takes: { json: Array<KnowledgeSample> }; gives: KnowledgeSampled };
  "POST /leader": { takes: { json: LeaderRequest }; gives: undefined };
  "GET /learning": { takes: { }; gives: LearningSetup };
  "POST /learning": { takes: { json: LearningAct }; gives: LearningResult };
  "GET /learning/banks/{bank}": { takes: { path: { bank: number; } }; gives: ExamQuestions };
  "GET /learning/banks/{bank}/export.{format}": { takes: { path: { bank: number; format: string; } }; gives: undefined };
  "POST /learning/banks/{bank}/import": { takes: { path: { bank: number; }; query?: { answers?: string | null; background?: boolean; encoding?: string | null; mapping?: string | null; preview?: boolean; }; body: Blob }; gives: QuestionsImported | JobView };
  "GET /learning/exams/{exam}": { takes: { path: { exam: number; } }; gives: ExamAnalysis };
  "POST /learning/samples": { takes: { json: LearningSamples }; gives: LearningResult };
  "GET /learning/sittings/{sitting}": { takes: { path: { sitting: number; } }; gives: SittingPaper };
  "GET /learning/trainees": { takes: { }; gives: TraineeList };
  "GET /learning/trainees/{id}": { takes: { path: { id: string; } }; gives: TraineeFile };
  "GET /libraries": { takes: { }; gives: Array<LibraryView> };
  "POST /libraries": { takes: { json: Library }; gives: KnowledgeResult };
  "DELETE /libraries/{library}": { takes: { path: { library: number; } }; gives: KnowledgeResult };
  "POST /login": { takes: { json: LoginRequest }; gives: LoginAnswer };
  "GET /members": { takes: { }; gives: PageOfMemberView };
  "POST /members": { takes: { json: NewMember }; gives: undefined };
  "DELETE /members/{node}": { takes: { path: { node: number; }; query?: { accept_loss?: boolean; } }; gives: undefined };
  "POST /members/{node}/promote": { takes: { path: { node: number; } }; gives: undefined };
  "GET /messages": { takes: { query?: { after?: string | null; kind?: MessageKindFilter; limit?: number | null; person?: string | null; personal?: boolean; queue?: string | null; waiting?: boolean | null; } }; gives: PageOfMessageView };
  "GET /names": { takes: { query: { ids: string; } }; gives: NamesById };
  "GET /nodes": { takes: { }; gives: PageOfNodeView };
  "POST /nodes/{node}/drain": { takes: { path: { node: number; }; query?: { leaves?: boolean; } }; gives: undefined };
  "POST /nodes/{node}/resume": { takes: { path: { node: number; } }; gives: undefined };
  "POST /notices": { takes: { json: NewNotice }; gives: ConversationResult };
  "GET /numbers": { takes: { query?: { limit?: number | null; q?: string | null; } }; gives: PageOfNumberView };
  "GET /openapi.json": { takes: { }; gives: Record<string, unknown> };
  "GET /orders": { takes: { query?: { after?: string | null; descending?: boolean; for_customer?: string | null; from?: number | null; language?: CentreLanguage | null; limit?: number | null; major?: boolean | null; offset?: number | null; phone?: string | null; q?: string | null; sort?: OrderSort | null; source?: string | null; state?: OrderState | null; to?: number | null; tray?: Tray; type?: string | null; unit?: string | null; zone?: string | null; } }; gives: PageOfWorkOrder };
  "POST /orders": { takes: { json: NewOrder }; gives: OrderResult };
  "GET /orders/counts": { takes: { query?: { after?: string | null; descending?: boolean; for_customer?: string | null; from?: number | null; language?: CentreLanguage | null; limit?: number | null; major?: boolean | null; offset?: number | null; phone?: string | null; q?: string | null; sort?: OrderSort | null; source?: string | null; state?: OrderState | null; to?: number | null; tray?: Tray; type?: string | null; unit?: string | null; zone?: string | null; } }; gives: TrayCounts };
  "GET /orders/export.{format}": { takes: { path: { format: string; }; query?: { after?: string | null; descending?: boolean; for_customer?: string | null; from?: number | null; language?: CentreLanguage | null; limit?: number | null; major?: boolean | null; offset?: number | null; phone?: string | null; q?: string | null; sort?: OrderSort | null; source?: string | null; state?: OrderState | null; to?: number | null; tray?: Tray; type?: string | null; unit?: string | null; zone?: string | null; } }; gives: string };
  "POST /orders/import": { takes: { query?: { answers?: string | null; background?: boolean; encoding?: string | null; feedback?: boolean; mapping?: string | null; partner?: string | null; preview?: boolean; type?: string | null; zone?: string | null; }; body: Blob }; gives: OrdersImported | JobView };
  "GET /orders/setup": { takes: { }; gives: OrderSetup };
  "POST /orders/suggestions": { takes: { json: OrderSuggestionQuery }; gives: OrderSuggestions };
  "DELETE /orders/views": { takes: { query: { name: string; shared?: boolean; } }; gives: Array<SavedView> };
  "GET /orders/views": { takes: { }; gives: Array<SavedView> };
  "PUT /orders/views": { takes: { json: SavedView }; gives: Array<SavedView> };
  "DELETE /orders/{order}": { takes: { path: { order: number; } }; gives: OrderResult };
  "GET /orders/{order}": { takes: { path: { order: number; } }; gives: OrderDetail };
  "POST /orders/{order}": { takes: { path: { order: number; }; json: OrderAct }; gives: OrderResult };
  "GET /orders/{order}/files/{hash}": { takes: { path: { order: number; hash: string; } }; gives: undefined };
  "POST /partners/{id}": { takes: { path: { id: string; }; json: PartnerMessage }; gives: OrderResult };
  "PUT /password": { takes: { json: NewPassword }; gives: LoginAnswer };
  "GET /phones": { takes: { }; gives: PageOfPhoneView };
  "GET /prompts": { takes: { }; gives: PageOfPromptView };
  "DELETE /prompts/{id}": { takes: { path: { id: string; } }; gives: undefined };
  "GET /prompts/{id}": { takes: { path: { id: string; } }; gives: undefined };
  "PUT /prompts/{id}": { takes: { path: { id: string; }; query?: { replace?: boolean; }; body: Blob }; gives: undefined };
  "GET /quality/choices": { takes: { }; gives: QualityChoices };
  "GET /quality/contacts/{kind}/{id}": { takes: { path: { kind: string; id: string; } }; gives: InspectedContact };
  "GET /quality/findings": { takes: { query?: { after?: number | null; agent?: string | null; from?: number | null; limit?: number | null; rule?: number | null; state?: FindingState | null; to?: number | null; } }; gives: PageOfQualityFinding };
  "GET /quality/findings/{finding}": { takes: { path: { finding: number; } }; gives: QualityFinding };
  "POST /quality/findings/{finding}": { takes: { path: { finding: number; }; json: FindingDecision }; gives: QualityResult };
  "GET /quality/reviews": { takes: { query?: { after?: number | null; agent?: string | null; from?: number | null; limit?: number | null; state?: QualityReviewState | null; to?: number | null; waiting?: boolean; } }; gives: PageOfQualityReview };
  "POST /quality/reviews": { takes: { json: NewReview }; gives: QualityResult };
  "GET /quality/reviews/{review}": { takes: { path: { review: number; } }; gives: ReviewDetail };
  "POST /quality/reviews/{review}": { takes: { path: { review: number; }; json: ReviewStep }; gives: QualityResult };
  "GET /quality/setup": { takes: { }; gives: QualitySetup };
  "PUT /quality/setup": { takes: { json: QualitySetup }; gives: QualityResult };
  "POST /quality/trials": { takes: { json: InspectionRule }; gives: InspectionTrial };
  "GET /queues": { takes: { query?: { linear?: boolean; } }; gives: PageOfQueueView };
  "POST /recording-compressions": { takes: { json: CompressRecordings }; gives: JobView };
  "GET /recordings": { takes: { query?: { after?: string | null; agent?: string | null; call?: string | null; from?: number | null; limit?: number | null; number?: string | null; outcome?: Outcome | null; queue?: string | null; to?: number | null; where?: string | null; } }; gives: PageOfKept };
  "DELETE /recordings/{id}": { takes: { path: { id: string; }; query?: { reason?: string; } }; gives: undefined };
  "GET /recordings/{id}": { takes: { path: { id: string; }; query?: { download?: boolean; format?: Format; ticket?: string | null; } }; gives: undefined };
  "DELETE /recordings/{id}/hold": { takes: { path: { id: string; } }; gives: undefined };
  "POST /recordings/{id}/hold": { takes: { path: { id: string; }; json: Why }; gives: undefined };
  "GET /recordings/{id}/parts": { takes: { path: { id: string; } }; gives: RecordingView };
  "GET /recordings/{id}/peaks": { takes: { path: { id: string; } }; gives: Waveform };
  "GET /recordings/{id}/playback": { takes: { path: { id: string; } }; gives: Playback };
  "GET /recordings/{id}/summary": { takes: { path: { id: string; }; query?: { language?: SummaryLanguage; prose?: boolean; } }; gives: CallSummary };
  "GET /recordings/{id}/transcript": { takes: { path: { id: string; } }; gives: Transcript };
  "POST /recordings/{id}/transcript": { takes: { path: { id: string; } }; gives: Transcript };
  "POST /records/replace": { takes: { json: ReplaceRecords }; gives: undefined };
  "GET /registrations": { takes: { }; gives: PageOfRegistrationView };
  "GET /reports/adherence": { takes: { query: { calendar: string; from?: number | null; to?: number | null; } }; gives: PageOfAdherence };
  "GET /reports/agents": { takes: { query?: { from?: number; grain?: Grain | null; repeat_days?: number; short_seconds?: number; threshold_seconds?: number | null; to?: number | null; zone?: string | null; } }; gives: PageOfAgentReport };
  "GET /reports/appraisal": { takes: { query?: { from?: number | null; to?: number | null; } }; gives: Appraisal };
  "PUT /reports/appraisal": { takes: { json: AppraisalFormula }; gives: SavedReportId };
  "POST /reports/appraisal/close": { takes: { json: AppraisalMonth }; gives: SavedReportId };
  "POST /reports/appraisal/reopen": { takes: { json: AppraisalMonth }; gives: SavedReportId };
  "GET /reports/audio-quality": { takes: { query?: { from?: number | null; to?: number | null; } }; gives: PageOfAudioQualityReport };
  "GET /reports/bot-tasks": { takes: { query?: { by?: BotTaskGrouping; channel?: string | null; flow?: string | null; format?: FileFormat; from?: number | null; task?: string | null; to?: number | null; zone?: string | null; } }; gives: BotTaskReport };
  "GET /reports/bot-tasks/export": { takes: { query?: { by?: BotTaskGrouping; channel?: string | null; flow?: string | null; format?: FileFormat; from?: number | null; task?: string | null; to?: number | null; zone?: string | null; } }; gives: undefined };
  "GET /reports/campaigns": { takes: { query?: { by?: CampaignGrouping; campaign?: number | null; campaigns?: string | null; from?: number; to?: number | null; } }; gives: CampaignReport };
  "GET /reports/campaigns/answers": { takes: { query?: { campaign?: number | null; campaigns?: string | null; from?: number; to?: number | null; } }; gives: CampaignAnswerReport };
  "GET /reports/campaigns/compliance": { takes: { query?: { campaign?: number | null; campaigns?: string | null; from?: number; to?: number | null; } }; gives: CampaignComplianceReport };
  "GET /reports/campaigns/export": { takes: { query?: { by?: CampaignGrouping; campaign?: number | null; campaigns?: string | null; format?: FileFormat; from?: number; language?: CentreLanguage | null; sheet?: CampaignSheet; to?: number | null; } }; gives: undefined };
  "GET /reports/choices": { takes: { query?: { language?: string | null; } }; gives: ReportChoices };
  "POST /reports/contacts": { takes: { query?: { after?: string | null; limit?: number | null; }; json: ReportRequest }; gives: PageOfReportContact };
  "GET /reports/conversation-topics": { takes: { query: { from: number; to: number; } }; gives: Array<ConversationTopic> };
  "GET /reports/conversations": { takes: { query: { from: number; to: number; } }; gives: Array<ChannelFigures> };
  "GET /reports/forecast": { takes: { query?: { from?: number | null; queue?: string | null; to?: number | null; zone?: string | null; } }; gives: Array<ForecastSlot> };
  "GET /reports/knowledge": { takes: { query?: { days?: number | null; } }; gives: KnowledgeFigures };
  "GET /reports/numbers": { takes: { query?: { from?: number | null; of?: NumbersOf; to?: number | null; } }; gives: PageOfNumberReport };
  "GET /reports/orders": { takes: { query: { by?: Grouping; from: number; to: number; zone?: string | null; } }; gives: OrderFigures };
  "GET /reports/queues": { takes: { query?: { from?: number; grain?: Grain | null; repeat_days?: number; short_seconds?: number; threshold_seconds?: number | null; to?: number | null; zone?: string | null; } }; gives: PageOfQueueReport };
  "POST /reports/run": { takes: { json: ReportRequest }; gives: ReportResult };
  "GET /reports/saved": { takes: { }; gives: Array<StoredReport> };
  "POST /reports/saved": { takes: { json: SavedReport }; gives: SavedReportId };
  "DELETE /reports/saved/{report}": { takes: { path: { report: number; } }; gives: SavedReportId };
  "PUT /reports/saved/{report}": { takes: { path: { report: number; }; json: SavedReport }; gives: SavedReportId };
  "POST /reports/saved/{report}/mail": { takes: { path: { report: number; } }; gives: SavedReportId };
  "GET /reports/staffing": { takes: { query?: { conversation_seconds?: number; from?: number | null; target_percent?: number; threshold_seconds?: number; to?: number | null; zone?: string | null; } }; gives: PageOfSlot };
  "GET /reports/trends": { takes: { query?: { hours?: number | null; } }; gives: Trends };
  "POST /route": { takes: { json: Trial }; gives: WayView };
  "GET /sales/buyers": { takes: { query?: { call?: string | null; customer?: string | null; phone?: string | null; } }; gives: SalesBuyers };
  "GET /sales/customers/{id}": { takes: { path: { id: string; } }; gives: ValueProfile };
  "POST /sales/import": { takes: { query?: { answers?: string | null; background?: boolean; encoding?: string | null; mapping?: string | null; preview?: boolean; zone?: string | null; }; body: Blob }; gives: SalesImported | JobView };
  "GET /sales/orders": { takes: { query?: { after?: number | null; balance?: SalesBalance | null; call?: string | null; customer?: string | null; limit?: number | null; state?: SalesState | null; } }; gives: PageOfSalesOrder };
  "POST /sales/orders": { takes: { json: NewSalesOrder }; gives: SalesOrder };
  "GET /sales/orders/{order}": { takes: { path: { order: number; } }; gives: SalesOrder };
  "POST /sales/orders/{order}": { takes: { path: { order: number; }; json: SalesAction }; gives: SalesOrder };
  "GET /sales/products": { takes: { }; gives: ProductCatalogue };
  "PUT /sales/products/{id}": { takes: { path: { id: string; }; json: ProductInput }; gives: SalesSaved };
  "GET /sales/segments": { takes: { }; gives: SegmentOverview };
  "DELETE /sales/segments/{id}": { takes: { path: { id: string; } }; gives: SalesSaved };
  "PUT /sales/segments/{id}": { takes: { path: { id: string; }; json: SegmentRule }; gives: SalesSaved };
  "GET /sales/segments/{id}/members": { takes: { path: { id: string; }; query?: { after?: string | null; limit?: number | null; } }; gives: PageOfSegmentMember };
  "PUT /sales/thresholds": { takes: { json: ValueThresholds }; gives: SalesSaved };
  "GET /search": { takes: { query: { limit?: number | null; q: string; } }; gives: Array<FeatureHits> };
  "PUT /second-factor": { takes: { json: SecondFactorChange }; gives: SecondFactorChanged };
  "DELETE /session": { takes: { query?: { cookie_only?: boolean; } }; gives: undefined };
  "GET /session": { takes: { }; gives: LoginAnswer };
  "GET /shifts": { takes: { query?: { from?: number | null; queue?: string | null; to?: number | null; zone?: string | null; } }; gives: ShiftPlan };
  "POST /shifts": { takes: { json: ShiftChanges }; gives: ShiftsChanged };
  "POST /shifts/absences": { takes: { json: AbsenceChanges }; gives: ShiftsChanged };
  "POST /shifts/codes": { takes: { json: ShiftCodeChanges }; gives: ShiftsChanged };
  "GET /shifts/coverage": { takes: { query?: { from?: number | null; queue?: string | null; to?: number | null; zone?: string | null; } }; gives: Array<ShiftCoverage> };
  "PUT /shifts/grace": { takes: { json: ShiftGrace }; gives: ShiftsChanged };
  "POST /shifts/import": { takes: { query?: { answers?: string | null; encoding?: string | null; mapping?: string | null; preview?: boolean; zone?: string | null; }; body: Blob }; gives: ShiftsImported };
  "GET /sign-in/accounts": { takes: { }; gives: Array<SignInAccount> };
  "POST /sign-in/accounts/{id}/end-sessions": { takes: { path: { id: string; } }; gives: undefined };
  "POST /sign-in/accounts/{id}/link": { takes: { path: { id: string; }; json: NewPasswordLink }; gives: PasswordLink };
  "POST /sign-in/accounts/{id}/reset": { takes: { path: { id: string; } }; gives: undefined };
  "GET /sign-in/accounts/{id}/sessions": { takes: { path: { id: string; } }; gives: PageOfSignInSession };
  "DELETE /sign-in/accounts/{id}/sessions/{session}": { takes: { path: { id: string; session: string; } }; gives: undefined };
  "POST /sign-in/forgot-password": { takes: { json: PasswordLinkRequest }; gives: undefined };
  "POST /sign-in/link": { takes: { json: PasswordLinkUse }; gives: PasswordLinkOwner };
  "GET /sign-in/me": { takes: { }; gives: SignInAccount };
  "GET /sign-in/me/sessions": { takes: { }; gives: PageOfSignInSession };
  "DELETE /sign-in/me/sessions/{session}": { takes: { path: { session: string; } }; gives: undefined };
  "GET /sign-in/options": { takes: { }; gives: SignInOptions };
  "GET /sign-in/providers": { takes: { }; gives: Array<ProviderStatus> };
  "GET /solutions": { takes: { }; gives: SolutionList };
  "POST /solutions/{id}/install": { takes: { path: { id: string; } }; gives: SolutionInstalled };
  "GET /status": { takes: { query?: { linear?: boolean; } }; gives: Status };
  "GET /team": { takes: { query?: { agent?: string | null; limit?: number | null; q?: string | null; signed_in?: boolean; } }; gives: PageOfColleague };
  "GET /team/former": { takes: { }; gives: FormerNames };
  "GET /totals": { takes: { }; gives: Array<FeatureTotals> };
  "GET /trunks": { takes: { }; gives: PageOfTrunkView };
  "POST /trunks/{name}/test": { takes: { path: { name: string; } }; gives: TrunkTest };
  "POST /upgrade/finalise": { takes: { }; gives: UpgradeFinalised };
  "GET /webhook-events": { takes: { }; gives: WebhookEventTypes };
  "GET /webhooks": { takes: { }; gives: WebhookEndpoints };
  "POST /webhooks": { takes: { json: WebhookSettings }; gives: WebhookResult };
  "DELETE /webhooks/{id}": { takes: { path: { id: number; } }; gives: WebhookResult };
  "GET /webhooks/{id}": { takes: { path: { id: number; } }; gives: WebhookEndpoint };
  "PUT /webhooks/{id}": { takes: { path: { id: number; }; json: WebhookSettings }; gives: WebhookResult };
  "GET /webhooks/{id}/deliveries": { takes: { path: { id: number; }; query?: { after?: number | null; item?: string | null; limit?: number | null; state?: WebhookState | null; type?: string | null; } }; gives: WebhookLog };
  "POST /webhooks/{id}/deliveries/{number}/replay": { takes: { path: { id: number; number: number; } }; gives: WebhookResult };
  "POST /webhooks/{id}/replay": { takes: { path: { id: number; } }; gives: WebhookResult };
  "POST /webhooks/{id}/secret": { takes: { path: { id: number; } }; gives: WebhookResult };
  "POST /webhooks/{id}/test": { takes: { path: { id: number; } }; gives: WebhookResult };
}
