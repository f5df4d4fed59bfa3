//! The bodies of the records' subjects in HTTP, as the node's schema has them.
//!
//! Made from `docs/openapi.json`: do not edit by hand. Run
//! `make generated` when that has changed.

#![allow(clippy::large_enum_variant, reason = "a frame is read, handled and dropped")]

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::protocol::ErrorBody;

/// What one agent last saved about a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgentResult {
    /// The agent.
    pub agent: String,
    /// Their disposition.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disposition: Option<String>,
    /// Their note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The queue from which they got the call, which names its dispositions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
}

/// An uploaded file under a name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attachment {
    /// As the upload answered.
    pub hash: String,
    /// What people call it.
    pub name: String,
}

/// How a column is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Becomes {
    /// The id by which an export knows a customer.
    Id,
    /// The account number.
    Account,
    /// The name, or a part of it.
    Name,
    /// The postal address, or a part of it.
    Address,
    /// The kind of customer.
    Class,
    /// The note.
    Note,
    /// Telephone numbers.
    Phone,
    /// Fax numbers.
    Fax,
    /// E-mail addresses.
    Email,
    /// Names at WeChat.
    Wechat,
    /// A field of the name that the column has.
    Field,
    /// It is not imported.
    Nothing,
}

/// A product that a customer has bought and kept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BoughtItem {
    /// Its category.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub category: Option<String>,
    /// For how much, in hundredths.
    pub money: i64,
    /// Its name.
    pub name: String,
    /// The product's id.
    pub product: String,
    /// How many.
    pub quantity: i64,
}

/// A language of the desk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CentreLanguage {
    /// English.
    En,
    /// Simplified Chinese.
    Zh,
}

/// The kind of a number or address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Channel {
    /// Calls and short messages.
    Phone,
    /// Fax.
    Fax,
    /// E-mail.
    Email,
    /// WeChat.
    Wechat,
}

/// What a column is imported as. Later releases add values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ColumnMeaning {
    /// See its fields.
    CustomerId,
    /// See its fields.
    Account,
    /// See its fields.
    Name,
    /// See its fields.
    GivenName,
    /// See its fields.
    MiddleName,
    /// See its fields.
    FamilyName,
    /// See its fields.
    Company,
    /// See its fields.
    Address,
    /// See its fields.
    AddressPart,
    /// See its fields.
    Class,
    /// See its fields.
    Note,
    /// See its fields.
    Phone,
    /// See its fields.
    Fax,
    /// See its fields.
    Email,
    /// See its fields.
    Wechat,
    /// See its fields.
    CountryCode,
    /// See its fields.
    OtherFields,
    /// See its fields.
    TimeZone,
    /// See its fields.
    Consent,
    /// See its fields.
    Reference,
    /// See its fields.
    TheirReference,
    /// See its fields.
    Type,
    /// See its fields.
    Text,
    /// See its fields.
    State,
    /// See its fields.
    Answer,
    /// See its fields.
    Reporter,
    /// See its fields.
    ReporterDetail,
    /// See its fields.
    QuestionId,
    /// See its fields.
    QuestionType,
    /// See its fields.
    Question,
    /// See its fields.
    Options,
    /// See its fields.
    Option,
    /// See its fields.
    Solution,
    /// See its fields.
    Points,
    /// See its fields.
    Explanation,
    /// See its fields.
    Article,
    /// See its fields.
    Login,
    /// See its fields.
    Employee,
    /// See its fields.
    Password,
    /// See its fields.
    Role,
    /// See its fields.
    Team,
    /// See its fields.
    Queues,
    /// See its fields.
    Extension,
    /// See its fields.
    Date,
    /// See its fields.
    Start,
    /// See its fields.
    End,
    /// See its fields.
    Hours,
    /// See its fields.
    Day,
    /// See its fields.
    Opened,
    /// See its fields.
    Closed,
    /// See its fields.
    Rating,
    /// See its fields.
    SalesOrder,
    /// See its fields.
    Product,
    /// See its fields.
    Quantity,
    /// See its fields.
    Price,
    /// See its fields.
    Purpose,
    /// See its fields.
    Field,
    /// See its fields.
    Nothing,
}

/// What became of a column.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ColumnReport {
    /// Its letters, as in a spreadsheet.
    pub column: String,
    /// Its heading.
    pub heading: String,
    /// Whether it is hidden.
    pub is_hidden: bool,
    /// What it is imported as.
    pub meaning: ColumnMeaning,
    /// The beginnings of its first three filled cells.
    pub samples: Vec<String>,
}

/// How a column of a file is used.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ColumnSaid {
    /// How it is used.
    pub becomes: Becomes,
    /// Its heading.
    pub heading: String,
}

/// A number or address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactView {
    /// Numbers may be written in any way, and are kept with the country's code.
    pub address: String,
    /// The kind of number or address.
    pub channel: Channel,
}

/// What the times of a work order are counted in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CountedIn {
    /// Open days of the calendar: a time ends when the last of them closes.
    #[serde(rename = "working_days")]
    WorkingDays,
    /// Days of 24 hours.
    Days,
    /// Hours, day and night.
    Hours,
    /// Minutes.
    Minutes,
}

/// The new data of a customer. Fields that are left out are deleted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerBody {
    /// The customer's account number in other systems.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// The postal address, in lines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// The class of the customer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub class: Option<String>,
    /// Where to reach them, the preferred first; 32 at most.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub contacts: Vec<ContactView>,
    /// Further fields by name, 32 at most.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub fields: BTreeMap<String, String>,
    /// The name.
    #[serde(default)]
    pub name: String,
    /// A free note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The version that was edited; 0 or nothing for a new customer.
    #[serde(default)]
    pub version: u64,
}

