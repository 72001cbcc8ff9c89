//! The one declaration of a request, from which its JSON, its flags, its Python method and its table of options follow.

/// Declares a request: its keys, and after `=` their defaults where those are not the type's own.
///
/// `NAME with flags` makes each key a flag of the same name, whose help is the key's comment. Such a key has a default
/// unless it is a `bool`, an `Option` or a `Vec`. After its comment it may have, in this order:
/// - `#[arg(…)]`: settings of clap, such as `value_name`;
/// - `#[range(…)]`: the limits of a whole number, which `check_ranges` enforces.
///
/// Keys that have no flag follow after `and without flags`.
macro_rules! request {
    ($(#[$about:meta])* $name:ident with flags {$(
        $(#[doc = $help:tt])*
        $(#[arg($($setting:tt)*)])?
        $(#[range($range:expr)])?
        $key:ident: $type:ty $(= $default:expr)?,
    )*} $(and without flags {$($(#[doc = $other_help:tt])* $other:ident: $other_type:ty,)*})?) => {
        request! {
            #[cfg_attr(feature = "flags", derive(clap::Args))]
            $(#[$about])*
            $name {$(
                $(#[doc = $help])*
                #[cfg_attr(feature = "flags", arg(
                    long
                    $(, default_value_t = $default)?
                    $(, value_name = "N", value_parser = clap::value_parser!(u32).range($range))?
                    $(, $($setting)*)?
                ))]
                $key: $type $(= $default)?,
            )* $($(
                $(#[doc = $other_help])*
                #[cfg_attr(feature = "flags", arg(skip))]
                $other: $other_type,
            )*)?}
        }

        impl $name {
            #[allow(dead_code, reason = "some requests have no range")]
            pub(super) fn check_ranges(&self) -> Result<(), $crate::Error> {
                $($($crate::limits::check(stringify!($key), self.$key, $range)?;)?)*
                Ok(())
            }
        }
    };
    ($(#[$about:meta])* $name:ident { $($(#[$help:meta])* $key:ident: $type:ty $(= $default:expr)?,)* }) => {
        $(#[$about])*
        #[derive(Clone, Debug, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
        #[serde(default, deny_unknown_fields)]
        #[non_exhaustive]
        pub struct $name { $($(#[$help])* pub $key: $type,)* }

        impl Default for $name {
            fn default() -> Self {
                Self { $($key: request!(@default $($default)?),)* }
            }
        }
    };
    (@default) => { Default::default() };
    (@default $default:expr) => { $default };
}
pub(crate) use request;
