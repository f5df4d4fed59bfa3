//! Our end of a fax call, seen through the API: its configuration, what it sends, and the pages in its PDFs.

use std::fs;
use std::net::SocketAddr;
use std::process::Command;

use serde_json::{Value, json};
use tandem_modem_api::{Page, WIDTH};

use crate::support::line::Line;
use crate::support::person::{A_MINUTE, Person};
use crate::support::{Node, fresh_directory, wait_until};

pub(super) const NUMBER: &str = "5550100";

const ROW_BYTES: usize = WIDTH as usize / 8;

const MENU: &str = r#"
    start = "answer"
    steps.answer = { do = "answer", next = "music" }
    steps.music = { do = "music", seconds = 60, next = "end" }
    steps.end = { do = "hang_up" }
    steps.fax = { do = "fax", channel = "fax", detect = true }
"#;

pub(super) struct Office(pub(super) Person);

/// A message with a fax.
pub(super) struct Fax {
    pub(super) status: Value,
    /// As poppler reads them from the PDF.
    pub(super) pages: Vec<Page>,
}

/// A fax channel, and a trunk to each of these lines. Their prefixes are 700, 701 and so on.
pub(super) fn configuration(trunks: &[&Line]) -> String {
    let trunk = |(n, line): (u32, &&Line)| {
        format!("[[trunk]]\nname = 't{n}'\nprefix = '{n}'\naddress = 'sip:{}'\n", line.address())
    };
    let trunks: String = (700..).zip(trunks).map(trunk).collect();
    format!(
        "\n{trunks}[[channel]]\nid = 'fax'\nqueue = 'sales'\n[channel.fax]\nnumber = '{NUMBER}'\nretry_seconds = 1\n"
    )
}

pub(super) fn node_at(sip: SocketAddr, trunks: &[&Line]) -> (Node, Office) {
    let (folder, http) = (fresh_directory("fax"), format!("{}:8080", sip.ip()));
    let text = format!(
        "[sip]\nudp = ['{sip}']\ntcp = []\n[http]\nlisten = '{http}'\n[[queue]]\nid = 'sales'\n\
         [[number]]\nnumber = 'menu'\nflow = 'menu'\n[[number]]\nnumber = 'echo'\necho = true\n\
         [[trunk]]\nname = 'srtp'\nprefix = '6'\naddress = 'sip:127.0.36.7'\nsources = ['127.0.36.7']\nsrtp = 'required'\n\
         [[agent]]\nid = 'admin'\npassword = 'admin'\nrole = 'administrator'\n{}",
        configuration(trunks)
    );
    fs::create_dir(folder.join("flows")).unwrap();
    fs::write(folder.join("flows/menu.toml"), MENU).unwrap();
    fs::write(folder.join("node.toml"), text).unwrap();
    let node = Node::start(&folder.join("node.toml"), &http);
    let office = Office(Person::at(node.http, "admin"));
    (node, office)
}

/// A page with so many rows of random dots. Each takes a third of a second.
pub(super) fn page(rows: usize) -> Page {
    let dots = (0..rows * ROW_BYTES).map(|_| rand::random::<u8>());
    Page { width: WIDTH, x_dpi: 204, y_dpi: 196, bits: dots.chain([0; 100 * ROW_BYTES]).collect() }
}

/// The number of a page that [`Office::sends`] has made: the length of its bar in inches.
pub(super) fn number_of(page: &Page) -> u32 {
    let row = page.bits.rchunks(ROW_BYTES).nth(50).unwrap();
    (row.iter().map(|byte| byte.count_ones()).sum::<u32>() + 102) / 204
}

impl Office {
    /// Sends a PDF whose pages each have a black bar. Returns the conversation.
    pub(super) fn sends(&self, to: &str, pages: u32) -> Value {
        let kids: Vec<_> = (1..=pages).map(|n| format!("1{n} 0 R")).collect();
        let mut pdf = format!(
            "%PDF-1.4\n1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj\n\
             2 0 obj <</Type/Pages/Count {pages}/Kids[{}]/MediaBox[0 0 595 40]>> endobj\n",
            kids.join(" ")
        );
        for n in 1..=pages {
            pdf += &format!(
                "1{n} 0 obj <</Type/Page/Parent 2 0 R/Contents 2{n} 0 R>> endobj\n\
                 2{n} 0 obj <</Length 17>>\nstream\n50 10 {:03} 20 re f\nendstream\nendobj\n",
                72 * n
            );
        }
        let (_, file) = self.0.tries("POST", "files", &(pdf + "trailer <</Root 1 0 R>>\n%%EOF\n"));
        let files = json!([{ "name": "bars.pdf", "hash": file["hash"] }]);
        self.0.posts("faxes", &json!({ "channel": "fax", "to": to, "files": files }))["number"]
            .clone()
    }

    pub(super) fn has_sent(&self, conversation: &Value) -> Fax {
        self.fax(conversation, |message| message["fate"] == "delivered")
    }

    pub(super) fn has_received(&self, from: &str) -> Fax {
        let mut conversation = None;
        wait_until(&format!("a fax from {from} is in the inbox"), A_MINUTE, || {
            let inbox = self.0.gets("conversations?list=open&channel=fax");
            let is_it =
                |it: &&Value| it["address"].as_str().is_some_and(|address| address.ends_with(from));
            conversation = inbox["items"].as_array().unwrap().iter().find(is_it).cloned();
            conversation.is_some()
        });
        self.fax(&conversation.unwrap()["number"], |message| message["by"] == "customer")
    }

    fn fax(&self, conversation: &Value, is_it: impl Fn(&&Value) -> bool) -> Fax {
        let (path, mut message) = (format!("conversations/{conversation}"), None);
        wait_until("the fax has ended", A_MINUTE, || {
            message =
                self.0.gets(&path)["messages"].as_array().unwrap().iter().find(&is_it).cloned();
            message.is_some()
        });
        let status = message.unwrap()["fax"].clone();
        let path = format!("/api/v1/{path}/files/{}", status["document"].as_str().expect("a PDF"));
        let (_, pdf) = crate::support::get_bytes(self.0.at, &path, &self.0.token);
        Fax { status, pages: images(&pdf) }
    }
}

fn images(pdf: &[u8]) -> Vec<Page> {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("fax.pdf"), pdf).unwrap();
    assert!(
        Command::new("pdfimages")
            .args(["fax.pdf", "page"])
            .current_dir(&folder)
            .status()
            .unwrap()
            .success()
    );
    let files = (0..).map_while(|n| fs::read(folder.path().join(format!("page-{n:03}.pbm"))).ok());
    let bits = |pbm: Vec<u8>| pbm.splitn(3, |byte| *byte == b'\n').nth(2).unwrap().to_vec();
    files.map(|pbm| Page { bits: bits(pbm), ..page(0) }).collect()
}
