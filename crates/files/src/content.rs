//! The content of a stored file, plain or encrypted, and the encrypted format.
//!
//! ```text
//! "TANDEME1" | key id (8) | random salt (32) | length of the content (8) | check (16) | blocks
//! ```
//!
//! Each block is 64 KiB of content under AES-256-GCM, so a range is read without the rest. The key is derived from the
//! whole header, and so is used for one file only. The nonce is the number of the block.
//!
//! The check is a hash of the header and the file's name, and needs no key. It tells a damaged key id from a key that
//! is missing. It also keeps an upload from passing for an encrypted file, because an upload is named by its own hash.

use std::fs::File;
use std::io::{self, Read, Write};
use std::ops::Range;
use std::os::unix::fs::FileExt as _;
use std::path::Path;

use ring::aead::{Aad, LessSafeKey, Nonce};
use sha2::{Digest as _, Sha256};

use crate::key::Hash;
use crate::keyring::{FileKeys, KeyId, random};

const MAGIC: &[u8; 8] = b"TANDEME1";
const CHECK_BYTES: usize = 16;
const BLOCK_BYTES: u64 = 64 << 10;
const TAG_BYTES: u64 = 16;

/// The first bytes of a file, from which [`key_of`] tells its key.
pub const HEADER_BYTES: u64 = 72;

/// An open file. Reads give its content, whichever way it is stored.
#[derive(Debug)]
pub struct Content {
    file: File,
    bytes: u64,
    cipher: Option<(KeyId, LessSafeKey)>,
    /// Where [`Read`] continues.
    position: u64,
}

/// The key of the file with this name and these first bytes. `None` if it is not encrypted.
#[must_use]
pub fn key_of(name: &Path, start: &[u8]) -> Option<KeyId> {
    parse(name, start).map(|(id, _)| id)
}

/// The size of the encrypted file for content of this size.
#[must_use]
pub fn encrypted_bytes(bytes: u64) -> u64 {
    bytes.saturating_add(HEADER_BYTES + bytes.div_ceil(BLOCK_BYTES) * TAG_BYTES)
}

fn parse(name: &Path, start: &[u8]) -> Option<(KeyId, u64)> {
    let (fields, found) = start.get(..HEADER_BYTES as usize)?.split_last_chunk()?;
    let id = KeyId(*fields.strip_prefix(MAGIC)?.first_chunk()?);
    (check(name, fields) == *found).then_some((id, u64::from_be_bytes(*fields.last_chunk()?)))
}

/// Folder and suffix do not count, so a file can be moved, or set aside as `*.damaged`.
fn check(name: &Path, fields: &[u8]) -> [u8; CHECK_BYTES] {
    let stem = name.file_stem().unwrap_or_default().as_encoded_bytes();
    *Hash::of(&[fields, stem].concat()).0.first_chunk().expect("a hash has 32 bytes")
}

fn nonce(block: u64) -> Nonce {
    let mut nonce = [0; 12];
    nonce[4..].copy_from_slice(&block.to_be_bytes());
    Nonce::assume_unique_for_key(nonce)
}

fn damaged() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "the encrypted content is damaged or was changed")
}

fn open_block<'a>(key: &LessSafeKey, number: u64, block: &'a mut [u8]) -> io::Result<&'a mut [u8]> {
    key.open_in_place(nonce(number), Aad::empty(), block).map_err(|_| damaged())
}

/// A range of an encrypted content of this size. `stored` reads so many bytes of the file at an offset.
fn open_range(
    (key, size): (&LessSafeKey, u64),
    Range { start: from, end }: Range<u64>,
    stored: impl Fn(u64, u64) -> io::Result<Vec<u8>>,
) -> io::Result<Vec<u8>> {
    let mut read = Vec::with_capacity((end - from) as usize);
    for number in from / BLOCK_BYTES..end.div_ceil(BLOCK_BYTES) {
        let start = number * BLOCK_BYTES;
        let length = BLOCK_BYTES.min(size - start);
        let mut block = stored(encrypted_bytes(start), length + TAG_BYTES)?;
        let wanted = from.saturating_sub(start) as usize..length.min(end - start) as usize;
        read.extend_from_slice(&open_block(key, number, &mut block)?[wanted]);
    }
    Ok(read)
}

impl FileKeys {
    /// A range of the content of a file that is elsewhere, of which `stored` fetches ranges. With a current key, it accepts
    /// nothing that is plain, because nothing would authenticate that.
    pub(crate) async fn read_remote<F: Future<Output = io::Result<Vec<u8>>>>(
        &self,
        name: &Path,
        wanted: Range<u64>,
        stored: impl Fn(Range<u64>) -> F,
    ) -> io::Result<Vec<u8>> {
        let header = stored(0..HEADER_BYTES).await?;
        let Some((id, size)) = parse(name, &header) else {
            if self.current.is_some() {
                return Err(damaged());
            }
            return if wanted.is_empty() { Ok(Vec::new()) } else { stored(wanted).await };
        };
        let key = self.find(id).map_err(io::Error::other)?.file_key(&header);
        let wanted = wanted.start..wanted.end.min(size);
        if wanted.is_empty() {
            return Ok(Vec::new());
        }
        let first = encrypted_bytes(wanted.start / BLOCK_BYTES * BLOCK_BYTES);
        let end = encrypted_bytes(wanted.end.next_multiple_of(BLOCK_BYTES).min(size));
        let blocks = stored(first..end).await?;
        open_range((&key, size), wanted, |from, bytes| {
            let block = blocks.get((from - first) as usize..(from - first + bytes) as usize);
            block.map(<[u8]>::to_vec).ok_or_else(damaged)
        })
    }

