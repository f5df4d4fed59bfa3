//! Reads past sales orders from a spreadsheet, one product in each row. Writes nothing, so it is also the preview.

use std::collections::BTreeMap;

use rusqlite::Connection;
use tandem_api::errors::bad_request;
use tandem_center::numbering::Numbering;
use tandem_customers::command::Channel;
use tandem_customers::validation::contact;
use tandem_protocol::error::ErrorBody;
use tandem_sheets::cells::{check_digits, counted, is_digits, is_placeholder};
use tandem_sheets::{Clock, Fault, Import, Layout, Meaning, Outcome, Row, Table};
use tandem_store::Failure;
use tandem_store::words::narrow;
use tandem_work_orders::sales::by_reference;

use crate::command::{NewSalesLine, NewSalesOrder};
use crate::products::{self, Product};
use crate::{errors, placing};

const STATES: &[(&str, &str)] = &[
    ("delivered", "delivered completed complete fulfilled 已完成 已签收 已送达 交易成功"),
    ("skip", "cancelled canceled refunded returned voided failed 已取消 已退款 已退货 交易关闭"),
];

struct SalesLayout;

impl Layout for SalesLayout {
    const MEANINGS: &[Meaning] = &[
        Meaning::SalesOrder,
        Meaning::Date,
        Meaning::Phone,
        Meaning::Product,
        Meaning::Quantity,
        Meaning::Price,
        Meaning::Name,
        Meaning::Address,
        Meaning::Text,
        Meaning::State,
    ];
    const ROWS_MAX: usize = 10_000;
    const NEEDS: &str =
        "order (订单号), date (日期), phone (电话), product (商品), quantity (数量), price (单价)";

    fn is_complete(&self, table: &Table) -> bool {
        Self::MEANINGS[..6].iter().all(|meaning| table.has(*meaning))
    }

    fn refine(&self, table: &mut Table) {
        for (meaning, alike) in [(Meaning::Date, Meaning::Opened), (Meaning::Text, Meaning::Note)] {
            let column = table.headings.iter().position(|heading| alike.is_called(heading));
            if let Some(at) = column.filter(|_| !table.has(meaning)) {
                table.meanings[at] = meaning;
            }
        }
    }
}

/// The new orders of a file, unless a row is wrong.
pub(crate) fn orders(
    db: &Connection,
    file: &mut Import<'_>,
    numbering: &Numbering,
    clock: &Clock,
) -> Result<Vec<NewSalesOrder>, Failure> {
    let catalogue = products::list(db)?;
    let (mut orders, mut states) = (BTreeMap::new(), BTreeMap::new());
    let mut take = |table: &Table, row: &Row| -> Result<Outcome, Failure> {
        let reference = counted(table.cell(row, Meaning::SalesOrder)).into_owned();
        if let Some(number) = by_reference(db, Some(&reference))? {
            return Ok(Outcome::Skipped(errors::sales_row_known(number)));
        }
        // Shops write what concerns the whole order only into its first row.
        let state = table.cell(row, Meaning::State);
        if !is_placeholder(state) {
            states.insert(reference.clone(), table.look_up("state", state, STATES)?);
        }
        if states.get(&reference) == Some(&"skip") {
            return Ok(Outcome::Skipped(errors::sales_row_not_delivered()));
        }
        let line = line(table, row, &catalogue);
        let head = match head(table, row, numbering, clock) {
            Ok(head) => head,
            Err(fault) => return Ok(Outcome::Refused(fault)),
        };
        let order = orders.entry(reference.clone()).or_insert_with(|| NewSalesOrder {
            reference: Some(reference.clone()),
            note: None,
            ..head.clone()
        });
        let phone =
            order.phone.as_ref().filter(|_| order.at.is_some() && !is_placeholder(&reference));
        placing::find_buyer(
            db,
            phone.ok_or_else(errors::sales_row_incomplete)?,
            order.name.as_deref(),
        )?;
        add(order, head, line?)?;
        Ok(Outcome::Accepted)
    };
    file.read(&SalesLayout, |table, row, checked| match checked.map(|()| take(table, row)) {
        Err(fault) => Ok(Outcome::Refused(fault)),
        Ok(Err(Failure::Refused(error))) => Ok(Outcome::Refused(error.into())),
        Ok(other) => other,
    })?;
    file.require_valid()?;
    let mut orders = Vec::from_iter(orders.into_values());
    orders.sort_by_key(|order| order.at);
    Ok(orders)
}

