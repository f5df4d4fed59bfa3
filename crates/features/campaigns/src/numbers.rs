//! Whether a telephone number exists in its country's numbering plan, and in which time zones it may ring.
//!
//! The data is that of libphonenumber, bundled by the `namba` crate. It differs between builds, so rules in the log must
//! not use this module.

use std::collections::{HashMap, HashSet};

use jiff::tz::TimeZone;
use namba::{Format, PhoneNumber, Region, TimeZones};
use tandem_center::numbering::{Numbering, is_number};
use tandem_protocol::error::ErrorBody;

/// Zones that are further apart say nothing about a person, and may have no calling hours in common. A toll-free number
/// of North America is in all zones from Guam to Newfoundland.
const ZONES_APART_SECONDS_MAX: i32 = 6 * 3_600;

/// Numbers that differ only in so many last digits form a block. The library's check is slow, and plans rarely divide a
/// block, so one valid number vouches for the others.
const BLOCK_DIGITS: usize = 4;

tandem_protocol::errors! {
    pub(crate) phone_not_a_number(text): BadRequest, "{text:?} is not a telephone number", "“{text}”不是电话号码";
    pub(crate) phone_without_country(text): BadRequest,
        "{text:?} has no country code; write it with + and the code, or give `country_code`",
        "“{text}”缺少国家代码，请加上 + 和国家代码，或指定 `country_code`";
    pub(crate) phone_not_in_plan(text): BadRequest,
        "{text:?} is not a valid number in its country", "“{text}”不是该国家或地区的有效号码";
}

/// A number that can be dialled.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CheckedNumber {
    /// In E.164, as [`Numbering::normal`] writes it.
    pub phone: String,
    /// The IANA time zones in which it may ring. Empty if they are not known.
    pub zones: Vec<String>,
}

/// Checks numbers. Keep one for a whole file: it remembers what it has looked up.
#[derive(Debug)]
pub struct Numbers<'a> {
    numbering: &'a Numbering,
    /// The region of the last valid number. Trying it first saves a search through the 25 regions that share +1.
    region: Option<Region>,
    valid_blocks: HashSet<String>,
    zones: Vec<(TimeZones, Vec<String>)>,
    zone_names: HashMap<String, String>,
}

impl<'a> Numbers<'a> {
    /// For numbers that are written by these rules.
    #[must_use]
    pub fn new(numbering: &'a Numbering) -> Self {
        Self {
            numbering,
            region: None,
            valid_blocks: HashSet::new(),
            zones: Vec::new(),
            zone_names: HashMap::new(),
        }
    }

    /// The number in E.164, whether or not it exists.
    pub fn e164(&self, written: &str) -> Result<String, ErrorBody> {
        Ok(self.parse(written)?.0)
    }

    /// The number in E.164 with its time zones, if its country's numbering plan has it.
    pub fn check(&mut self, written: &str) -> Result<CheckedNumber, ErrorBody> {
        let (phone, number) = self.parse(written)?;
        let number = number.filter(|number| self.is_valid(&phone, number));
        let number = number.ok_or_else(|| phone_not_in_plan(written))?;
        Ok(CheckedNumber { phone, zones: self.zones_of(&number) })
    }

    /// The IANA spelling of a time zone's name.
    pub fn zone_name(&mut self, written: &str) -> Option<String> {
        let key = written.to_ascii_lowercase();
        if !self.zone_names.contains_key(&key) {
            let name = TimeZone::get(written).ok()?.iana_name()?.to_owned();
            self.zone_names.insert(key.clone(), name);
        }
        self.zone_names.get(&key).cloned()
    }

    fn parse(&self, written: &str) -> Result<(String, Option<PhoneNumber>), ErrorBody> {
        if !is_number(written) {
            return Err(phone_not_a_number(written));
        }
        let normal = self.numbering.normal(written);
        if !normal.starts_with('+') {
            return Err(phone_without_country(written));
        }
        // The library also removes the national prefix of other countries, as in +44 020 7946 0000.
        let number = namba::parse(&normal).ok();
        let e164 = number.as_ref().map_or(normal, |number| number.format(Format::E164).to_string());
        Ok((self.numbering.normal(&e164), number))
    }

    fn is_valid(&mut self, phone: &str, number: &PhoneNumber) -> bool {
        let block = &phone[..phone.len().saturating_sub(BLOCK_DIGITS)];
        if self.valid_blocks.contains(block) {
            return true;
        }
        let last = self.region.filter(|region| number.is_valid_for(*region));
        let Some(region) = last.or_else(|| number.region()) else { return false };
        self.region = Some(region);
        self.valid_blocks.insert(block.to_owned());
        true
    }

    fn zones_of(&mut self, number: &PhoneNumber) -> Vec<String> {
        let Some(found) = TimeZones::for_number(number) else { return Vec::new() };
        if let Some((_, zones)) = self.zones.iter().find(|(known, _)| *known == found) {
            return zones.clone();
        }
        let now = tandem_settings::clock::now();
        let known = |name: &str| {
            Some((name.to_owned(), TimeZone::get(name).ok()?.to_offset(now).seconds()))
        };
        let (mut zones, offsets): (Vec<String>, Vec<i32>) = found.iter().filter_map(known).unzip();
        let range = offsets.iter().min().zip(offsets.iter().max());
        if range.is_some_and(|(west, east)| east - west > ZONES_APART_SECONDS_MAX) {
            zones.clear();
        }
        self.zones.push((found, zones.clone()));
        zones
    }
}
