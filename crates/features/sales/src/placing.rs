//! Placing an order: its lines at today's prices, its buyer, and its work order.

use rusqlite::Connection;
use tandem_center::CustomerId;
use tandem_customers::command::{Channel, Contact, Customer, Edit};
use tandem_customers::rows::{self, Customers, Lookup};
use tandem_protocol::error::ErrorBody;
use tandem_store::words::squeezed;
use tandem_store::{Failure, Rules as _, Transaction};
use tandem_work_orders::order::Reporter;
use tandem_work_orders::sales::{self as work_order, Opening};

use crate::command::{NewSalesLine, NewSalesOrder, given};
use crate::order::{self, SalesLine, SalesOrder, SalesState, decimal};
use crate::products::Product;
use crate::{errors, products};

/// Lines of an order or a return.
const LINES_MAX: usize = 100;

/// Units in a line.
const QUANTITY_MAX: u32 = 100_000;

/// The total of an order, in hundredths. Millions of such orders still add up in 64 bits.
const TOTAL_MAX: i64 = 1_000_000_000_000;

/// The start of 1980. An earlier time was probably given in seconds.
const EARLIEST_MS: i64 = 315_532_800_000;

/// Customers with one phone number among whom a name chooses.
pub(crate) const SHARERS_MAX: usize = 50;

/// Returns the order's number.
pub(crate) fn place(
    tx: &Transaction<'_>,
    new: NewSalesOrder,
    new_customer: CustomerId,
    seller: Option<&str>,
) -> Result<i64, Failure> {
    if let Some(number) = work_order::by_reference(tx.db, new.reference.as_deref())? {
        return Ok(number);
    }
    if new.at.is_some_and(|at| !(EARLIEST_MS..=tx.at).contains(&at)) {
        return Err(errors::sales_date_invalid().into());
    }
    let lines = priced_lines(tx, &new)?;
    let total: i64 = lines.iter().map(|line| line.price * i64::from(line.quantity)).sum();
    if total > TOTAL_MAX {
        return Err(errors::sales_total_too_large(decimal(TOTAL_MAX)).into());
    }
    let buyer = buyer(tx, &new, new_customer)?;
    let text = lines.iter().map(|line| format!("{} × {}", line.quantity, line.name));
    let text: Vec<String> = text.chain(given(new.note.as_deref()).map(str::to_owned)).collect();
    let address = given(new.address.as_deref()).or(buyer.address.as_deref());
    let first = |channel| {
        let contact = buyer.contacts.iter().find(|contact| contact.channel == channel);
        contact.map(|contact| contact.address.clone())
    };
    let opening = Opening {
        text: text.join("\n"),
        address: address.unwrap_or_default().to_owned(),
        reporter: Reporter {
            name: Some(buyer.name.clone()),
            phone: new.phone.or_else(|| first(Channel::Phone)),
            email: first(Channel::Email),
            call: new.call.clone(),
            customer: Some(buyer.id.to_string()),
            ..Reporter::default()
        },
        reference: new.reference,
        past: new.at,
    };
    let number = work_order::open(tx, &opening)?.number;
    let mut order = SalesOrder {
        number,
        at: new.at.unwrap_or(tx.at),
        customer: opening.reporter.customer,
        call: new.call,
        sold_by: seller.map(str::to_owned),
        lines,
        total,
        ..SalesOrder::default()
    };
    if new.at.is_some() {
        (order.state, order.delivered, order.paid) = (SalesState::Delivered, new.at, total);
    }
    order::save(tx, None, order)?;
    Ok(number)
}

/// Checks the products and quantities of an order or a return.
pub(crate) fn check_lines<'a>(
    mut lines: impl ExactSizeIterator<Item = (&'a str, u32)>,
) -> Result<(), ErrorBody> {
    let (count, mut products) = (lines.len(), std::collections::BTreeSet::new());
    let is_valid = |(product, quantity): (&'a str, u32)| {
        (1..=QUANTITY_MAX).contains(&quantity) && products.insert(product)
    };
    if (1..=LINES_MAX).contains(&count) && lines.all(is_valid) {
        return Ok(());
    }
    Err(errors::sales_lines_invalid(LINES_MAX, QUANTITY_MAX))
}

/// Refuses a line whose sender has seen another price in the catalogue.
pub(crate) fn check_expected_price(
    line: &NewSalesLine,
    product: &Product,
) -> Result<(), ErrorBody> {
    if line.expected_price.is_some_and(|expected| expected != product.price) {
        return Err(errors::sales_price_changed(&product.name, decimal(product.price)));
    }
    Ok(())
}

fn priced_lines(tx: &Transaction<'_>, new: &NewSalesOrder) -> Result<Vec<SalesLine>, Failure> {
    check_lines(new.lines.iter().map(|line| (&*line.product, line.quantity)))?;
    let mut lines = Vec::new();
    for line in &new.lines {
        let product = products::find(tx.db, &line.product)?;
        if product.retired && new.at.is_none() {
            return Err(errors::sales_product_retired(product.name).into());
        }
        check_expected_price(line, &product)?;
        lines.push(SalesLine {
            product: product.id,
            name: product.name,
            price: products::check_price(line.price.unwrap_or(product.price))?,
            quantity: line.quantity,
            returned: 0,
        });
    }
    Ok(lines)
}

/// The customer with this number. The name chooses among several.
pub(crate) fn find_buyer(
    db: &Connection,
    phone: &str,
    name: Option<&str>,
) -> Result<Option<Customer>, Failure> {
    let mut found = rows::find(db, &Lookup::Number(phone.to_owned()), (0, SHARERS_MAX))?;
    if found.len() > 1 {
        found.retain(|stored| squeezed(&stored.customer.name) == squeezed(name.unwrap_or(phone)));
        if found.len() != 1 {
            return Err(errors::sales_buyer_ambiguous().into());
        }
    }
    Ok(found.pop().map(|stored| stored.customer))
}

/// Every order has a customer, so that merging, erasure and the timeline need no second kind of buyer.
fn buyer(
    tx: &Transaction<'_>,
    new: &NewSalesOrder,
    new_customer: CustomerId,
) -> Result<Customer, Failure> {
    if let Some(id) = &new.customer {
        let lookup = Lookup::Id(CustomerId::parse(id).map_err(ErrorBody::from)?);
        let found = rows::find(tx.db, &lookup, (0, 1))?.pop();
        return Ok(found.ok_or_else(|| errors::sales_buyer_unknown(id))?.customer);
    }
    let phone = new.phone.as_ref().ok_or_else(errors::sales_buyer_missing)?;
    let name = given(new.name.as_deref()).unwrap_or(phone);
    if !new.is_new_customer
        && let Some(customer) = find_buyer(tx.db, phone, Some(name))?
    {
        return Ok(customer);
    }
    let customer = Customer {
        id: new_customer,
        name: name.to_owned(),
        contacts: vec![Contact { channel: Channel::Phone, address: phone.clone() }],
        address: given(new.address.as_deref()).map(str::to_owned),
        ..Customer::default()
    };
    let edit = Edit::Put { customer: customer.clone(), over: 0 };
    Customers::apply(&tx.of_feature(Customers::NAME), edit)?;
    Ok(customer)
}