/// The latest change of a customer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerChange {
    /// What has happened.
    pub change: CustomerChangeKind,
    /// When, in Unix milliseconds.
    pub changed: i64,
    /// Who did it.
    pub changed_by: String,
    /// The customer as they are now, if they were saved.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub customer: Option<CustomerView>,
    /// The customer's id.
    pub id: String,
    /// The id of the customer who stayed, if they were merged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub into: Option<String>,
}

/// What has happened to a customer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CustomerChangeKind {
    /// They were added or edited.
    Saved,
    /// They were a duplicate, and were merged into another customer.
    Merged,
    /// Their record was deleted.
    Deleted,
    /// Their personal data was erased. Erase your copy too.
    Erased,
}

/// A page of changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerChanges {
    /// Whether more changes can be read at once.
    pub has_more: bool,
    /// The oldest first.
    pub items: Vec<CustomerChange>,
    /// The `after` of your next request, also when there are no items. It does not expire.
    pub next: String,
}

/// An erasure of a customer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerErasureRequest {
    /// The version of the customer, as you have read it.
    pub version: u64,
}

/// Whether a customer is on legal hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerHold {
    /// The hold, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub held: Option<Held>,
}

/// A merge of two customers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerMerge {
    /// The id of the customer who is removed.
    pub duplicate: String,
    /// Their version.
    pub duplicate_version: u64,
    /// The version of the customer who stays, as you have read it.
    pub version: u64,
}

/// In which order customers are listed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CustomerOrder {
    /// The oldest first.
    Added,
    /// The newest first.
    Newest,
    /// By name.
    Name,
}

/// Changes to a customer, as a JSON merge patch (RFC 7396). What is left out stays, and null or an empty text deletes a value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerPatch {
    /// The customer's account number in other systems.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// The postal address, in lines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// The class of the customer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub class: Option<String>,
    /// Replaces all numbers and addresses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contacts: Option<Vec<ContactView>>,
    /// Sets or deletes the named fields, and keeps the others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fields: Option<BTreeMap<String, Option<String>>>,
    /// The name, which cannot be deleted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// A free note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// If given, the customer must still have this version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<u64>,
}

/// What a customer's orders add up to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerValue {
    /// When they last ordered, in Unix milliseconds.
    pub last_order: i64,
    /// What those are worth, in hundredths.
    pub money: i64,
    /// How many orders they have kept, wholly or in part.
    pub orders: i64,
    /// The scores at this moment.
    pub scores: ValueScores,
    /// The id of their standard segment.
    pub segment: String,
}

/// A customer as it is now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerView {
    /// The customer's account number in other systems; it is unique.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    /// The postal address, in lines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// When it was edited last.
    pub changed: u64,
    /// Who edited it last.
    pub changed_by: String,
    /// The class of the customer, such as `gold`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub class: Option<String>,
    /// Where to reach them, the preferred first.
    pub contacts: Vec<ContactView>,
    /// Further fields by name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub fields: BTreeMap<String, String>,
    /// The id.
    pub id: String,
    /// The name.
    pub name: String,
    /// A free note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The version, to be sent with an edit that is based on it.
    pub version: u64,
}

/// Why a call to a trunk or a SIP address was not answered.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DialFailure {
    /// The Q.850 cause in that response's Reason header.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub q850_cause: Option<u8>,
    /// Whether the called phone rang, or may have: 180 or early media came first.
    pub rang: bool,
    /// What the status and the cause mean.
    pub reason: FailureReason,
    /// The final SIP status as it was received; missing if no final response came.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sip_status: Option<u16>,
}

/// The end of a time, and how it was counted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Due {
    /// When it ends, in Unix milliseconds.
    pub at: i64,
    /// How long it is, in what the order's type counts.
    pub count: u16,
    /// When it began.
    pub from: i64,
    /// Holidays that were not counted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub holidays: Vec<String>,
    /// Days that were counted though their weekday is closed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub make_up_days: Vec<String>,
    /// Whether it lies in a year whose holidays the calendar does not have yet.
    #[serde(default)]
    pub provisional: bool,
}

/// How a work order was closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Ending {
    /// It was answered at once.
    Answered,
    /// It was refused.
    Refused,
    /// It was merged into another one.
    Merged,
    /// It was worked on to its end.
    Finished,
}

/// The result of an erasure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ErasureReport {
    /// How many records of each kind were erased.
    pub erased: BTreeMap<String, u64>,
    /// What was kept, by reason.
    pub kept: BTreeMap<String, KeptData>,
}

/// What became of asking for more time, which is done once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Extension {
    /// It waits for a dispatcher.
    Asked,
    /// The clocks have more time.
    Granted,
    /// They do not.
    Denied,
}

/// The kind of failure of an outgoing call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FailureReason {
    /// The called party is in another call.
    Busy,
    /// Nobody answered, or the network gives no other reason.
    NoAnswer,
    /// The number does not exist, has changed or is incomplete.
    InvalidNumber,
    /// The called party or the provider refused the call.
    Rejected,
    /// The network has no capacity, or the trunk is full or does not respond.
    Congestion,
    /// Anything else, such as wrong credentials or no common codec.
    Error,
    /// A daily limit of calls or minutes is reached.
    CallLimit,
    /// A call limit has closed the number.
    NumberClosed,
    /// The network says that the phone is switched off or out of coverage.
    SwitchedOff,
    /// The network says that the line is suspended, as for an unpaid bill.
    Suspended,
}

/// A kind of file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FileFormat {
    /// RFC 4180.
    Csv,
    /// An Excel workbook.
    Xlsx,
}

/// A customer as they would be after the import.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FirstView {
    /// The present name of the customer, if they exist.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<String>,
    /// The customer after the import.
    pub customer: CustomerBody,
    /// The line of the file.
    pub line: u64,
}

/// What the figures of work orders are grouped by.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Grouping {
    /// The unit.
    Unit,
    /// The type.
    Type,
    /// The field `area`.
    Area,
    /// Who signed or answered.
    Handler,
    /// The day on which they were opened.
    Day,
    /// The month.
    Month,
}

