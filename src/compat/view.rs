//! Converts between a released type and the harness's own.

/// A released type that shows one of the harness's. It lacks whatever the harness has gained since.
pub(super) trait View {
    type Own;

    fn of(own: &Self::Own) -> Self;

    fn own(&self) -> Self::Own;
}

impl<V: View> View for Option<V> {
    type Own = Option<V::Own>;

    fn of(own: &Self::Own) -> Self {
        own.as_ref().map(V::of)
    }

    fn own(&self) -> Self::Own {
        self.as_ref().map(V::own)
    }
}

impl<V: View> View for Vec<V> {
    type Own = Vec<V::Own>;

    fn of(own: &Self::Own) -> Self {
        own.iter().map(V::of).collect()
    }

    fn own(&self) -> Self::Own {
        owned(self)
    }
}

pub(super) fn owned<V: View>(views: &[V]) -> Vec<V::Own> {
    views.iter().map(V::own).collect()
}

/// Makes a struct a view of the one with its name in the module `own`. `others` are the fields that only the harness has.
macro_rules! view {
    ($name:ident same: $($same:ident),*; viewed: $($viewed:ident),*; $(others: $($other:ident = $value:expr),*;)?) => {
        impl View for $name {
            type Own = own::$name;

            fn of(own: &own::$name) -> $name {
                $name { $($same: own.$same.clone(),)* $($viewed: View::of(&own.$viewed),)* }
            }

            fn own(&self) -> own::$name {
                own::$name { $($same: self.$same.clone(),)* $($viewed: self.$viewed.own(),)* $($($other: $value,)*)? }
            }
        }
    };
}

pub(super) use view;
