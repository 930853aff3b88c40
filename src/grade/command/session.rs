//! `raftlab grade` with submissions, up to the first build. Nothing in the folder changes before all checks have passed.

use std::collections::{BTreeMap, BTreeSet};

use super::super::args::GradeArgs;
use super::adjusting;
use super::adjusting::AdjustedGrade;
use super::choice::{CHANGE, ConflictChoice, RESTORE};
use super::dry_run;
use super::dry_run::PlannedSubmission;
use super::earlier;
use super::earlier::EarlierGrades;
use super::files::GradeFileWriter;
use super::intake::UnpackedSubmissions;
use super::labs::GradedLabs;
use super::progress::GradingProgress;
use super::replaced;
use super::replaced::UploadRelation;
use super::settings;
use super::settings::CommandScope;
use super::{out_dir, plan, task, tools};
use crate::grade::{
    AdjustedStudent, Class, ClassDir, ClassFile, Grade, GradeDetails, RosterIndex, Student, SubmissionDelivery,
    SubmissionLanguage, Team, check_stored, fingerprint,
};
use crate::lang::go::{GoSolution, release_of};
use crate::project::error::{CommandError, Exit, wrong};
use crate::report::console;
use crate::tester::cluster::LabKind;

/// A grading that has passed its checks.
pub(crate) struct GradingSession {
    pub(crate) class: Class,
    pub(crate) labs: GradedLabs,
    pub(crate) files: GradeFileWriter,
    /// It holds the unpacked submissions, so it has to outlast the grading.
    pub(crate) intake: UnpackedSubmissions,
    /// Whether a submission is not graded, and the stored grade of its student has no score.
    pub(crate) skips_unfinished: bool,
    /// The class without this command.
    before: ClassFile,
    planned: Vec<PlannedSubmission>,
}

/// The submissions of a command that have a stored grade, by their names.
#[derive(Default)]
struct ResubmissionCheck {
    relations: BTreeMap<String, UploadRelation>,
    /// The fingerprints of those that are graded.
    sources: BTreeMap<String, Option<String>>,
}

impl GradingSession {
    pub(crate) fn plan(args: &GradeArgs) -> Result<GradingSession, CommandError> {
        let mut folder = out_dir::open_for(args)?;
        let mut earlier = EarlierGrades::read(&mut folder)?;
        let before = folder.class.clone();
        settings::update_early(args, &mut folder.class)?;
        let mut intake = UnpackedSubmissions::read(args, &folder)?;
        earlier.check_damage(|name| intake.has(name))?;
        let labs = update_terms(args, &mut folder, &intake, &earlier)?;
        compare_skeleton(args, &mut folder.class, &labs)?;

        let ResubmissionCheck { relations, sources } = compare(args, &folder, &labs, &mut intake, &earlier)?;
        let details = details(args, &labs, &intake, &earlier, &relations);
        let mut resumed: Vec<_> = earlier.grades.extract_if(.., |(grade, _)| intake.has(&grade.name)).collect();
        earlier.check_runs(&folder, &before, args.change_decisions)?;
        earlier.rescore(&folder)?;
        let mut members = adjust(args, &mut folder.class, &mut earlier, &details, &relations)?;
        let mut skips_unfinished = false;
        for (grade, _) in earlier.grades.iter().filter(|(grade, _)| relations.contains_key(&grade.name)) {
            earlier.outdated.insert(grade.name.clone());
            skips_unfinished |= grade.final_score().is_none();
        }
        let mut planned = Vec::new();
        for (upload, _) in &intake.hand_ins {
            let stored = resumed.extract_if(.., |(grade, _)| grade.name == upload.name).next().map(|(grade, _)| grade);
            let members = members.remove(&upload.name).unwrap_or_default();
            let is_unreadable = sources.get(&upload.name).is_some_and(Option::is_none);
            planned.push(PlannedSubmission {
                name: upload.name.clone(),
                stored,
                members,
                is_unreadable,
                keeps_runs: false,
            });
        }

        let class = plan::class(args, &labs, &intake, &mut folder)?;
        let go_version =
            settings::go_version(args, &folder.class).and_then(|version| release_of(&version).ok().flatten());
        let continued = check_stored(&class, &sources, go_version.as_deref()).map_err(wrong)?;
        planned.iter_mut().for_each(|one| one.keeps_runs = continued.contains(&one.name));
        for grade in planned.iter().filter(|one| one.keeps_runs).filter_map(|one| one.stored.as_ref()) {
            earlier::check_seeds(grade, &folder)?;
        }
        if !planned.is_empty() {
            earlier.warn_of_other_release();
        }
        // Feedback has the name from the roster as its title.
        if folder.class.roster != before.roster {
            earlier.rewrite_all();
        }
        let mut files = GradeFileWriter::of_stored(folder, earlier);
        files.add_scores(args, intake.names.len())?;
        files.check_room()?;
        files.add_hand_ins(details)?;
        Ok(GradingSession { class, labs, files, intake, skips_unfinished, before, planned })
    }

