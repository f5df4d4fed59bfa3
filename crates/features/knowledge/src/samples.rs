//! Articles that a solution starts with: published, in a public library, in Chinese and English.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_store::{json, refuse};

use super::archive::{ArchivedArticle, BATCH_ARTICLES, Batch};
use super::article::{
    Article, ArticleContent, ArticleKind, ArticlePlace, ArticleRevision, ArticleState,
};
use super::library::Library;

/// An article in one language or both.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct KnowledgeSample {
    /// What the solution calls it. One that is there already is left as it is.
    pub key: String,
    /// Its folder in Chinese, and in English.
    #[serde(default)]
    pub category: Vec<String>,
    /// Its tags.
    #[serde(default)]
    pub tags: Vec<String>,
    /// Whether it is in the tree of questions.
    #[serde(default)]
    pub faq: bool,
    /// Whether it is for staff alone, and so in a library that the bot does not read.
    #[serde(default)]
    pub internal: bool,
    /// In Chinese.
    pub zh: Option<ArticleContent>,
    /// In English.
    pub en: Option<ArticleContent>,
}

/// What came of samples.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KnowledgeSampled {
    /// How many articles were new.
    pub taken: u32,
    /// The number of each, by its key and then its language.
    pub numbers: BTreeMap<String, BTreeMap<String, i64>>,
}

/// The files to be uploaded and imported, each a [`Batch`].
///
/// # Errors
/// A sample is wrong, which is named.
pub fn batches(samples: Vec<KnowledgeSample>, owner: &str) -> Result<Vec<Vec<u8>>, ErrorBody> {
    let (mut articles, mut keys) = (Vec::new(), BTreeSet::new());
    for KnowledgeSample { key, category, tags, faq, internal, zh, en } in samples {
        if key.is_empty() || !keys.insert(key.clone()) || zh.is_none() && en.is_none() {
            let why = format!("sample \"{key}\" needs a key of its own, and `zh` or `en`");
            return refuse(ErrorCode::BadRequest, why);
        }
        for (language, content, folder) in
            [("zh", zh, category.first()), ("en", en, category.last())]
        {
            let Some(mut content) = content else { continue };
            content.tags.extend(tags.iter().cloned());
            let kind = if faq { ArticleKind::Faq } else { ArticleKind::Article };
            let (folder, language) = (folder.cloned().unwrap_or_default(), language.to_owned());
            let article = Article {
                key: format!("{language} {key}"),
                family: format!("sample {key}"),
                place: ArticlePlace { library: internal.into(), folder, kind, language },
                owner: owner.to_owned(),
                ..Article::default()
            };
            let (state, writers) = (ArticleState::Published, BTreeSet::from([owner.to_owned()]));
            let head = ArticleRevision { revision: 1, state, writers, ..Default::default() };
            let mut packed = ArchivedArticle {
                article,
                revisions: vec![(head, content)],
                ..ArchivedArticle::default()
            };
            packed.tidy().map_err(|of| {
                ErrorBody::new(of.code, format!("sample \"{key}\": {}", of.message))
            })?;
            articles.push(packed);
        }
    }
    let named = |chinese: &str, english: &str| {
        let is_used = |language: &str| {
            articles.iter().any(|sample| sample.article.place.language == language)
        };
        let names = [("zh", chinese), ("en", english)]
            .into_iter()
            .filter(|(language, _)| is_used(language));
        Vec::from_iter(names.map(|(_, name)| name)).join(" ")
    };
    let (key, name) = ("samples".to_owned(), named("客户问答", "Answers"));
    let mut libraries = vec![Library { key, name, public: true, ..Library::default() }];
    if articles.iter().any(|of| of.article.place.library == 1) {
        let (key, name) = ("internal-samples".to_owned(), named("内部资料", "For staff"));
        libraries.push(Library { number: 1, key, name, ..Library::default() });
    }
    let batch = |some: &[ArchivedArticle]| {
        json(&Batch { libraries: libraries.clone(), articles: some.to_vec() })
    };
    Ok(articles.chunks(BATCH_ARTICLES).map(|some| batch(some).into_bytes()).collect())
}

impl KnowledgeSampled {
    /// Adds what came of one of the [`batches`].
    pub fn add(&mut self, result: super::command::KnowledgeResult) {
        self.taken += result.taken;
        for (key, number) in result.numbers {
            let (language, key) = key.split_once(' ').unwrap_or_default();
            self.numbers.entry(key.to_owned()).or_default().insert(language.to_owned(), number);
        }
    }
}
