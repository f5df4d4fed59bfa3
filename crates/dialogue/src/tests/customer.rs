//! A customer in one of the solutions' flows, with the real interpreter and a small library.

use std::collections::BTreeMap;
use std::sync::Arc;

// It brings the steps `customer`, `order` and `notify` of the solutions' flows.
use tandem_center::flow::{
    self, Action, BotInput, Context, Flow, IvrResult, Next, Variables, secret,
};
use tandem_sales as _;
use tandem_understanding::embedding::Embedding;
use tandem_understanding::subjects::Subjects;

use crate::{Article, ArticleMatch, Bot, Library, Outcome, Proposal, Situation};

pub(super) const HOURS: i64 = 1;
const RULES: i64 = 2;

struct Articles;

impl Library for Articles {
    fn search(
        &self,
        (question, _): (&str, Option<&Embedding>),
        _: &str,
        _: Option<i64>,
    ) -> Vec<ArticleMatch> {
        let known = [
            ("open", HOURS, true),
            ("几点", HOURS, true),
            ("Sunday", HOURS, false),
            ("rules", RULES, true),
            ("barrier", RULES, true),
        ];
        let found = known.into_iter().filter(|of| question.contains(of.0));
        found
            .map(|(_, article, is_sure)| ArticleMatch {
                article,
                title: self.read(article).unwrap().title,
                is_sure,
                score: if is_sure { 1.0 } else { 0.45 },
            })
            .collect()
    }

    fn subjects(&self, article: i64) -> Subjects {
        Subjects::of(&self.read(article).unwrap().text)
    }

    fn topics(&self, _: &str) -> Vec<ArticleMatch> {
        Vec::new()
    }

    fn read(&self, article: i64) -> Option<Article> {
        let (title, text) = match article {
            HOURS => ("Opening hours", "From nine to five.".to_owned()),
            RULES => ("The rules", "Drive slowly in the lane. ".repeat(20) + "The end."),
            _ => return None,
        };
        Some(Article { revision: 1, title: title.to_owned(), text })
    }
}

#[derive(Clone)]
pub(super) struct Customer {
    flow: Arc<Flow>,
    pub(super) bot: Arc<Bot>,
    is_voice: bool,
    pub(super) variables: Variables,
    pub(super) next: Next,
    pub(super) last: Option<Outcome>,
    pub(super) proposal: Option<Proposal>,
    pub(super) can_sms: bool,
    pub(super) services_work: bool,
    pub(super) result: &'static str,
    /// The steps that changed something.
    pub(super) actions: usize,
}

impl Customer {
    pub(super) fn of(solution: &str, is_voice: bool) -> Self {
        Self::of_edited(solution, is_voice, ("", ""))
    }

    /// With one replacement in the flow's text.
    pub(super) fn of_edited(solution: &str, is_voice: bool, (old, new): (&str, &str)) -> Self {
        let path = format!(
            "{}/../../config/solutions/{solution}/flows/main.toml",
            env!("CARGO_MANIFEST_DIR")
        );
        let flow = Arc::new(
            Flow::parse("main", &std::fs::read_to_string(path).unwrap().replacen(old, new, 1))
                .unwrap(),
        );
        let mut variables =
            Variables::of_call(if is_voice { "13800138000" } else { "" }, "", "1000");
        let next = flow::start(
            &flow,
            &mut variables,
            Context { open: &|_| true, rated: &mut Vec::new(), warnings: None },
        );
        let bot = Arc::new(Bot::new(Arc::clone(&flow), "bot").unwrap());
        let mut customer = Self {
            flow,
            bot,
            is_voice,
            variables,
            next,
            last: None,
            proposal: None,
            can_sms: true,
            services_work: true,
            result: "1042",
            actions: 0,
        };
        customer.gives(None);
        customer
    }

    /// Each line is what the customer says, `=>`, and parts of the reply. Keys begin with `#`.
    #[track_caller]
    pub(super) fn talks(&mut self, script: &str) -> &mut Self {
        for line in script.trim().lines() {
            let (said, expected) = line.split_once("=>").unwrap();
            let reply = self.says(said.trim());
            assert!(
                expected.split('|').all(|of| reply.contains(of.trim())),
                "{line}\n{reply}\n{:?}",
                self.outcome().why
            );
        }
        self
    }

    pub(super) fn says(&mut self, text: &str) -> String {
        self.gives(Some(match (text, text.strip_prefix('#')) {
            ("(silence)", _) => BotInput::Silence,
            ("(no recognition)", _) => BotInput::CannotListen,
            ("(secret)", _) => BotInput::Secret { token: secret::token("sealed") },
            (_, Some(digits)) => BotInput::Keys { digits: digits.to_owned() },
            (_, None) => BotInput::Said { text: text.to_owned(), phrase: None, digits: None },
        }))
    }

    pub(super) fn outcome(&self) -> &Outcome {
        self.last.as_ref().unwrap()
    }

    #[track_caller]
    pub(super) fn shown_to_agent(&self) -> &BTreeMap<String, String> {
        let Next::Enqueue { data, .. } = &self.next else { panic!("{:?}", self.next) };
        data
    }

    fn gives(&mut self, mut input: Option<BotInput>) -> String {
        let mut lines = Vec::new();
        while let Next::Act(position, action) = self.next.clone() {
            let result =
                if let Some(input) = input.take().or_else(|| self.flow.bot_input(&position)) {
                    let outcome = self.turn(&input);
                    lines.extend(outcome.turn.lines.clone());
                    IvrResult::Turn(Box::new(self.last.insert(outcome).turn.clone()))
                } else if position.bot_expects().is_some() {
                    break;
                } else {
                    self.actions +=
                        usize::from(self.flow.step(&position.step).unwrap().changes_something());
                    self.perform(&action)
                };
            let context = Context { open: &|_| true, rated: &mut Vec::new(), warnings: None };
            self.next = flow::resume(&self.flow, &position, result, &mut self.variables, context);
        }
        lines.join(" ")
    }

    fn turn(&self, input: &BotInput) -> Outcome {
        let situation = Situation {
            variables: &self.variables,
            is_voice: self.is_voice,
            language: &self.flow.spoken_language(&self.variables),
            today: "2027-01-05".parse().unwrap(),
            can_sms: self.can_sms,
            library: &Articles,
            proposal: self.proposal.as_ref(),
            embedding: None,
        };
        self.bot.turn(input, situation)
    }

    fn perform(&self, action: &Action) -> IvrResult {
        let save = if let Action::Http(request) = action {
            &request.save
        } else if let Action::Feature(request) = action {
            &request.save
        } else {
            return IvrResult::Finished;
        };
        IvrResult::Http {
            ok: self.services_work,
            fields: save.keys().map(|of| (of.clone(), self.result.to_owned())).collect(),
        }
    }
}