    /// Says what the grading would do.
    pub(crate) fn dry_run(mut self) -> Exit {
        for planned in &mut self.planned {
            planned.predict(&self.files.folder);
        }
        dry_run::show(&self.before, &self.files, &self.planned)
    }

    /// Sets up the tools, and stores the terms.
    pub(crate) fn begin(&mut self, args: &GradeArgs) -> Result<(), CommandError> {
        let folder = &self.files.folder;
        let go_version = settings::go_version(args, &folder.class).or_else(|| earlier::go_version(folder));
        tools::provide(args, &mut self.class, &mut self.intake, &folder.class, go_version.as_deref())?;
        self.files.begin(&self.intake)?;
        let is_adjusting = adjusting::request(args)?.is_some();
        for PlannedSubmission { name, members: own, keeps_runs, .. } in self.planned.drain(..) {
            if !keeps_runs && !is_adjusting && own.iter().any(|member| member.adjustments.has_set_score()) {
                console::warning(&format!(
                    "the score of {name} is set by hand, so the new submission does not change it; `--adjust none` lets it count"
                ));
            }
            self.class.members.insert(name, own);
        }
        let hand_ins = self.intake.hand_ins.iter().map(|(upload, hand_in)| (upload.name.clone(), hand_in.clone()));
        self.class.hand_ins = hand_ins.collect();
        self.class.changes_of_staff = changes_of_staff(args, &self.files.folder.class, &self.labs)?;
        Ok(())
    }
}

fn update_terms(
    args: &GradeArgs,
    folder: &mut ClassDir,
    intake: &UnpackedSubmissions,
    earlier: &EarlierGrades,
) -> Result<GradedLabs, CommandError> {
    if !args.resume
        && let Some(name) = folder.graded().iter().find(|name| intake.has(name))
    {
        return Err(out_dir::taken(&folder.path.join(name)));
    }
    let grades = earlier.grades.iter().map(|(grade, _)| grade);
    let (resumed, others): (Vec<&Grade>, Vec<&Grade>) = grades.partition(|grade| intake.has(&grade.name));
    let scope = if folder.class.terms.tests.is_empty() {
        CommandScope::NewClass
    } else if others.is_empty() || args.resume && intake.names.len() > 1 {
        CommandScope::Class
    } else {
        CommandScope::Students
    };
    settings::update(args, &mut folder.class, scope, &intake.editions, &resumed)?;
    let labs = GradedLabs::to_run(args, &folder.class)?;
    // This release can give a built-in test another digest than the one that began the class.
    for test in &labs.tests {
        folder.class.terms.tests.entry(test.info.name.clone()).and_modify(|own| own.digest = test.digest().to_string());
    }
    Ok(labs)
}

/// Applies the command's adjustment, and gives the `earlier` grades those of their students. Returns the students of the
/// submissions that are graded, which have these `details`.
fn adjust(
    args: &GradeArgs,
    class: &mut ClassFile,
    earlier: &mut EarlierGrades,
    details: &BTreeMap<String, GradeDetails>,
    relations: &BTreeMap<String, UploadRelation>,
) -> Result<BTreeMap<String, Vec<AdjustedStudent>>, CommandError> {
    let names: BTreeSet<&str> = class.submissions.iter().chain(details.keys()).map(String::as_str).collect();
    let roster = RosterIndex::new(&class.roster, names);
    let graded =
        Vec::from_iter(details.iter().map(|(name, details)| Team::new(name, &details.origin.students, &roster)));
    let teams = [earlier.teams(&roster), graded.clone()].concat();
    class.accounts.follow(&teams, &roster);
    // A command with an adjustment has one submission, which is either graded or skipped.
    let skipped = || teams.iter().find(|team| relations.contains_key(&team.submission));
    if let Some(team) = graded.first().or_else(skipped) {
        let repeats_hand_in =
            relations.get(&team.submission).is_some_and(|relation| *relation != UploadRelation::Newer);
        let grade = AdjustedGrade { team, max: class.terms.max(), repeats_hand_in };
        adjusting::apply(args, &mut class.accounts, &roster, &grade)?;
    }
    earlier.assign(&class.accounts, &roster);
    Ok(graded.iter().map(|team| (team.submission.clone(), class.accounts.members(team, &roster))).collect())
}

