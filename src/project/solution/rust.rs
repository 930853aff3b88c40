//! The solutions in Rust: the reference, a user's crate, and a compiled submission.

use std::path::{Path, PathBuf};

use toml::Value;

use super::under_test::{ExecutionQuery, Solution};
use crate::lang::rust::probes;
use crate::lang::source::{ExecutedLines, Listing, RustPackage, TRACING, UNTRACED_LOGGING, search, untraced_prints};
use crate::project::cargo::manifest::{LOCK_FILE, read_table};
use crate::project::error::CommandError;
use crate::project::probed::ProbedSolution;
use crate::project::probed_crate::ProbedCrate;
use crate::report::console;
use crate::tester::cluster::Implementation;
use crate::tester::lab::Test;

/// With a feature that needs the crate `log`, `tracing` passes its events on to it. The lock file shows that, wherever in a
/// workspace the feature is enabled.
fn forwards_tracing_to_log(folder: &Path) -> bool {
    let lock_file = folder.ancestors().find_map(|folder| read_table(&folder.join(LOCK_FILE)).ok()).unwrap_or_default();
    let packages = lock_file.get("package").and_then(Value::as_array).into_iter().flatten();
    let of_tracing = packages.filter(|package| package.get("name").and_then(Value::as_str) == Some(TRACING));
    let mut dependencies = of_tracing.filter_map(|package| package.get("dependencies")?.as_array()).flatten();
    dependencies.any(|one| one.as_str().and_then(|text| text.split(' ').next()) == Some("log"))
}

/// raftlab's own solution.
pub(super) struct ReferenceSolution {
    pub(super) name: String,
    pub(super) implementation: Implementation,
}

impl Solution for ReferenceSolution {
    fn name(&self) -> &str {
        &self.name
    }

    fn implementation(&self) -> &Implementation {
        &self.implementation
    }

    fn reference_note(&self) -> Option<&'static str> {
        Some("raftlab tested the reference, which is its built-in solution, and not your code.")
    }
}

/// A user's solution that is a part of this program.
pub(super) struct CrateSolution {
    pub(super) name: String,
    pub(super) implementation: Implementation,
}

impl Solution for CrateSolution {
    fn name(&self) -> &str {
        &self.name
    }

    fn implementation(&self) -> &Implementation {
        &self.implementation
    }

    fn sources(&self) -> Option<PathBuf> {
        RustPackage::of_this_program().map(|package| package.folder)
    }

    fn listing(&self) -> Listing {
        // The copy with probes shows the sources of its original.
        if let Some(table) = probes::table() {
            return table.listing.clone();
        }
        RustPackage::of_this_program()
            .map(|package| Listing::of_rust(&package.folder, package.sources()))
            .unwrap_or_default()
    }

    fn can_have_probes(&self) -> bool {
        probes::table().is_some()
    }

    fn probed(&self, _: &Test) -> Result<Box<dyn ProbedSolution>, CommandError> {
        Ok(Box::new(probes::table().ok_or_else(|| self.without_probes())?))
    }

    fn probed_crate(&self, options: &[String]) -> Option<ProbedCrate> {
        // This program is that copy already.
        if self.can_have_probes() {
            return None;
        }
        Some(ProbedCrate::new(RustPackage::of_this_program()?, options))
    }

    fn executions(&self, query: &ExecutionQuery<'_>) -> Option<Vec<ExecutedLines>> {
        self.probed_crate(query.options)?.executions(query).ok()
    }

    fn warn_of_untraced_prints(&self) {
        let Some(package) = RustPackage::of_this_program() else { return };
        let sources = package.sources();
        let mut loggers = search(&sources, UNTRACED_LOGGING).into_iter();
        if let Some(sighting) =
            loggers.find(|one| one.sign.name != TRACING || !forwards_tracing_to_log(&package.folder))
        {
            console::warning(&format!("traces can lack your log output: {sighting}"));
        }
        let Some(prints) = untraced_prints(&sources) else { return };
        console::warning(&format!(
            "traces lack your prints, such as that at {}. To send them there, add this line to {}, above its first `mod` or `use`:",
            prints.place, prints.root
        ));
        console::say(&format!("    {}", prints.remedy));
    }
}

/// A submission that `raftlab grade` has compiled to WebAssembly.
#[cfg(feature = "grade")]
struct CompiledSubmission {
    name: String,
    implementation: Implementation,
    digest: String,
}

#[cfg(feature = "grade")]
impl Solution for CompiledSubmission {
    fn name(&self) -> &str {
        &self.name
    }

    fn implementation(&self) -> &Implementation {
        &self.implementation
    }

    fn program(&self) -> Option<&str> {
        Some(&self.digest)
    }
}

#[cfg(not(feature = "grade"))]
pub(super) fn open_module(_: &Path) -> Result<Box<dyn Solution>, CommandError> {
    Err(crate::project::missing_feature::error("grade"))
}

#[cfg(feature = "grade")]
pub(super) fn open_module(module: &Path) -> Result<Box<dyn Solution>, CommandError> {
    use crate::project::dirs::cache;
    use crate::sim::trace::Digest;

    let failed = |trouble: &dyn std::fmt::Display| CommandError::usage(format!("{}: {trouble}", module.display()));
    let mut digest = Digest::EMPTY;
    digest.bytes(&std::fs::read(module).map_err(|error| failed(&error))?);
    let implementation = crate::lang::rust::wasm::load(module, &cache::dir()).map_err(|trouble| failed(&trouble))?;
    let name = format!("the submission in {}", module.display());
    Ok(Box::new(CompiledSubmission { name, implementation, digest: digest.to_string() }))
}
