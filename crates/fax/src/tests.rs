//! Faxes that are composed with the real converters.

use super::*;

const HEADER_ROWS: usize = 56;

/// Pages of these sizes, each with a black square inch in its top left corner.
fn marked(sizes: &[(f64, f64)]) -> Vec<u8> {
    let mut writer = pdf::Writer::default();
    for size in sizes {
        writer.page(*size, "", &format!("0 {} 72 72 re f", size.1 - 72.0));
    }
    writer.finish()
}

async fn compose(name: &str, content: &[u8]) -> Result<Vec<Page>, Error> {
    let mut composer = Composer::new(3, 1 << 20)?;
    composer.attach(name, content).await?;
    composer.finish("华东 Café").await
}

/// The first and last black column, in bytes, and the first and last black row below the header.
fn ink(page: &Page) -> [usize; 4] {
    let bits = page.bits().unwrap();
    let body = bits[HEADER_ROWS * WIDTH / 8..].iter().enumerate().filter(|(_, byte)| **byte != 0);
    let (x, y): (Vec<_>, Vec<_>) = body.map(|(at, _)| (at % (WIDTH / 8), at / (WIDTH / 8))).unzip();
    [x.iter().min(), x.iter().max(), y.first(), y.last()].map(|of| *of.unwrap())
}

#[tokio::test]
async fn pages_keep_their_size_unless_they_must_be_turned_or_scaled_down() {
    let file = marked(&[(595.0, 842.0), (842.0, 595.0), (1220.0, 1440.0)]);
    let pages = compose("a.pdf", &file).await.unwrap();
    let found: Vec<_> = pages.iter().map(ink).collect();
    assert_eq!(found, [[2, 27, 0, 195], [2, 27, 2097, 2292], [0, 12, 0, 97]]);
    let header = |page: &Page| page.bits().unwrap()[..HEADER_ROWS * WIDTH / 8].to_vec();
    assert!(header(&pages[0]) != header(&pages[1]), "each page has its own number");
    let stored = pdf::write(pages.clone());
    assert!(pdf::read(&stored) == Some(pages.clone()));
    let forwarded = compose("fax.pdf", &stored).await.unwrap();
    let body = forwarded[0].bits().unwrap().split_off(HEADER_ROWS * WIDTH / 8);
    assert!(Some(body) == pages[0].bits(), "forwarding changes no dot");
}

#[tokio::test]
async fn a_picture_fills_the_width_of_the_page() {
    let black_dot =
        b"GIF87a\x01\0\x01\0\x80\0\0\0\0\0\xff\xff\xff,\0\0\0\0\x01\0\x01\0\0\x02\x02D\x01\0;";
    let pages = compose("scan", black_dot).await.unwrap();
    assert_eq!(ink(&pages[0])[..2], [0, 215]);
}

#[tokio::test]
async fn a_fax_is_refused_rather_than_cut() {
    assert_eq!(compose("a.pdf", &marked(&[(99.0, 99.0); 4])).await, Err(Error::TooLarge));
    let damaged = compose("b.pdf", b"%PDF-1.4 and no more").await;
    assert!(matches!(&damaged, Err(Error::File(name, _)) if name == "b.pdf"), "{damaged:?}");
}

#[tokio::test]
async fn the_cover_comes_first_and_its_text_stays_text() {
    let cover = Cover { subject: "<img src=x> 报价".into(), ..Cover::default() };
    let html = cover::html(Some(&cover), "1 < 2\n&c", 1);
    assert!(
        html.contains("主题：</b>&lt;img src=x&gt; 报价") && html.contains("1 &lt; 2<br>&amp;c")
    );
    let mut composer = Composer::new(3, 1 << 20).unwrap();
    composer.attach("a.pdf", &marked(&[(595.0, 72.0)])).await.unwrap();
    composer.introduce(Some(&cover), "请查收").await.unwrap();
    let pages = composer.finish("").await.unwrap();
    assert_eq!(pages.iter().map(|page| page.rows).collect::<Vec<_>>(), [56 + 2292, 56 + 196]);
}
