//! Whole call centres that start by their names: the folders of `config/solutions`, and the sample web service that
//! their flows ask.
//!
//! A solution is configuration only. Its files are written once and are the user's from then on.

mod addition;
pub(crate) mod campaigns;
mod language;
mod quality;
mod separate;
mod service;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::time::Duration;
use std::{fs, io};

use serde_json::{Value, json};
use tandem_http::client::{ClientError, Server};
use tandem_knowledge::samples::KnowledgeSampled;
use tandem_settings::config::centre::Language;
use tandem_settings::config::types::Secret;

use self::language::translated;
pub(crate) use self::quality::REVIEWED;
pub use self::service::serve;

/// Where the shipped flows ask.
pub const SERVICE: &str = "127.0.0.1:8099";

/// What stands before a solution in the file of its node.
const OF_THE_NODE: &str = "[sip]\nudp = [\"127.0.0.1:5060\"]\ntcp = [\"127.0.0.1:5060\"]\n\n\
                           [http]\nlisten = \"127.0.0.1:8080\"\n\n";

/// How a solution presents itself.
#[derive(Debug)]
pub struct Profile {
    /// Its name in English and Chinese.
    pub title: [&'static str; 2],
    /// What it has, in English and Chinese.
    pub summary: [&'static str; 2],
    /// The modules that it has no use for.
    hidden_modules: &'static [&'static str],
}

/// A solution.
#[derive(Clone, Copy, Debug)]
pub struct Solution {
    /// Its id.
    pub name: &'static str,
    /// How it presents itself.
    pub profile: &'static Profile,
    centre: &'static str,
    /// The name and the text of its flow.
    flow: (&'static str, &'static str),
    /// Its articles, and the questions of its exam.
    knowledge: Option<(&'static str, &'static str)>,
    /// Its score card, inspection rules and shifts.
    quality: Option<&'static str>,
    /// What its web service answers, by path.
    service: Option<&'static str>,
    /// A customer to try it with.
    customer: Option<&'static str>,
    /// What simulated callers want, and what units reply.
    pub(crate) samples: &'static str,
    /// What simulated visitors of its web chat ask, and what agents answer.
    pub(crate) chats: &'static str,
    /// Its products and campaigns.
    pub(crate) campaigns: Option<&'static str>,
    /// The simulated agents who work in its campaigns.
    pub(crate) outbound_agents: usize,
    /// Whether its simulated people are Chinese.
    pub(crate) is_chinese: bool,
    /// Whether it joins another solution, which has the usual ids of the queue and the chat.
    is_additional: bool,
}

macro_rules! file {
    ($($part:literal),*) => {
        include_str!(concat!("../../../config/solutions/", $($part),*))
    };
}

macro_rules! named {
    ($name:literal) => {
        Solution {
            name: $name,
            profile: SHOP.profile,
            centre: file!($name, "/centre.toml"),
            flow: ("main", file!($name, "/flows/main.toml")),
            knowledge: None,
            quality: None,
            service: None,
            customer: None,
            samples: "[]",
            chats: "[]",
            campaigns: None,
            outbound_agents: 0,
            is_chinese: false,
            is_additional: false,
        }
    };
}

macro_rules! with_channels {
    ($name:literal) => {
        Solution {
            knowledge: Some((file!($name, "/articles.json"), file!($name, "/questions.json"))),
            quality: Some(file!($name, "/quality.json")),
            service: Some(file!($name, "/service.json")),
            samples: file!($name, "/samples.json"),
            chats: file!($name, "/chats.json"),
            is_chinese: true,
            ..named!($name)
        }
    };
}

/// All that can be installed.
pub const ALL: [Solution; 6] = [
    Solution {
        profile: &Profile {
            title: ["Public hotline", "交通政务热线（12328）"],
            summary: [
                "Complaints and enquiries become work orders with deadlines. With web chat, articles and satisfaction calls.",
                "投诉和咨询生成工单并限时办理，含在线客服、知识库和满意度回访。",
            ],
            hidden_modules: &["sales"],
        },
        campaigns: Some(file!("hotline/campaigns.json")),
        ..with_channels!("hotline")
    },
    Solution {
        profile: &Profile {
            title: ["Motorway toll service", "ETC 客服"],
            summary: [
                "Calls, chat and SMS in one queue, with a bot, balance enquiries and toll disputes.",
                "电话、在线客服和短信统一排队，含机器人、余额查询和扣费争议工单。",
            ],
            hidden_modules: &["sales"],
        },
        ..with_channels!("etc")
    },
    Solution {
        profile: &Profile {
            title: ["Utility", "水电气客服"],
            summary: [
                "Fault reports, meter readings by phone, fee enquiries and payment reminders.",
                "故障报修、电话抄表、费用查询和欠费提醒。",
            ],
            hidden_modules: &["sales"],
        },
        samples: file!("utility/samples.json"),
        service: Some(file!("utility/service.json")),
        campaigns: Some(file!("utility/campaigns.json")),
        chats: file!("utility/chats.json"),
        ..named!("utility")
    },
    Solution {
        profile: &Profile {
            title: ["Driver service", "车主服务"],
            summary: [
                "Greets drivers by name, and reads out weather, shares and news.",
                "识别来电车主，播报天气、股票和新闻。",
            ],
            hidden_modules: &["sales"],
        },
        service: Some(file!("car/service.json")),
        customer: Some(file!("car/customer.json")),
        ..named!("car")
    },
    Solution {
        profile: &Profile {
            title: ["Telesales", "电话销售"],
            summary: [
                "Products, an order line, a predictive campaign and callbacks to lost callers.",
                "商品、订购热线、预测式外呼和未接来电回呼。",
            ],
            hidden_modules: &[],
        },
        campaigns: Some(file!("telesales/campaigns.json")),
        outbound_agents: 4,
        ..named!("telesales")
    },
    Solution {
        profile: &Profile {
            title: ["Follow-up calls", "客户回访"],
            summary: [
                "Automatic surveys and customer care calls, with agents for those that fail.",
                "自动问卷和客户关怀外呼，未成功的转人工处理。",
            ],
            hidden_modules: &["sales"],
        },
        service: Some(file!("follow-up/service.json")),
        campaigns: Some(file!("follow-up/campaigns.json")),
        outbound_agents: 3,
        ..named!("follow-up")
    },
];

/// What `tandem run --demo` plays without a solution.
pub(crate) const SHOP: Solution = Solution {
    name: "shop",
    profile: &Profile { title: ["Shop", "商店"], summary: [""; 2], hidden_modules: &[] },
    centre: file!("../demo/centre.toml"),
    flow: ("bot", file!("../demo/bot.toml")),
    knowledge: Some((file!("../demo/articles.json"), file!("../demo/questions.json"))),
    quality: Some(file!("../demo/quality.json")),
    service: None,
    customer: None,
    samples: file!("../demo/samples.json"),
    chats: file!("../demo/chats.json"),
    campaigns: Some(file!("../demo/campaigns.json")),
    outbound_agents: 2,
    is_chinese: false,
    is_additional: false,
};

impl FromStr for Solution {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        let found = ALL.into_iter().find(|of| of.name.eq_ignore_ascii_case(name));
        found.ok_or_else(|| format!("there are {}", ALL.map(|of| of.name).join(", ")))
    }
}

