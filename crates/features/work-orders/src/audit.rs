//! The proof that no order is lost, and that none waits without a clock: the rows against each other and their count.

use rusqlite::Connection;
use tandem_store::all;

/// Orders of one kind of fault that are named.
const NAMED_MAX: usize = 100;

/// Each fault, with the question for the orders that have it.
const FAULTS: [(&str, &str); 7] = [
    ("has no holder and no end, or both", "SELECT number FROM work_order WHERE (holder IS NULL) = (ending IS NULL)"),
    (
        "was not opened exactly once",
        "SELECT number FROM work_order AS its
         WHERE (SELECT count(*) FROM order_step WHERE work_order = its.number AND what = 'open') <> 1",
    ),
    (
        "waits without a deadline",
        "SELECT number FROM work_order AS its WHERE answered_ms IS NULL
         AND NOT EXISTS (SELECT 1 FROM deadline WHERE subject = 'orders' AND about = its.number
                         AND kind LIKE 'overdue caller%' AND due_ms = its.due_ms)
         AND NOT EXISTS (SELECT 1 FROM order_step WHERE work_order = its.number AND what = 'overdue'
                         AND detail LIKE 'caller%')",
    ),
    (
        "has a deadline though it is answered",
        "SELECT about FROM deadline WHERE subject = 'orders' AND kind <> 'forget'
         AND NOT EXISTS (SELECT 1 FROM work_order WHERE number = about AND answered_ms IS NULL)",
    ),
    (
        "had a deadline that fired twice",
        "SELECT work_order FROM order_step WHERE what IN ('warning', 'overdue', 'escalation')
         GROUP BY work_order, what, detail HAVING count(*) > 1",
    ),
    (
        "was merged, and does not lead to an order whose answer it shares",
        "WITH RECURSIVE led (number, waits) AS (
           SELECT number, answered_ms IS NULL FROM work_order WHERE merged_into IS NULL
             AND number IN (SELECT merged_into FROM work_order WHERE merged_into IS NOT NULL)
           UNION SELECT its.number, waits FROM led CROSS JOIN work_order AS its ON merged_into = led.number)
         SELECT number FROM (SELECT number, answered_ms IS NULL FROM work_order WHERE ending = 'merged'
                             EXCEPT SELECT * FROM led)",
    ),
    (
        "is open, and its parent is not",
        "SELECT number FROM work_order AS its WHERE parent IS NOT NULL AND ending IS NULL
         AND NOT EXISTS (SELECT 1 FROM work_order WHERE number = its.parent AND ending IS NULL)",
    ),
];

/// What is proven, if there ever was an order, and what is wrong.
///
/// # Errors
/// The file cannot be read.
pub fn audit(from: &Connection) -> rusqlite::Result<(Option<String>, Vec<String>)> {
    if !from.table_exists(None, "order_count")? {
        return Ok((None, Vec::new()));
    }
    let mut wrong = Vec::new();
    for (fault, question) in FAULTS {
        let numbers: Vec<i64> =
            all(from, &format!("{question} LIMIT {NAMED_MAX}"), [], |row| row.get(0))?;
        wrong.extend(numbers.iter().map(|number| format!("order {number} {fault}")));
    }
    let text = "SELECT accepted, forgotten, counts.* FROM order_count,
                (SELECT count(*) FILTER (WHERE ending = 'answered'), count(*) FILTER (WHERE ending = 'refused'),
                        count(*) FILTER (WHERE ending = 'merged'), count(*) FILTER (WHERE ending = 'finished'),
                        count(holder) FROM work_order) AS counts";
    let counts: (i64, i64, i64, i64, i64, i64, i64) =
        from.query_row(text, [], |row| row.try_into())?;
    let (accepted, deleted, answered, refused, merged, finished, open) = counts;
    let sum = format!(
        "{answered} answered at once + {refused} refused + {merged} merged + {finished} finished + {open} open + \
         {deleted} deleted after their time"
    );
    if accepted != answered + refused + merged + finished + open + deleted {
        wrong.push(format!("{accepted} work orders were accepted, which is not {sum}"));
    }
    let proven = format!(
        "from the records: {accepted} work orders accepted = {sum}; no deadline is missing or fired twice"
    );
    Ok(((accepted > 0 && wrong.is_empty()).then_some(proven), wrong))
}
