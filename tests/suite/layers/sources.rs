//! Finds the paths that a crate's sources name, and follows them to the file that defines the item.
//!
//! This knows no types. So a method counts as a part of its type, wherever its `impl` block is.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use proc_macro2::{Delimiter, TokenStream, TokenTree};
use syn::punctuated::Punctuated;
use syn::visit::{self, Visit};
use syn::{Attribute, Expr, Item, Meta, Token, UseTree, Visibility};

/// The segments of a path.
pub(super) type Segments = Vec<String>;

/// How a source names a path.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// `use`
    Import,
    /// `pub use`
    Export,
    /// `pub(crate) use` or `pub(super) use`
    InternalExport,
    Macro,
    Call,
    Other,
}

/// A path, as a source writes it.
pub(super) struct Mention {
    pub(super) file: String,
    /// The module around the path, which can be an inline one.
    pub(super) module: Segments,
    pub(super) path: Segments,
    pub(super) kind: Kind,
    is_in_test_item: bool,
}

impl Mention {
    pub(super) fn is_export(&self) -> bool {
        matches!(self.kind, Kind::Export | Kind::InternalExport)
    }

    /// Returns the name in the crate's root through which the path leads, if it starts there.
    pub(super) fn name_in_root(&self) -> Option<&String> {
        let supers = self.path.iter().take_while(|segment| *segment == "super").count();
        if self.path[0] == "crate" {
            self.path.get(1)
        } else if supers == self.module.len() {
            self.path.get(supers)
        } else {
            None
        }
    }
}

impl std::fmt::Display for Mention {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "{} uses {}", self.file, self.path.join("::"))
    }
}

#[derive(Default)]
struct Module {
    file: String,
    items: BTreeSet<String>,
    imports: BTreeMap<String, Segments>,
    globs: Vec<Segments>,
}

/// The sources of a crate, with all features and for all targets at once.
#[derive(Default)]
pub(super) struct Sources {
    pub(super) mentions: Vec<Mention>,
    modules: BTreeMap<Segments, Module>,
    test_modules: BTreeSet<Segments>,
    /// For each mention. Several tests need this, after all files have been added.
    used_files: OnceLock<Vec<Option<String>>>,
}

impl Sources {
    /// Adds a file. Its name is relative to the crate's `src`.
    pub(super) fn add(&mut self, file: &str, text: &str) {
        let syntax = syn::parse_file(text).unwrap_or_else(|error| panic!("{file}: {error}"));
        let mut reader = Reader { sources: self, file, module: module_of(file), blocks: Vec::new(), is_test: false };
        reader.current().file = file.to_owned();
        reader.visit_file(&syntax);
    }

    pub(super) fn files(&self) -> impl Iterator<Item = &str> {
        self.modules.values().map(|module| module.file.as_str())
    }

    /// Returns the mentions outside of `#[cfg(test)]` that lead to another file, each with that file.
    pub(super) fn uses(&self) -> impl Iterator<Item = (&Mention, &str)> {
        let files =
            self.used_files.get_or_init(|| self.mentions.iter().map(|mention| self.used_file(mention)).collect());
        self.mentions.iter().zip(files).filter_map(|(mention, file)| Some((mention, file.as_deref()?)))
    }

    fn used_file(&self, mention: &Mention) -> Option<String> {
        if !self.can_leave_module(mention) || self.is_test(mention) {
            return None;
        }
        let (module, is_item) = self.resolve(&mention.module, &mention.path, &mut Vec::new())?;
        let file = &self.modules.get(&module)?.file;
        (is_item && *file != mention.file).then(|| file.clone())
    }

    /// Most mentions are variables, and resolving all of them would take seconds.
    fn can_leave_module(&self, mention: &Mention) -> bool {
        let [name] = &mention.path[..] else { return true };
        self.modules
            .get(&mention.module)
            .is_some_and(|module| module.imports.contains_key(name) || !module.globs.is_empty())
    }

    fn is_test(&self, mention: &Mention) -> bool {
        let module = &mention.module;
        mention.is_in_test_item || (1..=module.len()).any(|depth| self.test_modules.contains(&module[..depth]))
    }

