//! Permissions, and the sets of them that preset roles, custom roles and API keys have.
//!
//! Within an area of the product, each permission includes the lesser ones: whoever manages orders can also open them. So a
//! set is stored as the highest level in each area. The levels are named after the preset roles, because libraries, training
//! plans and workflows name those. A feature declares its area with [`crate::permissions!`].

mod core_areas;

use std::borrow::Cow;
use std::sync::LazyLock;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use serde_json::json;

pub use self::core_areas::*;
use super::entries::Role;

/// Areas of all features together.
const AREAS_MAX: usize = 32;

/// Declares an area and its permissions as constants, and to every program that links this crate.
///
/// `at` is the area's place in lists, below 32. Custom roles and API keys can name the `listed` permissions, and get the
/// `implied` ones only by their level. Each pair in `also` is a permission that gives its level in another area too.
#[macro_export]
macro_rules! permissions {
    (
        #[doc = $about:literal] area $area:ident = $area_name:literal at $place:literal;
        listed { $(#[doc = $doc:literal] $listed:ident = $name:literal from $role:ident;)* }
        $(implied { $(#[doc = $implied_doc:literal] $implied:ident = $implied_name:literal from $implied_role:ident;)* })?
        $(also [$($also:expr),*])?
    ) => {
        #[doc = $about]
        pub const $area: $crate::config::permissions::Area = $crate::config::permissions::Area { name: $area_name, place: $place };
        $($crate::permissions!(@one $area, $doc, $listed, $name, $role);)*
        $($($crate::permissions!(@one $area, $implied_doc, $implied, $implied_name, $implied_role);)*)?
        $crate::config::declared::inventory::submit! {
            $crate::config::permissions::Declaration { area: $area, listed: &[$(($listed, $doc)),*], also: &[$($($also),*)?] }
        }
    };
    (@one $area:ident, $doc:literal, $constant:ident, $name:literal, $role:ident) => {
        #[doc = $doc]
        pub const $constant: $crate::config::permissions::Permission =
            $crate::config::permissions::Permission { name: $name, area: $area, least: $crate::config::entries::Role::$role };
    };
}

/// Something that a custom role allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Permission {
    /// Its name in files and the API.
    pub name: &'static str,
    /// Where it applies.
    pub area: Area,
    /// The lowest preset role that has it.
    pub least: Role,
}

/// A part of the product with its own permissions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Area {
    /// Its name in the API.
    pub name: &'static str,
    /// Its place in lists and in a set.
    pub place: usize,
}

/// A set of permissions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Permissions([Role; AREAS_MAX]);

/// What [`crate::permissions!`] hands to the linker.
#[doc(hidden)]
#[derive(Debug)]
pub struct Declaration {
    pub area: Area,
    /// Each with its description.
    pub listed: &'static [(Permission, &'static str)],
    pub also: &'static [(Permission, Area)],
}

inventory::collect!(Declaration);

static DECLARATIONS: LazyLock<Vec<&Declaration>> = LazyLock::new(|| {
    let mut all = Vec::from_iter(inventory::iter::<Declaration>);
    all.sort_by_key(|declared| declared.area.place);
    assert!(
        all.is_sorted_by(|one, next| one.area.place < next.area.place),
        "two areas have the same place"
    );
    all
});

impl Permission {
    /// Those that custom roles and API keys can name.
    pub fn all() -> impl Iterator<Item = Self> {
        DECLARATIONS.iter().flat_map(|declared| declared.listed).map(|(permission, _)| *permission)
    }

    /// Its area, and the lowest preset role that has it.
    #[must_use]
    pub const fn level(self) -> (Area, Role) {
        (self.area, self.least)
    }
}

impl Serialize for Permission {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name)
    }
}

impl<'de> Deserialize<'de> for Permission {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        static NAMES: LazyLock<Vec<&str>> =
            LazyLock::new(|| Permission::all().map(|of| of.name).collect());
        let name = String::deserialize(deserializer)?;
        Self::all()
            .find(|known| known.name == name)
            .ok_or_else(|| de::Error::unknown_variant(&name, &NAMES))
    }
}

impl JsonSchema for Permission {
    fn schema_name() -> Cow<'static, str> {
        "Permission".into()
    }

    fn json_schema(_generator: &mut SchemaGenerator) -> Schema {
        let listed = DECLARATIONS.iter().flat_map(|declared| declared.listed);
        let choices = listed.map(|(of, about)| json!({ "const": of.name, "description": about.trim(), "type": "string" }));
        json_schema!({ "description": "Something that a custom role allows.", "oneOf": Vec::from_iter(choices) })
    }
}

impl Permissions {
    /// No permission, as a handler has.
    pub const NONE: Self = Self([Role::Handler; AREAS_MAX]);

    /// Those of a preset role.
    #[must_use]
    pub fn of_preset(role: Role) -> Self {
        let mut set = Self::NONE;
        DECLARATIONS.iter().for_each(|declared| set.0[declared.area.place] = role);
        set
    }

    /// These, and those that they include.
    #[must_use]
    pub fn of(permissions: &[Permission]) -> Self {
        let mut set = Self::NONE;
        for permission in permissions {
            let also = DECLARATIONS.iter().flat_map(|declared| declared.also);
            let others = also.filter(|(of, _)| of == permission).map(|(_, area)| *area);
            let levels = others.chain([permission.area]).map(|area| (area, permission.least));
            for (area, role) in levels.chain([LIST_COLLEAGUES.level()]) {
                set.0[area.place] = set.role_in(area).max(role);
            }
        }
        set
    }

    /// Whether the set has this permission.
    #[must_use]
    pub fn has(self, permission: Permission) -> bool {
        self.role_in(permission.area) >= permission.least
    }

    /// The permissions that both sets have.
    #[must_use]
    pub fn intersection(self, other: Self) -> Self {
        Self(std::array::from_fn(|place| self.0[place].min(other.0[place])))
    }

    /// The preset role that the set equals in one area.
    #[must_use]
    pub fn role_in(self, area: Area) -> Role {
        self.0[area.place]
    }

    /// The highest such role.
    #[must_use]
    pub fn highest_role(self) -> Role {
        self.0.into_iter().fold(Role::Handler, Role::max)
    }

    /// Whether a scope applies to some of them. An agent sees their own work, and an administrator everybody's.
    #[must_use]
    pub fn has_scope(self) -> bool {
        self.0.contains(&Role::Supervisor)
    }

    /// The areas in which the set has a permission, with its role there.
    pub fn areas(self) -> impl Iterator<Item = (Area, Role)> {
        DECLARATIONS
            .iter()
            .map(move |declared| (declared.area, self.role_in(declared.area)))
            .filter(|(_, role)| *role > Role::Handler)
    }
}
