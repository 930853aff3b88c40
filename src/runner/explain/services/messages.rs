//! The requests and replies of a service. The names of their fields suggest which hold a status, and which hold IDs.

use std::fmt;
use std::sync::LazyLock;

use regex::Regex;

use crate::base::shortened;
use crate::sources::line::pattern;

/// Maximum number of characters that are kept, and that are shown.
const KEPT: usize = 400;
const SHOWN: usize = 110;

static FIELD: LazyLock<Regex> = LazyLock::new(|| pattern(r#"(\w+): ?("(?:[^"\\]|\\.)*"|[^\s{},]+)"#));
static STATUS: LazyLock<Regex> =
    LazyLock::new(|| pattern("(?i)err|status|succ|^ok$|wrong|done|code|^(is|not)_?leader"));
static PAYLOAD: LazyLock<Regex> =
    LazyLock::new(|| pattern("(?i)^(k|key|v|val|value|op|kind|method|shard)$|type|config"));

/// The content of a message as in a trace, such as `{Err:"OK" Value:"a"}`. Like gob, it omits fields that are zero.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Message(String);

impl Message {
    pub(super) fn of(content: &dyn fmt::Debug) -> Message {
        Message(shortened(&format!("{content:?}"), KEPT).into_owned())
    }

    fn fields(&self) -> impl Iterator<Item = [&str; 2]> {
        FIELD.captures_iter(&self.0).map(|field| field.extract().1)
    }

    /// Returns the fields of a reply that say whether the request has succeeded.
    pub(super) fn status(&self) -> Vec<[&str; 2]> {
        self.fields().filter(|[name, _]| STATUS.is_match(name)).collect()
    }

    /// Returns the fields of a request by which a server can tell it from others with the same content.
    pub(super) fn identity(&self) -> Vec<[&str; 2]> {
        self.fields().filter(|[name, _]| !PAYLOAD.is_match(name)).collect()
    }

    pub(super) fn has_value(&self, wanted: &str) -> bool {
        self.fields().any(|[_, value]| value == wanted)
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&shortened(&self.0, SHOWN))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_of_a_value_is_no_field() {
        let request = Message(r#"{Key:"k" Value:"a \" Seq:9" Op:"Put" Id:{Client:7 Seq:1}}"#.to_owned());
        assert_eq!(request.identity(), [["Client", "7"], ["Seq", "1"]]);
        let reply = Message(r#"{Value:"Err:x" Err:"OK" LeaderId:2}"#.to_owned());
        assert_eq!(reply.status(), [["Err", "\"OK\""]]);
    }
}