/// Stores how the course's repository differs from MIT's, and warns of that. Fails if raftlab cannot run one of the labs.
fn compare_skeleton(args: &GradeArgs, class: &mut ClassFile, labs: &GradedLabs) -> Result<(), CommandError> {
    let Some(skeleton) = settings::skeleton(args, class)?.and_then(GoSolution::find) else { return Ok(()) };
    let mut differences = skeleton.differences(&labs.tests, |_| true);
    // The limits of the staff's tester apply.
    differences.limits.clear();
    if let Some(refusal) = differences.refused.first() {
        return Err(CommandError::environment(format!("with this --skeleton, {refusal}. Nothing is graded.")));
    }
    for sentence in differences.sentences() {
        console::warning(&format!("the skeleton differs from MIT's. {sentence}"));
    }
    class.terms.runs.differences = differences;
    Ok(())
}

/// Returns the tests and the functions of the tester in which the skeleton differs from MIT's.
fn changes_of_staff(args: &GradeArgs, class: &ClassFile, labs: &GradedLabs) -> Result<Vec<String>, CommandError> {
    let Some(skeleton) = settings::skeleton(args, class)?.and_then(GoSolution::find) else { return Ok(Vec::new()) };
    let parts: BTreeSet<LabKind> = labs.tests.iter().flat_map(|test| test.lab().programs()).collect();
    Ok(parts.into_iter().flat_map(|part| task::changed_tests(&skeleton, part)).collect())
}

/// Compares the submissions with the stored grades, and removes those from `intake` that must not be graded.
fn compare(
    args: &GradeArgs,
    folder: &ClassDir,
    labs: &GradedLabs,
    intake: &mut UnpackedSubmissions,
    earlier: &EarlierGrades,
) -> Result<ResubmissionCheck, CommandError> {
    let launcher = plan::this_program()?;
    let progress =
        GradingProgress::new(GradingProgress::wanted_by(args), intake.hand_ins.len() as u64, "submissions compared");
    let mut comparison = ResubmissionCheck::default();
    let (mut skipped, mut unclear) = (BTreeMap::new(), Vec::new());
    for (upload, hand_in) in progress.bar.wrap_iter(intake.hand_ins.iter()) {
        progress.tick();
        let name = &upload.name;
        let Some(stored @ (grade, details)) = earlier.find(name) else { continue };
        let path = folder.path.join(name);
        let sources = fingerprint(name, hand_in, &labs.conditions, &launcher);
        let mut relation = replaced::relation(sources.as_deref().unwrap_or_default(), &upload.origin, stored, &path);
        // A skeleton changes the sources. So another one can make a replaced submission look new, and the current one old.
        let is_named = details.delivery == SubmissionDelivery::Named;
        if matches!(relation, UploadRelation::Older | UploadRelation::Unclear)
            || (relation == UploadRelation::Newer && is_named)
        {
            for skeleton in folder.class.earlier_skeletons() {
                let (other, _files) = intake.with_skeleton(upload, skeleton)?;
                let sources = fingerprint(name, &other, &labs.conditions, &launcher);
                match sources.map(|sources| replaced::relation(&sources, &upload.origin, stored, &path)) {
                    Some(UploadRelation::Same) => {
                        relation = UploadRelation::Newer;
                        break;
                    }
                    Some(UploadRelation::Older) => relation = UploadRelation::Older,
                    Some(UploadRelation::Newer | UploadRelation::Unclear) | None => {}
                }
            }
        }
        if relation == UploadRelation::Unclear {
            let takes_upload =
                args.restore || args.is_for_autograder() || ConflictChoice::of(args) == Some(ConflictChoice::Change);
            if !takes_upload && ConflictChoice::of(args).is_none() {
                unclear.push(name.clone());
            }
            relation = if takes_upload { UploadRelation::Newer } else { UploadRelation::Older };
        }
        if relation == UploadRelation::Newer && upload.is_anonymous() && intake.names.len() == 1 {
            check_owner_is_known(args, folder, name)?;
        }
        if relation == UploadRelation::Older
            && !replaced::is_requested(args, name, sources.as_deref().unwrap_or_default(), &path)?
        {
            let reason = match sources {
                Some(_) => format!("a later one has replaced it; {RESTORE} brings it back"),
                None => "raftlab cannot use its files; the stored grade stays".to_owned(),
            };
            skipped.insert(name.clone(), reason);
        } else if relation == UploadRelation::Same && !args.is_for_autograder() && is_closed(grade, &folder.class) {
            skipped.insert(name.clone(), format!("raftlab {} has finished its runs", grade.manifest.raftlab));
        } else {
            comparison.sources.insert(name.clone(), sources);
        }
        comparison.relations.insert(name.clone(), relation);
    }
    progress.bar.finish_and_clear();
    if !unclear.is_empty() {
        return Err(replaced::question(&unclear));
    }
    for (name, reason) in &skipped {
        console::say(&format!("{name}: this submission is skipped, because {reason}"));
    }
    intake.hand_ins.retain(|(upload, _)| !skipped.contains_key(&upload.name));
    Ok(comparison)
}

