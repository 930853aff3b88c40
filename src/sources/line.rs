//! What the text of a line and of its function says about their purpose.

use std::sync::LazyLock;

use regex::Regex;

/// Maximum number of lines of a function that only does what its caller has decided.
const SMALL: usize = 4;

/// The same for one that only computes a value.
const ACCESSOR: usize = 10;

static BRANCH: LazyLock<Regex> = LazyLock::new(|| pattern(r"\b(if|else|case|default|match|while)\b|\bfor\s+[^{\s]"));
static EXIT: LazyLock<Regex> = LazyLock::new(|| pattern(r"\b(return|continue|break|goto)\b"));
static LOGGING: LazyLock<Regex> = LazyLock::new(|| pattern(r"(?i)print|debug|\blog\w*\.|logf|lock\(\)"));
static COMPARISON: LazyLock<Regex> = LazyLock::new(|| pattern(r"[=!<>]=|>|<[^-]|\b(if|switch|case)\b"));
static PRINT: LazyLock<Regex> = LazyLock::new(|| {
    pattern(r"(?i)^\s*(go |defer )?[\w.]*(print|debug|logf|logger|log\.(info|warn|fatal|panic)|trace)[\w.]*\(")
});
static LOGGER: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"(?i)print|debug|panic|fatal|assert|^(log|error|warn|info|trace|must)f?$|string$"));
static INCIDENTAL: LazyLock<Regex> = LazyLock::new(|| pattern(r"(?i)persist|encode|^(getstate|killed)$"));
/// The parameters and the results of a function in Go.
static SIGNATURE: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"^func\s+(?:\([^)]*\)\s*)?\w+\s*\(([^)]*)\)\s*([^{]*)\{"));

pub(crate) fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("the pattern is valid")
}

/// Returns whether a line of code compares something, or decides by it.
pub(crate) fn compares(code: &str) -> bool {
    COMPARISON.is_match(code)
}

/// Returns whether a line of code is a call that prints or logs.
pub(crate) fn prints(code: &str) -> bool {
    PRINT.is_match(code)
}

/// A line of a submission, with the function around it.
#[derive(Clone, Debug)]
pub struct Line<'a> {
    /// The name of its file.
    pub file: &'a str,
    /// Its number, from 1.
    pub number: u32,
    /// Its text.
    pub text: &'a str,
    /// The name of its function or type. Empty if there is none.
    pub function: &'a str,
    /// The code of the function, and the line's position in it.
    pub(super) body: Vec<&'a str>,
    pub(super) position: usize,
}

impl Line<'_> {
    /// Returns whether the line's function has decided that it runs: it is in a branch, or behind a conditional exit.
    pub fn is_guarded(&self) -> bool {
        // For each open block, whether it is a branch.
        let mut blocks: Vec<bool> = vec![];
        let mut is_pending = false;
        for line in self.body.iter().take(self.position).skip(1) {
            is_pending |= BRANCH.is_match(line);
            for brace in line.matches(['{', '}']) {
                if brace == "{" { blocks.push(is_pending) } else { _ = blocks.pop() }
            }
            if EXIT.is_match(line) && (is_pending || blocks.contains(&true)) || line.trim_start().starts_with("case ") {
                return true;
            }
            is_pending &= !line.contains('{');
        }
        blocks.contains(&true) || BRANCH.is_match(self.body[self.position])
    }

    /// Returns whether the line's function is so small that it only does what its caller has decided.
    pub fn is_in_helper(&self) -> bool {
        self.statements().count() <= SMALL && !self.is_guarded()
    }

    /// Returns whether the line is in a small function with at most one assignment.
    pub(crate) fn is_in_setter(&self) -> bool {
        self.is_in_helper() && self.statements().filter(|line| line.contains('=')).count() <= 1
    }

    /// Returns whether the line only assigns a parameter of its function, so that the caller has chosen the value.
    pub(crate) fn assigns_parameter(&self) -> bool {
        let Some((head, (_, value))) = SIGNATURE.captures(self.body[0]).zip(self.code().split_once(" = ")) else {
            return false;
        };
        head[1].split(',').any(|parameter| parameter.split_whitespace().next() == Some(value.trim()))
    }

    /// Returns whether the line is in a small function that returns a value. One that returns a boolean decides something.
    pub(crate) fn is_in_accessor(&self) -> bool {
        self.returns_value() && self.statements().count() <= ACCESSOR && !self.is_in_predicate()
    }

    /// Returns whether the line is in a small function that compares something, and returns a boolean. A getter such as
    /// `isLeader` is none.
    pub(crate) fn is_in_predicate(&self) -> bool {
        SIGNATURE.captures(self.body[0]).is_some_and(|head| head[2].contains("bool"))
            && self.statements().count() <= ACCESSOR
            && self.body.iter().any(|line| compares(line))
            && (self.has_parameters() || self.statements().count() > 1)
    }

    /// Returns whether the line only opens its function. A function of one line also has a statement there.
    pub(crate) fn is_declaration(&self) -> bool {
        self.position == 0 && !self.code().contains("return ")
    }

    pub(crate) fn is_in_applier(&self) -> bool {
        self.function.to_lowercase().contains("appl")
    }

    /// Returns whether the line's function gets the Raft, and not only a part such as its log.
    pub(crate) fn has_raft(&self) -> bool {
        self.body[0].contains("Raft)") || self.body[0].contains("Raft,")
    }

    pub(crate) fn returns_value(&self) -> bool {
        SIGNATURE.captures(self.body[0]).is_some_and(|head| !head[2].is_empty())
    }

    pub(crate) fn has_parameters(&self) -> bool {
        SIGNATURE.captures(self.body[0]).is_some_and(|head| !head[1].is_empty())
    }

    pub(crate) fn is_in_logger(&self) -> bool {
        LOGGER.is_match(self.function) || self.body[0].contains("...")
    }

    /// Returns whether the line only prints or saves, or answers the tester.
    pub(crate) fn is_incidental(&self) -> bool {
        prints(self.code()) || LOGGER.is_match(self.function) || INCIDENTAL.is_match(self.function)
    }

    pub(crate) fn compares(&self) -> bool {
        compares(self.code())
    }

    pub(crate) fn encodes(&self) -> bool {
        self.code().contains(".Encode(")
    }

    /// Returns whether the line uses a field or a method with this name.
    pub(crate) fn names_field(&self, name: &str) -> bool {
        let mut selectors = self.code().split('.').skip(1);
        selectors.any(|rest| rest.split(|sign: char| !sign.is_alphanumeric() && sign != '_').next() == Some(name))
    }

    /// Returns how many values the line's function decodes.
    pub(crate) fn decoded_values(&self) -> usize {
        self.body.iter().map(|line| line.matches(".Decode(").count()).sum()
    }

    /// Returns its place. For a bare `}` or `return`, returns that of the line which opens its block.
    pub(crate) fn telling_place(&self) -> String {
        let mut position = self.position;
        let mut depth = usize::from(matches!(self.code().trim(), "}" | "return"));
        while depth > 0 && position > 0 {
            position -= 1;
            for brace in self.body[position].rmatches(['{', '}']) {
                depth = if brace == "}" && depth > 0 { depth + 1 } else { depth.saturating_sub(1) };
            }
        }
        format!("{}:{}", self.file, self.number as usize - (self.position - position))
    }

    pub(crate) fn code(&self) -> &str {
        self.body[self.position]
    }

    fn statements(&self) -> impl Iterator<Item = &&str> {
        self.body.iter().skip(1).filter(|line| line.contains(char::is_alphanumeric) && !LOGGING.is_match(line))
    }
}
