//! Turns texts of implementations into plain text of a limited length.

/// Maximum number of characters in a rule's name. For panics, the name comes from the implementation.
const RULE_MAX: usize = 200;

/// Removes colours and control characters, which can come from the implementation. Keeps line breaks.
pub(super) fn plain(text: &str) -> String {
    strip_ansi_escapes::strip_str(text.replace('\t', " "))
}

/// Like `plain`, but also joins all lines.
pub(super) fn line(text: &str) -> String {
    plain(text).split_whitespace().collect::<Vec<&str>>().join(" ")
}

/// Returns a rule's name in one line, shortened if necessary.
pub(super) fn rule_name(rule: &str) -> String {
    clipped(&line(rule), RULE_MAX).trim_end().to_owned()
}

/// Returns the first `max` characters of a text, and says how many are missing.
pub(super) fn clipped(text: &str, max: usize) -> String {
    match text.char_indices().nth(max) {
        None => text.to_owned(),
        Some((end, _)) => format!("{} … ({} more characters)\n", &text[..end], text[end..].chars().count()),
    }
}

/// Encodes a relative path for a link.
pub(crate) fn link(path: &str) -> String {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_./".contains(&byte);
    path.bytes()
        .map(|byte| if is_plain(byte) { char::from(byte).to_string() } else { format!("%{byte:02X}") })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn colours_and_control_characters_are_removed() {
        assert_eq!(plain("\u{1b}[31mred\u{1b}[0m\u{7}\tand\r\nplain ε\0"), "red and\nplain ε");
        assert_eq!(line(" a\n\n b\tc "), "a b c");
    }

    #[test]
    fn long_texts_say_how_much_is_left_out() {
        assert_eq!(clipped("εεε", 3), "εεε");
        assert_eq!(clipped("εεεεε", 3), "εεε … (2 more characters)\n");
    }

    #[test]
    fn links_are_percent_encoded() {
        assert_eq!(link("night-diagrams/a.html"), "night-diagrams/a.html");
        assert_eq!(link("javascript:50% \"ü\"#1"), "javascript%3A50%25%20%22%C3%BC%22%231");
    }
}
