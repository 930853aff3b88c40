//! Applies a command to the decisions of its class. This changes no file.

use super::intent::{CommandScope, Intent, IntentJudge, JudgedDecision};
use super::request::RequestedSettings;
use super::selection::select;
use super::{run_options, runs};
use crate::grade::args::GradeArgs;
use crate::grade::command::choice::{CHANGE, indented, unclear};
use crate::grade::{ClassDecision, ClassFile, CommandEffect, Grade, StatedDecision, StatedIn};
use crate::project::error::CommandError;
use crate::report::console;
use crate::tester::lab::ServiceEdition;

/// Returns the class that the options describe, without any folder.
pub(in crate::grade::command) fn of_new_class(args: &GradeArgs) -> Result<ClassFile, CommandError> {
    let mut class = ClassFile::default();
    update(args, &mut class, CommandScope::NewClass, &[], &[])?;
    Ok(class)
}

/// Applies what is needed to read the submissions: the place of the skeleton, and the gradebook, whose roster tells whose they are.
pub(in crate::grade::command) fn update_early(args: &GradeArgs, class: &mut ClassFile) -> Result<(), CommandError> {
    run_options::follow_skeleton(args, class);
    let scope = if class.terms.tests.is_empty() {
        CommandScope::NewClass
    } else if args.submissions.is_empty() && args.student.is_none() {
        CommandScope::Regrade
    } else {
        CommandScope::Students
    };
    apply(args, &RequestedSettings::of_gradebook(args)?, class, scope, false).map(drop)
}

/// Applies all other options and the lab files. `editions` are those of the command's submissions, and `resumed` their stored grades.
pub(in crate::grade::command) fn update(
    args: &GradeArgs,
    class: &mut ClassFile,
    scope: CommandScope,
    editions: &[ServiceEdition],
    resumed: &[&Grade],
) -> Result<(), CommandError> {
    let selection = select(args, editions, class)?;
    let request = RequestedSettings::of_terms(args, &selection, class, scope)?;
    let known = class.terms.tests.clone();
    let new_test = selection.lab.tests().find(|test| !known.contains_key(&test.info.name));
    // If new submissions replaced all grades, another lab would inherit the column in Canvas and the adjustments.
    let is_about_grades = match scope {
        CommandScope::Students => !args.keep_decisions,
        CommandScope::Class => !resumed.is_empty(),
        CommandScope::NewClass | CommandScope::Regrade => false,
    };
    if let Some(test) = new_test
        && is_about_grades
        && !request.has_known_texts
    {
        return Err(CommandError::usage(format!(
            "{} has been graded in another way: it has no runs of {}. Without --test and --lab, a submission gets the tests of \
             its class. Grade other tests into another --out",
            args.out.display(),
            test.path()
        )));
    }
    runs::update(args, &selection, class, scope)?;
    let would_add_runs = selection.names().iter().any(|name| resumed.iter().any(|grade| grade.mark_of(name).is_none()));
    let has_changed = apply(args, &request, class, scope, would_add_runs)?;
    run_options::note_files(args, class)?;
    let terms = &mut class.terms;
    // A command about some students must not change the scores of the others.
    if scope != CommandScope::Students {
        terms.policy.ignores_idle_traffic = false;
    }
    terms.tests.retain(|name, _| known.contains_key(name) || terms.counted.contains(name));
    // Nothing compares a test that is left out with its stored runs, so it has to stay as they have it.
    for (name, earlier) in known.iter().filter(|(name, _)| !terms.counted.contains(name)) {
        terms.tests.entry(name.clone()).and_modify(|test| {
            test.define_like(earlier);
            (test.seeds, test.iterations) = (earlier.seeds, earlier.iterations);
        });
    }

    if has_changed || scope == CommandScope::Regrade && !request.decisions.is_empty() {
        class.history.record_request(request.digest);
    }
    if let Some(files) = selection.files {
        class.history.record_labs(files);
    }
    Ok(())
}

/// Applies the decisions that the command means. Returns whether any differs from that of the class.
fn apply(
    args: &GradeArgs,
    request: &RequestedSettings,
    class: &mut ClassFile,
    scope: CommandScope,
    would_add_runs: bool,
) -> Result<bool, CommandError> {
    let (is_forced, keeps_decisions) = (args.change_decisions, args.keep_decisions);
    let judged = IntentJudge { request, class, scope, is_forced, keeps_decisions, would_add_runs }.judge();
    let mut kept = Vec::new();
    let mut doubts = Vec::new();
    let mut has_changed = false;
    for JudgedDecision { decision, stated_in, intent } in judged {
        // A first value undoes nothing. Earlier releases have not stored all of these.
        if matches!(decision, ClassDecision::Runs(_)) && class.current(&decision).is_none() {
            class.apply(decision.clone());
        }
        let Some(current) = class.current(&decision) else { continue };
        let mut effect = CommandEffect::Nothing;
        match intent {
            _ if current == decision => {}
            Intent::Change => {
                class.apply(decision.clone());
                has_changed = true;
                effect = match scope {
                    CommandScope::NewClass => CommandEffect::Began,
                    CommandScope::Class => CommandEffect::ChangedWithHandIns,
                    CommandScope::Regrade | CommandScope::Students => CommandEffect::Changed,
                };
            }
            Intent::Unclear if !args.keep_decisions => doubts.push(decision.instead_of(&current)),
            Intent::Repeat | Intent::Unclear => kept.push(current.instead_of(&decision)),
        }
        // The history has the lab files as a whole.
        if effect != CommandEffect::Nothing || stated_in == StatedIn::Option {
            class.history.record(StatedDecision { decision, stated_in, effect });
        }
    }
    if !doubts.is_empty() {
        let problem = format!(
            "the tests, their runs, the points or the policy differ from those of the class in {}. This command asks for{}",
            args.out.display(),
            indented(&doubts)
        );
        return Err(unclear(&problem, "To keep the values of the class", "To change them for all students", CHANGE));
    }
    if !kept.is_empty() && !args.keep_decisions {
        let remedy = format!("Add {CHANGE} to undo them.");
        console::say(&format!("the class keeps your later decisions:{}\n{remedy}", indented(&kept)));
    }
    Ok(has_changed)
}
