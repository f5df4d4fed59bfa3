//! Articles as the API shows them. The stored form is in [`crate::article`].

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::article::{Article, ArticleLock, ArticlePlace, ArticleState};

tandem_store::api_view! {
    /// What is known of an article apart from what it says.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
    #[schemars(rename = "Article")]
    pub struct ArticleView from Article {
        /// Its number.
        pub number: i64,
        /// By which an archive knows it.
        pub key: String,
        /// The same for translations of each other.
        pub family: String,
        /// Changes with it, but not with its lock.
        pub version: i64,
        /// Where it is kept.
        pub place: ArticlePlace,
        /// Who began it.
        pub owner: String,
        /// That of the revision that is worked on; without one, `published` or `archived`.
        pub state: ArticleState,
        /// The revision that readers get.
        pub published: Option<i64>,
        /// The revision that is worked on.
        pub working: Option<i64>,
        /// Who wrote that one.
        pub writers: BTreeSet<String>,
        /// The number of its revisions.
        pub latest: i64,
        /// Whether readers ever had it.
        pub was_published: bool,
        /// The edit lock, unless it has expired.
        pub lock: Option<ArticleLock>,
    }
}
