//! Reads text as editors and shells save it.

use std::borrow::Cow;
use std::io;
use std::path::Path;
use std::string::FromUtf8Error;

/// Removes a byte order mark. If it is that of UTF-16, which Windows PowerShell writes, converts the text to UTF-8.
pub(crate) fn utf8(bytes: &[u8]) -> Cow<'_, [u8]> {
    let wide = |rest: &[u8], unit: fn([u8; 2]) -> u16| {
        let units: Vec<u16> = rest.as_chunks().0.iter().copied().map(unit).collect();
        String::from_utf16(&units).map_or(Cow::Borrowed(bytes), |text| text.into_bytes().into())
    };
    match bytes {
        [0xef, 0xbb, 0xbf, rest @ ..] => rest.into(),
        [0xff, 0xfe, rest @ ..] => wide(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => wide(rest, u16::from_be_bytes),
        _ => bytes.into(),
    }
}

/// Decodes a file. A CR that ends a line alone becomes LF, because TOML only allows it before one.
pub(crate) fn decoded(bytes: &[u8]) -> Result<String, FromUtf8Error> {
    let text = String::from_utf8(utf8(bytes).into_owned())?;
    Ok(text.split("\r\n").map(|lines| lines.replace('\r', "\n")).collect::<Vec<_>>().join("\r\n"))
}

/// Reads a file that a user may have saved.
pub(crate) fn read_text(path: &Path) -> io::Result<String> {
    let invalid = |error| io::Error::new(io::ErrorKind::InvalidData, format!("{error}; save it as UTF-8"));
    decoded(&std::fs::read(path)?).map_err(invalid)
}
