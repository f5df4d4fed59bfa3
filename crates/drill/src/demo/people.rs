//! The people of the demonstration: customers who call, and colleagues who answer.
//!
//! All are made up and say so in their names. Their numbers belong to nobody: they are of the ranges
//! that regulators keep for films and books; the Chinese ones begin with 1400, as no mobile phone does.

use tandem_center::CustomerId;

use super::behaviour::Behaviour;
use super::voices::{self, Lines};
use crate::solutions::{SHOP, Solution};

/// Somebody who calls.
#[derive(Debug)]
pub(super) struct Customer {
    pub(super) name: &'static str,
    pub(super) number: &'static str,
    pub(super) lines: Lines,
}

/// Somebody who answers beside the person who looks.
#[derive(Debug)]
pub(super) struct Colleague {
    pub(super) id: &'static str,
    pub(super) name: &'static str,
    pub(super) queues: &'static [&'static str],
    /// How much they know about orders.
    pub(super) orders: u8,
    pub(super) lines: Lines,
}

const fn customer(name: &'static str, number: &'static str, lines: Lines) -> Customer {
    Customer { name, number, lines }
}

const CUSTOMERS: [Customer; 15] = [
    customer("Maria Keller", "+442079460101", voices::LAMP),
    customer("James Carter", "+442079460102", voices::ADDRESS),
    customer("Emily Brooks", "+12025550103", voices::KETTLE),
    customer("Sofia Rossi", "+442079460104", voices::INVOICE),
    customer("Daniel Novak", "+12025550105", voices::PRESENT),
    customer("Grace Okafor", "+442079460106", voices::LAMP),
    customer("Tom Becker", "+442079460107", voices::PRESENT),
    customer("Hannah Lindt", "+12025550108", voices::KETTLE),
    customer("Julia Martin", "+442079460109", voices::INVOICE),
    customer("Peter Walsh", "+12025550110", voices::ADDRESS),
    customer("Lin Wei", "+442079460111", voices::LAMP),
    customer("Nora Haddad", "+442079460112", voices::KETTLE),
    customer("Samuel Adeyemi", "+12025550113", voices::PRESENT),
    customer("Clara Fischer", "+442079460114", voices::INVOICE),
    customer("Oliver Grant", "+12025550115", voices::ADDRESS),
];

const CHINESE_CUSTOMERS: [Customer; 15] = [
    customer("王秀英", "+8614000000101", voices::STATUS_ZH),
    customer("李建国", "+8614000000102", voices::FEE_ZH),
    customer("张丽", "+8614000000103", voices::STATUS_ZH),
    customer("刘志强", "+8614000000104", voices::FEE_ZH),
    customer("陈静", "+8614000000105", voices::STATUS_ZH),
    customer("杨伟", "+8614000000106", voices::FEE_ZH),
    customer("赵敏", "+8614000000107", voices::STATUS_ZH),
    customer("黄海涛", "+8614000000108", voices::FEE_ZH),
    customer("周雪梅", "+8614000000109", voices::STATUS_ZH),
    customer("吴俊", "+8614000000110", voices::FEE_ZH),
    customer("徐婷", "+8614000000111", voices::STATUS_ZH),
    customer("孙德明", "+8614000000112", voices::FEE_ZH),
    customer("马晓燕", "+8614000000113", voices::STATUS_ZH),
    customer("朱鹏", "+8614000000114", voices::FEE_ZH),
    customer("胡玉兰", "+8614000000115", voices::STATUS_ZH),
];

const BOTH: &[&str] = &["orders", "support", "chat"];

const COLLEAGUES: [Colleague; 5] = [
    Colleague { id: "ben", name: "Ben", queues: BOTH, orders: 60, lines: voices::HE },
    Colleague { id: "chen", name: "Chen", queues: BOTH, orders: 40, lines: voices::SHE },
    Colleague { id: "dora", name: "Dora", queues: &["support"], orders: 10, lines: voices::SHE },
    Colleague { id: "emil", name: "Emil", queues: &["support"], orders: 10, lines: voices::HE },
    Colleague { id: "fay", name: "Fay", queues: BOTH, orders: 30, lines: voices::SHE },
];

/// The queue of the campaigns that simulated agents work in.
const OUTBOUND_QUEUE: &[&str] = &["outbound"];

const fn outbound(id: &'static str, name: &'static str) -> Colleague {
    Colleague { id, name, queues: OUTBOUND_QUEUE, orders: 10, lines: voices::OUTBOUND }
}

/// They take no inbound calls, which would go first and leave the campaigns without agents.
static OUTBOUND_AGENTS: [Colleague; 4] = [
    outbound("gina", "Gina"),
    outbound("hana", "Hana"),
    outbound("iris", "Iris"),
    outbound("june", "June"),
];

impl Colleague {
    pub(super) fn is_outbound(&self) -> bool {
        self.queues == OUTBOUND_QUEUE
    }
}

