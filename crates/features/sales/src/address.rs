//! The delivery address in a lead's fields, which are named after the columns of its list.

use std::collections::BTreeMap;

// The names of each part, without underscores.
const STREET: &str = "address address1 addressline1 street street1 streetaddress postaladdress adresse anschrift strasse \
    收货地址 地址 详细地址 联系地址 通讯地址";
const HOUSE: &str = "housenumber hausnummer";
const SECOND: &str = "address2 addressline2 street2 apartment apt suite";
const THIRD: &str = "address3 addressline3";
const DISTRICT: &str = "区 区县";
const CITY: &str = "city town ort stadt 市 城市";
const STATE: &str = "state province stateprovince county 省 省份";
const POSTCODE: &str = "zip zipcode postcode postalcode zippostalcode plz 邮编 邮政编码";
const COUNTRY: &str = "country land";

/// A list may have several addresses. Their parts are never mixed.
const KINDS: [&str; 6] = ["shipping", "delivery", "", "mailing", "home", "billing"];

/// None without a street, so that the customer's own address applies.
pub(crate) fn in_fields(fields: &BTreeMap<String, String>) -> Option<String> {
    let values: BTreeMap<String, &str> =
        fields.iter().map(|(name, value)| (name.replace('_', ""), value.trim())).collect();
    KINDS.into_iter().find_map(|kind| of_kind(&values, kind))
}

fn of_kind(values: &BTreeMap<String, &str>, kind: &str) -> Option<String> {
    let part = |names: &str| {
        let given = names.split(' ').filter_map(|name| values.get(&format!("{kind}{name}")));
        given.copied().find(|value| !value.is_empty()).unwrap_or_default()
    };
    let (street, postcode) = (part(STREET), part(POSTCODE));
    if street.is_empty() {
        return None;
    }
    // A Chinese address begins with its largest area, and the street often repeats some of them.
    if street.contains(|sign: char| ('\u{3400}'..='\u{9fff}').contains(&sign)) {
        let mut areas = vec![part(STATE), part(CITY), part(DISTRICT)];
        areas.dedup();
        let missing = areas.into_iter().take_while(|of| of.is_empty() || !street.starts_with(of));
        let first: String = missing.chain([street]).collect();
        return Some(joined(&[&first, part(SECOND), part(THIRD), postcode], " "));
    }
    if !postcode.is_empty() && street.ends_with(postcode) {
        return Some(street.to_owned());
    }
    let is_german = values.contains_key(&format!("{kind}hausnummer"));
    let first = if is_german { [street, part(HOUSE)] } else { [part(HOUSE), street] };
    let (first, region) = (joined(&first, " "), joined(&[part(STATE), postcode], " "));
    Some(joined(&[&first, part(SECOND), part(THIRD), part(CITY), &region, part(COUNTRY)], ", "))
}

fn joined(parts: &[&str], separator: &str) -> String {
    Vec::from_iter(parts.iter().copied().filter(|part| !part.is_empty())).join(separator)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    #[test]
    fn the_parts_of_one_address_are_joined() {
        for (fields, address) in [
            (
                json!({ "address1": "3 Salem St", "address2": "Apt 4", "city": "Salem", "state": "OR", "postal_code": "97301" }),
                Some("3 Salem St, Apt 4, Salem, OR 97301"),
            ),
            (
                json!({ "address": "3 Elm St, Salem, OR 97301", "zip": "97301" }),
                Some("3 Elm St, Salem, OR 97301"),
            ),
            (
                json!({ "address": "3 Elm St", "zip": "97301", "shipping_street": "9 Oak Rd", "shipping_city": "Reno" }),
                Some("9 Oak Rd, Reno"),
            ),
            (
                json!({ "省份": "浙江省", "城市": "杭州市", "地址": "杭州市文三路 8 号" }),
                Some("浙江省杭州市文三路 8 号"),
            ),
            (json!({ "email_address": "ann@example.com", "state": "CA" }), None),
        ] {
            let fields = serde_json::from_value(fields).unwrap();
            assert_eq!(super::in_fields(&fields).as_deref(), address);
        }
    }
}