/// A protection from deletion.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Held {
    /// Who set it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    /// The reason.
    pub reason: String,
    /// When.
    pub since: u64,
}

/// What a field holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Holds {
    /// Any text.
    Text,
    /// One of `values`.
    Choice,
    /// One of `values`, which have levels.
    Tree,
    /// A day.
    Date,
    /// A place, by which duplicates and hot spots are found.
    Place,
    /// A number plate, by which duplicates are found.
    Plate,
    /// An uploaded file.
    File,
    /// A number, such as an amount or a meter reading.
    Number,
}

/// A word or a place that several work orders have.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HotSpot {
    /// The word or place.
    pub name: String,
    /// How many have it.
    pub orders: u32,
}

/// Words of a file that need an answer, and what they can mean.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportQuestion {
    /// The possible answers.
    pub choices: Vec<String>,
    /// What is asked, such as `state` or `date-order`.
    pub topic: String,
    /// The first 100 words, including those that are answered.
    pub words: Vec<UnknownWord>,
}

/// What became of a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportReport {
    /// The encoding of a text file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encoding: Option<String>,
    /// In a preview: why the file would be refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<ErrorBody>,
    /// What a column can be mapped to in this import.
    pub meanings: Vec<ColumnMeaning>,
    /// What the import does not guess. A row is refused until its words are answered.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub questions: Vec<ImportQuestion>,
    /// All sheets, in order. A text file has one without a name.
    pub sheets: Vec<SheetReport>,
}

/// The result of an import, or of a dry run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Imported {
    /// Customers that are new.
    pub added: u32,
    /// How many existing customers were found by a number or an address, and not by id or account.
    #[serde(default)]
    pub by_number: u32,
    /// Existing customers that changed.
    pub changed: u32,
    /// How each column was used.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub columns: Vec<ColumnSaid>,
    /// The result for each sheet, column and row.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file: Option<ImportReport>,
    /// In a dry run: the first customers of the file as they would be.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub first: Vec<FirstView>,
    /// Rows that were skipped because they are duplicates that were merged into another customer.
    #[serde(default)]
    pub merged: u32,
    /// The first 20 errors.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub problems: Vec<String>,
    /// Rows with errors.
    #[serde(default)]
    pub refused: u32,
    /// Rows that were skipped because an earlier row has their name and contacts, although their other cells differ.
    /// They also count as `unchanged`.
    #[serde(default)]
    pub repeated: u32,
    /// The lines of the first 20 of those rows.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub repeated_lines: Vec<u64>,
    /// The rows with errors as a CSV file, with the error in the first column: correct them and
    /// import this file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to_mend: Option<String>,
    /// Existing customers that are the same in the file.
    pub unchanged: u32,
}

/// The state of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum JobState {
    /// It is running, or waits for an older job of its kind.
    Running,
    /// It was cancelled or has failed, and is removing what it had prepared.
    Undoing,
    /// It has succeeded; see `result`.
    Done,
    /// It has failed; see `error`.
    Failed,
    /// It was cancelled.
    Cancelled,
}

/// A job: an import, an erasure or other long work.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobView {
    /// What it works on, if the kind does not say.
    pub about: String,
    /// Whether it can still be cancelled.
    pub can_cancel: bool,
    /// How much of `total` is done.
    pub done: i64,
    /// Why it failed; for a running job, why its last step has to be repeated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<ErrorBody>,
    /// Its id.
    pub id: i64,
    /// What it does, such as `customer-import`.
    pub kind: String,
    /// Who started it; absent if a node did.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner: Option<String>,
    /// The result of a job that is done. Its form depends on the kind.
    #[serde(default)]
    pub result: serde_json::Value,
    /// When it was started, in Unix milliseconds.
    pub started: i64,
    /// Its state.
    pub state: JobState,
    /// The amount of work. Only the ratio of `done` to `total` has a meaning.
    pub total: i64,
    /// When it last made progress or ended, in Unix milliseconds.
    pub updated: i64,
}

/// Something that an erasure has kept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptData {
    /// The first 100 items concerned, if they can be named.
    pub items: Vec<String>,
    /// The number of further items.
    pub more: u64,
    /// What it is, why it was kept, and what can be done about it.
    pub why: String,
}

/// A message to a partner, and what became of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LetterView {
    /// When it was written, in Unix milliseconds.
    pub at: i64,
    /// What went wrong last.
    pub detail: String,
    /// To which partner.
    pub partner: String,
    /// `waiting`, `sending`, `accepted`, `failed`, or `unknown`: it may have arrived.
    pub state: String,
}

/// How the customer of a call was determined.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LinkSource {
    /// Only this customer had the number at the time of the call.
    Number,
    /// The caller entered the customer's account number.
    Account,
    /// A campaign called the customer.
    Campaign,
    /// A person chose the customer, or said that the call belongs to none.
    Agent,
    /// The customer had the number at some time after the call.
    Inferred,
    /// Several customers had the number, and nobody has chosen one.
    Shared,
    /// The customer was erased.
    Erased,
}

/// A legal hold to place.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewCustomerHold {
    /// Why, such as a case number. An existing hold keeps its reason.
    pub reason: String,
}

/// A work order that is to be opened.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewOrder {
    /// What the caller was told, if it is answered at once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answer: Option<String>,
    /// The fields of its type.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub fields: BTreeMap<String, String>,
    /// What is attached.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<Attachment>,
    /// Whether it is a major one.
    #[serde(default)]
    pub major: bool,
    /// What the sender calls it. An order that comes again under the same one is not opened again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
    /// Who wants it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reporter: Option<Reporter>,
    /// What the caller wants: 20,000 characters at most.
    pub text: String,
    /// Its type.
    #[serde(default)]
    pub r#type: String,
}

