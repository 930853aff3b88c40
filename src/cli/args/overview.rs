//! The text of `raftlab --help`: three examples, and then the commands by purpose.

use std::fmt::Write as _;

use clap::Command;

const EXAMPLES: &str = "\
Examples:
  raftlab test 2C --iterations 500   Run each test of lab part 2C 500 times
  raftlab gate                       Fail if your last change broke something
  raftlab grep 'my print' --failed   Search the traces of the runs that failed

Run these in your Rust crate or Go lab repository. Since 2024, 2C is called 3C.
";

const GROUPS: [(&str, &str); 5] = [
    ("Run", "test gate grep"),
    ("Debug", "check replay view explain"),
    ("Set up", "new list doctor"),
    ("Teach", "grade"),
    ("More", "watch problems shrink show compare report merge clean completions"),
];

/// clap cannot group subcommands, so this writes them into the template.
pub(super) fn with_groups(program: Command) -> Command {
    let heading = *program.get_styles().get_header();
    let mut template = format!("{{about}}\n\n{EXAMPLES}\n{{usage-heading}} {{usage}}\n");
    for (purpose, names) in GROUPS {
        let _ = writeln!(template, "\n{heading}{purpose}:{heading:#}");
        for name in names.split(' ') {
            let about =
                program.find_subcommand(name).and_then(Command::get_about).expect("each command has a help text");
            let _ = writeln!(template, "  {name:13}{about}");
        }
    }
    let _ = write!(
        template,
        "\n`raftlab COMMAND -h` shows a command's common options, and `--help` shows all.\n\n\
         {heading}Options:{heading:#}\n{{options}}{{after-help}}"
    );
    program.help_template(template)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use clap::CommandFactory as _;

    use super::*;

    #[test]
    fn each_visible_command_has_a_group_and_fits_one_line() {
        let mut program = with_groups(super::super::Args::command());
        let visible = program.get_subcommands().filter(|command| !command.is_hide_set());
        let visible = BTreeSet::from_iter(visible.map(|command| command.get_name().to_owned()));
        assert_eq!(visible, GROUPS.iter().flat_map(|(_, names)| names.split(' ')).map(str::to_owned).collect());

        let help = program.clone().term_width(200).render_help().to_string();
        assert!(help.lines().all(|line| line.len() <= 80 || line.contains("--color")), "{help}");
        let help = program.render_long_help().to_string();
        assert!(help.find("raftlab grep 'my print'") < help.find("Usage:"), "{help}");
    }
}
