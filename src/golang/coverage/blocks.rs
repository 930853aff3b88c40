//! The blocks into which `go tool cover` divides a file.

use crate::golang::find::source::pattern;

/// Statements without a branch between them.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Block {
    /// Lines and columns, counted from 1. Columns count bytes.
    pub(crate) start: (u32, u32),
    pub(crate) end: (u32, u32),
    pub(crate) statements: u32,
    /// The lines whose code belongs to no other block.
    pub(crate) lines: Vec<u32>,
}

/// Reads the tables that `go tool cover` appends to a `source` in its `output`.
pub(in crate::golang) fn blocks(output: &str, source: &str) -> Vec<Block> {
    let tables = output.rsplit_once("\nvar GoCover = struct").map_or("", |(_, tables)| tables);
    let places = pattern!(r"(?m)^\t\t(\d+), (\d+), 0x([0-9a-f]+),").captures_iter(tables);
    let counts = pattern!(r"(?m)^\t\t(\d+), //").captures_iter(tables);
    let source: Vec<&str> = source.lines().collect();
    let mut blocks: Vec<Block> = places
        .zip(counts)
        .filter_map(|(place, count)| {
            let columns = u32::from_str_radix(&place[3], 16).ok()?;
            let (start, end) = ((place[1].parse().ok()?, columns & 0xffff), (place[2].parse().ok()?, columns >> 16));
            let mut block = Block { start, end, statements: count[1].parse().ok()?, lines: vec![] };
            block.lines = (1..)
                .zip(&source)
                .filter(|(number, text)| block.owns(*number, text))
                .map(|(number, _)| number)
                .collect();
            (block.statements > 0).then_some(block)
        })
        .collect();
    blocks.sort();
    blocks
}

fn has_code(text: &str) -> bool {
    let code = text.split("//").next().unwrap_or_default();
    code.split(|letter: char| !letter.is_alphanumeric()).any(|word| !matches!(word, "" | "else"))
}

impl Block {
    fn owns(&self, number: u32, text: &str) -> bool {
        if !(self.start.0..=self.end.0).contains(&number) {
            return false;
        }
        let offset = |column: u32| text.floor_char_boundary(column.saturating_sub(1) as usize);
        let from = if number == self.start.0 { offset(self.start.1) } else { 0 };
        let to = if number == self.end.0 { offset(self.end.1).max(from) } else { text.len() };
        let is_first = !has_code(&text[..from]) || text.starts_with("func ") && text.matches('{').count() == 1;
        is_first && has_code(&text[from..to]) && !has_code(&text[to..])
    }
}