/// A line of a new sales order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewSalesLine {
    /// The catalogue's price that the buyer was told, in hundredths. If it has changed, the order is refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected_price: Option<i64>,
    /// The price of one in hundredths, instead of the catalogue's. For supervisors.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub price: Option<i64>,
    /// The product's id.
    pub product: String,
    /// How many: 1 to 100,000.
    pub quantity: u32,
}

/// A sales order to be placed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewSalesOrder {
    /// Where to deliver. By default it is the address of the call's lead, if that is the buyer, or else the customer's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// When a past order was placed, in Unix milliseconds. It is entered as delivered and paid. For supervisors.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<i64>,
    /// The call in which it was sold. In a campaign, the call's orders are its revenue, and close its lead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub call: Option<String>,
    /// The buyer's id. Without it, `phone` finds the buyer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub customer: Option<String>,
    /// With `phone` and without `customer`: adds a customer although others have that number.
    #[serde(default)]
    pub is_new_customer: bool,
    /// What is bought: 1 to 100 different products.
    pub lines: Vec<NewSalesLine>,
    /// The name of that new customer. It also chooses among customers who share the number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The seller's note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The buyer's phone number. If no customer has it, one is added.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
    /// What the sender calls it. An order that comes again with the same reference is not placed again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
}

/// When a notice is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Occasion {
    /// To the caller: it was opened.
    Opened,
    /// To the caller: it takes longer.
    Extended,
    /// To the caller: it is answered.
    Answered,
    /// To the caller: it is refused.
    Refused,
    /// To the unit: it has an order.
    Assigned,
    /// To whoever has it: somebody urges.
    Urged,
    /// To whoever has it: a time ends soon.
    Warning,
    /// To them and dispatchers: a time is over.
    Overdue,
    /// To approvers and the unit's leaders: it is long over, or a major one was opened.
    Escalation,
}

/// What somebody is to a work order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Office {
    /// Takes calls.
    Agent,
    /// Reads new orders and replies.
    Reviewer,
    /// Assigns orders.
    Dispatcher,
    /// Approves major orders.
    Approver,
    /// Belongs to the unit that has it.
    Unit,
}

/// Whether notices are sent to one address of a customer on one channel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OptOut {
    /// The number or address.
    pub address: String,
    /// The id of the channel.
    pub channel: String,
    /// Whether none are sent. Agents can still answer.
    pub opted_out: bool,
}

/// An action on a work order.
///
/// `answer`, `refuse`, `return`, `extend`, `deny`, `reply`, `redo`, `reopen` and `reveal` need a `text`. So does `close`
/// if the order has no answer, and `note` if it has no `files`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderAct {
    /// Of `urge`: the call in which the caller urged, which counts once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub call: Option<String>,
    /// Of `edit`: type, text, fields, reporter and whether it is major, as they are to be.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub edited: Option<NewOrder>,
    /// What is attached with it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<Attachment>,
    /// Of `merge`: the other order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub into: Option<i64>,
    /// Of `split`: the texts of 2 to 20 parts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub parts: Vec<String>,
    /// Of `rate`: 1 to 5. Up to 2 the caller is dissatisfied.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub score: Option<u8>,
    /// Of `advance`: the stage.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stage: Option<String>,
    /// The reason, the reply, the answer or the note.
    #[serde(default)]
    pub text: String,
    /// Of `assign`: the unit; without it, the one on duty.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// The verb.
    pub verb: Verb,
    /// The version that was read. All but `note`, `urge` and `call` need it, and fail with `conflict` if it is old.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<i64>,
}

/// A state that a type of work order may go through.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OrderCheck {
    /// A reviewer reads each new order.
    Review,
    /// An approver approves major ones.
    Approval,
    /// A dispatcher assigns it, also if a unit is on duty.
    Dispatch,
    /// A reviewer accepts the unit's reply.
    Acceptance,
    /// An agent calls the caller with the answer.
    Callback,
}

/// What became of work orders: accepted = answered + refused + merged + finished + open.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderCounts {
    /// Opened.
    pub accepted: u32,
    /// Answered at once.
    pub answered: u32,
    /// Worked on and closed.
    pub finished: u32,
    /// The caller had an answer when it was due.
    pub in_time: u32,
    /// Merged into others.
    pub merged: u32,
    /// Still open.
    pub open: u32,
    /// The caller had it later, or is still waiting after it was due.
    pub overdue: u32,
    /// Rated by the caller.
    pub rated: u32,
    /// Sent back to a unit at least once.
    pub redone: u32,
    /// Refused, or withdrawn by their sender.
    pub refused: u32,
    /// Rated 3 or better.
    pub satisfied: u32,
}

/// A work order with all that belongs to it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderDetail {
    /// Whether the asker can `reopen` it. That verb is not in `verbs`, which clients of earlier versions read.
    #[serde(default)]
    pub can_reopen: bool,
    /// The id of the reporter's customer record, if there is exactly one and the asker may know the reporter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub customer: Option<String>,
    /// For who may merge it: open orders of the same caller, plate or place, or with much the same words.
    pub duplicates: Vec<WorkOrder>,
    /// Its parts, and what was merged into it.
    pub family: Vec<WorkOrder>,
    /// What was sent to partners about it.
    pub letters: Vec<LetterView>,
    /// Its text without the details of confidential reporters, for passing it on. Only if there is such a reporter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub masked_text: Option<String>,
    /// The names of the people in its history, by login name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub names: BTreeMap<String, String>,
    /// Those of `verbs` that need a text.
    pub need_words: Vec<Verb>,
    /// The unit on duty.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_duty: Option<String>,
    /// The order.
    pub order: WorkOrder,
    /// What reporters have replied to its notices, the latest 100. Only for those who may know the reporter.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub replies: Vec<OrderReply>,
    /// The stages that it can move to.
    pub stages: Vec<String>,
    /// Its history, the latest 1,000 steps.
    pub steps: Vec<OrderStep>,
    /// Its type, as it goes by it.
    pub r#type: OrderType,
    /// What the asker can do with it now, the likeliest first.
    pub verbs: Vec<Verb>,
}