/// What a row says about its order.
fn head(
    table: &Table,
    row: &Row,
    numbering: &Numbering,
    clock: &Clock,
) -> Result<NewSalesOrder, Fault> {
    let filled =
        |meaning| Some(table.cell(row, meaning).to_owned()).filter(|cell| !is_placeholder(cell));
    let phone = filled(Meaning::Phone).map(|cell| {
        check_digits(&cell)?;
        contact(Channel::Phone, &counted(&cell), numbering).map_err(|error| bad_request(&error))
    });
    Ok(NewSalesOrder {
        at: table.past_time(row, Meaning::Date, clock)?,
        phone: phone.transpose()?.map(|contact| contact.address),
        name: filled(Meaning::Name),
        address: filled(Meaning::Address),
        note: filled(Meaning::Text),
        ..NewSalesOrder::default()
    })
}

fn add(
    order: &mut NewSalesOrder,
    head: NewSalesOrder,
    line: NewSalesLine,
) -> Result<(), ErrorBody> {
    if head.at.is_some() && head.at != order.at || head.phone.is_some() && head.phone != order.phone
    {
        return Err(errors::sales_row_differs());
    }
    let note = order.note.get_or_insert_default();
    if let Some(more) = head.note.filter(|more| !note.contains(more)) {
        *note = format!("{note}\n{more}");
    }
    order.lines.push(line);
    placing::check_lines(order.lines.iter().map(|line| (&*line.product, line.quantity)))
}

fn line(table: &Table, row: &Row, catalogue: &[Product]) -> Result<NewSalesLine, ErrorBody> {
    let [written, quantity, price] = [Meaning::Product, Meaning::Quantity, Meaning::Price]
        .map(|meaning| table.cell(row, meaning));
    let by_name = || {
        let mut named =
            catalogue.iter().filter(|product| product.name.eq_ignore_ascii_case(written));
        named.next().filter(|_| named.next().is_none())
    };
    let known = catalogue.iter().find(|product| product.id == written).or_else(by_name);
    let product = known
        .map(|product| product.id.clone())
        .or_else(|| table.ask("product", written, catalogue.iter().map(|product| &product.id)));
    let invalid = |cell: &str| errors::sales_row_number(format_args!("{cell:.40}"));
    let units = hundredths(quantity)
        .filter(|amount| amount % 100 == 0)
        .and_then(|amount| u32::try_from(amount / 100).ok());
    Ok(NewSalesLine {
        product: product.ok_or_else(|| errors::sales_product_unknown(written))?,
        quantity: units.ok_or_else(|| invalid(quantity))?,
        price: Some(products::check_price(hundredths(price).ok_or_else(|| invalid(price))?)?),
        expected_price: None,
    })
}

/// An amount with either decimal mark. `1.234` and `1,234` can be read in two ways, and are refused.
fn hundredths(cell: &str) -> Option<i64> {
    let text = String::from_iter(cell.chars().map(narrow).filter(|letter| !letter.is_whitespace()));
    let text = text.trim_matches(['$', '€', '£', '¥', '￥', '元']);
    let (whole, fraction) = text.rsplit_once(['.', ',']).unwrap_or((text, "0"));
    let groups = Vec::from_iter(whole.split(['.', ',', '\'']));
    let digits = format!("{}{fraction:0<2}", groups.concat());
    let is_valid = !whole.is_empty()
        && fraction.len() <= 2
        && groups[1..].iter().all(|group| group.len() == 3)
        && is_digits(&digits);
    digits.parse().ok().filter(|_| is_valid)
}
