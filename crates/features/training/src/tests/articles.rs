//! What becomes of a course when knowledge takes one of its articles away.

use tandem_knowledge::Knowledge;
use tandem_knowledge::command::KnowledgeResult;
use tandem_protocol::scope::Scope;

use super::*;
use crate::setup;

impl School {
    fn tells_knowledge(&mut self, command: Value) -> KnowledgeResult {
        self.enters::<Knowledge>("admin", &serde_json::from_value(command).unwrap()).unwrap()
    }

    /// Applies these verbs to an article, one after the other.
    fn edits(&mut self, mut article: KnowledgeResult, verbs: &[&str]) -> KnowledgeResult {
        for verb in verbs {
            let act = json!({ "verb": verb, "version": article.version, "revision": 1 });
            article =
                self.tells_knowledge(json!({ "act": { "number": article.number, "act": act } }));
        }
        article
    }

    fn publishes(&mut self, title: &str) -> KnowledgeResult {
        let place = json!({ "library": 1, "language": "en" });
        let draft = self
            .tells_knowledge(json!({ "write": { "place": place, "content": { "title": title } } }));
        self.edits(draft, &["submit", "approve", "publish"])
    }

    /// Ana's steps done and required, whether she is late, and the articles of which she and trainers are warned.
    fn standing(&self) -> Value {
        let TraineeFile { plans, courses, .. } = self.file("ana");
        let marked =
            courses[0].steps.iter().filter(|step| step.is_archived).map(|step| step.article);
        let warned = setup::read(&self.from, &Scope::Everybody).unwrap().archived_articles;
        assert_eq!(marked.collect::<std::collections::BTreeSet<_>>(), warned);
        json!([plans[0].done, plans[0].steps, plans[0].overdue, warned])
    }
}

#[test]
fn a_plan_does_not_require_an_article_while_it_is_archived_or_deleted() {
    let mut school = School::new();
    let [fares, tolls] = ["Fares", "Tolls"].map(|title| school.publishes(title));
    let steps = json!([{ "article": fares.number }, { "article": tolls.number }]);
    let course = school.makes(&json!({ "course": { "title": "Start", "steps": steps } }));
    let plan = json!({ "title": "New", "roles": ["agent"], "courses": [course], "due": 1 });
    school.makes(&json!({ "plan": plan }));
    school.does("ana", json!({ "do": "read", "course": course, "article": fares.number }));
    let (required, waived) = (json!([1, 2, true, []]), json!([1, 1, false, [tolls.number]]));
    assert_eq!(school.standing(), required);

    let tolls = school.edits(tolls, &["archive"]);
    assert_eq!(school.standing(), waived);
    let tolls = school.edits(tolls, &["restore"]);
    assert_eq!(school.standing(), waived, "readers do not get a draft");
    let tolls = school.edits(tolls, &["submit", "approve", "publish"]);
    assert_eq!(school.standing(), required);
    school.edits(tolls, &["archive", "delete"]);
    assert_eq!(school.standing(), waived);
}
