//! Objects describe the same configuration as the text that they came from.

use std::collections::BTreeMap;

use tandem_center::directory::differences;

use super::*;

fn import(before: &Objects, text: &str) -> Objects {
    imported(before, text, &BTreeMap::new())
}

fn changed(before: &Objects, after: &Objects) -> Vec<String> {
    differences(before, after).map(|(key, _)| key.to_string()).collect()
}

#[test]
fn a_text_survives_import_and_export_however_it_is_written() {
    let inline = "reasons.lunch = '午餐'\nqueue = [{ id = 'q' }]\nteam = []\nscreen = [{ pattern = '1*', action = 'deny' }]";
    let nested = "# Sales.\r\n[[queue]]\r\nid = 'q'\r\n[[agent]]\r\nid = 'a'\r\n[[queue.member]]\r\nagent = 'a'\r\n# The end.";
    let node = Config::built_in();
    for written in [inline, nested, &node.to_publish(), ""] {
        let objects = import(&Objects::new(), written);
        let read = node.with_objects(&Objects::new(), &objects, true).unwrap();
        assert_eq!(json!(read), json!(node.with_published(written).unwrap()), "{written}");
        assert_eq!(changed(&objects, &import(&objects, &text(&objects))), [""; 0]);
        assert_eq!(text(&objects).matches('#').count(), written.matches('#').count());
    }
}

#[test]
fn an_import_changes_only_what_differs_and_keeps_the_order() {
    let (mut objects, mut config) = (Objects::new(), Config::built_in());
    for (ids, expected, archived) in [
        ("cab", "abc", ""),
        ("cdab", "d", ""),
        ("cdb", "a", "a"),
        ("dbc", "c", "a"),
        ("adbc", "a", ""),
    ] {
        let after = import(
            &objects,
            &String::from_iter(ids.chars().map(|id| format!("[[queue]]\nid = '{id}'\n"))),
        );
        assert_eq!(changed(&objects, &after).concat().replace("queue ", ""), expected);
        (config, objects) = (config.with_objects(&objects, &after, true).unwrap(), after);
        let listed =
            |queues: &[Queue]| String::from_iter(queues.iter().map(|queue| queue.id.as_str()));
        assert_eq!([listed(&config.queue), listed(&config.archive.queue)], [ids, archived]);
    }
}
