//! The solutions start by their commands, and callers get through their menus.

use std::path::Path;
use std::process::{Child, Command, Stdio};

use crate::support::person::{Person, presses};
use crate::support::{fresh_directory, program};

struct Solution(Child);

impl Solution {
    fn starts(name: &str, folder: &Path) -> (Self, Person) {
        let mut run = Command::new(program());
        let running = Self(
            run.args(["run", "--solution", name])
                .current_dir(folder)
                .stdin(Stdio::null())
                .spawn()
                .unwrap(),
        );
        (running, Person::at("127.0.0.1:8080".parse().unwrap(), "sue"))
    }
}

impl Drop for Solution {
    fn drop(&mut self) {
        let _ended = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// One test, since all listen at the usual address.
#[test]
fn each_serves_its_callers_and_goes_on_with_what_its_user_has_changed() {
    let (folder, sip) = (fresh_directory("solutions"), "127.0.0.1:5060".parse().unwrap());
    let (running, sue) = Solution::starts("utility", &folder);
    sue.sees("orders/setup", "/types/0/id", "fault");
    presses(sip, ("5550100", "1000"), "24701#34701#815#0");
    sue.sees("cdrs", "/items/0/variables/amount", "86.40");
    sue.sees("orders?unit=billing", "/items/0/fields/reading", "815");
    drop(running);

    let file = folder.join("tandem-utility/node.toml");
    std::fs::write(
        &file,
        std::fs::read_to_string(&file).unwrap().replace("Fault report", "Outage"),
    )
    .unwrap();
    let (running, sue) = Solution::starts("utility", &folder);
    sue.sees("orders/setup", "/types/0/name", "Outage");
    sue.sees("orders?q=815", "/items/0/number", 1001);
    drop(running);

    let (running, sue) = Solution::starts("car", &folder);
    sue.sees("customers", "/items/0/fields/city", "010");
    presses(sip, ("4711", "1000"), "11021#29");
    sue.sees("cdrs", "/items/0/variables/customer_name", "Maria Keller (sample)");
    sue.sees("cdrs", "/items/0/variables/said", "Sample weather for Shanghai: rain, 11 degrees.");
    presses(sip, ("4712", "1000"), "1");
    sue.sees("cdrs", "/items/0/from/number", "4712");
    assert!(
        sue.gets("cdrs")["items"][0]["variables"]["said"].is_null(),
        "a stranger is told nothing"
    );
    drop(running);

    let (_running, sue) = Solution::starts("hotline", &folder);
    sue.sees("orders/setup", "/types/0/name_zh", "投诉举报");
}
