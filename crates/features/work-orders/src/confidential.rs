//! Who may know the reporter of a confidential order, and what everybody else sees of it.
//!
//! The reporter is hidden from every unit that the order may be about. Until it is answered, that is every unit that could
//! still get it: what somebody has seen before dispatch cannot be taken back.

use rusqlite::Connection;
use tandem_store::{all, of_json};

use super::order::{Reporter, WorkOrder};
use super::rights::Person;
use super::setup::duties_met;
use crate::settings::{Office, Unit};

/// The table `related`: order `?1`, the orders that it is a part of or was merged into, the parts of those, and all that
/// was merged into it.
const RELATED: &str = "WITH RECURSIVE
    above (number) AS (SELECT ?1 UNION SELECT coalesce(merged_into, parent) FROM above CROSS JOIN work_order USING (number)),
    below (number) AS (SELECT ?1 UNION SELECT its.number FROM below CROSS JOIN work_order AS its ON its.merged_into = below.number),
    related (number) AS (SELECT number FROM above UNION SELECT number FROM below
        UNION SELECT its.number FROM above CROSS JOIN work_order AS its ON its.parent = above.number)";

/// The names, numbers and addresses that are masked in texts.
#[derive(Debug, Default)]
pub(crate) struct Mask(Vec<Reporter>);

impl Mask {
    /// The present and former reporters of the confidential orders that belong to the same matter as this one.
    pub(crate) fn of_related(from: &Connection, order: &WorkOrder) -> rusqlite::Result<Self> {
        let text = format!(
            "{RELATED} SELECT DISTINCT body -> 'reporter', coalesce(body -> 'former_reporters', '[]')
             FROM related CROSS JOIN work_order USING (number) WHERE number <> ?1 AND (body ->> 'concealed'
             OR EXISTS (SELECT 1 FROM order_step WHERE work_order = related.number AND what = 'reveal')) ORDER BY 1, 2"
        );
        let found: Vec<(Reporter, Vec<Reporter>)> =
            all(from, &text, [order.number], |row| Ok((of_json(row, 0)?, of_json(row, 1)?)))?;
        let all = found.into_iter().flat_map(|(now, former)| former.into_iter().chain([now]));
        // Whether its own reporter is shown is decided by the order itself.
        Ok(Self(all.filter(|other| !other.is_same_as(&order.reporter)).collect()))
    }

    /// The same, and the present and former reporters of this order.
    pub(crate) fn with(mut self, order: &WorkOrder) -> Self {
        self.0.extend(order.former_reporters.iter().chain([&order.reporter]).cloned());
        self
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn masked(&self, text: &str) -> String {
        if self.is_empty() {
            return text.to_owned();
        }
        // Thousands of orders may be merged into one, and few of their reporters are in a text.
        let lower: String = text.chars().flat_map(char::to_lowercase).collect();
        let digits: String = text.chars().filter(char::is_ascii_digit).collect();
        let found = self.0.iter().filter(|reporter| reporter.may_be_in(&lower, &digits));
        // Each is looked for in the whole text: masking one must not hide a part of another from its search.
        let mut characters: Vec<char> = text.chars().collect();
        for reporter in found {
            let masked = reporter.masked(text);
            characters
                .iter_mut()
                .zip(masked.chars())
                .filter(|of| of.1 == '*')
                .for_each(|of| *of.0 = '*');
        }
        characters.into_iter().collect()
    }

    pub(crate) fn apply(&self, order: &mut WorkOrder) {
        let names = order.files.iter_mut().map(|file| &mut file.name);
        let texts = order.fields.values_mut().chain(names).chain(&mut order.answer);
        for text in texts.chain(&mut order.reply).chain([&mut order.text]) {
            *text = self.masked(text);
        }
    }
}

/// What is hidden of an order from one person.
#[derive(Debug, Default)]
pub(crate) struct HiddenParts {
    pub(crate) has_reporter: bool,
    pub(crate) mask: Mask,
}

impl HiddenParts {
    /// The order without it.
    pub(crate) fn apply(&self, mut order: WorkOrder) -> WorkOrder {
        self.mask.apply(&mut order);
        if self.has_reporter { WorkOrder { concealed: true, ..order }.for_unit() } else { order }
    }
}

/// The units to which an approver has revealed an order's reporter.
pub(crate) fn revealed_to(from: &Connection, order: i64) -> rusqlite::Result<Vec<String>> {
    let text = "SELECT detail FROM order_step WHERE work_order = ?1 AND what = 'reveal'";
    all(from, text, [order], |row| row.get(0))
}

/// An order's text as anybody may read it, if it or a related order has a confidential reporter.
pub(crate) fn masked_text(
    from: &Connection,
    order: &WorkOrder,
) -> rusqlite::Result<Option<String>> {
    let mut mask = Mask::of_related(from, order)?;
    if order.concealed || !revealed_to(from, order.number)?.is_empty() {
        mask = mask.with(order);
    }
    Ok((!mask.is_empty()).then(|| mask.masked(&order.text)))
}

impl Person<'_> {
    pub(crate) fn knows_reporter(
        &self,
        from: &Connection,
        order: &WorkOrder,
    ) -> rusqlite::Result<bool> {
        Ok(!(self.is_confidential(from, order)? && self.is_concerned(from, order)?))
    }

