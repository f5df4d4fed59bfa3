//! The catalogue. A product is retired and never deleted, because orders and segments name it.

use rusqlite::{Connection, Params};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;
use tandem_store::{Failure, Transaction, all};

use crate::command::{check_id, checked_name, given};
use crate::errors;
use crate::order::decimal;

/// Products, including retired ones. A further one is refused.
const PRODUCTS_MAX: i64 = 5_000;

/// The highest price, in hundredths.
const PRICE_MAX: i64 = 10_000_000_000;

/// A product as a supervisor enters it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ProductInput {
    /// Its name.
    pub name: String,
    /// The group that it belongs to.
    pub category: Option<String>,
    /// The price of one, in hundredths. Existing orders keep theirs.
    pub price: i64,
    /// Whether it is no longer sold.
    #[serde(default)]
    pub retired: bool,
}

/// A product of the catalogue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Product {
    /// Its id.
    pub id: String,
    /// Its name.
    pub name: String,
    /// The group that it belongs to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub category: Option<String>,
    /// The price of one, in hundredths.
    pub price: i64,
    /// Whether it is no longer sold.
    pub retired: bool,
    /// How many were sold, net of returns and cancellations.
    pub sold: i64,
    /// What they were sold for, in hundredths.
    pub revenue: i64,
}

pub(crate) fn check_price(price: i64) -> Result<i64, ErrorBody> {
    let is_valid = (0..=PRICE_MAX).contains(&price);
    if is_valid { Ok(price) } else { Err(errors::sales_price_invalid(decimal(PRICE_MAX))) }
}

pub(crate) fn put(tx: &Transaction<'_>, id: &str, product: &ProductInput) -> Result<(), Failure> {
    check_id(id)?;
    let category = given(product.category.as_deref()).map(checked_name).transpose()?;
    let (name, price) = (checked_name(&product.name)?, check_price(product.price)?);
    let others = "SELECT count(*) FROM sales_product WHERE id <> ?1";
    if tx.db.query_row(others, [id], |row| row.get::<_, i64>(0))? >= PRODUCTS_MAX {
        return Err(errors::sales_products_too_many(PRODUCTS_MAX).into());
    }
    Ok(tx.run(
        "INSERT INTO sales_product VALUES (?1, ?2, ?3, ?4, ?5, 0, 0)
         ON CONFLICT (id) DO UPDATE SET name = ?2, category = ?3, price = ?4, retired = ?5",
        (id, name, category, price, product.retired),
    )?)
}

pub(crate) fn find(db: &Connection, id: &str) -> Result<Product, Failure> {
    let found = select(db, "WHERE id = ?1", [id])?.pop();
    Ok(found.ok_or_else(|| errors::sales_product_unknown(id))?)
}

/// The whole catalogue, by category and name.
pub fn list(db: &Connection) -> rusqlite::Result<Vec<Product>> {
    select(db, "ORDER BY category, name, id", [])
}

fn select(db: &Connection, rest: &str, values: impl Params) -> rusqlite::Result<Vec<Product>> {
    all(db, &format!("SELECT * FROM sales_product {rest}"), values, |row| {
        let (id, name, category, price, retired, sold, revenue) = row.try_into()?;
        Ok(Product { id, name, category, price, retired, sold, revenue })
    })
}
