//! `raftlab replay`: repeats one run, and writes its trace to stdout or a file.

pub(crate) mod args;

use std::cell::RefCell;
use std::ffi::OsString;
use std::fs::File;
use std::io::{self, IsTerminal as _, Write as _};
use std::rc::Rc;

use super::queries::{answer, serve_original};
use super::single_run::SingleRun;
use super::traces::view;
use crate::analysis::diagnosis::{DiagnosedResults, Diagnosis};
use crate::analysis::explain::{Excerpt, Explanation};
use crate::analysis::verdict::Verdict;
use crate::api::install_logger;
use crate::commands::campaign::locate::summary_of;
use crate::commands::colour::ColorChoice;
use crate::project::dirs::outputs;
use crate::project::error::{CommandError, Exit};
use crate::project::probed_crate::take_order;
use crate::project::solution::BuiltIn;
use crate::report::console;
use crate::report::{FieldsSink, LastPrints, ProblemPage, SuggestedQuery, View};
use crate::runner::{FindingGroup, RunOutcome, RunResult};
use crate::sim::base::Instant;
use crate::sim::trace::{ClusterState, Sink, TextDestination, TextSink, TraceEvent, WithStates};
use crate::tester::cluster::RunCosts;
use args::ReplayArgs;

pub(crate) fn run(
    args: &mut ReplayArgs,
    arguments: &[OsString],
    own: BuiltIn<'_>,
    color: ColorChoice,
) -> Result<Exit, CommandError> {
    outputs::check(args.out.as_deref())?;
    take_order()?;
    let single = SingleRun::find(args.test.as_deref(), &mut args.run, own, 1)?;
    if serve_original(&single) {
        return Ok(Exit::Passed);
    }
    if args.question.is_asked() {
        return answer(args, arguments, &single);
    }
    let mut output = TraceOutput::open(args, color)?;
    install_logger();
    let shows_fields = args.until.is_some();
    let is_short = shows_excerpt(args)?;
    let play = |sink| {
        let given_up = single.clone();
        let config =
            single.config.with_fields(if shows_fields && single.test.service().is_some() { u64::MAX } else { 0 });
        let mut played = single.clone();
        played.config = config;
        played.run(sink, move |run| {
            let result = given_up.result(run);
            tell(&result, &Verdict::of_runs(&summary_of(&result)), None, &given_up);
            if is_short {
                console::say("--all shows the trace up to there");
            }
            std::process::exit(Exit::Failed as i32);
        })
    };
    // Only a first play and its diagnosis tell which lines matter.
    let first = is_short.then(|| single.result(play(Rc::new(RefCell::new(LastPrints::new(None, 0))))));
    let diagnosed = first.as_ref().map(|result| single.diagnose(result));
    let excerpt =
        diagnosed.as_ref().zip(first.as_ref()).and_then(|(summary, result)| excerpt_of(&single, summary, result));
    let (mut run, written) = if let Some(excerpt) = excerpt {
        let sink = Rc::new(RefCell::new(excerpt));
        let run = play(sink.clone());
        let written =
            TextDestination::write(&mut output, sink.borrow().text().as_bytes()).and_then(|()| output.close());
        console::say("These events lead to the problem. --all shows the whole trace, with heartbeats and your prints.");
        (run, written)
    } else if let Some(until) = args.until {
        let sink =
            Rc::new(RefCell::new(StateAtInstant { scene: ClusterState::at(until), fields: FieldsSink::at(until) }));
        let run = play(sink.clone());
        let StateAtInstant { scene, fields } = &*sink.borrow();
        let text = scene_text(scene) + &fields.values();
        (run, TextDestination::write(&mut output, text.as_bytes()).and_then(|()| output.close()))
    } else if let Some(most) = args.prints {
        // A run goes on after a broken rule, so only a first play tells where the lines must end.
        let first = play(Rc::new(RefCell::new(LastPrints::new(None, 0))));
        let until = single.wanted(&first).or(first.outcome.finding()).and_then(|finding| finding.at);
        let sink = Rc::new(RefCell::new(LastPrints::new(until, most)));
        let run = play(sink.clone());
        let text = sink.borrow().text(&single.test.path());
        (run, TextDestination::write(&mut output, text.as_bytes()).and_then(|()| output.close()))
    } else {
        // Write line by line. If a run never ends, its last lines matter most.
        let scene = args.states.then(ClusterState::default);
        let sink = Rc::new(RefCell::new(WithStates { sink: TextSink::line_by_line(output), scene }));
        let run = play(sink.clone());
        let finished = sink.borrow_mut().sink.finish();
        (run, finished.and_then(|output| output.map_or(Ok(()), TraceOutput::close)))
    };
    if let Err(error) = written {
        let place = args.out.as_ref().map_or_else(|| "stdout".to_owned(), |path| path.display().to_string());
        return Err(CommandError::environment(format!("cannot write the trace to {place}: {error}")));
    }
    let is_random = |problem: &FindingGroup| matches!(problem.result.run.outcome, RunOutcome::Nondeterministic(_));
    if args.check_determinism || single.problem.as_ref().is_some_and(is_random) {
        run = single.confirm(run);
    }
    let result = single.result(run);
    single.warn_if_changed(&result.run);
    let wanted = single.wanted(&result.run);
    let summary = diagnosed.filter(|_| first.as_ref() == Some(&result)).unwrap_or_else(|| single.diagnose(&result));
    let explanation = if wanted.is_some() { None } else { single.explain(&result.run) };
    single.solution.warn_of_untraced_prints();
    let mut verdict = Verdict::of_runs(&summary);
    let is_wanted = |symptom: &FindingGroup| Some(&symptom.finding) == wanted;
    match verdict.problems.iter().position(|problem| problem.all_groups().any(is_wanted)) {
        Some(place) => {
            if single.is_error {
                verdict.keep_error(place);
            }
            let text = ProblemPage::new(&single.listing).problem(&verdict, place, &single.replay);
            console::say(&format!("\n{text}\nThat command prints all details of this run."));
            let problem = &verdict.problems[place];
            if let Some(question) = SuggestedQuery::about(&result, &problem.lead().finding, problem.diagnosis()) {
                console::say(&format!("To {}, add {}", question.effect, question.options));
            }
        }
        None => tell(&result, &verdict, explanation.as_ref(), &single),
    }
    single.solution.say_if_reference();
    Ok(Exit::of(verdict.status))
}