/// Something that is asked of each order of a type.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderField {
    /// What it holds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub holds: Option<Holds>,
    /// Its name in files and the API. A variable of the call with this name fills it in. Figures are grouped by `area`.
    pub id: String,
    /// Its name for people.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Its name on Chinese pages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name_zh: Option<String>,
    /// Whether people have to fill it in.
    #[serde(default)]
    pub required: bool,
    /// What can be chosen. In a tree, ` / ` stands between the levels.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub values: Vec<String>,
    /// The same on Chinese pages, in the same order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub values_zh: Vec<String>,
}

/// The figures of work orders.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderFigures {
    /// By their keys.
    pub groups: Vec<OrderGroup>,
    /// The places with most orders.
    pub places: Vec<HotSpot>,
    /// The words that most of the period's latest 2,000 orders have.
    pub words: Vec<HotSpot>,
}

/// The figures of one group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderGroup {
    /// The unit, type, area, handler, day or month; empty for orders without one.
    pub key: String,
    /// In the period.
    pub now: OrderCounts,
    /// In the period before: as many whole months, or else as long a time. Of a day or month, the one before it.
    pub period_before: OrderCounts,
    /// A year earlier.
    pub year_before: OrderCounts,
}

/// What another order has in common with this one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OrderLikeness {
    /// The customer or the telephone number.
    Reporter,
    /// A plate, a place, or the number of a card or an account.
    Field,
    /// Most of its words.
    Text,
}

/// A message that goes by a channel, or that a partner passes on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderNotice {
    /// Or the channel by which it goes to those whom `on` names: to the caller's address, or to each person's `email` or `mobile`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub channel: Option<String>,
    /// When it is sent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on: Option<Occasion>,
    /// The partner that gets it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub partner: Option<String>,
    /// With a channel: a template, in place of `text`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub template: Option<String>,
    /// What it says. `{number}`, `{due}` and `{answer}` stand for those of the order.
    #[serde(default)]
    pub text: String,
}

/// A reporter's reply to a notice.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderReply {
    /// When it arrived.
    pub at: i64,
    /// The conversation that has the reply.
    pub conversation: i64,
    /// The names of its files, which are in the conversation.
    pub files: Vec<String>,
    /// The order that sent the notice: this one, or one that was merged into it.
    pub order: i64,
    /// What it says.
    pub text: String,
}

/// What came of an entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderResult {
    /// The order that it reached; of a file, the last one.
    pub number: i64,
    /// How many orders or answers were new: 0 for a repetition.
    pub taken: u32,
    /// Its version now.
    pub version: i64,
}

/// Who may use a verb on the orders of a type.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderRule {
    /// Who may. Empty: nobody.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub by: Vec<Office>,
    /// The verb.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verb: Option<Verb>,
}

/// What is configured of work orders, and what the asker is to them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderSetup {
    /// The types of which the asker may open orders.
    pub may_open: Vec<String>,
    /// The ids of the partners.
    pub partners: Vec<String>,
    /// The types.
    pub types: Vec<OrderType>,
    /// The units.
    pub units: Vec<Unit>,
}

/// What a list of work orders is sorted by.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OrderSort {
    /// The number, which is also the order of opening.
    Number,
    /// The earliest of its deadlines.
    Due,
    /// The id of the type.
    Type,
    /// The id of the unit.
    Unit,
    /// The name of the state.
    State,
}

/// A state of the work on an order, such as `shipped`. The unit moves the order from one to the next.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderStage {
    /// The stages that it follows. Empty: it is a first one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub follows: Vec<String>,
    /// Its name in the API.
    pub id: String,
    /// Whether the work may end here. If any stage says so, a unit replies only in these.
    #[serde(default)]
    pub last: bool,
    /// Its name for people.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Its name on Chinese pages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name_zh: Option<String>,
}

/// Where a work order is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OrderState {
    /// It waits for a reviewer.
    New,
    /// It waits for an approver.
    Approval,
    /// It waits for a dispatcher.
    Unassigned,
    /// It waits for its parts.
    Split,
    /// It waits for its unit to sign.
    Assigned,
    /// Its unit works on it.
    Working,
    /// The reply waits for a reviewer.
    Replied,
    /// The caller is to be called with the answer.
    Callback,
    /// It is over.
    Closed,
}

/// Something that happened to a work order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderStep {
    /// When.
    pub at: i64,
    /// Who did it; missing for a caller, a partner or the clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    /// The unit, the stage, the other order, the score, or which clock.
    pub detail: String,
    /// In their words. Of an edit, what it said before.
    pub text: String,
    /// A verb, or another event: `warning`, `overdue`, `escalation`, `joined` and `left` (another order was merged or
    /// unmerged), `gathered` (all child orders are closed), `recounted` (a calendar changed), `orphaned` (its unit was
    /// removed), `released` (its handler has left), `deserted` (nobody is left in its unit), `feedback`,
    /// `withdrawn`, `undelivered` or `erased`. Sales orders have further events.
    pub what: String,
}

/// What is known of an order that may be needed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderSuggestionQuery {
    /// The variables of the call or the `data` of the conversation, with what the bot has handed over.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub collected: BTreeMap<String, String>,
    /// The id of the reporter's customer record. The access log records a search for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub customer: Option<String>,
    /// The fields that have been filled in.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub fields: BTreeMap<String, String>,
    /// The reporter's telephone number. The access log records a search for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
    /// Whether the text comes from speech recognition.
    #[serde(default)]
    pub spoken: bool,
    /// The customer's words, a message on each line, or the description so far. The first 2,000 characters are read.
    #[serde(default)]
    pub text: String,
    /// The type that has been chosen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub r#type: Option<String>,
}

