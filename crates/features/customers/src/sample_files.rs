//! Files as people save them and programs export them: invented people, each in the form of its program.

use rust_xlsxwriter::Workbook;

use super::command::Customer;
use super::import::Plan;
use super::tests::{Node, phone};

const WANG: (&str, &[&str]) = ("王小明", &["+8613800138000"]);

/// Names and where they are reached, as the file says.
fn reads(file: &[u8]) -> Vec<(String, Vec<String>)> {
    let said = |(customer, _): (Customer, _)| {
        let contacts = customer.contacts.into_iter().map(|contact| contact.address);
        (customer.name, contacts.collect())
    };
    plan(&Node::in_china(), file).customers.into_iter().map(said).collect()
}

fn plan(node: &Node, file: &[u8]) -> Plan {
    node.plans_whatever(file).unwrap()
}

fn are(expected: &[(&str, &[&str])]) -> Vec<(String, Vec<String>)> {
    let own = |texts: &[&str]| texts.iter().map(|text| (*text).to_owned()).collect();
    expected.iter().map(|(name, contacts)| ((*name).to_owned(), own(contacts))).collect()
}

#[test]
fn address_books_and_diallers_are_read_as_they_export() {
    let google = "First Name,Middle Name,Last Name,Organization Name,Labels,E-mail 1 - Label,E-mail 1 - Value,\
        Phone 1 - Label,Phone 1 - Value,Address 1 - Formatted,Address 1 - City\n\
        Alice,,Smith,,* myContacts,* Work,alice@shop.example,Mobile,+1 212-555-0123 ::: +1 212-555-0188,\
        \"7 Lime Road\nTown\",Town\n小明,,王,,,,,Mobile,138 0013 8000,,\n";
    let google_old = "Name,Given Name,Family Name,E-mail 1 - Type,E-mail 1 - Value,Phone 1 - Type,Phone 1 - Value\n\
        Alice Smith,Alice,Smith,* Work,alice@shop.example,Mobile,+1 212-555-0123\n";
    let outlook = "\"Title\",\"First Name\",\"Last Name\",\"Company\",\"Business Street\",\"Business City\",\
        \"Business Fax\",\"Business Phone\",\"Mobile Phone\",\"Anniversary\",\"E-mail Address\",\"E-mail Type\",\
        \"Gender\",\"Sensitivity\"\r\n\"\",\"Alice\",\"Smith\",\"Shop Ltd\",\"1 Road\",\"Town\",\"\",\
        \"+1 (212) 555-0123\",\"+1 212 555 0188\",\"0/0/00\",\"alice@shop.example\",\"SMTP\",\"Unspecified\",\
        \"Normal\"\r\n";
    let outlook_de = "\"Anrede\",\"Vorname\",\"Nachname\",\"Firma\",\"Straße geschäftlich\",\"Telefon geschäftlich\",\
        \"Mobiltelefon\",\"E-Mail-Adresse\",\"E-Mail-Typ\",\"Vertraulichkeit\"\r\n\"Herr\",\"Jürgen\",\"Müller\",\
        \"Bäckerei Müller GmbH\",\"Ring 1\",\"+49 30 1234567\",\"\",\"\",\"\",\"Normal\"\r\n";
    let leads = "C42||101|1|2125550123|Ms|Alice||Smith|7 Lime Road|||Town|NY||10001|USA|F|1990-05-17||\
        alice@shop.example||||0|\n";
    let vicidial = "lead_id\tvendor_lead_code\tphone_code\tphone_number\tfirst_name\tlast_name\talt_phone\temail\n\
        1001\tC42\t1\t2125550123\tAlice\tSmith\t\talice@shop.example\n";
    let freepbx = "displayname,fname,lname,company,phone_1_number,phone_1_type,phone_1_extension,email_1\n\
        Alice Smith,Alice,Smith,Shop Ltd,+12125550123,work,12,alice@shop.example\n";
    let phone_book = "FirstName,LastName,Company,Mobile,Mobile2,Home,Home2,Business,Email,Other,BusinessFax\r\n\
        Alice,Smith,Shop Ltd,+12125550123,,,,,alice@shop.example,,\r\n";
    let hubspot = "Record ID,First Name,Last Name,Email,Phone Number,Lead Status\n\
        51,Alice,Smith,alice@shop.example,+1 212 555 0123,New\n";
    let card = "BEGIN:VCARD\r\nVERSION:3.0\r\nN:Smith;Alice;;;\r\nFN:Alice Smith\r\nTEL;type=CELL:+1 212 555 0123\r\n\
        EMAIL:alice@shop.example\r\nEND:VCARD\r\n";
    let mail = "alice@shop.example";
    let alice: &[(&str, &[&str])] = &[("Alice Smith", &["+12125550123", mail])];
    let sorted = |file: &str| {
        let mut read = reads(file.as_bytes());
        read.iter_mut().for_each(|(_, contacts)| contacts.sort());
        read
    };
    for file in [google_old, leads, vicidial, freepbx, phone_book, hubspot, card] {
        assert_eq!(sorted(file), are(alice), "{file}");
    }
    let two: &[&str] = &["+12125550123", "+12125550188", mail];
    assert_eq!(sorted(google), are(&[("Alice Smith", two), WANG]));
    assert_eq!(sorted(outlook), are(&[("Alice Smith", two)]));
    let (western, _, _) = encoding_rs::WINDOWS_1252.encode(outlook_de);
    assert_eq!(reads(&western), are(&[("Jürgen Müller", &["+49301234567"])]));
    let plan = plan(&Node::in_china(), outlook.as_bytes());
    let read = &plan.customers[0].0;
    assert_eq!(read.address.as_deref(), Some("1 Road\nTown"));
    assert_eq!(read.fields, [("Company".to_owned(), "Shop Ltd".to_owned())].into());
}

