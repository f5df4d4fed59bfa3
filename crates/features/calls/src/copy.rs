//! What the copy in PostgreSQL has of calls' customers, and how a person is erased there.

use tandem_history::declaration::Kind::{Text, Time};
use tandem_history::declaration::{Declaration, Table, is};

const CALL_CUSTOMER: Table = Table {
    name: "call_customer",
    says: "The customer of each call",
    from: "call_customer",
    index: "log_index",
    place: "call",
    key: "call",
    by_time: "customer, arrived_at",
    changes: true,
    columns: &[
        is("call", Text, "call", "The id of the call"),
        is("customer", Text, "customer", "The id of the customer; empty if the call is nobody's"),
        is("how", Text, "how", "number, account, campaign, agent, inferred, shared or erased"),
        is("arrived_at", Time, "nullif(arrived_ms, 0)", "When the call came; null while it lasts"),
        is("agent", Text, "agent", "Who made or corrected the link"),
    ],
};

/// Only a call without a link is found by its number. Calls that had expired on the nodes before a merge still name the duplicate.
const ERASE: &str = "
    theirs AS (SELECT DISTINCT ON (call) call,
         coalesce(pseudonyms ->> number, substring(number FROM '^erased-.*'), 'erased-' || call) AS pseudonym
       FROM person, (SELECT call, CASE direction WHEN 'inbound' THEN from_number ELSE to_number END AS number FROM tandem.cdr
                     UNION ALL SELECT call, number FROM tandem.message) AS party
       LEFT JOIN tandem.call_customer AS link USING (call)
       WHERE link.customer = person.customer OR link.call IS NULL AND pseudonyms ? number
          OR link.customer IN (SELECT id FROM tandem.customer_alias JOIN person USING (customer))),
    calls AS (UPDATE tandem.cdr SET variables = '{}',
         from_name = CASE direction WHEN 'inbound' THEN NULL ELSE from_name END,
         from_number = CASE direction WHEN 'inbound' THEN pseudonym ELSE from_number END,
         to_number = CASE direction WHEN 'inbound' THEN to_number ELSE pseudonym END
       FROM theirs WHERE cdr.call = theirs.call),
    links AS (UPDATE tandem.call_customer SET how = 'erased' WHERE call IN (SELECT call FROM theirs)),
    notes AS (UPDATE tandem.disposition SET note = NULL WHERE call IN (SELECT call FROM theirs)),
    steps AS (UPDATE tandem.timelines SET notes = '[]' WHERE call IN (SELECT call FROM theirs))
    UPDATE tandem.message SET number = pseudonym, name = NULL FROM theirs WHERE message.call = theirs.call";

/// Its part of the copy.
pub const COPY: Declaration =
    Declaration { since: 6, tables: &[CALL_CUSTOMER], erase: Some(ERASE), ..Declaration::EMPTY };
