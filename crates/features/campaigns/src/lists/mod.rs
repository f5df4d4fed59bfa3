//! Loading lists of leads, and do-not-call lists, from files and from JSON.
//!
//! The node that receives a file reads it (`table`, `columns`) and checks every row ([`plan`]). A job ([`job`]) then
//! writes the result in short steps. [`do_not_call_file`] does the same for numbers that must not be called, and
//! [`report`] tells the user what became of each row. Lists from other sources use the same checks, through
//! [`plan::of_rows`] and [`job::recheck`]. A row about an existing lead (`matching`) may correct it (`updates`).

mod columns;
pub mod do_not_call_file;
mod doubts;
mod errors;
pub(crate) mod http;
pub mod job;
mod matching;
mod parts;
pub mod plan;
pub mod report;
mod table;
mod updates;
mod zones;

use tandem_api::auth::principal::Principal;
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;

pub use self::columns::field_names;
pub use self::http::{check_name_and_weight, country_code};
pub use self::table::phones_of;
pub use self::updates::ExistingLeads;
use crate::campaign::Campaign;

/// The campaign, if this person may plan it.
pub async fn planned(api: &Api, who: &Principal, campaign: i64) -> Result<Campaign, ErrorBody> {
    crate::http::planned(api, who, campaign).await
}

/// Rows of one file. A longer file is refused.
pub const ROWS_MAX: u32 = 1_000_000;
