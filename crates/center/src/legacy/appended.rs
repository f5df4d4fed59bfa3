//! A collection that a released version appended to a postcard value. It is left out when empty, so the bytes may end before it.

use std::cell::Cell;
use std::fmt;
use std::marker::PhantomData;

use serde::de::{Deserialize, Deserializer, Error, SeqAccess, Visitor};

/// Reads the field. The items of a map are its pairs: they have the same bytes.
///
/// # Errors
/// It begins, and is not what was written.
pub(crate) fn read<'de, D, C>(deserializer: D) -> Result<C, D::Error>
where
    D: Deserializer<'de>,
    C: Default + Deserialize<'de> + IntoIterator<Item: Deserialize<'de>> + Extend<C::Item>,
{
    if tandem_codec::added::is_tagged() {
        return C::deserialize(deserializer);
    }
    let begins = Cell::new(false);
    let items = Items { begins: &begins, into: PhantomData };
    match deserializer.deserialize_seq(items) {
        Err(_) if !begins.get() => Ok(C::default()),
        read => read,
    }
}

struct Items<'a, C> {
    begins: &'a Cell<bool>,
    into: PhantomData<C>,
}

impl<'de, C> Visitor<'de> for Items<'_, C>
where
    C: Default + IntoIterator<Item: Deserialize<'de>> + Extend<C::Item>,
{
    type Value = C;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("items, or the end")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<C, A::Error> {
        self.begins.set(true);
        if items.size_hint() == Some(0) {
            return Err(A::Error::custom("nothing is not written"));
        }
        let mut all = C::default();
        while let Some(item) = items.next_element()? {
            all.extend([item]);
        }
        Ok(all)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use serde::{Deserialize, Serialize};

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Before {
        name: String,
    }

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Now {
        name: String,
        #[serde(skip_serializing_if = "BTreeMap::is_empty", deserialize_with = "super::read")]
        more: BTreeMap<u8, String>,
    }

    #[test]
    fn what_has_none_is_stored_as_before_and_what_has_some_is_read_whole_or_not_at_all() {
        let name = || "ana".to_owned();
        let before = postcard::to_vec(&Before { name: name() }).unwrap();
        let now = Now { name: name(), more: BTreeMap::new() };
        assert_eq!(postcard::to_vec(&now).unwrap(), before);
        assert_eq!(postcard::from_bytes(&before), Ok(now));
        let now = Now { name: name(), more: BTreeMap::from([(1, "a".into()), (2, "b".into())]) };
        let tagged = tandem_codec::Format::Tagged.encode(&now);
        assert_eq!(tandem_codec::read_tagged(&tagged).as_ref(), Ok(&now));
        let bytes = postcard::to_vec(&now).unwrap();
        assert_eq!(postcard::from_bytes(&bytes), Ok(now));
        for end in before.len() + 1..bytes.len() {
            assert!(postcard::from_bytes::<Now>(&bytes[..end]).is_err(), "{end}");
        }
    }
}
