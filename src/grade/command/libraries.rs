//! `raftlab grade --download-libraries`: gets what the submissions need, so that grading needs no network.

use super::super::args::GradeArgs;
use super::intake::UnpackedSubmissions;
use crate::grade::{SubmissionLanguage, download_libraries};
use crate::project::error::{CommandError, Exit};
use crate::project::go_version::choose;
use crate::report::console;
use crate::report::count;

pub(crate) fn download(args: &GradeArgs) -> Result<Exit, CommandError> {
    let work = tempfile::tempdir()
        .map_err(|error| CommandError::environment(format!("cannot create a temporary directory: {error}")))?;
    let intake = UnpackedSubmissions::read(args, &super::out_dir::open(work.path())?)?;
    let (mut complete, mut exit) = (0, Exit::Passed);
    let mut chosen = None;
    for (upload, hand_in) in
        intake.hand_ins.iter().filter(|(_, hand_in)| hand_in.content.language() == Some(SubmissionLanguage::Go))
    {
        let go = chosen.take().map_or_else(|| choose(work.path(), args.go_version.as_deref()), Ok);
        let go = chosen.insert(go.map_err(|failed| CommandError::environment(failed.message))?);
        if !args.quiet {
            console::say(&format!("getting the libraries of {}", upload.name));
        }
        match download_libraries(&hand_in.path, go, work.path()) {
            Ok(()) => complete += 1,
            Err(reason) => {
                console::error(&format!(
                    "some libraries of {} are missing:\n    {}",
                    upload.name,
                    reason.replace('\n', "\n    ")
                ));
                exit = Exit::Environment;
            }
        }
    }
    console::say(&format!(
        "downloaded all Go libraries for {}; now grade without --download-libraries",
        count(complete, "submission")
    ));
    Ok(exit)
}
