//! Finds the paths that a Rust file names: in imports, in code, and inside macros and attributes.

use proc_macro2::{Ident, TokenStream, TokenTree};
use syn::ext::IdentExt;
use syn::parse::{ParseStream, Parser};
use syn::visit::{self, Visit};
use syn::{ExprPath, ItemMod, ItemUse, LitStr, Token, UseTree};

/// A path, such as `crate::kernel::Time`. A grouped import has one for each item.
pub(crate) struct NamedPath {
    pub(crate) line: usize,
    pub(crate) segments: Vec<String>,
    pub(crate) is_import: bool,
    /// True inside `mod tests { … }`.
    pub(crate) is_in_tests: bool,
}

impl NamedPath {
    /// Returns the segments after a prefix, if the path begins with that and goes on.
    pub(crate) fn after(&self, prefix: &[&str]) -> Option<&[String]> {
        let (start, rest) = self.segments.split_at_checked(prefix.len())?;
        (start == prefix && !rest.is_empty()).then_some(rest)
    }
}

/// Returns all paths in the text of a file, which must be valid Rust.
pub(crate) fn paths_in(file: &super::File) -> Vec<NamedPath> {
    let syntax = syn::parse_file(&file.text).map_err(|why| format!("{}: {why}", file.path));
    let mut collector = Collector::default();
    collector.visit_file(&syntax.expect("valid Rust"));
    collector.paths
}

#[derive(Default)]
struct Collector {
    paths: Vec<NamedPath>,
    is_in_tests: bool,
}

impl Collector {
    fn add(&mut self, idents: &[&Ident], is_import: bool) {
        self.paths.push(NamedPath {
            line: idents.last().map_or(1, |ident| ident.span().start().line),
            segments: idents.iter().map(ToString::to_string).collect(),
            is_import,
            is_in_tests: self.is_in_tests,
        });
    }

    fn add_import(&mut self, before: &[&Ident], tree: &UseTree) {
        match tree {
            UseTree::Path(path) => self.add_import(&[before, &[&path.ident]].concat(), &path.tree),
            UseTree::Name(name) => self.add(&[before, &[&name.ident]].concat(), true),
            UseTree::Rename(name) => self.add(&[before, &[&name.ident]].concat(), true),
            UseTree::Glob(_) => self.add(before, true),
            UseTree::Group(group) => {
                for item in &group.items {
                    self.add_import(before, item);
                }
            }
        }
    }

    /// Adds the paths among tokens whose grammar only a macro knows.
    fn add_tokens(&mut self, tokens: TokenStream) {
        let scan = |input: ParseStream<'_>| {
            while !input.is_empty() {
                if input.peek(Token![use]) && input.fork().parse::<ItemUse>().is_ok() {
                    self.visit_item_use(&input.parse()?);
                } else if input.peek(Ident::peek_any) && input.fork().parse::<ExprPath>().is_ok() {
                    self.visit_expr_path(&input.parse()?);
                } else if input.peek(LitStr) {
                    // Serde's attributes have their paths in strings.
                    if let Ok(path) = input.parse::<LitStr>()?.parse() {
                        self.visit_path(&path);
                    }
                } else if let TokenTree::Group(group) = input.parse()? {
                    self.add_tokens(group.stream());
                }
            }
            Ok(())
        };
        scan.parse2(tokens).expect("any token is accepted");
    }
}

impl Visit<'_> for Collector {
    fn visit_item_mod(&mut self, module: &ItemMod) {
        let was_in_tests = self.is_in_tests;
        self.is_in_tests |= module.ident == "tests";
        visit::visit_item_mod(self, module);
        self.is_in_tests = was_in_tests;
    }

    fn visit_item_use(&mut self, item: &ItemUse) {
        self.add_import(&[], &item.tree);
    }

    fn visit_path(&mut self, path: &syn::Path) {
        let idents: Vec<&Ident> = path.segments.iter().map(|segment| &segment.ident).collect();
        self.add(&idents, false);
        visit::visit_path(self, path);
    }

    fn visit_macro(&mut self, call: &syn::Macro) {
        self.visit_path(&call.path);
        self.add_tokens(call.tokens.clone());
    }

    fn visit_meta_list(&mut self, list: &syn::MetaList) {
        self.add_tokens(list.tokens.clone());
    }
}

#[test]
fn a_path_is_found_wherever_it_is_written() {
    let paths = |text: &str| {
        let paths = paths_in(&super::File { path: "a.rs".to_owned(), text: text.to_owned() });
        paths.iter().filter_map(|path| Some(path.after(&["crate"])?.join("::"))).collect::<Vec<_>>()
    };
    assert_eq!(
        paths("use crate::a::{b, c::{d, e as f}, g};"),
        ["a::b", "a::c::d", "a::c::e", "a::g"]
    );
    assert_eq!(
        paths("pub(crate) use crate::{a, b::*};\nfn f() { crate::c::d(1) }"),
        ["a", "b", "c::d"]
    );
    assert_eq!(
        paths("m! { <A b=(crate::a::b::<u8>()) /> use crate::{c, d}; }"),
        ["a::b", "c", "d"]
    );
    assert_eq!(paths("#[serde(with = \"crate::a\")] struct A(Vec<crate::b::B>);"), ["a", "b::B"]);
}