/// What may help with an order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderSuggestions {
    /// The same for the chosen type, if you may open it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chosen: Option<SuggestedOrder>,
    /// Up to five open orders that you may see.
    pub similar: Vec<SimilarOrder>,
    /// Up to two types that you may open, the likeliest first. Empty if none is likely.
    pub types: Vec<SuggestedOrder>,
}

/// A type of work order: docs/administer/orders-setup.md.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderType {
    /// The calendar whose open days are working days, and in whose zone dates are told.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub calendar: Option<String>,
    /// The queue that gives each to one of its agents when its caller is to be called back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub call_back_queue: Option<String>,
    /// The states that it goes through beside the work itself.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub checks: Vec<OrderCheck>,
    /// Whether units and partners do not see who reported it, until an approver lets them.
    #[serde(default)]
    pub confidential: bool,
    /// What its times are counted in.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub counted_in: Option<CountedIn>,
    /// The time until the caller has an answer, from the opening. It never starts again.
    #[serde(default)]
    pub due: u64,
    /// How long after `due` approvers, the unit's leaders and supervisors are told.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub escalate_after: Option<u64>,
    /// What an extension adds to `due` and `unit_due`; without it there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub extension: Option<u64>,
    /// What is asked beside the text.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub field: Vec<OrderField>,
    /// Its name in flows, files and the API.
    pub id: String,
    /// How long an order is kept after it is closed; without it, for ever.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keep_days: Option<u64>,
    /// Its name for people.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Its name on Chinese pages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name_zh: Option<String>,
    /// Messages that are sent.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notice: Vec<OrderNotice>,
    /// How often a dissatisfied caller sends it back to the unit.
    #[serde(default)]
    pub redos: u64,
    /// The time in which a unit may return an order; without it, always.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub return_due: Option<u64>,
    /// The queue that gives each order to one of its agents for reviewing. They have to be reviewers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub review_queue: Option<String>,
    /// Who may use a verb, where that is not as usual.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rule: Vec<OrderRule>,
    /// The time of a unit to sign for an order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sign_due: Option<u64>,
    /// The states of the work.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stage: Vec<OrderStage>,
    /// The time of a unit to reply, from each assignment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit_due: Option<u64>,
    /// How long before `due` and `unit_due` there is a warning.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub warn_before: Option<u64>,
}

/// The result of an import of orders or feedback, or its preview.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrdersImported {
    /// The result for each sheet, column and row.
    pub file: ImportReport,
    /// The order that it reached; of a file, the last one.
    pub number: i64,
    /// How many orders or answers were new: 0 for a repetition.
    pub taken: u32,
    /// Its version now.
    pub version: i64,
}

/// A page of a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PageOfCustomerView {
    /// The rows.
    pub items: Vec<CustomerView>,
    /// The `after` of the next page, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// A page of a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PageOfSalesOrder {
    /// The rows.
    pub items: Vec<SalesOrder>,
    /// The `after` of the next page, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// A page of a list that may have archived calls.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PageOfTimelineItem {
    /// The rows.
    pub items: Vec<TimelineItem>,
    /// The `after` of the next page, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// Older calls are archived in PostgreSQL, and are missing here because they cannot be read now.
    #[serde(default)]
    pub older_missing: bool,
}

/// A page of a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PageOfWorkOrder {
    /// The rows.
    pub items: Vec<WorkOrder>,
    /// The `after` of the next page, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// What organisations tell each other of work orders.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "kebab-case")]
pub enum PartnerMessage {
    /// The sender hands an order over.
    Order {
        /// The order, with the sender's `reference`.
        order: NewOrder,
    },
    /// The sender has answered an order that it was handed.
    Feedback {
        /// The answer, or why it is refused.
        answer: String,
        /// The `reference` that the order came with.
        reference: String,
        /// Whether it is refused.
        #[serde(default)]
        refused: bool,
    },
    /// The sender takes back an order that it handed over.
    Withdrawal {
        /// Its `reference`.
        reference: String,
    },
    /// Something that a newer node says.
    #[serde(other)]
    Unknown,
}

/// Everything that is stored about a customer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PersonalDataExport {
    /// When it was made, in Unix milliseconds.
    pub at: i64,
    /// The sections that lack records because the export reached 64 MiB.
    pub incomplete: Vec<String>,
    /// The records by section, such as `customer`, `calls` or `messages`. Sections without records are absent.
    pub sections: BTreeMap<String, Vec<serde_json::Value>>,
    /// The customer's numbers and addresses that another customer has too. What is linked only by them is left out.
    pub shared_contacts: Vec<String>,
}

/// Who wants something, and the call in which they said so.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reporter {
    /// The call, by which its record and recording are found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub call: Option<String>,
    /// Where the call came in, and what its flow had learned.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub context: BTreeMap<String, String>,
    /// The conversation that the order was made from. It is dropped likewise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub conversation: Option<i64>,
    /// The id of their customer record.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub customer: Option<String>,
    /// Their e-mail address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// Their name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Their telephone number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
}

/// A line of a return.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReturnedLine {
    /// The product's id.
    pub product: String,
    /// How many come back.
    pub quantity: u32,
}

/// A row that is not imported.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowReport {
    /// The column with the error, from 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub column: Option<u64>,
    /// Whether it has an error. Otherwise it is skipped.
    pub is_refused: bool,
    /// Its line, from 1.
    pub line: u64,
    /// Why.
    pub reason: ErrorBody,
}

