//! The public help page of a form channel: articles, the status of one's own work order, and a contact form.
//!
//! The pages are HTML without scripts, need no account and set no cookie. This feature has no tables: it reads those of
//! knowledge and work orders, and its form becomes a conversation.
//!
//! Read `visit` first: it is one request, and the frame of every page. `articles`, `order` and `contact` are the pages.
//! `html` and `markdown` turn people's text into HTML, and `upload` reads a form with files.

mod articles;
mod contact;
mod feature;
mod html;
mod markdown;
mod order;
mod upload;
mod visit;

/// The feature.
#[derive(Debug)]
pub struct Portal;