    /// Returns the module in which a path ends, and whether it names an item there instead of the module itself. Returns
    /// none if `at` does not know the first segment, as for variables and other crates.
    ///
    /// `open` has the imports that are being followed, because they can lead back to themselves.
    fn resolve(
        &self,
        at: &[String],
        path: &[String],
        open: &mut Vec<(Segments, Segments)>,
    ) -> Option<(Segments, bool)> {
        let Some((name, rest)) = path.split_first() else { return Some((at.to_vec(), false)) };
        let module = self.modules.get(at)?;
        let next = match name.as_str() {
            "crate" => Vec::new(),
            "self" => at.to_vec(),
            "super" => at.split_last()?.1.to_vec(),
            _ => [at, &path[..1]].concat(),
        };
        let import = module.imports.get(name);
        // `runner::run` is a function, but `runner::run::play` leads through the module of that name.
        let is_item = rest.is_empty() && (import.is_some() || module.items.contains(name));
        if let Some(inner) = self.modules.get(&next).filter(|_| !is_item) {
            // What a module neither defines nor imports comes from one of its macros.
            let is_imported = rest.first().is_some_and(|name| inner.imports.contains_key(name));
            return self.resolve(&next, rest, open).or((!is_imported).then_some((next, true)));
        }
        if module.items.contains(name) {
            return Some((at.to_vec(), true));
        }
        for prefix in import.map_or(module.globs.as_slice(), std::slice::from_ref) {
            let step = (at.to_vec(), prefix.clone());
            if open.contains(&step) {
                continue;
            }
            open.push(step);
            let found = if import.is_some() {
                self.resolve(at, &[prefix, rest].concat(), open)
            } else if let Some((source, false)) = self.resolve(at, prefix, open) {
                self.resolve(&source, path, open)
            } else {
                None
            };
            open.pop();
            if found.is_some() {
                return found;
            }
        }
        None
    }
}

/// Returns the path of a file's module. `net/rules/cut.rs` is `net::rules::cut`, and `net/mod.rs` is `net`. For
/// `lib.rs` and `main.rs`, the path is empty.
pub(super) fn module_of(file: &str) -> Segments {
    let mut module: Segments = file.trim_end_matches(".rs").split('/').map(str::to_owned).collect();
    module.pop_if(|name| ["mod", "lib", "main"].contains(&name.as_str()));
    module
}

/// Adds one file to the sources.
struct Reader<'a> {
    sources: &'a mut Sources,
    file: &'a str,
    module: Segments,
    /// The imports of the open blocks, which hide those of the module.
    blocks: Vec<BTreeMap<String, Segments>>,
    is_test: bool,
}

impl Reader<'_> {
    fn current(&mut self) -> &mut Module {
        self.sources.modules.entry(self.module.clone()).or_default()
    }

    fn mention(&mut self, mut path: Segments, kind: Kind) {
        let Some(first) = path.first() else { return };
        if let Some(import) = self.blocks.iter().rev().find_map(|imports| imports.get(first)) {
            path = [import, &path[1..]].concat();
        }
        self.sources.mentions.push(Mention {
            file: self.file.to_owned(),
            module: self.module.clone(),
            path,
            kind,
            is_in_test_item: self.is_test,
        });
    }

    fn read_use(&mut self, mut path: Segments, tree: &UseTree, kind: Kind) {
        let (ident, alias) = match tree {
            UseTree::Name(name) => (&name.ident, None),
            UseTree::Rename(rename) => (&rename.ident, Some(rename.rename.to_string())),
            UseTree::Path(prefix) => {
                path.push(prefix.ident.to_string());
                return self.read_use(path, &prefix.tree, kind);
            }
            UseTree::Group(group) => {
                for tree in &group.items {
                    self.read_use(path.clone(), tree, kind);
                }
                return;
            }
            UseTree::Glob(_) => {
                self.current().globs.push(path.clone());
                path.push("*".to_owned());
                return self.mention(path, kind);
            }
        };
        if ident != "self" {
            path.push(ident.to_string());
        }
        self.mention(path.clone(), kind);
        let name = alias.or_else(|| path.last().cloned()).unwrap_or_default();
        match self.blocks.last_mut() {
            Some(imports) => imports.insert(name, path),
            None => self.current().imports.insert(name, path),
        };
    }

    /// Finds the paths among the arguments of a macro, which need not be Rust. `prefix` is the path in front of the braces
    /// of a `use`.
    fn read_tokens(&mut self, prefix: &[String], tokens: TokenStream) {
        let tokens: Vec<TokenTree> = tokens.into_iter().collect();
        let is = |token: &TokenTree, sign| matches!(token, TokenTree::Punct(punct) if punct.as_char() == sign);
        let mut path = prefix.to_vec();
        for (at, token) in tokens.iter().enumerate() {
            match token {
                TokenTree::Ident(ident) => path.push(ident.to_string()),
                TokenTree::Group(group) => {
                    self.read_tokens(&path, group.stream());
                    path = prefix.to_vec();
                    continue;
                }
                _ => continue,
            }
            let kind = match &tokens[at + 1..] {
                [one, two, TokenTree::Ident(_) | TokenTree::Group(_), ..] if is(one, ':') && is(two, ':') => continue,
                [next, ..] if is(next, '!') => Kind::Macro,
                [TokenTree::Group(next), ..] if next.delimiter() == Delimiter::Parenthesis => Kind::Call,
                _ => Kind::Other,
            };
            let is_member = matches!(&tokens[..at], [.., one, two] if !is(one, '.') && is(two, '.'));
            if !is_member {
                self.mention(path, kind);
            }
            path = prefix.to_vec();
        }
    }

    /// Reads a node, and confines the effect of its `#[cfg(test)]` to it.
    fn scoped(&mut self, read: impl FnOnce(&mut Self)) {
        let was_test = self.is_test;
        read(self);
        self.is_test = was_test;
    }
}