    /// The rule of version 4, which hides the reporter only from the unit that has the order.
    pub(crate) fn knows_reporter_in_version_4(&self, order: &WorkOrder) -> bool {
        !order.concealed || !self.is(Office::Unit, order) || self.is(Office::Approver, order)
    }

    pub(crate) fn hidden(
        &self,
        from: &Connection,
        order: &WorkOrder,
    ) -> rusqlite::Result<HiddenParts> {
        if !self.is_concerned(from, order)? {
            return Ok(HiddenParts::default());
        }
        let (has_reporter, mask) =
            (self.is_confidential(from, order)?, Mask::of_related(from, order)?);
        Ok(HiddenParts { has_reporter, mask: if has_reporter { mask.with(order) } else { mask } })
    }

    /// Revealing a reporter holds for one unit, and only while that has the order.
    pub(crate) fn is_confidential(
        &self,
        from: &Connection,
        order: &WorkOrder,
    ) -> rusqlite::Result<bool> {
        if order.concealed || self.units.is_empty() {
            return Ok(order.concealed);
        }
        let units = revealed_to(from, order.number)?;
        let is_told =
            self.is(Office::Unit, order) && order.unit.iter().any(|of| units.contains(of));
        Ok(!units.is_empty() && !is_told)
    }

    /// Whether they belong to a unit that the order may be about. Approvers see all.
    fn is_concerned(&self, from: &Connection, order: &WorkOrder) -> rusqlite::Result<bool> {
        if self.units.is_empty() || self.is(Office::Approver, order) {
            return Ok(false);
        }
        let able = || self.units.iter().filter(|unit| unit.takes(&order.kind));
        // A unit with offices belongs to the centre: it reviews and dispatches what others work on.
        let could_get_it = able().any(|unit| unit.offices.is_empty());
        if self.is(Office::Unit, order)
            || able().any(|unit| duties_met(unit, order) > 0)
            || could_get_it && order.answered.is_none()
        {
            return Ok(true);
        }
        let text = format!(
            "{RELATED} SELECT DISTINCT detail FROM related CROSS JOIN order_step ON work_order = related.number WHERE what = 'assign'"
        );
        let assigned: Vec<String> = all(from, &text, [order.number], |row| row.get(0))?;
        let had_it = |unit: &&Unit| assigned.iter().any(|id| id == unit.id.as_str());
        Ok(self.units.iter().any(had_it) || could_get_it && assigned.is_empty())
    }
}