/// An archive of the course's Makefile gets the name of its folder, and a folder such as `Downloads` can contain anybody's.
fn check_owner_is_known(args: &GradeArgs, folder: &ClassDir, name: &str) -> Result<(), CommandError> {
    let is_student = !folder.class.roster_index().find(name, &Student::default()).is_empty();
    if is_student || args.student.is_some() || args.is_for_autograder() || args.change_decisions {
        return Ok(());
    }
    Err(CommandError::usage(format!(
        "the archive does not identify its owner, and {name} already has a grade for other sources. Nothing has changed. Name \
         its owner with --student NAME, or add {CHANGE} to replace the grade of {name}"
    )))
}

/// Returns whether another release has made all runs that a grade in Go needs. This one could not continue them.
fn is_closed(grade: &Grade, class: &ClassFile) -> bool {
    let is_finished = class.terms.counted.iter().all(|test| grade.mark_of(test).is_some_and(|mark| mark.is_final()));
    is_finished && grade.manifest.go_version().is_some() && grade.manifest.raftlab != env!("CARGO_PKG_VERSION")
}

fn details(
    args: &GradeArgs,
    labs: &GradedLabs,
    intake: &UnpackedSubmissions,
    earlier: &EarlierGrades,
    relations: &BTreeMap<String, UploadRelation>,
) -> BTreeMap<String, GradeDetails> {
    let mut all = BTreeMap::new();
    for (upload, hand_in) in &intake.hand_ins {
        let mut details = GradeDetails {
            is_go: hand_in.content.language() == Some(SubmissionLanguage::Go),
            origin: upload.origin.clone(),
            options_at_home: vec![],
            conditions: Some((&labs.conditions).into()),
            delivery: if args.student.is_some() || intake.renamed.contains(&upload.name) {
                SubmissionDelivery::Named
            } else {
                SubmissionDelivery::Uploaded
            },
        };
        // Work that is both mailed and uploaded keeps what each way has told about it.
        if let Some((_, stored)) = earlier.find(&upload.name)
            && relations.get(&upload.name) == Some(&UploadRelation::Same)
        {
            if details.origin.is_superseded_by(&stored.origin) {
                details.origin = stored.origin.clone();
            }
            if details.origin.uploaded.is_none() {
                details.origin.uploaded = stored.origin.uploaded;
                details.origin.latest_other_upload = stored.origin.latest_other_upload;
            }
            details.origin.is_late |= args.student.is_some() && stored.origin.is_late;
            if stored.delivery == SubmissionDelivery::Named {
                details.delivery = SubmissionDelivery::Named;
            }
        }
        all.insert(upload.name.clone(), details);
    }
    all
}
