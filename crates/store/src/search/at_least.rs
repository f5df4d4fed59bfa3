//! A query for the documents that match at least so many of its clauses.
//!
//! tantivy's own visits every document of every clause. But a document with `needed` clauses has one that is not among the
//! `needed - 1` most common. So only the rarer clauses are walked, and the common ones are asked about their documents.

use tantivy::query::{EnableScoring, Explanation, Query, Scorer, Weight};
use tantivy::{DocId, DocSet, Score, SegmentReader, TERMINATED, TantivyError};

/// The query over queries, and its weight over their weights. `needed` is from 1 to the number of clauses.
#[derive(Debug)]
pub(super) struct AtLeast<T: ?Sized> {
    pub(super) clauses: Vec<Box<T>>,
    pub(super) needed: usize,
}

struct Matches {
    /// The rarest first.
    clauses: Vec<Box<dyn Scorer>>,
    /// How many of them a document may lack.
    spare: usize,
    doc: DocId,
}

impl Clone for AtLeast<dyn Query> {
    fn clone(&self) -> Self {
        Self {
            clauses: self.clauses.iter().map(|clause| clause.box_clone()).collect(),
            needed: self.needed,
        }
    }
}

impl Query for AtLeast<dyn Query> {
    fn weight(&self, scoring: EnableScoring<'_>) -> tantivy::Result<Box<dyn Weight>> {
        let clauses =
            self.clauses.iter().map(|clause| clause.weight(scoring)).collect::<Result<_, _>>()?;
        Ok(Box::new(AtLeast::<dyn Weight> { clauses, needed: self.needed }))
    }
}

impl Weight for AtLeast<dyn Weight> {
    fn scorer(&self, reader: &SegmentReader, boost: Score) -> tantivy::Result<Box<dyn Scorer>> {
        let mut clauses = self
            .clauses
            .iter()
            .map(|clause| clause.scorer(reader, boost))
            .collect::<Result<Vec<_>, _>>()?;
        clauses.sort_by_key(DocSet::size_hint);
        let mut matches = Matches { spare: clauses.len() - self.needed, clauses, doc: 0 };
        matches.seek(0);
        Ok(Box::new(matches))
    }

    fn explain(&self, reader: &SegmentReader, doc: DocId) -> tantivy::Result<Explanation> {
        let mut scorer = self.scorer(reader, 1.0)?;
        let score = (reach(&mut scorer, doc) == doc)
            .then(|| Explanation::new("sum of the clauses", scorer.score()));
        score.ok_or_else(|| TantivyError::InvalidArgument(format!("document {doc} does not match")))
    }
}

impl DocSet for Matches {
    fn advance(&mut self) -> DocId {
        self.seek(TERMINATED.min(self.doc + 1))
    }

    fn seek(&mut self, mut target: DocId) -> DocId {
        loop {
            let rare = self.clauses[..=self.spare].iter_mut();
            let doc = rare.map(|clause| reach(clause, target)).min().unwrap_or(TERMINATED);
            let mut lacking =
                self.clauses.iter_mut().map(|clause| reach(clause, doc)).filter(|at| *at != doc);
            if doc == TERMINATED || lacking.nth(self.spare).is_none() {
                self.doc = doc;
                return doc;
            }
            target = doc + 1;
        }
    }

    fn doc(&self) -> DocId {
        self.doc
    }

    fn size_hint(&self) -> u32 {
        self.clauses[self.spare].size_hint()
    }
}

impl Scorer for Matches {
    fn score(&mut self) -> Score {
        self.clauses.iter_mut().filter(|clause| clause.doc() == self.doc).map(Scorer::score).sum()
    }
}

/// A clause's first document from `target` on.
fn reach(clause: &mut Box<dyn Scorer>, target: DocId) -> DocId {
    match clause.doc() {
        doc if doc >= target => doc,
        doc if doc + 1 == target => clause.advance(),
        _ => clause.seek(target),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use tantivy::collector::TopDocs;
    use tantivy::query::{BooleanQuery, QueryParser};
    use tantivy::schema::{Schema, TEXT};
    use tantivy::{Index, doc};

    use super::*;

    #[test]
    fn it_finds_and_scores_what_the_librarys_query_does() {
        let mut schema = Schema::builder();
        let text = schema.add_text_field("text", TEXT);
        let index = Index::create_in_ram(schema.build());
        let mut writer = index.writer_with_num_threads(1, 20 << 20).unwrap();
        for number in 0..10_000 {
            let divisors = [2, 3, 5, 7, 31, 97, 4_999].into_iter().filter(|by| number % by == 0);
            writer
                .add_document(doc!(text => String::from_iter(divisors.map(|by| format!("{by} ")))))
                .unwrap();
        }
        writer.commit().unwrap();
        let (searcher, parser) =
            (index.reader().unwrap().searcher(), QueryParser::for_index(&index, vec![text]));
        let clauses = || {
            Vec::from(
                ["2 7", "97", "3", "none", "5 31", "4999"]
                    .map(|of| parser.parse_query(of).unwrap()),
            )
        };
        let scores = |query: &dyn Query| {
            let found =
                searcher.search(query, &TopDocs::with_limit(10_000).order_by_score()).unwrap();
            BTreeMap::from_iter(found.into_iter().map(|(score, at)| (at.doc_id, score)))
        };
        for needed in 1..=6 {
            let ours = scores(&AtLeast { clauses: clauses(), needed });
            let theirs =
                scores(&BooleanQuery::union_with_minimum_required_clauses(clauses(), needed));
            assert_eq!(ours.is_empty(), needed == 6);
            assert!(ours.keys().eq(theirs.keys()), "{needed}");
            assert!(ours.iter().all(|(doc, score)| (score - theirs[doc]).abs() < 1e-3), "{needed}");
        }
    }
}
