//! The columns of a file of customers.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::CustomerId;
use tandem_protocol::error::ErrorBody;
use tandem_sheets::{Layout, Meaning, Row, Table, headings};

use crate::import::CUSTOMERS_MAX;
use crate::settings::CustomerField;
use crate::vcard;

/// A row without headings needs so many cells to pass for one of VICIdial's leads.
const VICIDIAL_CELLS_MIN: usize = 20;

/// In the order in which they are written in the West.
pub const NAME_PARTS: [Meaning; 3] = [Meaning::GivenName, Meaning::MiddleName, Meaning::FamilyName];

/// With the centre's own fields.
pub(crate) struct CustomerLayout<'a>(pub(crate) &'a [CustomerField]);

impl Layout for CustomerLayout<'_> {
    const MEANINGS: &'static [Meaning] = &[
        Meaning::Name,
        Meaning::Phone,
        Meaning::Email,
        Meaning::Fax,
        Meaning::Wechat,
        Meaning::Account,
        Meaning::Address,
        Meaning::Class,
        Meaning::Note,
        Meaning::Company,
        Meaning::GivenName,
        Meaning::MiddleName,
        Meaning::FamilyName,
        Meaning::AddressPart,
        Meaning::CountryCode,
        Meaning::CustomerId,
        Meaning::OtherFields,
        Meaning::Field,
    ];
    /// Lists often have people twice.
    const ROWS_MAX: usize = 10 * CUSTOMERS_MAX;
    const NEEDS: &'static str = "name (姓名)";

    fn is_complete(&self, table: &Table) -> bool {
        [Meaning::Name, Meaning::Company].into_iter().chain(NAME_PARTS).any(|of| table.has(of))
    }

    /// Only an export has customers' ids under `id`. Other files have row numbers there.
    fn refine(&self, table: &mut Table) {
        if let Some(at) = table.column(Meaning::CustomerId)
            && table.samples(at).all(|id| CustomerId::parse(id).is_err())
        {
            table.meanings[at] = Meaning::Field;
        }
        if table.has(Meaning::CustomerId) {
            return;
        }
        // The centre's own fields go before the vocabulary, except for what identifies a customer.
        let yielding = [Meaning::Address, Meaning::AddressPart, Meaning::Class, Meaning::Note];
        for (heading, meaning) in table.headings.iter().zip(&mut table.meanings) {
            if yielding.contains(meaning) && self.0.iter().any(|field| field.is_called(heading)) {
                *meaning = Meaning::Field;
            }
        }
    }

    fn implied_headings(&self, first: &Row) -> Option<Vec<String>> {
        headings::of_vicidial(first).filter(|_| first.cells.len() >= VICIDIAL_CELLS_MIN)
    }

    fn parse(&self, text: &str) -> Result<Option<Vec<Row>>, ErrorBody> {
        Ok(vcard::is_one(text).then(|| vcard::rows(text)))
    }
}

/// How a column is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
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

impl From<Meaning> for Becomes {
    #[expect(clippy::wildcard_enum_match_arm, reason = "the rest belong to other imports")]
    fn from(meaning: Meaning) -> Self {
        match meaning {
            Meaning::CustomerId => Self::Id,
            Meaning::Account => Self::Account,
            Meaning::Name | Meaning::GivenName | Meaning::MiddleName | Meaning::FamilyName => {
                Self::Name
            }
            Meaning::Address | Meaning::AddressPart => Self::Address,
            Meaning::Class => Self::Class,
            Meaning::Note => Self::Note,
            Meaning::Phone | Meaning::CountryCode => Self::Phone,
            Meaning::Fax => Self::Fax,
            Meaning::Email => Self::Email,
            Meaning::Wechat => Self::Wechat,
            Meaning::Company | Meaning::Field | Meaning::OtherFields => Self::Field,
            _ => Self::Nothing,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn becomes(headings: &[&str]) -> Vec<Becomes> {
        let cells: Vec<String> = headings.iter().map(|heading| (*heading).to_owned()).collect();
        headings::meanings(&cells, CustomerLayout::MEANINGS)
            .into_iter()
            .map(Becomes::from)
            .collect()
    }

    #[test]
    fn a_heading_is_known_in_the_words_that_people_use() {
        for phone in [
            "phone",
            "Phone 2",
            "Phone Number",
            "Mobile Phone",
            "Tel.",
            "Cell",
            "phone_1_number",
            "Phone 1 - Value",
            "Business Phone 2",
            "alt_phone",
            "手机号",
            "手机号码",
            "联系电话",
            "电话号码",
            "座机",
            "办公电话",
            "电话1",
            "Telefon",
            "Telefon geschäftlich 2",
            "Telefonnummer",
            "Handy",
            "Mobil",
            "Weiteres Telefon",
        ] {
            assert_eq!(becomes(&[phone]), [Becomes::Phone], "{phone}");
        }
        for email in [
            "E-Mail",
            "E-mail 2 Address",
            "E-Mail-Adresse",
            "电子邮箱",
            "email_1",
            "E-mail 1 - Value",
        ] {
            assert_eq!(becomes(&[email]), [Becomes::Email], "{email}");
        }
        assert_eq!(
            becomes(&["BusinessFax", "传真号码", "微信号"]),
            [Becomes::Fax, Becomes::Fax, Becomes::Wechat]
        );
        for field in
            ["phone notes", "电话状态", "Assistant's Phone", "Birthday", "City", "会员级别", "Home"]
        {
            assert_eq!(becomes(&[field]), [Becomes::Field], "{field}");
        }
        let unused = ["phone_1_type", "Phone 1 - Label", "E-mail Display Name", "E-Mail-Typ", ""];
        assert_eq!(becomes(&unused), [Becomes::Nothing; 5]);
    }

    #[test]
    fn what_there_is_one_of_is_the_column_that_names_it_best() {
        let both = ["联系人", "客户名称", "Account", "Kundennummer"];
        assert_eq!(
            becomes(&both),
            [Becomes::Field, Becomes::Name, Becomes::Account, Becomes::Field]
        );
        let name = ["name", "First Name", "address", "Business City"];
        assert_eq!(
            becomes(&name),
            [Becomes::Name, Becomes::Field, Becomes::Address, Becomes::Field]
        );
        assert_eq!(becomes(&["First Name", "Last Name"]), [Becomes::Name; 2]);
    }
}
