//! Converts the variants that a released enum shares with the harness's own.

/// Defines `of_same` and `own_same` for a view. Both return none for a variant that is not listed.
macro_rules! same_variants {
    ($name:ident $(<$life:lifetime>)?: $($variant:ident $fields:tt,)*) => {
        #[allow(unreachable_patterns, reason = "the harness can add variants at any time")]
        impl$(<$life>)? $name$(<$life>)? {
            fn of_same(own: own::$name$(<$life>)?) -> Option<Self> {
                match own {
                    $(own::$name::$variant $fields => Some($name::$variant $fields),)*
                    _ => None,
                }
            }

            fn own_same(self) -> Option<own::$name$(<$life>)?> {
                match self {
                    $($name::$variant $fields => Some(own::$name::$variant $fields),)*
                    _ => None,
                }
            }
        }
    };
}

pub(super) use same_variants;