    /// Opens a stored file.
    ///
    /// # Errors
    /// It cannot be read, or its key is [missing](crate::MissingKey::behind).
    pub fn open(&self, path: &Path) -> io::Result<Content> {
        self.open_as(path, File::open(path)?)
    }

    /// Opens a copy of the stored file with this name.
    ///
    /// # Errors
    /// As [`Self::open`].
    pub fn open_as(&self, name: &Path, file: File) -> io::Result<Content> {
        let plain = Content::plain(file)?;
        let header = plain.read_at(0, HEADER_BYTES)?;
        let Some((id, bytes)) = parse(name, &header) else { return Ok(plain) };
        let key = self.find(id).map_err(io::Error::other)?.file_key(&header);
        if plain.bytes != encrypted_bytes(bytes) {
            return Err(damaged());
        }
        Ok(Content { bytes, cipher: Some((id, key)), ..plain })
    }

    /// Writes `bytes` of content as the stored file with this name: encrypted if there is a current key.
    ///
    /// # Errors
    /// Reading or writing fails.
    pub fn write(
        &self,
        name: &Path,
        bytes: u64,
        mut from: impl Read,
        mut to: impl Write,
    ) -> io::Result<()> {
        let mut key = None;
        if let Some(master) = &self.current {
            let mut header = [&MAGIC[..], &master.id.0, &random()?, &bytes.to_be_bytes()].concat();
            header.extend(check(name, &header));
            to.write_all(&header)?;
            key = Some(master.file_key(&header));
        }
        for number in 0..bytes.div_ceil(BLOCK_BYTES) {
            let mut block = vec![0; BLOCK_BYTES.min(bytes - number * BLOCK_BYTES) as usize];
            from.read_exact(&mut block)?;
            if let Some(key) = &key {
                key.seal_in_place_append_tag(nonce(number), Aad::empty(), &mut block)
                    .expect("a block is far below the limit of GCM");
            }
            to.write_all(&block)?;
        }
        Ok(())
    }

    /// Undoes [`Self::write`] in memory. With a current key, it accepts nothing that is plain.
    ///
    /// # Errors
    /// The bytes are damaged, or were not written with the current key.
    pub fn decrypt(&self, name: &Path, mut stored: Vec<u8>) -> io::Result<Vec<u8>> {
        let Some(master) = &self.current else { return Ok(stored) };
        let is_whole = |(_, bytes)| encrypted_bytes(bytes) == stored.len() as u64;
        if !parse(name, &stored).is_some_and(is_whole) {
            return Err(damaged());
        }
        let (header, blocks) = stored.split_at_mut(HEADER_BYTES as usize);
        let (key, mut content) = (master.file_key(header), Vec::with_capacity(blocks.len()));
        for (number, block) in (0..).zip(blocks.chunks_mut((BLOCK_BYTES + TAG_BYTES) as usize)) {
            content.extend_from_slice(open_block(&key, number, block)?);
        }
        Ok(content)
    }
}

impl Content {
    /// A file's bytes as they are.
    ///
    /// # Errors
    /// Its length is not known.
    pub fn plain(file: File) -> io::Result<Self> {
        Ok(Self { bytes: file.metadata()?.len(), file, cipher: None, position: 0 })
    }

    /// The length of the content when it was opened.
    #[must_use]
    pub fn size(&self) -> u64 {
        self.bytes
    }

    /// The key that it is encrypted with.
    #[must_use]
    pub fn key(&self) -> Option<KeyId> {
        self.cipher.as_ref().map(|(id, _)| *id)
    }

    /// The file below.
    #[must_use]
    pub fn file(&self) -> &File {
        &self.file
    }

    /// Reads `bytes` at an offset; fewer at the end.
    ///
    /// # Errors
    /// They cannot be read, or fail their authentication.
    pub fn read_at(&self, from: u64, bytes: u64) -> io::Result<Vec<u8>> {
        let bytes = bytes.min(self.bytes.saturating_sub(from));
        let stored = |from, bytes| {
            let mut read = vec![0; usize::try_from(bytes).map_err(io::Error::other)?];
            self.file.read_exact_at(&mut read, from).map(|()| read)
        };
        let Some((_, key)) = self.cipher.as_ref().filter(|_| bytes > 0) else {
            return stored(from, bytes);
        };
        open_range((key, self.bytes), from..from + bytes, stored)
    }

    /// The hash of the content.
    ///
    /// # Errors
    /// As [`Self::read_at`].
    pub fn checksum(&self) -> io::Result<Hash> {
        let mut hash = Sha256::new();
        for from in (0..self.bytes).step_by(BLOCK_BYTES as usize) {
            hash.update(self.read_at(from, BLOCK_BYTES)?);
        }
        Ok(Hash(hash.finalize().into()))
    }
}

impl Read for Content {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let read = self.read_at(self.position, buffer.len() as u64)?;
        buffer[..read.len()].copy_from_slice(&read);
        self.position += read.len() as u64;
        Ok(read.len())
    }
}
