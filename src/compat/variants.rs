//! Converts the variants that a released enum shares with the harness's own.

/// Defines `of_same` and `own_same` for a view. Both give a variant back as the error if it is not listed.
macro_rules! same_variants {
    ($name:ident $(<$life:lifetime>)?: $($variant:ident $fields:tt,)*) => {
        #[allow(unreachable_patterns, reason = "the harness can add variants at any time")]
        impl$(<$life>)? $name$(<$life>)? {
            fn of_same(own: own::$name$(<$life>)?) -> Result<Self, own::$name$(<$life>)?> {
                match own {
                    $(own::$name::$variant $fields => Ok($name::$variant $fields),)*
                    other => Err(other),
                }
            }

            fn own_same(self) -> Result<own::$name$(<$life>)?, Self> {
                match self {
                    $($name::$variant $fields => Ok(own::$name::$variant $fields),)*
                    other => Err(other),
                }
            }
        }
    };
}

pub(super) use same_variants;