#[test]
fn spreadsheets_are_read_as_people_type_them() {
    let li: (&str, &[&str]) = ("李娜", &["+8613912345678"]);
    for text in [
        "姓名,手机号\n王小明,13800138000\n",
        "姓名,电话\n王小明,=\"13800138000\"\n",
        "sep=;\r\n姓名;电话\r\n王小明;13800138000\r\n",
        "客户名单 2026,,\n,,\n序号,姓名,联系电话\n1,王小明,138 0013 8000\n",
        "ID,name,phone\n1,王小明,13800138000.0\n",
        "姓名|手机\n王小明|13800138000\n",
    ] {
        assert_eq!(reads(text.as_bytes()), are(&[WANG]), "{text}");
        let (chinese, _, _) = encoding_rs::GB18030.encode(text);
        assert_eq!(reads(&chinese), are(&[WANG]), "{text}");
    }
    let total = plan(&Node::in_china(), "姓名,电话\n王小明,13800138000\n合计,1\n".as_bytes());
    assert_eq!((total.customers.len(), total.refused), (1, 0));
    let none = "姓名,电话\n王小明,无\n李娜,13912345678\n".as_bytes();
    assert_eq!(reads(none), are(&[("王小明", &[]), li]));
    let behind = plan(&Node::in_china(), "姓名,电话\n王小明,010-65529988-801\n".as_bytes());
    let wang = &behind.customers[0].0;
    assert_eq!(
        (&wang.contacts[..], &*wang.fields["extension"]),
        (&[phone("+861065529988")][..], "801")
    );

    let mut book = Workbook::new();
    book.add_worksheet().write_string(0, 0, "请从第二张表开始").unwrap();
    let sheet = book.add_worksheet();
    sheet.write_string(0, 0, "客户名单").unwrap();
    for (column, heading) in (0..).zip(["ID", "姓名", "手机号码", "备注"]) {
        sheet.write_string(2, column, heading).unwrap();
    }
    sheet.write_number(3, 0, 1).unwrap();
    sheet.write_string(3, 1, "王小明").unwrap();
    sheet.write_number(3, 2, 13_800_138_000.0).unwrap();
    assert_eq!(reads(&book.save_to_buffer().unwrap()), are(&[WANG]));
}