/// What is done with a sales order. Amounts are in hundredths.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "action", rename_all = "kebab-case")]
pub enum SalesAction {
    /// Records a payment.
    Pay {
        /// At most the balance.
        amount: i64,
        /// How it was paid.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        method: Option<String>,
    },
    /// The order has left. Repeat it to correct the carrier or the tracking number.
    Ship {
        /// The carrier.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        carrier: Option<String>,
        /// The carrier's number for it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        tracking: Option<String>,
    },
    /// The order has arrived, which closes its work order.
    Deliver,
    /// Goods have come back.
    Return {
        /// Which ones.
        lines: Vec<ReturnedLine>,
        /// Why.
        reason: String,
    },
    /// Records a refund. For supervisors.
    Refund {
        /// At most what is owed to the customer.
        amount: i64,
        /// How it was paid.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        method: Option<String>,
    },
    /// Cancels an order that has not left.
    Cancel {
        /// Why.
        reason: String,
    },
    /// Corrects the address of an order that has not arrived.
    SetAddress {
        /// The new address.
        address: String,
    },
    /// Something that a newer node says.
    #[serde(other)]
    Unknown,
}

/// Who owes money for a sales order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SalesBalance {
    /// The customer.
    Unpaid,
    /// The seller.
    RefundDue,
}

/// A line of a sales order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SalesLine {
    /// Its name when it was sold.
    pub name: String,
    /// The price of one, in hundredths.
    pub price: i64,
    /// The product's id.
    pub product: String,
    /// How many were bought.
    pub quantity: u32,
    /// How many of them have come back.
    pub returned: u32,
}

/// A sales order. Money is in hundredths, times are Unix milliseconds. The address, the carrier and the tracking number are
/// `fields` of the work order with the same number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SalesOrder {
    /// When it was placed.
    pub at: i64,
    /// What the customer owes. Below 0, a refund is due.
    pub balance: i64,
    /// The call in which it was sold; missing likewise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub call: Option<String>,
    /// The buyer's id. It is missing after an erasure, and for handlers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub customer: Option<String>,
    /// When it arrived.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delivered: Option<i64>,
    /// What was bought.
    pub lines: Vec<SalesLine>,
    /// The total less returns; 0 if it is cancelled.
    pub net: i64,
    /// Its number.
    pub number: i64,
    /// The sum of the payments.
    pub paid: i64,
    /// The sum of the refunds.
    pub refunded: i64,
    /// When it left.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shipped: Option<i64>,
    /// Who placed it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sold_by: Option<String>,
    /// Where the goods are.
    pub state: SalesState,
    /// The sum of the lines.
    pub total: i64,
}

/// Where the goods of a sales order are.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SalesState {
    /// They have not left.
    Open,
    /// They are on their way.
    Shipped,
    /// They have arrived.
    Delivered,
    /// All of them have come back.
    Returned,
    /// They will not leave.
    Cancelled,
}

/// Filters of the list of work orders under a name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedView {
    /// The parameters in the address of the desk's list. The node does not read them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub filters: BTreeMap<String, String>,
    /// Its name, which replaces an earlier view of that name.
    pub name: String,
    /// Whether everybody has it. Only supervisors change those.
    #[serde(default)]
    pub shared: bool,
}

/// A custom segment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SegmentName {
    /// Its id.
    pub id: String,
    /// Its name.
    pub name: String,
}

/// What became of a sheet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SheetReport {
    /// Rows that are imported. Every row but the headings and empty ones is accepted, skipped or refused.
    pub accepted: u32,
    /// Its columns.
    pub columns: Vec<ColumnReport>,
    /// Whether it is imported. If not, all its rows count as skipped.
    pub is_read: bool,
    /// Its name.
    pub name: String,
    /// Rows with errors.
    pub refused: u32,
    /// The first 100 skipped rows and the first 100 refused rows.
    pub rows: Vec<RowReport>,
    /// Rows that need no import, such as titles and duplicates.
    pub skipped: u32,
    /// What somebody should check.
    pub warnings: Vec<ErrorBody>,
}

/// An open order that may be about the same matter.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SimilarOrder {
    /// The order, without its reporter.
    pub order: WorkOrder,
    /// What it has in common.
    pub same: OrderLikeness,
}

/// An uploaded file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredFile {
    /// Its size.
    pub bytes: i64,
    /// The SHA-256 of its content, by which it is attached.
    pub hash: String,
    /// What it is, by its content. Anything but pictures, sound, video and PDF is `application/octet-stream`.
    pub media_type: String,
}

/// The beginning of an order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SuggestedOrder {
    /// Valid values for its fields, by their ids.
    pub fields: BTreeMap<String, String>,
    /// Whether the bot was about to open it.
    pub from_bot: bool,
    /// The telephone number that the customer has given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
    /// The description that the customer has given the bot.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// Its type.
    pub r#type: String,
}

/// A call, a conversation or a work order of a customer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimelineItem {
    /// Who handled it last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// When it began, in Unix milliseconds.
    pub at: i64,
    /// The direction of a call, the kind of a conversation's channel, or the type of an order.
    pub category: String,
    /// The disposition that the agent gave a call.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disposition: Option<String>,
    /// Why a dialled call was not answered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failure: Option<DialFailure>,
    /// The id of the call, or the number of the conversation or order.
    pub id: String,
    /// `call`, `conversation` or `order`. Later versions add kinds.
    pub kind: String,
    /// How a call was linked to the customer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub link: Option<LinkSource>,
    /// The whole note of a call, if `text` has only its beginning.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// Its queue, or the unit of an order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// The recordings and voicemail of a call whose record you may open.
    pub recordings: Vec<String>,
    /// Of a call: each agent's own disposition and note, in the order in which they talked.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub results: Vec<AgentResult>,
    /// The outcome of a call, or the state of a conversation or order. A closed order has its ending here.
    pub state: String,
    /// The beginning of its note, subject or text. Empty if there is none, or you may not read it.
    pub text: String,
}

