//! Which of the student's statements have run.
//!
//! Go's own counters would add instructions, and so change every run. Instead, raftlab marks the executed parts of the
//! unchanged program, and then finds the blocks of `go tool cover` to which they belong.
//!
//! | File | Contents |
//! |---|---|
//! | `assembly` | Reads the line of each instruction from the compiler's listing |
//! | `probes` | Marks the executed parts of functions, without using fuel |
//! | `names` | Finds these functions in the program |
//! | `blocks` | The blocks of a file, and their lines |

pub(super) mod assembly;
pub(super) mod blocks;
mod names;
pub(super) mod probes;

use std::collections::{BTreeMap, BTreeSet};

use self::assembly::Assembly;
use self::blocks::{Block, Declaration};
use self::probes::Probes;

/// What the instructions of a line show. Later variants override earlier ones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Evidence {
    Unreached,
    /// Only calculations have run. The compiler may have moved them out of their branch.
    Unclear,
    Reached,
}

/// The measurement of one program.
pub(super) struct Measurement {
    pub(super) assembly: Assembly,
    pub(super) probes: Probes,
    /// By file.
    pub(super) blocks: BTreeMap<String, Vec<Block>>,
}

/// The coverage of all programs of a solution.
#[derive(Default)]
pub(crate) struct Coverage {
    /// The import path of the solution's packages.
    pub(crate) module: String,
    /// Whether it can have files of other modules.
    pub(crate) includes_modules: bool,
    blocks: BTreeMap<String, Vec<Block>>,
    lines: BTreeMap<(String, u32), Evidence>,
    /// All lines that have instructions.
    compiled: BTreeSet<(String, u32)>,
}

impl Coverage {
    /// Returns the name of a file in a cover profile. That of another module already begins with its host.
    pub(crate) fn import_path(&self, file: &str) -> String {
        let has_host = self.includes_modules && file.split_once('/').is_some_and(|(first, _)| first.contains('.'));
        if has_host { file.to_owned() } else { format!("{}/{file}", self.module) }
    }

    pub(super) fn add(&mut self, Measurement { assembly, probes, blocks }: &Measurement) {
        self.blocks.extend(blocks.clone());
        for (name, function) in &assembly.functions {
            for instruction in &function.instructions {
                self.compiled.insert((instruction.file.clone(), instruction.line));
                let evidence = match (probes.has_run(name, instruction.address), instruction.is_effect) {
                    (true, true) => Evidence::Reached,
                    (true, false) => Evidence::Unclear,
                    // Where it is inlined, the same statement may have no instructions.
                    (false, true) if !function.is_inlined => Evidence::Unreached,
                    (false, _) => continue,
                };
                let known = self.lines.entry((instruction.file.clone(), instruction.line)).or_insert(evidence);
                *known = evidence.max(*known);
            }
        }
    }

    /// Returns all blocks in the order of the sources, each with its file, and whether it has run if that is known.
    pub(crate) fn blocks(&self) -> impl Iterator<Item = (&str, &Block, Option<bool>)> {
        self.blocks.iter().flat_map(move |(file, blocks)| {
            blocks.iter().map(move |block| (file.as_str(), block, self.has_run(file, block)))
        })
    }

    fn has_run(&self, file: &str, block: &Block) -> Option<bool> {
        // Go only compiles a generic function for the types with which something uses it.
        if let Declaration::Generic(head) = block.within
            && self.compiled.range((file.to_owned(), head)..=(file.to_owned(), block.end.0.max(head))).next().is_none()
        {
            return Some(false);
        }
        match block.lines.iter().filter_map(|line| self.lines.get(&(file.to_owned(), *line))).max()? {
            Evidence::Unreached => Some(false),
            Evidence::Unclear => None,
            Evidence::Reached => Some(true),
        }
    }
}