#[test]
fn what_is_no_table_says_what_it_is() {
    let error_of = |file: &[u8]| Node::in_china().plans_whatever(file).unwrap_err().message;
    assert!(error_of(b"<html><table><tr><td>name</td></tr></table></html>").contains("web page"));
    let mut locked = b"\xd0\xcf\x11\xe0".to_vec();
    assert!(error_of(&locked).contains("cannot be read"));
    locked.extend("EncryptedPackage".encode_utf16().flat_map(u16::to_le_bytes));
    assert!(error_of(&locked).contains("password"));
    let mut book = Workbook::new();
    book.add_worksheet().set_name("Notes").unwrap().write(0, 0, "Read me").unwrap();
    assert!(error_of(&book.save_to_buffer().unwrap()).ends_with("found: \"Read me\" (Notes)"));
}

#[test]
fn who_is_there_is_found_by_number_and_keeps_what_they_have() {
    let mut node = Node::in_china();
    let plan_of = |node: &Node, text: &str| plan(node, text.as_bytes());
    let first = plan_of(
        &node,
        "姓名,电话\n小王,13800138000;010-65529988\n李娜,13912345678\n李娜,13912345678\n",
    );
    assert_eq!((first.customers.len(), first.unchanged), (2, 1), "one stands there twice");
    node.imports(first).unwrap();
    let again = plan_of(
        &node,
        "姓名,手机,等级\n王小明,+86 138 0013 8000,金\n李娜,139 1234 5678,\n李雷,13912345678,\n",
    );
    assert_eq!((again.by_number, again.unchanged, again.customers.len()), (2, 1, 2));
    let (wang, version) = &again.customers[0];
    assert_eq!((wang.name.as_str(), *version > 0, wang.contacts.len()), ("王小明", true, 2));
    assert_eq!(again.first[0].before.as_deref(), Some("小王"));
    assert_eq!(
        (again.customers[1].0.name.as_str(), again.customers[1].1),
        ("李雷", 0),
        "of one household"
    );
}

#[test]
fn bad_rows_come_back_as_a_file_that_can_be_mended() {
    let mut node = Node::in_china();
    let text = "姓名,电话,备注\n王小明,13800138000,\n李娜,4.93E+10,\"a, b\"\n,139,\n";
    let first = plan(&node, text.as_bytes());
    let reason = "line 3, column 2: \"4.93E+10\" is no telephone number";
    assert_eq!((first.refused, first.problems[0].as_str()), (2, reason));
    let to_mend = first.rejects.csv().unwrap();
    node.imports(first).unwrap();
    let mended = to_mend.replace("4.93E+10", "13912345678").replace(",,139", ",李雷,139");
    let second = plan(&node, mended.as_bytes());
    let names: Vec<_> =
        second.customers.iter().map(|(customer, _)| customer.name.as_str()).collect();
    assert_eq!((names, second.refused), (vec!["李娜", "李雷"], 0), "{mended}");
    assert_eq!(second.customers[0].0.note.as_deref(), Some("a, b"));
    assert!(second.customers[0].0.fields.is_empty());
    assert_eq!(node.plans(text).unwrap_err().message.lines().count(), 2);
}

#[test]
fn importing_the_same_file_again_changes_nothing() {
    let mut node = Node::in_china();
    let file = "name,phone,email,wechat\nAnn,,ann@shop.example,\n李娜,13912345678,,\n李娜,13912345678,,\n\
        Bob,13800138000,info@shop.example,\nEve,13800138001,info@shop.example,\n小王,,,wxid_wang\n";
    let first = plan(&node, file.as_bytes());
    assert_eq!((first.customers.len(), first.unchanged), (5, 1));
    node.imports(first).unwrap();
    let again = plan(&node, file.as_bytes());
    assert_eq!((again.customers, again.unchanged), (Vec::new(), 6));
    // A colleague with a number of their own is not the only other holder of a shared address.
    let colleague = plan(&node, b"name,phone,email\nZoe,13800138002,ann@shop.example\n");
    assert_eq!((colleague.customers[0].1, colleague.by_number), (0, 0));
}
