"""The baseline for intents: a linear SVM on TF-IDF of character n-grams."""

from sets import Draw


def guesses(draw: Draw) -> list[tuple[int, float]]:
    """The best class of each test sentence, with its score."""
    # Imported here, so that the other parts run on a plain Python.
    from sklearn import feature_extraction, pipeline, svm  # type: ignore[import-not-found, import-untyped, unused-ignore]

    sizes = (1, 3) if draw.is_chinese else (2, 5)
    features = feature_extraction.text.TfidfVectorizer(analyzer="char_wb", ngram_range=sizes, sublinear_tf=True)
    model = pipeline.make_pipeline(features, svm.LinearSVC(random_state=0))
    labels = [label for label, examples in enumerate(draw.classes) for _ in examples]
    model.fit([example for examples in draw.classes for example in examples], labels)
    return [(int(row.argmax()), float(row.max())) for row in model.decision_function([text for _, text in draw.tests])]
