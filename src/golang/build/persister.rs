//! The solution's own persister stays in the build, so it has exactly the methods that it has in `go test`. Raftlab
//! watches its two fields.

use std::collections::BTreeSet;
use std::path::Path;

use super::guest;
use super::tester::{Package, reduced};
use crate::golang::find::source::{Source, pattern};

/// The course's file.
pub(super) const FILE: &str = "persister.go";

/// The names of the fields with the state and the snapshot.
pub(super) type Fields = [String; 2];

/// Makes sure that the package in `folder` has a persister that raftlab can watch. `tell` receives notes for the user.
pub(super) fn provide(package: &mut Package, folder: &Path, tell: &mut dyn FnMut(String)) -> Fields {
    let ours = Source::new(guest::files("tester1/persister.go").map(|(_, text)| text).collect());
    let usual: BTreeSet<&str> = ours.names().collect();
    let in_file = package.own.iter().filter(|(file, _)| file.ends_with(FILE)).flat_map(|(_, source)| source.names());
    let own: Vec<&str> = in_file.filter(|name| !usual.contains(name)).collect();
    if !own.is_empty() {
        tell(format!("the course's hand-in check replaces {FILE}; move these to another file: {}", own.join(", ")));
    }
    if let Some(fields) = package.own.iter().find_map(|(_, source)| fields(source)) {
        return fields;
    }
    if package
        .own
        .extract_if(.., |(file, source)| file.ends_with(FILE) && source.names().any(|name| name == "Persister"))
        .count()
        > 0
    {
        tell(format!("raftlab replaces {FILE}, because its Persister does not keep the data in two byte slices"));
    }
    let taken: BTreeSet<&str> = package.own.iter().flat_map(|(_, source)| source.names()).collect();
    let mut added = reduced(&ours, |one| !taken.contains(&*one.names[0]), &BTreeSet::new());
    if let Some((_, neighbour)) = package.own.first() {
        added = added.edited(vec![(added.package(), neighbour.code[neighbour.package()].to_owned())]);
    }
    package.own.push((folder.join(format!("raftlab_{FILE}")), added));
    fields(&ours).expect("raftlab's persister has both")
}

fn fields(source: &Source) -> Option<Fields> {
    let body = pattern!(r"\bPersister\s+struct\s*\{([^}]*)").captures(&source.code)?;
    let lists = pattern!(r"(\w+(?:\s*,\s*\w+)*)\s+\[\]byte").captures_iter(&body[1]).filter_map(|found| found.get(1));
    let mut names = lists.flat_map(|list| list.as_str().split(',')).map(|name| name.trim().to_owned());
    Some([names.next()?, names.next()?])
}
