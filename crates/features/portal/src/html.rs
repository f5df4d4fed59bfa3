//! Pieces of HTML that several pages use. Text from outside the program gets into a page only through [`escape`].

/// Text for an element's content, or for an attribute in double quotes.
pub(crate) fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

/// A one-line field with its label.
pub(crate) fn input(label: &str, name: &str, value: &str, attributes: &str) -> String {
    let value = escape(value);
    format!(r#"<label>{label}<input name="{name}" value="{value}" {attributes}></label>"#)
}

/// An error above a form.
pub(crate) fn alert(text: &str) -> String {
    format!(r#"<p class="alert" role="alert">{}</p>"#, escape(text))
}