/// Implements the visits of the nodes that can have a `#[cfg(test)]`.
macro_rules! scoped_visits {
    ($($visit:ident: $node:ident),*) => {$(
        fn $visit(&mut self, node: &syn::$node) {
            self.scoped(|reader| visit::$visit(reader, node));
        }
    )*};
}

impl Visit<'_> for Reader<'_> {
    scoped_visits!(visit_impl_item: ImplItem, visit_trait_item: TraitItem, visit_stmt: Stmt, visit_expr: Expr);
    scoped_visits!(visit_field: Field, visit_field_value: FieldValue, visit_variant: Variant, visit_arm: Arm);

    // `syn` visits the attributes of a node before its other parts.
    fn visit_attribute(&mut self, attribute: &Attribute) {
        self.is_test |= attribute.path().is_ident("cfg") && attribute.parse_args().is_ok_and(|meta| needs_test(&meta));
        visit::visit_attribute(self, attribute);
    }

    fn visit_item(&mut self, item: &Item) {
        if let Some(name) = name_of(item).filter(|_| self.blocks.is_empty()) {
            self.current().items.insert(name.to_string());
        }
        self.scoped(|reader| visit::visit_item(reader, item));
    }

    fn visit_item_mod(&mut self, item: &syn::ItemMod) {
        self.module.push(item.ident.to_string());
        if item.content.is_some() {
            self.current().file = self.file.to_owned();
        }
        visit::visit_item_mod(self, item);
        if self.is_test {
            self.sources.test_modules.insert(self.module.clone());
        }
        self.module.pop();
    }

    fn visit_item_use(&mut self, item: &syn::ItemUse) {
        visit::visit_item_use(self, item);
        let kind = match item.vis {
            Visibility::Public(_) => Kind::Export,
            Visibility::Restricted(_) => Kind::InternalExport,
            Visibility::Inherited => Kind::Import,
        };
        self.read_use(Vec::new(), &item.tree, kind);
    }

    // `pub(in crate::runner)` uses nothing.
    fn visit_visibility(&mut self, _: &Visibility) {}

    fn visit_block(&mut self, block: &syn::Block) {
        self.blocks.push(BTreeMap::new());
        visit::visit_block(self, block);
        self.blocks.pop();
    }

    fn visit_path(&mut self, path: &syn::Path) {
        self.mention(segments(path), Kind::Other);
        visit::visit_path(self, path);
    }

    fn visit_expr_call(&mut self, call: &syn::ExprCall) {
        visit::visit_expr_call(self, call);
        if let Expr::Path(function) = &*call.func {
            self.mention(segments(&function.path), Kind::Call);
        }
    }

    fn visit_macro(&mut self, call: &syn::Macro) {
        self.mention(segments(&call.path), Kind::Macro);
        self.read_tokens(&[], call.tokens.clone());
    }

    fn visit_meta_list(&mut self, list: &syn::MetaList) {
        self.read_tokens(&[], list.tokens.clone());
    }
}

fn segments(path: &syn::Path) -> Segments {
    path.segments.iter().map(|segment| segment.ident.to_string()).collect()
}

fn name_of(item: &Item) -> Option<&syn::Ident> {
    match item {
        Item::Const(item) => Some(&item.ident),
        Item::Enum(item) => Some(&item.ident),
        Item::Fn(item) => Some(&item.sig.ident),
        Item::Macro(item) => item.ident.as_ref(),
        Item::Static(item) => Some(&item.ident),
        Item::Struct(item) => Some(&item.ident),
        Item::Trait(item) => Some(&item.ident),
        Item::Type(item) => Some(&item.ident),
        _ => None,
    }
}

/// Returns whether the condition of a `cfg` only holds in tests.
fn needs_test(condition: &Meta) -> bool {
    match condition {
        Meta::List(list) if list.path.is_ident("all") => {
            let parts = list.parse_args_with(Punctuated::<Meta, Token![,]>::parse_terminated);
            parts.is_ok_and(|parts| parts.iter().any(needs_test))
        }
        _ => condition.path().is_ident("test"),
    }
}
