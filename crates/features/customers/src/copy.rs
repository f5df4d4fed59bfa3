//! What the copy in PostgreSQL has of customers, and how a person is erased there.

use tandem_history::declaration::Kind::{Json, Number, Text, Time};
use tandem_history::declaration::{Declaration, LoggedText, Removals, Table, is};

const CUSTOMER: Table = Table {
    name: "customer",
    says: "Customers as they are now; who is removed at the centre is removed here",
    from: "customer_current AS customer",
    index: "version",
    place: "id",
    key: "id",
    by_time: "changed_at",
    changes: true,
    columns: &[
        is("id", Text, "id", "The id"),
        is("account", Text, "account", "The account number"),
        is("name", Text, "name", "The name"),
        is("address", Text, "address", "The postal address, in lines"),
        is("class", Text, "class", "The class"),
        is("fields", Json, "fields", "Other data"),
        is("note", Text, "note", "A note"),
        is("changed_at", Time, "changed_ms", "The last edit"),
        is("changed_by", Text, "changed_by", "Who made it"),
        is(
            "contacts",
            Json,
            "(SELECT json_group_array(json_object('channel', channel, 'address', address))
              FROM (SELECT channel, its.address, place FROM customer_contact_current AS its
                    WHERE customer = customer.number ORDER BY place))",
            "Numbers and addresses, the preferred one first",
        ),
    ],
};

const CUSTOMER_ACCESS: Table = Table {
    name: "customer_access",
    says: "Who did what with which customers",
    from: "customer_access",
    index: "log_index",
    place: "''",
    key: "log_index",
    by_time: "at",
    changes: false,
    columns: &[
        is("at", Time, "at_ms", "When"),
        is("agent", Text, "agent", "Who"),
        is("what", Text, "what", "put, removed, imported, searched, looked or exported"),
        is("customer", Text, "customer", "The id of the customer"),
        is("question", Text, "question", "What was searched for"),
        is("came_to", Text, "came_to", "done, changed-meanwhile, account-taken or incomplete"),
        is("added", Number, "added", "New customers"),
        is("changed", Number, "changed", "Changed customers"),
    ],
};

/// A merge cannot move the calls that only the copy still has, so an erasure finds them through this.
const CUSTOMER_ALIAS: Table = Table {
    name: "customer_alias",
    says: "Duplicates that were merged into a customer",
    from: "customer_alias AS alias JOIN customer ON customer.id = alias.customer",
    index: "version",
    place: "alias.id",
    key: "id",
    by_time: "customer",
    changes: true,
    columns: &[
        is("id", Text, "alias.id", "The id of the duplicate"),
        is("customer", Text, "alias.customer", "The id of the customer who stayed"),
    ],
};

const VIEWS: &str = "
CREATE OR REPLACE VIEW tandem.customer_contact AS
SELECT customer.id AS customer, place - 1 AS place, contact ->> 'channel' AS channel,
       contact ->> 'address' AS address
FROM tandem.customer, jsonb_array_elements(contacts) WITH ORDINALITY AS its (contact, place);
COMMENT ON VIEW tandem.customer_contact IS 'Numbers and addresses of customers; place 0 is preferred';
";

/// Its part of the copy.
pub const COPY: Declaration = Declaration {
    tables: &[CUSTOMER, CUSTOMER_ACCESS, CUSTOMER_ALIAS],
    views: VIEWS,
    removals: Some(Removals {
        name: "customer removed",
        find: "SELECT log_index, iif(EXISTS (SELECT 1 FROM customer_current WHERE id = customer), NULL, customer) AS key
               FROM customer_access WHERE what = 'removed' AND came_to = 'done'",
        delete: "DELETE FROM tandem.customer WHERE id = ANY($1)",
    }),
    erased_since: Some(
        "SELECT about FROM entry WHERE log_index > ?1 AND subject = 'customer-data' AND verb = 'erase' AND NOT refused
         AND about NOT IN (SELECT about FROM job WHERE kind = 'customer-erasure' AND ended_ms IS NULL)",
    ),
    texts: &[LoggedText { table: "customer_access", text: "question, true", erased: "question = '[erased]'" }],
    ..Declaration::EMPTY
};
