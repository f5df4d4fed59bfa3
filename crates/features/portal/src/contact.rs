//! The contact form. It becomes a conversation of its channel, as a form on the operator's own site does.

use actix_web::http::{StatusCode, header};
use actix_web::{HttpResponse, web};
use tandem_api::data::attachments::store;
use tandem_center::numbering::is_number;
use tandem_conversations::command::TEXT_CHARACTERS_MAX;
use tandem_conversations::conversation::MessageFile;
use tandem_conversations::{FormSubmission, is_mail_address};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_store::files::StoredFile;
use tandem_store::words::narrow;

use crate::html::{alert, escape, input};
use crate::upload::{FIELDS_BYTES_MAX, Upload};
use crate::visit::{Answer, Page, Visit};

/// Files of a message, and their size together.
const FILES_MAX: usize = 10;
const FILES_MIB_MAX: usize = 25;

const BODY_BYTES_MAX: usize = (FILES_MIB_MAX << 20) + FIELDS_BYTES_MAX;

/// Characters of a name, a phone number or a subject.
const LINE_CHARACTERS_MAX: usize = 200;

const FIELDS: [&str; 5] = ["name", "email", "phone", "subject", "text"];

pub(crate) fn blank(visit: &Visit) -> HttpResponse {
    page(visit, StatusCode::OK, "", [""; 5])
}

