//! Opens the folder for the grades of a class.

use std::path::Path;

use super::super::error::{Failed, wrong};
use super::super::grade_options::GradeArgs;
use crate::grade::ClassFolder;

/// Opens the folder for grades. Creates it if it does not exist.
pub(crate) fn open(out: &Path) -> Result<ClassFolder, Failed> {
    crate::owned::create_folder(out)
        .map_err(|error| Failed::trouble(format!("cannot write grades to {}: {error}", out.display())))?;
    ClassFolder::check_room(out).map_err(wrong)?;
    ClassFolder::open(out).map_err(wrong)
}

/// Opens the folder of a command. A dry run only reads it.
pub(super) fn open_for(args: &GradeArgs) -> Result<ClassFolder, Failed> {
    if !args.dry_run {
        return open(&args.out);
    }
    ClassFolder::check_room(&args.out).map_err(wrong)?;
    ClassFolder::read(&args.out).map_err(wrong)
}

pub(crate) fn taken(folder: &Path) -> Failed {
    let text = "already contains grades; continue with --resume, or start again with another --out";
    Failed::usage(format!("{} {text}", folder.display()))
}