/// A list of work orders.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Tray {
    /// All that one may see, the newest first.
    All,
    /// The open ones, the most urgent first.
    Open,
    /// Of these, what waits for oneself.
    Inbox,
    /// The unanswered ones that are due within a day, or overdue.
    Due,
    /// What was returned or sent back to oneself.
    Back,
}

/// How many work orders each list has. Counting stops at 100,000.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrayCounts {
    /// Of `all`.
    pub all: u32,
    /// Of `back`.
    pub back: u32,
    /// Of `due`.
    pub due: u32,
    /// Of `inbox`.
    pub inbox: u32,
    /// Of `open`.
    pub open: u32,
}

/// People who work on orders together: a department, an office of the centre, or another organisation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unit {
    /// What it is responsible for: ids of types, values of choices, or branches of trees. The unit of whose duties an
    /// order has most is on duty.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub duties: Vec<String>,
    /// Its name in files and the API.
    pub id: String,
    /// Who belongs to it and is told of escalations.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub leaders: Vec<String>,
    /// Its name for people.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Its name on Chinese pages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name_zh: Option<String>,
    /// What its people are to all orders of its types. Supervisors have every office but `unit`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub offices: Vec<Office>,
    /// The organisation that it is: what is assigned to it is handed out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub partner: Option<String>,
    /// Who belongs to it, by the `id` of their `[[agent]]`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub people: Vec<String>,
    /// The types that it works on. Empty: all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub types: Vec<String>,
}

/// A word that the import does not know.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnknownWord {
    /// The given answer, if it is one of the choices.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answer: Option<String>,
    /// Its key in the parameter `answers`.
    pub key: String,
    /// The first cell that has it.
    pub text: String,
}

/// A customer's value, custom segments and items.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ValueProfile {
    /// What they have bought and kept, the most valuable first.
    pub items: Vec<BoughtItem>,
    /// The custom segments that they belong to.
    pub segments: Vec<SegmentName>,
    /// Missing if no order counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<CustomerValue>,
}

/// A customer's scores, each from 1 to 5. Higher is better.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ValueScores {
    /// How often.
    pub frequency: u8,
    /// For how much.
    pub money: u8,
    /// How recently they ordered.
    pub recency: u8,
}

/// What is done with a work order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verb {
    /// Opens one.
    Open,
    /// Passes a new one.
    Review,
    /// Approves a major one.
    Approve,
    /// Grants the extension.
    Grant,
    /// Denies it.
    Deny,
    /// Gives it to a unit.
    Assign,
    /// The unit takes it.
    Sign,
    /// Moves it to another stage.
    Advance,
    /// The unit says what it has done.
    Reply,
    /// Makes the reply the answer.
    Accept,
    /// Says what the caller thinks of the answer.
    Rate,
    /// Notes a call back without a rating.
    Call,
    /// Answers it at once.
    Answer,
    /// Sends it back to the unit.
    Redo,
    /// The unit gives it back.
    Return,
    /// The unit asks for more time.
    Extend,
    /// Takes it from the unit.
    Retract,
    /// Reminds whoever has it.
    Urge,
    /// Adds words or files.
    Note,
    /// Corrects what was written down.
    Edit,
    /// Makes it a part of another one.
    Merge,
    /// Undoes that.
    Unmerge,
    /// Makes several of it.
    Split,
    /// Lets the unit see who reported it.
    Reveal,
    /// Refuses it.
    Refuse,
    /// Closes it.
    Close,
    /// Opens one again that was refused, answered or closed.
    Reopen,
}

/// A work order. Times are Unix milliseconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorkOrder {
    /// What the caller is told.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answer: Option<String>,
    /// When the caller's clock stopped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answered: Option<i64>,
    /// When it was assigned last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assigned: Option<i64>,
    /// How often it was assigned.
    pub assignments: u32,
    /// Whether it was returned or sent back to whoever has it.
    pub came_back: bool,
    /// When it was closed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed: Option<i64>,
    /// Whether its unit does not see who reported it.
    pub concealed: bool,
    /// The caller's clock.
    pub due: Due,
    /// How it was closed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ending: Option<Ending>,
    /// The state of a request for more time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub extension: Option<Extension>,
    /// The fields of its type.
    pub fields: BTreeMap<String, String>,
    /// What is attached.
    pub files: Vec<Attachment>,
    /// Names, numbers and addresses that edits removed from `reporter`. Texts may still have them, so they stay masked.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former_reporters: Vec<Reporter>,
    /// Who signed for it, or answered it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub handler: Option<String>,
    /// Whether it is a major one.
    pub major: bool,
    /// The state in which it was merged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub merged_in: Option<OrderState>,
    /// The order that it was merged into.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub merged_into: Option<i64>,
    /// The earliest end of its clocks and of those of the orders that were merged into it.
    pub next_due: i64,
    /// Its number, which callers are told.
    pub number: i64,
    /// When it was opened.
    pub opened: i64,
    /// Who opened it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub opened_by: Option<String>,
    /// The order that it is a part of.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parent: Option<i64>,
    /// What the caller said of it last, 1 to 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rating: Option<u8>,
    /// How often it was sent back to be done again.
    pub redone: u16,
    /// What its source calls it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
    /// What the unit said last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reply: Option<String>,
    /// The requester. Empty in lists, and for users who may not see them.
    pub reporter: Reporter,
    /// The version of that type which it goes by.
    pub setup: i64,
    /// Where it came from: `desk`, `flow`, `file`, `split`, `sales`, or `partner:` and an id.
    pub source: String,
    /// How far the work is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stage: Option<String>,
    /// Where it is.
    pub state: OrderState,
    /// What the caller wants.
    pub text: String,
    /// Its type.
    pub r#type: String,
    /// The unit that has it, or had it at its end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// The unit's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit_due: Option<Due>,
    /// How often somebody urged.
    pub urged: u32,
    /// To be sent with a verb.
    pub version: i64,
}