/// Returns whether a person reads the trace, and has not chosen its lines.
fn shows_excerpt(args: &ReplayArgs) -> Result<bool, CommandError> {
    let asks_for_more = args.all || args.states || args.until.is_some() || args.prints.is_some();
    Ok(io::stdout().is_terminal()
        && args.out.is_none()
        && !asks_for_more
        && view::resolve(&args.view, false)?.is_plain())
}

/// Returns what collects the lines for the problem that the user has asked for, or else for the run's failure.
fn excerpt_of(single: &SingleRun, summary: &DiagnosedResults, result: &RunResult) -> Option<Excerpt> {
    let finding = single.wanted(&result.run).or(result.run.outcome.finding())?;
    Excerpt::of(finding, summary.diagnoses.diagnosis(result.seed, finding).and_then(Diagnosis::wrong_at))
}

/// What `--until` shows instead of the trace.
struct StateAtInstant {
    scene: ClusterState,
    fields: FieldsSink,
}

impl Sink for StateAtInstant {
    fn event(&mut self, at: Instant, event: &TraceEvent<'_>) {
        self.scene.event(at, event);
        self.fields.event(at, event);
    }
}

/// Describes every server at the requested instant, or at the end of the run if it ended earlier.
fn scene_text(scene: &ClusterState) -> String {
    let (asked, ended) = (scene.instant(), scene.last_event());
    // An early last event does not mean that the run has ended. A run can continue for a while without events.
    let note = if scene.has_ended() { format!(" (the run ended at {ended})") } else { String::new() };
    format!("{asked}{note}\n{scene}")
}

/// Prints the run's outcome to stderr.
fn tell(result: &RunResult, verdict: &Verdict<'_>, explanation: Option<&Explanation>, single: &SingleRun) {
    let RunCosts { virtual_time, rpcs, bytes, ops } = result.run.figures;
    let problems = ProblemPage::new(&single.listing).run(verdict, explanation, &single.replay);
    let text = if result.run.outcome.passed() {
        let (test, seed, digest) = (result.test.path(), result.seed, result.run.digest);
        let seconds = virtual_time.as_secs_f64();
        let passed = format!(
            "passed {test}, seed {seed}: {seconds:.1} s, {rpcs} RPCs, {bytes} bytes, {ops} ops, digest {digest}\n"
        );
        passed + &problems
    } else {
        problems
    };
    console::say(text.trim_end());
}

/// The destination of the trace.
struct TraceOutput {
    writer: Box<dyn io::Write>,
    view: View,
    /// Buffer for the formatted lines.
    shown: Vec<u8>,
    /// Whether the reader of a pipe has closed it.
    closed: bool,
}

impl TraceOutput {
    fn open(args: &ReplayArgs, color: ColorChoice) -> Result<TraceOutput, CommandError> {
        let coloured = match args.out {
            None => crate::commands::colour::colours_stdout(color),
            Some(_) => crate::commands::colour::is_coloured(color, false),
        };
        let view = view::resolve(&args.view, coloured)?;
        let writer: Box<dyn io::Write> =
            match &args.out {
                None => Box::new(io::stdout()),
                Some(path) => {
                    let file = File::create(path);
                    Box::new(file.map_err(|error| {
                        CommandError::environment(format!("cannot write {}: {error}", path.display()))
                    })?)
                }
            };
        Ok(TraceOutput { writer, view, shown: Vec::new(), closed: false })
    }

    /// Formats these lines into the buffer.
    fn show(&mut self, text: &[u8]) {
        for line in text.split_inclusive(|byte| *byte == b'\n') {
            let line = line.strip_suffix(b"\n").unwrap_or(line);
            if self.view.keeps(line) {
                self.view.draw(line, &mut self.shown);
            }
        }
    }

    fn close(mut self) -> io::Result<()> {
        let flushed = self.writer.flush();
        self.ignore_closed_pipe(flushed)
    }

    fn ignore_closed_pipe(&mut self, result: io::Result<()>) -> io::Result<()> {
        match result {
            Err(error) if error.kind() == io::ErrorKind::BrokenPipe => {
                self.closed = true;
                Ok(())
            }
            other => other,
        }
    }
}

impl TextDestination for TraceOutput {
    fn write(&mut self, text: &[u8]) -> io::Result<()> {
        if self.closed {
            return Ok(());
        }
        let written = if self.view.is_plain() {
            self.writer.write_all(text)
        } else {
            self.shown.clear();
            self.show(text);
            self.writer.write_all(&self.shown)
        };
        self.ignore_closed_pipe(written)
    }
}
