//! Packs text so that a page can contain it: gzip, then base64. Browsers can decompress it.

use std::io::{self, BufWriter, Write};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use flate2::Compression;
use flate2::write::GzEncoder;

/// Packs a text. An empty text stays empty.
pub(super) fn packed(text: &[u8]) -> String {
    if text.is_empty() { String::new() } else { packed_output(|output| output.write_all(text)) }
}

/// Packs what a function writes, without keeping all of it in memory.
pub(super) fn packed_output(write: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> String {
    let mut gzip = BufWriter::new(GzEncoder::new(Vec::new(), Compression::default()));
    let compressed = write(&mut gzip).and_then(|()| gzip.into_inner()?.finish());
    BASE64_STANDARD.encode(compressed.expect("memory can be written"))
}

#[cfg(test)]
mod tests {
    use flate2::read::GzDecoder;

    use super::*;

    #[test]
    fn text_is_compressed_and_empty_text_stays_empty() {
        assert_eq!(packed(b""), "");
        let text = "000.000000 TEST begin, servers: 3\n".repeat(100);
        let packed = packed(text.as_bytes());
        assert!(packed.starts_with("H4sI") && packed.len() < text.len() / 10, "{packed}");
        let bytes = BASE64_STANDARD.decode(packed).expect("valid base64");
        assert_eq!(io::read_to_string(GzDecoder::new(&bytes[..])).expect("valid gzip"), text);
    }
}
