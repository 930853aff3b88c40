//! Walks the syntax tree of a file in Rust.
//!
//! Each implementation of `syn`'s `Visit` compiles to up to 300 KB of machine code. So this is the only one, and it has a callback.

use syn::visit::{self, Visit};

/// What the walk does after a node.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Children {
    Visit,
    Skip,
}

struct Walker<'a>(&'a mut dyn FnMut(Node<'_>) -> Children);

macro_rules! nodes {
    ($($kind:ident: $method:ident,)*) => {
        /// The kinds of nodes that a callback gets.
        #[derive(Clone, Copy)]
        pub(super) enum Node<'a> {
            $($kind(&'a syn::$kind),)*
        }

        /// Calls `each` for a node and all below it, parents first.
        pub(super) fn walk(top: Node<'_>, each: &mut dyn FnMut(Node<'_>) -> Children) {
            match top {
                $(Node::$kind(node) => Walker(each).$method(node),)*
            }
        }

        impl<'ast> Visit<'ast> for Walker<'_> {
            // Attributes and paths occur in most nodes, and each would get its own copy.
            $(#[inline(never)]
            fn $method(&mut self, node: &'ast syn::$kind) {
                if (self.0)(Node::$kind(node)) == Children::Visit {
                    visit::$method(self, node);
                }
            })*
        }
    };
}

nodes! {
    AngleBracketedGenericArguments: visit_angle_bracketed_generic_arguments,
    Attribute: visit_attribute,
    Block: visit_block,
    Expr: visit_expr,
    Field: visit_field,
    File: visit_file,
    ImplItemFn: visit_impl_item_fn,
    Item: visit_item,
    Macro: visit_macro,
    PatType: visit_pat_type,
    Path: visit_path,
    Signature: visit_signature,
    Stmt: visit_stmt,
    Type: visit_type,
}
