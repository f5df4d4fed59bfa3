//! What was configured of work orders, as the records keep it: all that an entry needs, and no secret.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_center::Directory;
use tandem_settings::config::Config;
use tandem_settings::config::calendar::zones;
pub(super) use tandem_store::words::squeezed;
use tandem_store::{all, of_json};

use super::due::Workdays;
use super::order::WorkOrder;
use super::sales;
use super::staff::Addresses;
use crate::settings::{OrderType, Partner, Unit, covers};

/// The key of the centre's time zone among the calendars, none of which has an empty name.
const CENTRE: &str = "";

/// One version of it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Setup {
    /// The types.
    pub types: Vec<OrderType>,
    /// The units.
    pub units: Vec<Unit>,
    pub(super) partners: BTreeMap<String, Terms>,
    pub(super) calendars: BTreeMap<String, Workdays>,
    /// The members of units, and the handlers of open orders, who are suspended or removed. Since version 7.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) leavers: BTreeSet<String>,
    /// Where the members of units get notices; empty unless a channel sends them any. Since version 7.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) addresses: BTreeMap<String, Addresses>,
}

/// What is agreed with a partner.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Terms {
    pub(super) has_webhook: bool,
    pub(super) knows_repeats: bool,
    pub(super) hands_in: Option<String>,
}

impl Setup {
    /// Of a configuration, with the calendars of the directory that holds.
    #[must_use]
    pub fn of(config: &Config, directory: &Directory) -> Self {
        let terms = |of: &Partner| Terms {
            has_webhook: of.webhook.is_some(),
            knows_repeats: of.knows_repeats,
            hands_in: of.hands_in.clone().map(String::from),
        };
        // All of them: an open order may go by one that no type names any more.
        let calendars =
            directory.calendars.iter().filter(|_| !config.all::<OrderType>().is_empty());
        let calendars = calendars.map(|(name, calendar)| {
            let zone = directory.zones.get(&calendar.zone).cloned().unwrap_or_default();
            (name.to_string(), Workdays::of(calendar, zone))
        });
        Self {
            types: config.all::<OrderType>().to_vec(),
            units: config.all::<Unit>().to_vec(),
            partners: config
                .all::<Partner>()
                .iter()
                .map(|of| (of.id.to_string(), terms(of)))
                .collect(),
            calendars: calendars.collect(),
            ..Self::default()
        }
    }

    /// Adds the centre's time zone, in which types without a calendar name their dates.
    #[must_use]
    pub fn in_centre_zone(mut self, config: &Config) -> Self {
        let name = config.time_zone().filter(|_| !self.types.is_empty());
        if let Some(zone) = zones(name.into_iter()).into_values().next() {
            self.calendars.insert(CENTRE.to_owned(), Workdays::in_zone(zone));
        }
        self
    }

    pub(super) fn centre_days(&self) -> Option<&Workdays> {
        self.calendars.get(CENTRE)
    }

    /// The one that holds, and its version; 0 if there never was one.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn latest(from: &Connection) -> rusqlite::Result<(i64, Self)> {
        Self::at(from, i64::MAX)
    }

    pub(super) fn at(from: &Connection, index: i64) -> rusqlite::Result<(i64, Self)> {
        let text = "SELECT * FROM order_setup WHERE version <= ?1 ORDER BY version DESC LIMIT 1";
        let mut found = all(from, text, [index], |row| Ok((row.get(0)?, of_json(row, 1)?)))?;
        Ok(found.pop().unwrap_or_default())
    }

    /// A type by its id, or else by what people call it.
    pub(super) fn kind(&self, name: &str) -> Option<&OrderType> {
        let by_name = || {
            self.types.iter().find(|of| is_called(name, of.id.as_str(), [&of.name, &of.name_zh]))
        };
        self.types.iter().find(|of| of.id.as_str() == name).or_else(by_name)
    }

    /// The type of an existing order, which may be the built-in one of sales orders.
    pub(super) fn kind_of(&self, order: &WorkOrder) -> Option<&OrderType> {
        self.kind(&order.kind)
            .or_else(|| (order.source == sales::SOURCE).then(|| &*sales::BUILT_IN))
    }

    /// Whether it is a sales order that no unit can take. It needs none, so no dispatcher is asked.
    pub(super) fn needs_no_unit(&self, order: &WorkOrder) -> bool {
        order.source == sales::SOURCE && !self.units.iter().any(|unit| unit.takes(&order.kind))
    }

    pub(super) fn unit(&self, id: Option<&str>) -> Option<&Unit> {
        self.units.iter().find(|of| Some(of.id.as_str()) == id)
    }

    /// The partner that has an order, or had it at its end.
    pub(super) fn partner_of(&self, order: &WorkOrder) -> Option<&str> {
        Some(self.unit(order.unit.as_deref())?.partner.as_ref()?.as_str())
    }

    pub(super) fn workdays(&self, kind: &OrderType) -> Option<&Workdays> {
        self.calendars.get(kind.calendar.as_ref()?.as_str())
    }

    /// The one unit of whose duties an order has most.
    pub(super) fn on_duty(&self, order: &WorkOrder) -> Option<&Unit> {
        let fits = |unit: &Unit| duties_met(unit, order);
        let able = self.units.iter().filter(|unit| unit.takes(&order.kind));
        let most = able.clone().map(fits).max().filter(|most| *most > 0)?;
        let mut best = able.filter(|unit| fits(unit) == most);
        best.next().filter(|_| best.next().is_none())
    }
}

/// How many of a unit's duties an order falls under.
pub(crate) fn duties_met(unit: &Unit, order: &WorkOrder) -> usize {
    let has =
        |duty: &&String| order.fields.values().chain([&order.kind]).any(|of| covers(duty, of));
    unit.duties.iter().filter(has).count()
}

/// Whether what somebody wrote is an id or one of its names.
pub(super) fn is_called(written: &str, id: &str, names: [&Option<String>; 2]) -> bool {
    let names = names.into_iter().flatten().map(String::as_str);
    names.chain([id]).any(|name| squeezed(name) == squeezed(written))
}