pub(crate) fn sent(visit: &Visit) -> HttpResponse {
    let (title, text) = visit.say(
        ("Thank you", "We have received your message and will reply by email."),
        ("谢谢", "我们已收到您的留言，将通过邮件回复。"),
    );
    let body =
        format!(r#"<section class="card" role="status"><h1>{title}</h1><p>{text}</p></section>"#);
    visit.show(StatusCode::OK, &Page { title, translation: "/sent", body })
}

pub(crate) async fn send(visit: &Visit, payload: web::Payload) -> Answer {
    let admitted = visit.admit(0);
    let bytes_max = if admitted.is_ok() { BODY_BYTES_MAX } else { FIELDS_BYTES_MAX };
    let upload = Upload::read(visit, payload, bytes_max).await?;
    let (status, problem) =
        if let Err(error) = admitted.and_then(|()| visit.admit(upload.body.len())) {
            (error.status(), visit.explain(&error).to_owned())
        } else if let Some(problem) = problem(visit, &upload) {
            (StatusCode::BAD_REQUEST, problem)
        } else {
            match submit(visit, &upload).await {
                Ok(()) => {
                    return Ok(HttpResponse::SeeOther()
                        .insert_header((header::LOCATION, visit.location("/sent")))
                        .finish());
                }
                Err(error) if error.code == ErrorCode::TooLarge => {
                    let text = visit.say(
                        "We cannot accept more files today. Please send your message without them.",
                        "今天无法再接收附件，请去掉附件后发送。",
                    );
                    (error.status(), text.to_owned())
                }
                Err(error) => (error.status(), visit.explain(&error).to_owned()),
            }
        };
    // A page cannot fill in a file field.
    let again = visit.say(" Your files are no longer attached.", "附件需要重新选择。");
    let had_files = !upload.files.is_empty() || !upload.is_complete;
    let problem = alert(&(problem + if had_files { again } else { "" }));
    Ok(page(visit, status, &problem, FIELDS.map(|name| upload.field(name))))
}

/// What the visitor has to correct.
fn problem(visit: &Visit, upload: &Upload) -> Option<String> {
    let [name, email, phone, subject, text] = FIELDS.map(|name| upload.field(name));
    let bytes: usize = upload.files.iter().map(|(_, content)| content.len()).sum();
    let is_cut = !upload.is_complete && upload.body.len() == BODY_BYTES_MAX;
    let say = |english: &str, chinese: &str| Some(visit.say(english, chinese).to_owned());
    if is_cut || bytes > FILES_MIB_MAX << 20 || upload.files.len() > FILES_MAX {
        say(
            &format!("You can attach up to {FILES_MAX} files, with {FILES_MIB_MAX} MB in total."),
            &format!("最多可添加 {FILES_MAX} 个附件，总大小不超过 {FILES_MIB_MAX} MB。"),
        )
    } else if !upload.is_complete {
        say(
            "The form did not arrive completely. Please send it again.",
            "表单提交不完整，请重新发送。",
        )
    } else if let Some((file, _)) = upload.files.iter().find(|(_, content)| content.is_empty()) {
        say(&format!("The file “{file}” is empty."), &format!("文件“{file}”是空的。"))
    } else if !is_mail_address(email) {
        say(
            "Enter an email address such as name@example.com.",
            "请输入有效的邮箱地址，例如 name@example.com。",
        )
    } else if !phone.is_empty() && !is_number(&phone.chars().map(narrow).collect::<String>()) {
        say(
            "Enter the phone number in digits, or leave it empty.",
            "请用数字填写电话号码，或者留空。",
        )
    } else if [name, phone, subject].iter().any(|line| line.chars().count() > LINE_CHARACTERS_MAX) {
        say(
            &format!(
                "The name, phone number and subject can each have up to {LINE_CHARACTERS_MAX} characters."
            ),
            &format!("姓名、电话和主题各最多 {LINE_CHARACTERS_MAX} 个字符。"),
        )
    } else if text.is_empty() {
        say("Enter your message.", "请填写留言内容。")
    } else if text.chars().count() > TEXT_CHARACTERS_MAX {
        say(
            &format!(
                "A message can have up to {TEXT_CHARACTERS_MAX} characters. Attach a longer text as a file."
            ),
            &format!("留言最多 {TEXT_CHARACTERS_MAX} 个字符，更长的内容请作为附件发送。"),
        )
    } else {
        None
    }
}

async fn submit(visit: &Visit, upload: &Upload) -> Result<(), ErrorBody> {
    let (api, mut files) = (&visit.api, Vec::new());
    if api.backend.has_no_room() {
        return Err(ErrorBody::new(ErrorCode::Unavailable, "the disk is full"));
    }
    api.waiting.stores(upload.files.iter().map(|(_, content)| content.len()).sum())?;
    for (name, content) in &upload.files {
        let hash = store(api, None, content.clone()).await?.hash;
        files.push(MessageFile { name: name.clone(), hash, ..MessageFile::default() });
    }
    let fields = FIELDS.map(|name| upload.field(name).to_owned());
    // The body itself differs each time, since the browser chooses a new boundary.
    let digest = StoredFile::of(tandem_store::json(&(&fields, &files)).as_bytes()).hash;
    let [name, email, phone, subject, text] = fields;
    FormSubmission { name, email, phone, subject, text, files, digest }
        .submit(api, &visit.channel)
        .await
}

fn page(visit: &Visit, status: StatusCode, problem: &str, typed: [&str; 5]) -> HttpResponse {
    let [name, email, phone, subject, text] = typed;
    let line = |labels: (&str, &str), field, value, attributes: &str| {
        let attributes = format!(r#"maxlength="{LINE_CHARACTERS_MAX}" {attributes}"#);
        input(visit.say(labels.0, labels.1), field, value, &attributes)
    };
    let lines = [
        line(("Name (optional)", "姓名（选填）"), "name", name, r#"autocomplete="name""#),
        // `type="email"` would refuse international addresses.
        line(
            ("Email", "邮箱"),
            "email",
            email,
            r#"inputmode="email" autocomplete="email" autocapitalize="none" required"#,
        ),
        line(
            ("Phone (optional)", "电话（选填）"),
            "phone",
            phone,
            r#"type="tel" autocomplete="tel""#,
        ),
        line(("Subject (optional)", "主题（选填）"), "subject", subject, ""),
    ];
    let [title, message, files, send] = visit.say(
        ["Contact us", "Message", "Attachments (optional)", "Send"],
        ["联系我们", "留言内容", "附件（选填）", "发送"],
    );
    let limits = visit.say(
        format!("Up to {FILES_MAX} files, {FILES_MIB_MAX} MB in total."),
        format!("最多 {FILES_MAX} 个文件，总大小不超过 {FILES_MIB_MAX} MB。"),
    );
    let (action, lines, text) = (visit.link("/contact"), lines.concat(), escape(text));
    let body = format!(
        r#"<h1>{title}</h1>{problem}<form method="post" action="{action}" enctype="multipart/form-data">{lines}
<label>{message}<textarea name="text" rows="7" required>{text}</textarea></label>
<label>{files}<input type="file" name="files" multiple><small>{limits}</small></label>
<button>{send}</button></form>"#
    );
    visit.show(status, &Page { title, translation: "/contact", body })
}
