//! Other ways to type the arguments of `raftlab test` and `raftlab check`.

use std::ffi::OsString;

/// Options of `go test`, each with raftlab's.
const OF_GO: [(&str, &str); 3] = [("-run", "--filter"), ("-count", "--iterations"), ("-failfast", "--fail-fast")];

/// Returns the arguments of this process, with raftlab's options instead of those of `go test`.
pub(super) fn arguments() -> Vec<OsString> {
    let mut all: Vec<OsString> = std::env::args_os().collect();
    let is_command = |argument: &OsString| argument == "test" || argument == "check";
    for argument in all.iter_mut().take_while(|argument| *argument != "--").skip_while(|argument| !is_command(argument))
    {
        let text = argument.to_str().unwrap_or_default();
        let (name, value) = text.split_at(text.find('=').unwrap_or(text.len()));
        if let Some((_, own)) = OF_GO.iter().find(|(of_go, _)| *of_go == name) {
            *argument = format!("{own}{value}").into();
        }
    }
    // The detector is always on.
    if all.get(1).is_some_and(is_command) {
        all.retain(|argument| argument != "-race");
    }
    all
}

/// Splits lists such as `2A,2B`.
pub(super) fn split_lists(names: &[String]) -> Vec<String> {
    names.iter().flat_map(|list| list.trim_matches([',', ' ']).split(',')).map(|name| name.trim().to_owned()).collect()
}