impl Solution {
    /// The file of its node in the working directory, and whether it had to be written.
    ///
    /// # Errors
    /// It cannot be.
    pub fn install(&self) -> io::Result<(PathBuf, bool)> {
        let folder = PathBuf::from(format!("tandem-{}", self.name));
        let file = folder.join("node.toml");
        let is_new = !file.exists();
        if is_new {
            self.write(&folder, SERVICE)?;
            fs::write(
                &file,
                format!(
                    "[node]\ndata = {:?}\n\n{OF_THE_NODE}{}",
                    folder.join("data"),
                    self.centre()
                ),
            )?;
        }
        Ok((file, is_new))
    }

    /// The language in which it starts by itself, if it has one.
    fn language(&self) -> Option<Language> {
        self.is_chinese.then_some(Language::Zh)
    }

    /// The terms that speech recognition should know, as a TOML list.
    fn vocabulary(&self) -> Option<&'static str> {
        match self.name {
            "hotline" => Some(
                r#"[{ term = "投诉" }, { term = "工单" }, { term = "拒载" }, { term = "网约车" }]"#,
            ),
            "etc" => Some(
                r#"[{ term = "ETC", heard_as = ["一地狮"] }, { term = "挂失" }, { term = "余额" }, { term = "扣费" }]"#,
            ),
            _ => None,
        }
    }

    /// As a demo plays it: with the shop's score card if it has none. One that sells also gets the shop's articles and chats.
    pub(crate) fn with_shared_samples(self) -> Self {
        let (knowledge, chats) =
            if self.sells() { (SHOP.knowledge, SHOP.chats) } else { (self.knowledge, self.chats) };
        Self { quality: self.quality.or(SHOP.quality), knowledge, chats, ..self }
    }

    pub(crate) fn has_knowledge(&self) -> bool {
        self.knowledge.is_some()
    }

    /// The configuration with which it starts by itself.
    pub(crate) fn centre(&self) -> String {
        self.centre_without(self.profile.hidden_modules)
    }

    /// The same for a demo, which hides every module that it has no samples for.
    pub(crate) fn centre_of_demo(&self) -> String {
        let modules = [
            ("sales", self.sells()),
            ("campaigns", self.campaigns.is_some()),
            ("orders", self.samples != "[]"),
            ("knowledge", self.has_knowledge()),
            ("learning", self.has_knowledge()),
        ];
        let unused = modules.into_iter().filter(|(_, is_used)| !is_used);
        self.centre_without(&Vec::from_iter(unused.map(|(module, _)| module)))
    }

    fn centre_without(&self, hidden_modules: &[&str]) -> String {
        let entries = translated(self.centre, self.language());
        if hidden_modules.is_empty() && !self.is_chinese {
            return entries;
        }
        let language = if self.is_chinese { "language = \"zh\"\n" } else { "" };
        let vocabulary =
            self.vocabulary().map(|terms| format!("vocabulary = {terms}\n")).unwrap_or_default();
        format!("[centre]\n{language}{vocabulary}hidden_modules = {hidden_modules:?}\n\n{entries}")
    }

    /// Writes all but the file of the node, for a web service at this address.
    pub(crate) fn write(&self, folder: &Path, service: &str) -> io::Result<()> {
        fs::create_dir_all(folder.join("flows"))?;
        for (name, flow) in self.flows() {
            let flow = translated(flow, self.language());
            fs::write(folder.join(format!("flows/{name}.toml")), flow.replace(SERVICE, service))?;
        }
        self.service.map_or(Ok(()), |answers| fs::write(answers_in(folder), answers))
    }

    pub(crate) fn flows(&self) -> impl Iterator<Item = (&'static str, &'static str)> {
        std::iter::once(self.flow)
    }

    /// Gives a new node its sample customer, articles, exam, score card, shifts and draft campaigns, as soon as it is up.
    pub async fn furnish(self, node: SocketAddr) {
        keep_trying(|| async move {
            let admin = self.give_samples(node).await?;
            self.add_quality(&admin, false).await?;
            self.add_drafts(&admin).await
        })
        .await;
    }

    /// The same without the campaigns, which a demonstration runs itself.
    pub(crate) async fn furnish_demo(self, node: SocketAddr) {
        keep_trying(|| self.give_samples(node)).await;
        // The made-up history ends ten minutes before the start.
        let until = jiff::Timestamp::now().as_millisecond() - 600_000;
        keep_trying(|| async move {
            let server = format!("http://{node}");
            self.add_quality(&logged_in(&server, "admin").await?, true).await?;
            self.add_reviews(&server, until).await
        })
        .await;
    }

    /// Returns the administrator's session.
    async fn give_samples(self, node: SocketAddr) -> anyhow::Result<Server> {
        let admin = logged_in(&format!("http://{node}"), "admin").await?;
        if let Some(customer) = self.customer {
            admin
                .put::<Value>(
                    "/api/v1/customers/0000000000004711?command=sample",
                    &serde_json::from_str::<Value>(customer)?,
                )
                .await?;
        }
        self.add_knowledge(&admin, self.language()).await?;
        Ok(admin)
    }

    /// Adds its articles, its course and its exam, unless they are there. The articles come in both languages, since the bot
    /// answers in both. So does the course, unless a language is given.
    ///
    /// # Errors
    /// The node refuses them.
    pub async fn add_knowledge(self, admin: &Server, only: Option<Language>) -> anyhow::Result<()> {
        let read = serde_json::from_str::<Value>;
        let Some((articles, questions)) = self.knowledge else { return Ok(()) };
        // A certificate is a skill, whose name cannot have Chinese characters.
        let (unwanted, certificate) = match (only, self.name) {
            (Some(Language::Zh), "hotline") => ("en", "12328".to_owned()),
            (Some(Language::Zh), name) => ("en", name.to_uppercase()),
            (Some(Language::En), name) => ("zh", name.to_owned()),
            (None, name) => ("", name.to_owned()),
        };
        let articles = read(articles)?;
        let taken: KnowledgeSampled = admin.post("/api/v1/knowledge/samples", &articles).await?;
        let courses = [("zh", "上岗培训"), ("en", "Basic training")];
        for (language, title) in courses.into_iter().filter(|(language, _)| *language != unwanted) {
            let articles: BTreeMap<_, _> = taken
                .numbers
                .iter()
                .filter_map(|(key, of)| Some((key, of.get(language)?)))
                .collect();
            let exam = json!({ "title": title, "certificate": certificate, "language": language, "articles": articles, "questions": read(questions)? });
            admin.post::<Value>("/api/v1/learning/samples", &exam).await?;
        }
        Ok(())
    }
}

/// Tries for a minute, while a node starts.
pub(crate) async fn keep_trying<T, F: Future<Output = anyhow::Result<T>>>(attempt: impl Fn() -> F) {
    for tries_left in (0..120).rev() {
        match attempt().await {
            Ok(_) => return,
            Err(error) if tries_left == 0 => tracing::warn!(%error, "the samples were not added"),
            Err(error) => tracing::debug!(%error, "the samples have to wait"),
        }
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
}

/// One of a solution's people, whose password is their name.
pub(crate) async fn logged_in(server: &str, person: &str) -> Result<Server, ClientError> {
    let mut server = Server::new(server)?;
    server.log_in(person, &Secret::new(person)).await?;
    Ok(server)
}

/// The file with the answers of the sample web service.
#[must_use]
pub fn answers_in(folder: &Path) -> PathBuf {
    folder.join("service.json")
}
