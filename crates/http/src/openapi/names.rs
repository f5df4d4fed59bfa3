//! The `operationId` and the tag of a route, which become a method and its class in generated clients.
//!
//! Both follow from the method and the path, unless the route gives its own. So no route can be without
//! them, and moving code does not change them.

use tandem_api::routing::endpoint::{Endpoint, Method};

/// The first word of the path, such as `orders`.
pub(super) fn tag(endpoint: &Endpoint) -> &'static str {
    endpoint.tag.or_else(|| segments(endpoint.path).next()).unwrap_or("root")
}

/// A verb and the words of the path, such as `getOrderFile`.
pub(super) fn operation_id(endpoint: &Endpoint, is_list: bool) -> String {
    if let Some(name) = endpoint.name {
        return name.to_owned();
    }
    let is_parameter = |segment: &&str| segment.starts_with('{');
    let segments: Vec<_> = segments(endpoint.path).collect();
    let Some((&last, before)) = segments.split_last() else { return "getRoot".to_owned() };
    let owners = before.iter().filter(|segment| !is_parameter(segment));
    let owner: String = owners.clone().map(|word| pascal(&singular(word))).collect();
    let is_action = !before.is_empty() && singular(last) == last;
    let whole = || match before.last() {
        Some(segment) if is_parameter(segment) => owner.clone(),
        Some(_) | None => owners.clone().map(|word| pascal(word)).collect(),
    };
    let own = if is_parameter(&last) { String::new() } else { pascal(last) };
    match endpoint.method {
        Method::Get if last == "export" => format!("export{}", whole()),
        Method::Get if is_list => format!("list{owner}{own}"),
        Method::Get => format!("get{owner}{own}"),
        Method::Put => format!("put{owner}{own}"),
        Method::Patch => format!("patch{owner}{own}"),
        Method::Delete => format!("delete{owner}{own}"),
        Method::Post if own.is_empty() => format!("actOn{owner}"),
        Method::Post if is_action => {
            let (verb, object) = last.split_once('-').unwrap_or((last, ""));
            format!("{verb}{}{}", whole(), pascal(object))
        }
        Method::Post => format!("create{owner}{}", singular(&own)),
    }
}

/// The segments of a path without their extensions.
fn segments(path: &str) -> impl Iterator<Item = &str> {
    let segments = path.trim_start_matches("/api/v1").split('/');
    segments.filter_map(|segment| segment.split('.').next()).filter(|segment| !segment.is_empty())
}

fn singular(word: &str) -> String {
    match word.strip_suffix("ies") {
        Some(stem) => format!("{stem}y"),
        None if word.ends_with("ss") || word.ends_with("us") => word.to_owned(),
        None => word.strip_suffix('s').unwrap_or(word).to_owned(),
    }
}

/// `wrap-up` as `WrapUp`.
pub(super) fn pascal(words: &str) -> String {
    let capitalized = |word: &str| {
        let mut characters = word.chars();
        let first = characters.next().map(|first| first.to_ascii_uppercase());
        first.into_iter().chain(characters).collect::<String>()
    };
    words.split(['-', '_']).map(capitalized).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::routes::monitoring::status::healthz;
    use tandem_api::routing::endpoint::{delete, get, post, put};

    #[test]
    fn a_route_is_named_after_its_method_and_path() {
        for (endpoint, is_list, expected) in [
            (get("/api/v1/jobs", "", &healthz), true, "listJobs"),
            (get("/api/v1/jobs/{job}", "", &healthz), false, "getJob"),
            (get("/api/v1/jobs/{job}/files/{hash}", "", &healthz), false, "getJobFile"),
            (get("/api/v1/jobs/export.{format}", "", &healthz), false, "exportJobs"),
            (post("/api/v1/libraries", "", &healthz), false, "createLibrary"),
            (post("/api/v1/jobs/{job}", "", &healthz), false, "actOnJob"),
            (post("/api/v1/jobs/{job}/cancel", "", &healthz), false, "cancelJob"),
            (post("/api/v1/jobs/accept-loss", "", &healthz), false, "acceptJobsLoss"),
            (post("/api/v1/jobs/import", "", &healthz), false, "importJobs"),
            (put("/api/v1/jobs/{job}", "", &healthz), false, "putJob"),
            (delete("/api/v1/jobs/{job}", "", &healthz), false, "deleteJob"),
            (post("/api/v1/jobs", "", &healthz).named("startJob"), false, "startJob"),
        ] {
            assert_eq!(operation_id(&endpoint, is_list), expected);
        }
        assert_eq!(tag(&get("/api/v1/jobs/{job}", "", &healthz)), "jobs");
        assert_eq!(tag(&get("/healthz", "", &healthz).tagged("monitoring")), "monitoring");
    }
}
