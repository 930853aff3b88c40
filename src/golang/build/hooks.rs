//! Adds calls of `guest/raftlab/observe` to the student's code. They report what raftlab cannot see from outside.

use std::collections::BTreeSet;
use std::ops::Range;
use std::path::PathBuf;

use super::persister::Fields;
use super::tester::mentions;
use crate::golang::find::source::{Declaration, Edit, Source, outermost, pattern};

/// The name of that package in the student's files.
pub(super) const OBSERVE: &str = "raftlabObserve";

/// The calls that one package gets.
pub(super) struct Hooks<'a> {
    /// The import path of `observe`.
    pub(super) import: String,
    /// The persister's fields, if it is in this package.
    pub(super) saved: Option<&'a Fields>,
    /// Whether this is a Raft that the student's service calls.
    pub(super) is_below_service: bool,
    pub(super) has_snapshots: bool,
    /// Whether this is a shard controller whose clerks depend on those that were made before.
    pub(super) counts_clerks: bool,
}

impl Hooks<'_> {
    pub(super) fn added_to(&self, source: &Source) -> Source {
        let mut edits: Vec<Edit> =
            waiting_loops(&source.code).map(|body| (body..body, format!("{OBSERVE}.Loop();"))).collect();
        for mut function in source.declarations.iter().filter_map(|one| Function::of(source, one)) {
            edits.extend(function.returns().map(|at| (at..at, format!(";{OBSERVE}.Return();"))));
            let calls: String = [self.saving(&function), self.call_in(&mut function)].into_iter().flatten().collect();
            if !calls.is_empty() {
                edits.push((function.body.start..function.body.start, calls));
                edits.extend(function.edits);
            }
        }
        if !edits.is_empty() {
            let end = source.package().end;
            edits.push((end..end, format!("; import {OBSERVE} {:?}", self.import)));
        }
        source.edited(edits)
    }

    /// Returns the call for a function that writes the persister's fields.
    fn saving(&self, function: &Function<'_>) -> Option<String> {
        let fields = self.saved?;
        let head = &function.code[function.start..function.body.start];
        let variables = pattern!(r"(\w+)\s+\*Persister\b").captures_iter(head).map(|found| found[1].to_owned());
        let variables: Vec<String> = variables.chain(["persister".to_owned()]).collect();
        let targets =
            pattern!(r"[\w.]+(\s*,\s*[\w.]+)*\s*=[^=]|\bcopy\([\w.]+").find_iter(&function.code[function.body.clone()]);
        let written: Vec<&str> = targets.flat_map(|list| list.as_str().split([',', '=', '('])).map(str::trim).collect();
        let [state, snapshot] = fields.each_ref().map(|field| {
            written.iter().any(|target| {
                let mut parts = target.rsplit('.');
                parts.next() == Some(field) && parts.next().is_some_and(|of| variables.iter().any(|name| name == of))
            })
        });
        (state || snapshot).then(|| format!("defer {OBSERVE}.Saved({snapshot});"))
    }

    fn call_in(&self, function: &mut Function<'_>) -> Option<String> {
        if self.counts_clerks && function.name == "MakeClerk" {
            let [servers] = function.parameters()?;
            return Some(format!("{OBSERVE}.ControllerClerk({servers});"));
        }
        Some(match function.name {
            _ if !self.is_below_service => return None,
            "Raft.Start" => {
                let ([command], [index, term, is_leader]) = (function.parameters()?, function.results()?);
                format!("defer {OBSERVE}.Started({command}, &{index}, &{term}, &{is_leader});")
            }
            "Raft.Snapshot" if self.has_snapshots => {
                let [index, snapshot] = function.parameters()?;
                format!("{OBSERVE}.Snapshot(int({index}), {snapshot});")
            }
            "Raft.CondInstallSnapshot" if self.has_snapshots => {
                let [installs] = function.results()?;
                format!("defer {OBSERVE}.Asked(&{installs});")
            }
            // Services do not always call `Make`.
            _ if pattern!(r"(\*|\braftapi\.)Raft\b").is_match(&function.code[function.results.clone()]) => {
                let parameters = &function.code[function.parameters.clone()];
                let channel = pattern!(r"(\w+)\s+chan\s*(<-)?\s*(raftapi\.)?ApplyMsg\b").captures(parameters)?;
                let [made] = function.results()?;
                format!("defer {OBSERVE}.Make({}, &{made})();", &channel[1])
            }
            _ => return None,
        })
    }
}

