//! Numbers as people type, paste and click them: what the trunk is sent, and whose history has the call.

use tandem_center::directory::OutboundRule;
use tandem_center::numbering::Numbering;
use tandem_center::{Command, Directory, Rejected};

use crate::script::{Script, directory};
use crate::trunks::goes_by;

#[test]
fn a_trunk_without_a_prefix_is_sent_digits_whatever_was_pasted() {
    for numbering in [None, Some(Numbering::default()), Some(germany())] {
        for (typed, number) in [
            ("+49 30 5551601", "+49305551601"),
            (" +49\u{a0}(0)30 555-1601\r\n", "+49305551601"),
            ("Tel.: +49 30 5551601,", "+49305551601"),
            ("电话：０１０－６５５２ ９９８８ 转 12", "01065529988"),
            ("+49 30 5551601 Ext. 12", "+49305551601"),
            ("(212) 555-0123 x45", "2125550123"),
            ("tel:%2B49%2030%205551601", "+49305551601"),
            ("*31# 030 5551601", "*31#0305551601"),
            ("reception", "reception"),
        ] {
            let sent = sent(&[("", "")], numbering.clone(), typed);
            assert_eq!(sent, Ok(number.to_owned()), "{typed}");
        }
    }
}

#[test]
fn text_that_is_no_number_is_refused_and_never_escaped() {
    for typed in ["Maria Keller", "030 5551601 or 5551602", "sip:bob@host", "王小明", " "] {
        let refusal = sent(&[("", "")], Some(germany()), typed).unwrap_err().to_string();
        assert!(refusal.contains("it is not a phone number"), "{refusal}");
    }
}

#[test]
fn a_customers_number_needs_no_prefix() {
    for (trunk, numbering, clicked, number) in [
        (("9", ""), None, "030 5551601", "0305551601"),
        (("9", ""), Some(Numbering::default()), "13800138000", "13800138000"),
        (("9", ""), Some(Numbering::default()), "+49305551601", "0049305551601"),
        (("9", ""), Some(germany()), "+49305551601", "0305551601"),
        (("000", "+"), Some(germany()), "+442079460101", "+442079460101"),
        (("9", "+49"), Some(germany()), "030 5551601", "+49305551601"),
        (("", "+"), Some(germany()), "+49305551601", "+49305551601"),
    ] {
        assert_eq!(sent(&[trunk], numbering, clicked), Ok(number.to_owned()), "{trunk:?}");
    }
}

#[test]
fn without_one_trunk_that_fits_the_agent_reads_what_the_administrator_has_to_add() {
    for (trunks, clicked) in [
        (&[][..], "+49305551601"),
        (&[("001", "+1")], "+49305551601"),
        (&[("9", "")], "1234"),
        (&[("8", ""), ("9", "")], "5551601"),
    ] {
        let refusal = sent(trunks, Some(germany()), clicked).unwrap_err().to_string();
        let advice = "no trunk takes this number; an administrator has to add a trunk \
                      (`[[trunk]]`) whose `prefix` is empty or matches it";
        assert_eq!(refusal, format!("cannot dial {clicked:?}: {advice}"));
    }
}

#[test]
fn a_number_with_a_trunks_prefix_and_the_customers_number_lead_to_each_other() {
    for (trunk, dialled, customer) in [
        (("9", ""), "90305551601", "+49305551601"),
        (("0", ""), "00305551601", "+49305551601"),
        (("9", "+49"), "9305551601", "+49305551601"),
        (("000", "+"), "000442079460101", "+442079460101"),
        (("9", "0000"), "90305551601", "+49305551601"),
    ] {
        let plan = with_trunks(&[trunk]).dial_plan(germany());
        assert!(plan.as_recorded(customer).contains(dialled), "{dialled}");
        assert!(plan.meanings(dialled).contains(&customer.to_owned()), "{dialled}");
        assert_eq!(plan.meanings(customer), [customer]);
    }
}

fn germany() -> Numbering {
    Numbering { country: "49".into(), national: "0".into(), ..Numbering::default() }
}

/// With a rule for each prefix, which is replaced by the second text.
fn with_trunks(prefixes: &[(&str, &str)]) -> Directory {
    let rule = |(prefix, add): &(&str, &str)| OutboundRule {
        prefix: (*prefix).into(),
        trunk: "carrier".into(),
        strip: prefix.len() as u8,
        add: (*add).into(),
    };
    Directory { outbound: prefixes.iter().map(rule).collect(), ..directory() }
}

/// What the trunk is sent when an agent dials this.
fn sent(
    prefixes: &[(&str, &str)],
    numbering: Option<Numbering>,
    to: &str,
) -> Result<String, Rejected> {
    let mut script = Script::of_version(5, with_trunks(prefixes));
    if let Some(numbering) = numbering {
        script.gives(Command::Number(Box::new(numbering)));
    }
    script.signs_in("ana", 1);
    let call = script.agent_dials("ana", to)?;
    script.answers(call, 0);
    Ok(goes_by(&script, call, 1).expect("it leaves by the trunk").1.to_string())
}