const fn chinese(id: &'static str, name: &'static str) -> Colleague {
    Colleague { id, name, queues: &[], orders: 50, lines: voices::AGENT_ZH }
}

const CHINESE_COLLEAGUES: [Colleague; 5] = [
    chinese("ben", "白洁"),
    chinese("chen", "陈晨"),
    chinese("dora", "董蕊"),
    chinese("emil", "艾米"),
    chinese("fay", "方芳"),
];

/// The area codes of the United Kingdom whose numbers 496 0000 to 496 0999 are kept for films.
const AREAS: [u32; 11] = [113, 114, 115, 116, 117, 118, 121, 131, 141, 151, 161];

/// The people of one language.
#[derive(Debug)]
pub(super) struct Cast {
    pub(super) is_chinese: bool,
    pub(super) customers: &'static [Customer],
    pub(super) colleagues: &'static [Colleague],
}

impl Cast {
    pub(super) fn of(solution: Option<Solution>) -> &'static Self {
        match solution.is_some_and(|solution| solution.is_chinese) {
            true => &Self {
                is_chinese: true,
                customers: &CHINESE_CUSTOMERS,
                colleagues: &CHINESE_COLLEAGUES,
            },
            false => &Self { is_chinese: false, customers: &CUSTOMERS, colleagues: &COLLEAGUES },
        }
    }

    /// The agents who work in the campaigns of a solution, or of the shop.
    pub(super) fn outbound_agents(solution: Option<Solution>) -> &'static [Colleague] {
        &OUTBOUND_AGENTS[..solution.unwrap_or(SHOP).outbound_agents]
    }

    /// All simulated agents.
    pub(super) fn staff(solution: Option<Solution>) -> impl Iterator<Item = &'static Colleague> {
        Self::of(solution).colleagues.iter().chain(Self::outbound_agents(solution))
    }

    /// The caller who has this number.
    pub(super) fn customer(&self, number: &str) -> Option<&'static Customer> {
        self.customers.iter().find(|who| is_same_number(who.number, number))
    }

    /// What the person at this number says to an agent. Even numbers are men's.
    pub(super) fn lines_when_called(&self, number: &str, behaviour: Behaviour) -> Lines {
        let is_man = number.ends_with(['0', '2', '4', '6', '8']);
        match (self.customer(number), behaviour) {
            (Some(who), _) => who.lines,
            _ if self.is_chinese => self.customers[usize::from(is_man)].lines,
            (None, Behaviour::Declines) => voices::DECLINES,
            (None, Behaviour::WantsCallback) => voices::WANTS_CALLBACK,
            (None, Behaviour::OptsOut) => voices::OPTS_OUT,
            _ if is_man => voices::HE_BUYS,
            _ => voices::SHE_BUYS,
        }
    }

    /// The name and the number of a campaign's lead. The number ends as `serial` does, and repeats after 78,000.
    pub(super) fn lead(&self, serial: usize) -> (String, String) {
        const MEN: [usize; 5] = [1, 4, 6, 9, 12];
        const WOMEN: [usize; 5] = [0, 2, 3, 5, 7];
        let serial = serial % 78_000;
        if self.is_chinese {
            return (self.stranger(serial).0, format!("+86140002{serial:05}"));
        }
        let first = [MEN, WOMEN][serial % 2][serial / 2 % MEN.len()];
        let (name, _) = self.stranger(first + self.customers.len() * (serial + serial / 10));
        (name, format!("+1{}55501{:02}", 212 + serial / 100, serial % 100))
    }

    /// The one of two texts that is in their language.
    pub(super) fn says(&self, english: &'static str, chinese: &'static str) -> &'static str {
        if self.is_chinese { chinese } else { english }
    }

    /// The name with the mark, as everybody sees it.
    pub(super) fn marked(&self, name: &str) -> String {
        format!("{name}{}", self.says(" (simulated)", "（模拟）"))
    }

    /// The name and the number of one of the many who called in the past. They repeat after 11,000.
    pub(super) fn stranger(&self, serial: usize) -> (String, String) {
        let name = |step: usize| self.customers[serial / step % self.customers.len()].name;
        let (one, other) = (name(1), name(self.customers.len()));
        let (name, number) = if self.is_chinese {
            (
                one.chars().take(1).chain(other.chars().skip(1)).collect(),
                format!("+86140001{:05}", serial % 11_000),
            )
        } else {
            let words = one.split(' ').take(1).chain(other.split(' ').skip(1));
            (
                Vec::from_iter(words).join(" "),
                format!("+44{}4960{:03}", AREAS[serial / 1_000 % AREAS.len()], serial % 1_000),
            )
        };
        (self.marked(&name), number)
    }
}

/// Whether two numbers have the same last ten digits, as they do with and without a country code.
pub(super) fn is_same_number(one: &str, other: &str) -> bool {
    one.bytes().rev().take(10).eq(other.bytes().rev().take(10))
}

/// The id of the record of the customer at this place of a cast.
pub(super) fn customer_id(place: usize) -> CustomerId {
    CustomerId(place as u64 + 1)
}
