//! Reads and writes a server's memory. An invalid address is an error, which ends the server.

use wasmtime::{Caller, Error, Memory, Result};

use super::guest::Guest;

/// The caller's context in a function that raftlab provides.
pub(in crate::golang) type Call<'a> = Caller<'a, Guest>;

/// Returns the server's memory.
pub(super) fn memory(call: &Call<'_>) -> Result<Memory> {
    call.data().memory.ok_or_else(|| Error::msg("the program has no memory"))
}

/// The address and the size of a server's memory.
#[derive(Clone, Copy)]
pub(super) struct Extent {
    address: usize,
    size: usize,
}

/// Returns the bytes of the server's memory, and the state that it shares with raftlab.
#[inline]
#[expect(unsafe_code, reason = "looking up the memory is a large part of each call from WebAssembly")]
pub(in crate::golang) fn open<'a>(call: &'a mut Call<'_>) -> Result<(&'a mut [u8], &'a Guest)> {
    let Extent { address, size } = match call.data().bytes {
        Some(extent) => extent,
        None => locate(call)?,
    };
    // SAFETY: A memory only moves or changes its size when it grows. The store's limiter is asked before that, and forgets
    // the extent. While `call` is borrowed, the program does not run, and nothing else can reach its memory.
    let bytes = unsafe { std::slice::from_raw_parts_mut(std::ptr::with_exposed_provenance_mut(address), size) };
    Ok((bytes, call.data()))
}

#[cold]
fn locate(call: &mut Call<'_>) -> Result<Extent> {
    let memory = memory(call)?;
    let extent = Extent { address: memory.data_ptr(&*call).expose_provenance(), size: memory.data_size(&*call) };
    call.data_mut().bytes = Some(extent);
    Ok(extent)
}

/// The error for an invalid address.
pub(super) fn outside() -> Error {
    Error::msg("an address outside of the memory")
}

/// Returns `length` bytes from `address` on.
pub(in crate::golang) fn slice(memory: &[u8], address: u32, length: u32) -> Result<&[u8]> {
    // An empty slice may have any address.
    let start = if length == 0 { 0 } else { address as usize };
    memory.get(start..start + length as usize).ok_or_else(outside)
}

/// Writes bytes to an address.
pub(in crate::golang) fn write(memory: &mut [u8], address: u32, bytes: &[u8]) -> Result<()> {
    let start = address as usize;
    memory.get_mut(start..start + bytes.len()).ok_or_else(outside)?.copy_from_slice(bytes);
    Ok(())
}

/// Reads a number of 32 bits.
pub(in crate::golang) fn word(memory: &[u8], address: u32) -> Result<u32> {
    let bytes = slice(memory, address, 4)?;
    Ok(u32::from_le_bytes(bytes.try_into().map_err(|_| outside())?))
}

/// Reads a number of 64 bits.
pub(in crate::golang) fn long(memory: &[u8], address: u32) -> Result<u64> {
    let bytes = slice(memory, address, 8)?;
    Ok(u64::from_le_bytes(bytes.try_into().map_err(|_| outside())?))
}

/// Reads text.
pub(super) fn text(memory: &[u8], address: u32, length: u32) -> Result<String> {
    Ok(String::from_utf8_lossy(slice(memory, address, length)?).into_owned())
}
