//! The macro that creates `Fact` from a table.

/// Creates `Fact` with one variant per line of the table. A line contains the name of the kind, its fields, and its
/// sentence, which is a format string that can use the fields, and the reader's terms at the start of the table.
macro_rules! facts {
    (
        |$terms:ident| { $(let $term:ident = $meaning:expr;)* }
        $($(#[$comment:meta])* $kind:ident { $($field:ident: $type:ty),* } => $text:literal $(, $value:expr)*;)*
    ) => {
        /// A statement about a run, with typed fields.
        #[derive(Clone, PartialEq, Eq, Debug)]
        pub(crate) enum Fact {
            $($(#[$comment])* $kind { $($field: $type),* },)*
        }

        impl Fact {
            /// Returns the sentence for people.
            #[allow(unused_variables, reason = "some sentences do not contain all fields")]
            pub(crate) fn text(&self, $terms: &Vocabulary) -> String {
                $(let $term = $meaning;)*
                match self {
                    $(Fact::$kind { $($field),* } => format!($text $(, $value)*),)*
                }
            }

            /// Every kind of fact, with the names of its fields and of their parts.
            pub(crate) const KINDS: &'static [(&'static str, &'static [(&'static str, &'static [&'static str])])] =
                &[$((stringify!($kind), &[$((stringify!($field), <$type as crate::sim::evidence::field::FieldParts>::PARTS)),*])),*];

            /// Returns the name of the kind, such as `BecameLeader`. JSON contains it as `became-leader`.
            pub(crate) fn kind(&self) -> &'static str {
                match self {
                    $(Fact::$kind { .. } => stringify!($kind),)*
                }
            }

            /// Reads a fact of this kind, which is named as in JSON.
            #[allow(unused_variables, reason = "some kinds have no fields")]
            pub(super) fn read(kind: &str, fields: &mut crate::sim::evidence::json::UnreadFields) -> serde_json::Result<Fact> {
                type Reader = fn(&mut crate::sim::evidence::json::UnreadFields) -> serde_json::Result<Fact>;
                // Many small functions compile faster than one with all kinds. They have the order of `KINDS`.
                static READERS: &[Reader] =
                    &[$(|fields| Ok(Fact::$kind { $($field: fields.take(stringify!($field))?),* })),*];
                let name = crate::sim::evidence::json::in_rust(kind);
                match Fact::KINDS.iter().position(|(known, _)| *known == name) {
                    Some(index) => READERS[index](fields),
                    None => Err(serde::de::Error::custom(format!("unknown kind of fact `{kind}`"))),
                }
            }

            /// Adds all fields to a map, in the order of the table.
            pub(super) fn write_fields<M: serde::ser::SerializeMap>(&self, map: &mut M) -> Result<(), M::Error> {
                match self {
                    $(Fact::$kind { $($field),* } => {
                        $(crate::sim::evidence::json::write_field(map, stringify!($field), $field)?;)*
                    })*
                }
                Ok(())
            }

            /// Returns all fields with their names.
            pub(super) fn fields(&self) -> Vec<(&'static str, &dyn FactField)> {
                match self {
                    $(Fact::$kind { $($field),* } => vec![$((stringify!($field), $field as &dyn FactField)),*],)*
                }
            }

            pub(super) fn fields_mut(&mut self) -> Vec<&mut dyn FactField> {
                match self {
                    $(Fact::$kind { $($field),* } => vec![$($field as &mut dyn FactField),*],)*
                }
            }
        }
    };
}
