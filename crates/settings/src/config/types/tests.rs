//! Which values are refused, and with what message.

use super::*;

#[test]
fn a_number_outside_its_limits_is_refused_with_both_limits() {
    let error = RingSeconds::try_from(1).unwrap_err();
    assert_eq!(error.to_string(), "1 is outside 3 to 300 seconds");
    assert_eq!(RingSeconds::try_from(15).unwrap(), RingSeconds::of::<15>());
    assert_eq!(RingSeconds::try_from(-1).unwrap_err().to_string().split(' ').next(), Some("-1"));
}

#[test]
fn a_secret_prints_dots() {
    assert_eq!(format!("{:?}", Secret::new("hunter2")), "Secret(…)");
}

#[test]
fn names_numbers_patterns_and_uris_are_checked() {
    for good in ["ana", "agent001", "a.b-c_d"] {
        assert!(good.parse::<Name>().is_ok(), "{good}");
    }
    for bad in ["", "a b", "ä", "a/b", &"x".repeat(65)] {
        assert!(bad.parse::<Name>().is_err(), "{bad}");
    }
    for good in ["sip:x@127.0.0.1:5070", "sip:127.0.0.1", "sips:a@b", "sip:a@[::1]:5060"] {
        assert!(good.parse::<SipUri>().is_ok(), "{good}");
    }
    for bad in ["", "sip:", "tel:1", "sip:a@", "sip:@b", "sip:a b@c", "sip:<a@b>"] {
        assert!(bad.parse::<SipUri>().is_err(), "{bad}");
    }
    for good in ["http://127.0.0.1:9/x?y=1", "https://alarms.example"] {
        assert!(good.parse::<HttpUrl>().is_ok(), "{good}");
    }
    for bad in ["", "http://", "ftp://x", "alarms.example", "http://a b"] {
        assert!(bad.parse::<HttpUrl>().is_err(), "{bad}");
    }
    for good in ["*", "+49*", "1000"] {
        assert!(good.parse::<Pattern>().is_ok(), "{good}");
    }
    for bad in ["", "*1", "1*2", "**", "a b"] {
        assert!(bad.parse::<Pattern>().is_err(), "{bad}");
    }
}
