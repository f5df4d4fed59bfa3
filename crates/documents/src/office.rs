//! LibreOffice: prints office documents as PDF, and turns the formats that we do not read into those that we do.

use std::fs;

use crate::kinds::{self, Kind};
use crate::sandbox::blocking;
use crate::{Error, Program, Sandbox, letters, programs};

/// A text is decoded in the node's own memory. This is some hundred pages.
const TEXT_BYTES_MAX: usize = 2 << 20;

/// Macros are off, and the checks of a first start are skipped. The locale gives A4 paper.
const SETTINGS: [(&str, &str, &str); 4] = [
    ("Office.Common/Security/Scripting", "DisableMacrosExecution", "true"),
    ("Office.Common/Security/Scripting", "BlockUntrustedRefererLinks", "true"),
    ("Setup/Product", "ooSetupLastVersion", "99.9"),
    ("Setup/L10N", "ooSetupSystemLocale", "zh-CN"),
];

/// The parts of LibreOffice, which are separate packages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Application {
    Writer,
    Calc,
    Impress,
    Math,
}

impl Application {
    pub(crate) fn program(self) -> Result<Program, Error> {
        let (library, package) = match self {
            Self::Writer => ("libswlo.so", "libreoffice-writer-nogui"),
            Self::Calc => ("libsclo.so", "libreoffice-calc-nogui"),
            Self::Impress => ("libPresentationMinimizerlo.so", "libreoffice-impress-nogui"),
            Self::Math => ("libsmlo.so", "libreoffice-math-nogui"),
        };
        let program = Program { name: "soffice", package };
        let is_installed = program.find()?.with_file_name(library).exists();
        is_installed.then_some(program).ok_or(Error::Missing { package })
    }
}

/// Prints a document as PDF. A PDF is returned as it is.
///
/// # Errors
/// The file is of another kind or damaged, or LibreOffice is missing.
pub async fn to_pdf(name: &str, content: &[u8]) -> Result<Vec<u8>, Error> {
    if kinds::is_pdf(content) {
        return Ok(content.to_vec());
    }
    let sandbox = Sandbox::new()?;
    sandbox.write("input", content).await?;
    let name = name.to_owned();
    let ((program, file), sandbox) =
        blocking(move || Ok((prepare(&sandbox, &name)?, sandbox))).await?;
    sandbox.run(program, &arguments("pdf", &file)).await?;
    blocking(move || result(&sandbox, "pdf")).await
}

/// Gives the input the name and the encoding that LibreOffice needs.
fn prepare(sandbox: &Sandbox, name: &str) -> Result<(Program, String), Error> {
    let mut content = sandbox.take("input")?;
    let (application, extension) = match kinds::of(&content)? {
        Kind::Office(application, extension) => (application, extension),
        Kind::Pdf | Kind::Picture => {
            return Err(Error::because("this is a picture, not a document"));
        }
        Kind::Text if content.len() > TEXT_BYTES_MAX => {
            return Err(Error::too_much(format_args!("{} MiB of text", TEXT_BYTES_MAX >> 20)));
        }
        Kind::Text => {
            let (text, _) = letters::decode(&content)?;
            if text.trim().is_empty() {
                return Err(Error::because("the file has no text"));
            }
            let is_html = kinds::is_html(name, &text)?;
            content = if is_html { in_ascii(&text) } else { text }.into_bytes();
            (Application::Writer, if is_html { "html" } else { "txt" })
        }
    };
    let program = application.program()?;
    programs::require_chinese_font()?;
    // LibreOffice would leave them out without a word.
    if let Err(missing) = Application::Math.program()
        && kinds::has_formulas(&content)
    {
        return Err(missing);
    }
    Ok((program, set_up(sandbox, extension, &content)?))
}

/// A page that reads the same whichever encoding it declares.
fn in_ascii(page: &str) -> String {
    page.chars()
        .map(|c| if c.is_ascii() { c.to_string() } else { format!("&#{};", u32::from(c)) })
        .collect()
}

pub(crate) fn convert(
    application: Application,
    from: &str,
    to: &str,
    content: &[u8],
) -> Result<Vec<u8>, Error> {
    let (program, sandbox) = (application.program()?, Sandbox::new()?);
    let file = set_up(&sandbox, from, content)?;
    sandbox.run_blocking(program, &arguments(to, &file))?;
    result(&sandbox, to)
}

/// Writes the profile and the input, and returns the input's name.
fn set_up(sandbox: &Sandbox, extension: &str, content: &[u8]) -> Result<String, Error> {
    let items = SETTINGS.map(|(path, name, value)| {
        format!("<item oor:path='/org.openoffice.{path}'><prop oor:name='{name}'><value>{value}</value></prop></item>")
    });
    let namespace = "http://openoffice.org/2001/registry";
    let settings = format!("<oor:items xmlns:oor='{namespace}'>{}</oor:items>", items.concat());
    let profile = sandbox.path().join(".config/libreoffice/4/user");
    fs::create_dir_all(&profile)?;
    fs::write(profile.join("registrymodifications.xcu"), settings)?;
    let file = format!("input.{extension}");
    fs::write(sandbox.path().join(&file), content)?;
    Ok(file)
}

fn arguments<'a>(format: &'a str, file: &'a str) -> Vec<&'a str> {
    // Without a filter, LibreOffice reads a damaged file as plain text.
    let filter = match file {
        "input.doc" => Some("--infilter=MS Word 97"),
        "input.xls" => Some("--infilter=MS Excel 97"),
        "input.ppt" => Some("--infilter=MS PowerPoint 97"),
        "input.html" => Some("--infilter=HTML (StarWriter)"),
        "input.txt" => Some("--infilter=Text (encoded):UTF8"),
        _ => None,
    };
    filter.into_iter().chain(["--headless", "--norestore", "--convert-to", format, file]).collect()
}

/// LibreOffice reports success even if it could not open the file.
fn result(sandbox: &Sandbox, format: &str) -> Result<Vec<u8>, Error> {
    let file = format!("input.{format}");
    if !sandbox.path().join(&file).exists() {
        return Err(Error::because(
            "the file is damaged or has a password: save it again, without one",
        ));
    }
    sandbox.take(&file)
}
