//! Reads the functions and the branches of a file in Rust. Its runs only show single lines, so that is all that reports need.

use proc_macro2::Span;
use syn::{Block, Expr, Ident, Item, Stmt};

use super::syntax::{Declaration, Syntax};
use super::walk::{Children, Node, walk};

/// Returns nothing for a file that has syntax errors.
pub(super) fn syntax_of(text: &str) -> Syntax {
    let mut reader = Reader::default();
    if let Ok(file) = syn::parse_file(text) {
        walk(Node::File(&file), &mut |node| reader.visit(node));
    }
    reader.syntax
}

fn line_of(span: Span) -> u32 {
    u32::try_from(span.start().line).unwrap_or(u32::MAX)
}

fn end_of(block: &Block) -> u32 {
    line_of(block.brace_token.span.close())
}

#[derive(Default)]
struct Reader {
    syntax: Syntax,
    /// The position of the function that is being read.
    function: usize,
}

impl Reader {
    fn read_function(&mut self, name: &Ident, body: &Block) {
        let outer = std::mem::replace(&mut self.function, self.syntax.declarations.len());
        self.syntax.declarations.push(Declaration {
            name: name.to_string(),
            first: line_of(name.span()),
            last: end_of(body),
            is_function: true,
            ..Declaration::default()
        });
        walk(Node::Block(body), &mut |node| self.visit(node));
        self.function = outer;
    }

    fn guard(&mut self, first: u32, last: u32) {
        for number in first..=last {
            self.syntax.lines.entry(number).or_default().is_guarded = true;
        }
    }

    /// If a branch leaves, the rest of its function only runs under a condition.
    fn leave(&mut self, exit: Span) {
        let line = line_of(exit);
        if self.syntax.lines.get(&line).is_some_and(|line| line.is_guarded)
            && let Some(function) = self.syntax.declarations.get(self.function)
        {
            self.guard(line, function.last);
        }
    }

    fn visit(&mut self, node: Node<'_>) -> Children {
        match node {
            Node::Item(Item::Fn(item)) => {
                self.read_function(&item.sig.ident, &item.block);
                return Children::Skip;
            }
            Node::ImplItemFn(item) => {
                self.read_function(&item.sig.ident, &item.block);
                return Children::Skip;
            }
            Node::Stmt(statement) => self.visit_stmt(statement),
            Node::Expr(expression) => self.visit_expr(expression),
            _ => {}
        }
        Children::Visit
    }

    fn visit_stmt(&mut self, statement: &Stmt) {
        if let Stmt::Local(local) = statement
            && let Some((word, otherwise)) = local.init.as_ref().and_then(|init| init.diverge.as_ref())
            && let Expr::Block(otherwise) = &**otherwise
        {
            self.guard(line_of(word.span), end_of(&otherwise.block));
        }
        // Nearly all statements that are macros print or assert.
        if !matches!(statement, Stmt::Macro(_))
            && let Some(function) = self.syntax.declarations.get_mut(self.function)
        {
            function.size += 1;
        }
    }

    fn visit_expr(&mut self, expression: &Expr) {
        match expression {
            Expr::If(branch) => {
                let last = match branch.else_branch.as_ref().map(|(_, otherwise)| &**otherwise) {
                    Some(Expr::Block(otherwise)) => &otherwise.block,
                    _ => &branch.then_branch,
                };
                self.guard(line_of(branch.if_token.span), end_of(last));
            }
            Expr::Match(arms) => self.guard(line_of(arms.match_token.span), line_of(arms.brace_token.span.close())),
            Expr::While(repeat) => self.guard(line_of(repeat.while_token.span), end_of(&repeat.body)),
            Expr::ForLoop(repeat) => self.guard(line_of(repeat.for_token.span), end_of(&repeat.body)),
            Expr::Return(exit) => self.leave(exit.return_token.span),
            Expr::Break(exit) => self.leave(exit.break_token.span),
            Expr::Continue(exit) => self.leave(exit.continue_token.span),
            _ => {}
        }
    }
}