/// Returns where the bodies of the loops begin that do not count or iterate. On a real machine, such a loop can wait
/// for another goroutine without ever blocking.
fn waiting_loops(code: &str) -> impl Iterator<Item = usize> {
    pattern!(r"\bfor\b").find_iter(code).filter_map(|keyword| {
        let rest = &code[keyword.end()..];
        let head = &rest[..outermost(rest).find(|(_, byte)| *byte == b'{')?.0];
        // In the last two cases, the brace belongs to a value.
        let is_other =
            pattern!(r"\brange\b|;[^;]*<[^;]*;|\b(func|struct|interface)\b|\]\*?\w[\w.]*\s*$").is_match(head);
        (!is_other).then_some(keyword.end() + head.len() + 1)
    })
}

/// Returns whether `MakeClerk` uses a package variable, itself or through the functions that it calls.
pub(super) fn takes_ids_from_package(files: &[(PathBuf, Source)]) -> bool {
    let mut others: Vec<_> =
        files.iter().flat_map(|(_, source)| source.declarations.iter().map(move |one| (source, one))).collect();
    let mut wanted = BTreeSet::from(["MakeClerk"]);
    while let Some(place) =
        others.iter().position(|(_, one)| one.names.iter().any(|name| name != "_" && wanted.contains(&**name)))
    {
        match others.swap_remove(place) {
            (_, Declaration { keyword: "var", .. }) => return true,
            (source, other) => wanted.extend(mentions(source.code_of(other))),
        }
    }
    false
}

/// The parts of a function's declaration, as positions in `code`.
struct Function<'a> {
    code: &'a str,
    name: &'a str,
    start: usize,
    /// Both lists include their brackets, if they have any.
    parameters: Range<usize>,
    results: Range<usize>,
    body: Range<usize>,
    /// The changes that give names to parameters and results.
    edits: Vec<Edit>,
}

