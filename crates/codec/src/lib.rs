//! How commands, state and legs become bytes.
//!
//! From version 6 on, each field and variant is tagged with its position in its declaration. So names may change freely, and a new
//! field or variant goes at the end. A reader skips unknown fields and fills in missing optional ones.

pub mod added;
mod nesting;

use serde::{Deserialize, Serialize};

/// An encoding of replicated values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// serde-brief with numbers as keys. It cannot tell `Some(None)` or `Some(())` from `None`.
    Tagged,
    /// postcard, as versions 3 to 5 wrote it. It has no place for [`added`] fields.
    Legacy,
}

/// Why a value cannot be encoded or decoded.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Error(String);

impl From<postcard::DeserializerError<postcard::UnexpectedEnd, !>> for Error {
    fn from(error: postcard::DeserializerError<postcard::UnexpectedEnd, !>) -> Self {
        Self(error.to_string())
    }
}

impl Format {
    /// The format of a cluster's version.
    #[must_use]
    pub fn of(version: u8) -> Self {
        if version >= 6 { Self::Tagged } else { Self::Legacy }
    }

    /// The bytes of a value that this format can hold.
    ///
    /// # Panics
    /// A rule has set an [`added`] field below version 6.
    #[must_use]
    pub fn encode<T: Serialize + ?Sized>(self, value: &T) -> Vec<u8> {
        match self {
            Self::Tagged => append_tagged(value, Vec::new()),
            Self::Legacy => {
                postcard::to_vec(value).expect("added fields are empty below version 6")
            }
        }
    }

    /// Reads a value that fills these bytes.
    ///
    /// # Errors
    /// They are damaged, or of another type.
    pub fn decode<'a, T: Deserialize<'a>>(self, bytes: &'a [u8]) -> Result<T, Error> {
        match self {
            Self::Tagged => read_tagged(bytes),
            Self::Legacy => read_postcard(bytes),
        }
    }
}

/// Appends a value in [`Format::Tagged`].
#[must_use]
pub fn append_tagged<T: Serialize + ?Sized>(value: &T, bytes: Vec<u8>) -> Vec<u8> {
    let _scope = added::Allowed::enter();
    // The library's shortcuts would compile every type twice.
    let mut serializer = serde_brief::Serializer::new(bytes).use_indices(true);
    value.serialize(&mut serializer).expect("a vector takes all bytes");
    serializer.into_output()
}

/// Reads a value in [`Format::Tagged`] that fills these bytes.
///
/// # Errors
/// They are damaged, of another type, or nested more than 128 deep.
pub fn read_tagged<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<T, Error> {
    let _scope = added::Allowed::enter();
    nesting::check(bytes)?;
    let mut deserializer = serde_brief::Deserializer::new(bytes);
    let value = T::deserialize(&mut deserializer).map_err(|error| Error(error.to_string()))?;
    nothing_left(deserializer.into_input()).map(|()| value)
}

/// Reads a value without tags that fills these bytes.
///
/// # Errors
/// They are damaged, or of another type.
pub fn read_postcard<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<T, Error> {
    let (value, rest) = postcard::take_from_bytes(bytes)?;
    nothing_left(rest).map(|()| value)
}

fn nothing_left(rest: &[u8]) -> Result<(), Error> {
    if rest.is_empty() { Ok(()) } else { Err(Error(format!("{} bytes too many", rest.len()))) }
}

/// Bytes to hash or to count. They are the same in every build that can hold the value.
#[must_use]
pub fn canonical<T: Serialize + ?Sized>(value: &T) -> Vec<u8> {
    postcard::to_vec(value).unwrap_or_else(|_| append_tagged(value, Vec::new()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Released {
        id: u8,
    }

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Grown {
        renamed: u8,
        #[serde(skip)]
        local: u8,
        #[serde(default, skip_serializing_if = "Option::is_none", with = "added")]
        first: Option<u8>,
        #[serde(default, skip_serializing_if = "Option::is_none", with = "added")]
        second: Option<u8>,
    }

    const UNSET: Grown = Grown { renamed: 7, local: 0, first: None, second: None };
    const SET: Grown = Grown { second: Some(9), ..UNSET };

    #[test]
    fn an_empty_added_field_changes_no_byte_in_either_format() {
        for format in [Format::Tagged, Format::Legacy] {
            let released = format.encode(&(Released { id: 7 }, "next"));
            assert_eq!(format.encode(&(UNSET, "next")), released);
            assert_eq!(format.decode(&released), Ok((UNSET, "next")));
        }
        assert_eq!(canonical(&UNSET), [7]);
    }

    #[test]
    fn a_set_field_is_tagged_and_never_silently_dropped() {
        let bytes = Format::Tagged.encode(&SET);
        assert_eq!(bytes, [17, 3, 0, 3, 7, 3, 2, 3, 9, 18]);
        assert_eq!(read_tagged(&bytes), Ok(SET));
        assert_eq!(read_tagged(&bytes), Ok(Released { id: 7 }));
        assert!(postcard::to_vec(&SET).is_err());
        assert_eq!(canonical(&SET), bytes);
    }

    #[test]
    fn every_kind_of_variant_is_stored_by_its_number() {
        #[derive(Debug, PartialEq, Serialize, Deserialize)]
        enum Kind {
            Unit,
            Newtype(u8),
            Tuple(u8, u8),
            Struct { id: u8 },
        }
        let all = [Kind::Unit, Kind::Newtype(7), Kind::Tuple(7, 8), Kind::Struct { id: 7 }];
        let bytes = Format::Tagged.encode(&all);
        assert_eq!(
            bytes,
            [
                &[15, 3, 0][..],
                &[17, 3, 1, 3, 7, 18],
                &[17, 3, 2, 15, 3, 7, 3, 8, 16, 18],
                &[17, 3, 3, 17, 3, 0, 3, 7, 18, 18, 16]
            ]
            .concat()
        );
        assert_eq!(read_tagged(&bytes), Ok(all));
    }

    #[test]
    fn cut_overlong_and_deeply_nested_bytes_are_refused() {
        let bytes = Format::Tagged.encode(&SET);
        assert!((0..bytes.len()).all(|end| read_tagged::<Grown>(&bytes[..end]).is_err()));
        assert!(read_tagged::<Grown>(&[&bytes[..], &[0]].concat()).is_err());
        let nested = |depth| {
            [vec![17, 3, 0, 3, 7, 3, 9], vec![15; depth], vec![16; depth], vec![18]].concat()
        };
        assert_eq!(
            [127, 128, 100_000].map(|depth| read_tagged::<Grown>(&nested(depth)).is_ok()),
            [true, false, false]
        );
        let flat = (
            "\x0f".repeat(300),
            vec![15_u64; 300],
            vec![u64::MAX; 300],
            vec![f64::from_bits(0x0f0f); 300],
        );
        assert_eq!(read_tagged(&Format::Tagged.encode(&flat)), Ok(flat));
    }
}