impl<'a> Function<'a> {
    fn of(source: &'a Source, declaration: &'a Declaration) -> Option<Function<'a>> {
        let name = declaration.names.first().filter(|_| declaration.keyword == "func")?;
        let Range { start, end } = declaration.range;
        let all = |wanted| {
            outermost(source.code_of(declaration))
                .filter(move |(_, byte)| *byte == wanted)
                .map(move |(at, _)| start + at)
        };
        let receivers = usize::from(name.contains('.'));
        let (open, close, brace) = (all(b'(').nth(receivers)?, all(b')').nth(receivers)? + 1, all(b'{').last()?);
        let (parameters, results, body) = (open..close, close..brace, brace + 1..end);
        (open < close && close <= brace).then_some(Function {
            code: &source.code,
            name,
            start,
            parameters,
            results,
            body,
            edits: vec![],
        })
    }

    /// Returns where a handler of requests ends: before each `return`, and at its last brace.
    fn returns(&self) -> impl Iterator<Item = usize> + use<'a> {
        let is_handler = pattern!(r"\.\p{Lu}").is_match(self.name)
            && pattern!(r"^\([^,]+,[^,]*\*[^,]+,?\s*\)$").is_match(&self.code[self.parameters.clone()])
            && self.code[self.results.clone()].trim().is_empty()
            && self.code[self.body.clone()].ends_with('}');
        let Range { start, end } = self.body;
        let statements =
            pattern!(r"\breturn\b").find_iter(&self.code[start..end]).map(move |found| start + found.start());
        statements.chain([end.saturating_sub(1)]).filter(move |_| is_handler)
    }

    /// Returns the names of the first parameters.
    fn parameters<const N: usize>(&mut self) -> Option<[String; N]> {
        self.named(self.parameters.clone())
    }

    /// Returns the names of the first results.
    fn results<const N: usize>(&mut self) -> Option<[String; N]> {
        self.named(self.results.clone())
    }

    /// Gives every item of a list a name.
    fn named<const N: usize>(&mut self, range: Range<usize>) -> Option<[String; N]> {
        let list = self.code[range.clone()].trim();
        let list = list.strip_prefix('(').and_then(|rest| rest.strip_suffix(')')).unwrap_or(list);
        let ends = outermost(list).filter(|(_, byte)| *byte == b',').map(|(at, _)| at).chain([list.len()]);
        let items = ends.scan(0, |start, end| Some(list[std::mem::replace(start, end + 1)..end].trim()));
        let items: Vec<&str> = items.filter(|item| !item.is_empty()).collect();
        let has_names = items.iter().any(|item| pattern!(r"^\w+\s*(\s\w|[*\[]|\.\.\.)").is_match(item));
        let name = |(place, item): (usize, &&str)| {
            let own = pattern!(r"^\w*").find(item).filter(|_| has_names).map_or("", |name| name.as_str());
            let name =
                if ["", "_"].contains(&own) { format!("raftlab{}", range.start + place) } else { own.to_owned() };
            (format!("{name} {}", item[own.len()..].replace('\n', " ")), name)
        };
        let (items, mut names): (Vec<String>, Vec<String>) = items.iter().enumerate().map(name).unzip();
        self.edits.push((range, format!("({}{})", "\n".repeat(list.matches('\n').count()), items.join(", "))));
        names.truncate(N);
        names.try_into().ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns code with its hooks, without spaces.
    fn hooked(code: &str) -> String {
        let fields = ["raftstate".to_owned(), "snapshot".to_owned()];
        let hooks = Hooks {
            import: "o".to_owned(),
            saved: Some(&fields),
            is_below_service: true,
            has_snapshots: true,
            counts_clerks: false,
        };
        let text = hooks.added_to(&Source::new(format!("package raft\n{code}"))).text;
        let text = text.split_once('\n').expect("the lines stay").1.replace(OBSERVE, "o").replace(' ', "");
        pattern!(r"raftlab\d+").replace_all(&text, "N").into_owned()
    }

    #[test]
    fn parameters_and_results_get_names() {
        assert_eq!(
            hooked("func (*Raft) Start(\nc interface{},\n) (int, int, bool) {}"),
            "func(*Raft)Start(\n\ncinterface{})(Nint,Nint,Nbool){defero.Started(c,&N,&N,&N);}"
        );
        assert_eq!(
            hooked("func (r *Raft) Start(c any) (i, _ int, ok bool) {}"),
            "func(r*Raft)Start(cany)(i,Nint,okbool){defero.Started(c,&i,&N,&ok);}"
        );
        assert_eq!(
            hooked("func New(c chan<- ApplyMsg) *Raft {}"),
            "funcNew(cchan<-ApplyMsg)(N*Raft){defero.Make(c,&N)();}"
        );
    }

    #[test]
    fn only_handlers_report_their_returns() {
        assert_eq!(
            hooked("func (r *R) Get(a A, b *B) { if a { return } }"),
            "func(r*R)Get(aA,b*B){ifa{;o.Return();return};o.Return();}"
        );
        assert!(
            !hooked("func (r *R) get(a A, b *B) { return }\nfunc (r *R) Put(a A, b *B) int { return 1 }")
                .contains("Return")
        );
    }

    #[test]
    fn only_writes_to_the_persister_are_saves() {
        assert!(hooked("func (p *Persister) a() { p.raftstate, p.snapshot = a, b }").contains("Saved(true)"));
        assert!(hooked("func (rf *Raft) a() { rf.persister.raftstate = a }").contains("Saved(false)"));
        assert!(
            !hooked("func (p *Persister) a() { np.raftstate = p.raftstate; _ = p.snapshot == nil }").contains("Saved")
        );
        assert!(!hooked("func (rf *Raft) a() { rf.snapshot = a }").contains("Saved"));
    }

    #[test]
    fn only_loops_that_can_wait_are_interrupted() {
        for head in ["", "!rf.killed()", "i := 0; ; i++", "rf.log[i].Term > f(T{})", "!done[i]"] {
            assert!(hooked(&format!("func f() {{ for {head} {{}} }}")).ends_with("{o.Loop();}}"), "{head}");
        }
        for head in ["i := range []int{1}", "i := 0; i < n; i++", "a := []int{1}; len(a) > 0;"] {
            assert!(!hooked(&format!("func f() {{ for {head} {{}} }}")).contains("Loop"), "{head}");
        }
    }
}
