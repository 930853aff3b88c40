//! The operating system that Go sees: WASI's functions for time, randomness, output and waiting.
//!
//! There is one folder, and it is empty. Everything that a server writes to a file there appears in the trace, as if
//! the server had printed it. All other operations fail.

use std::future::poll_fn;
use std::task::Poll;

use wasmtime::{Error, ExternType, Linker, Module, Result, Val};

use super::clock::FUEL;
use super::frame::Deed;
use super::guest::{Call, Guest, memory, open};
use crate::golang::memory::{long, slice, word, write};

const WASI: &str = "wasi_snapshot_preview1";

/// WASI's error codes.
const SUCCESS: i32 = 0;
const BAD_FILE: i32 = 8;

const NO_SUCH_FILE: i32 = 44;

/// File descriptor of the folder. Go expects the first folder at this number.
const FOLDER: u32 = 3;

/// File descriptor that becomes readable when raftlab has a frame for the server.
const RAFTLAB: u32 = 4;

/// File descriptor of all files that the server creates.
const WRITTEN: u32 = 5;

const ARGUMENTS: [&str; 1] = ["raft"];

/// Lets programs call the functions in this file.
pub(super) fn define(linker: &mut Linker<Guest>) -> Result<()> {
    linker.func_wrap(WASI, "clock_time_get", clock_time_get)?;
    linker.func_wrap(WASI, "random_get", random_get)?;
    linker.func_wrap(WASI, "sched_yield", |_: Call<'_>| SUCCESS)?;
    linker.func_wrap(WASI, "proc_exit", proc_exit)?;
    linker.func_wrap(WASI, "fd_write", fd_write)?;
    linker.func_wrap(WASI, "fd_fdstat_get", fd_fdstat_get)?;
    linker.func_wrap(WASI, "args_sizes_get", |call: Call<'_>, count: u32, size: u32| {
        sizes(call, &ARGUMENTS, count, size)
    })?;
    linker.func_wrap(WASI, "args_get", |call: Call<'_>, list: u32, text: u32| texts(call, &ARGUMENTS, list, text))?;
    linker.func_wrap(WASI, "environ_sizes_get", |call: Call<'_>, count: u32, size: u32| {
        let environment = call.data().environment.clone();
        sizes(call, &environment, count, size)
    })?;
    linker.func_wrap(WASI, "environ_get", |call: Call<'_>, list: u32, text: u32| {
        let environment = call.data().environment.clone();
        texts(call, &environment, list, text)
    })?;
    define_files(linker)?;
    linker.func_wrap_async(WASI, "poll_oneoff", |call, (subscriptions, events, count, happened)| {
        Box::new(poll_oneoff(call, Subscriptions { first: subscriptions, count }, events, happened))
    })?;
    Ok(())
}

/// Makes all WASI functions that a module imports fail with [`BAD_FILE`]. Later, [`define`] replaces those that
/// raftlab supports.
pub(super) fn refuse(linker: &mut Linker<Guest>, module: &Module) -> Result<()> {
    for import in module.imports().filter(|import| import.module() == WASI) {
        let ExternType::Func(kind) = import.ty() else { continue };
        linker.func_new(WASI, import.name(), kind, |_, _, results| {
            results.iter_mut().for_each(|result| *result = Val::I32(BAD_FILE));
            Ok(())
        })?;
    }
    Ok(())
}

/// Defines the functions that a program needs to write a log file.
fn define_files(linker: &mut Linker<Guest>) -> Result<()> {
    linker.func_wrap(WASI, "fd_prestat_get", |mut call: Call<'_>, file: u32, at: u32| -> Result<i32> {
        if file != FOLDER {
            return Ok(BAD_FILE);
        }
        // The type of the entry, which is a folder, and the length of its name.
        write(open(&mut call)?.0, at, &[0, 0, 0, 0, 1, 0, 0, 0])?;
        Ok(SUCCESS)
    })?;
    linker.func_wrap(WASI, "fd_prestat_dir_name", |mut call: Call<'_>, _file: u32, at: u32, _length: u32| {
        write(open(&mut call)?.0, at, b"/").map(|()| SUCCESS)
    })?;
    linker.func_wrap(WASI, "path_open", path_open)?;
    linker.func_wrap(WASI, "path_create_directory", |_: Call<'_>, _: u32, _: u32, _: u32| SUCCESS)?;
    linker.func_wrap(WASI, "path_filestat_get", |_: Call<'_>, _: u32, _: u32, _: u32, _: u32, _: u32| NO_SUCH_FILE)?;
    linker.func_wrap(WASI, "fd_filestat_get", |mut call: Call<'_>, _file: u32, at: u32| {
        write(open(&mut call)?.0, at, &[0; 64]).map(|()| SUCCESS)
    })?;
    linker.func_wrap(WASI, "fd_close", |_: Call<'_>, _: u32| SUCCESS)?;
    linker.func_wrap(WASI, "fd_sync", |_: Call<'_>, _: u32| SUCCESS)?;
    Ok(())
}

#[expect(clippy::too_many_arguments, reason = "WASI says so")]
fn path_open(
    mut call: Call<'_>,
    _folder: u32,
    _lookup: u32,
    _path: u32,
    _length: u32,
    flags: u32,
    _rights: u64,
    _inherited: u64,
    _mode: u32,
    opened: u32,
) -> Result<i32> {
    const CREATE: u32 = 1;
    if flags & CREATE == 0 {
        return Ok(NO_SUCH_FILE);
    }
    write(open(&mut call)?.0, opened, &WRITTEN.to_le_bytes())?;
    Ok(SUCCESS)
}

fn clock_time_get(mut call: Call<'_>, clock: u32, _precision: u64, at: u32) -> Result<i32> {
    let fuel = call.get_fuel()?;
    let (memory, guest) = open(&mut call)?;
    let mailbox = guest.open();
    // Clock 0 shows the date. The other clock is monotonic, and must not show zero.
    let start = if clock == 0 { mailbox.date } else { 1 };
    let now = start + mailbox.clock.drift.read(mailbox.clock.now(fuel));
    write(memory, at, &now.to_le_bytes())?;
    Ok(SUCCESS)
}

fn random_get(mut call: Call<'_>, at: u32, length: u32) -> Result<i32> {
    let (memory, guest) = open(&mut call)?;
    let mut mailbox = guest.open();
    let bytes: Vec<u8> = (0..length.div_ceil(8)).flat_map(|_| mailbox.entropy.bits().to_le_bytes()).collect();
    write(memory, at, &bytes[..length as usize])?;
    Ok(SUCCESS)
}

fn proc_exit(call: Call<'_>, code: i32) -> Result<()> {
    call.data().open().exit = Some(code);
    Err(Error::msg("the program has ended"))
}

fn fd_write(mut call: Call<'_>, file: u32, parts: u32, count: u32, written: u32) -> Result<i32> {
    if ![1, 2, WRITTEN].contains(&file) {
        return Ok(BAD_FILE);
    }
    let (memory, guest) = open(&mut call)?;
    let mut mailbox = guest.open();
    let mut total = 0;
    for part in 0..count {
        let (address, length) = (word(memory, parts + part * 8)?, word(memory, parts + part * 8 + 4)?);
        let lines = mailbox.output.write(slice(memory, address, length)?);
        mailbox.deeds.extend(lines.into_iter().map(Deed::Printed));
        total += length;
    }
    write(memory, written, &total.to_le_bytes())?;
    Ok(SUCCESS)
}

fn fd_fdstat_get(mut call: Call<'_>, file: u32, at: u32) -> Result<i32> {
    const CHARACTER_DEVICE: u8 = 2;
    const DIRECTORY: u8 = 3;
    const REGULAR_FILE: u8 = 4;
    const STREAM_SOCKET: u8 = 6;
    const NON_BLOCKING: u8 = 4;
    let (kind, flags) = match file {
        0..=2 => (CHARACTER_DEVICE, 0),
        FOLDER => (DIRECTORY, 0),
        RAFTLAB => (STREAM_SOCKET, NON_BLOCKING),
        WRITTEN => (REGULAR_FILE, 0),
        _ => return Ok(BAD_FILE),
    };
    // The file type, the flags, and all access rights.
    let mut status = [0xff; 24];
    status[..8].copy_from_slice(&[kind, 0, flags, 0, 0, 0, 0, 0]);
    write(open(&mut call)?.0, at, &status)?;
    Ok(SUCCESS)
}

fn sizes(mut call: Call<'_>, texts: &[impl AsRef<str>], count: u32, size: u32) -> Result<i32> {
    let memory = open(&mut call)?.0;
    write(memory, count, &(texts.len() as u32).to_le_bytes())?;
    write(memory, size, &(texts.iter().map(|text| text.as_ref().len() as u32 + 1).sum::<u32>()).to_le_bytes())?;
    Ok(SUCCESS)
}

fn texts(mut call: Call<'_>, texts: &[impl AsRef<str>], mut list: u32, mut at: u32) -> Result<i32> {
    let memory = open(&mut call)?.0;
    for text in texts.iter().map(AsRef::as_ref) {
        write(memory, list, &at.to_le_bytes())?;
        write(memory, at, text.as_bytes())?;
        write(memory, at + text.len() as u32, &[0])?;
        (list, at) = (list + 4, at + text.len() as u32 + 1);
    }
    Ok(SUCCESS)
}

/// The events that a program waits for: a list with 48 bytes per element.
#[derive(Clone, Copy)]
struct Subscriptions {
    first: u32,
    count: u32,
}

const CLOCK: u8 = 0;
const READABLE: u8 = 1;

impl Subscriptions {
    /// Returns the address and the type of each subscription.
    fn each(self, memory: &[u8]) -> impl Iterator<Item = (u32, u8)> {
        let places = (0..self.count).map(move |number| self.first + number * 48);
        places.map(move |at| (at, memory.get(at as usize + 8).copied().unwrap_or(u8::MAX)))
    }

    /// Returns the timeout in nanoseconds, if there is one.
    fn timeout(self, memory: &[u8]) -> Result<Option<u64>> {
        self.each(memory).find(|(_, about)| *about == CLOCK).map(|(at, _)| long(memory, at + 24)).transpose()
    }
}

/// Waits for an event. Go calls this function when no goroutine can run. There is no other way to wait.
async fn poll_oneoff(mut call: Call<'_>, wanted: Subscriptions, events: u32, happened: u32) -> Result<i32> {
    let fuel = call.get_fuel()?;
    let memory = memory(&call)?;
    let timeout = wanted.timeout(memory.data(&call))?;
    let about = if timeout == Some(0) {
        CLOCK
    } else {
        call.set_fuel(FUEL)?;
        call.data().open().look(memory.data(&call));
        call.data().open().look_at_service(memory.data(&call));
        let listens = wanted.each(memory.data(&call)).any(|(_, about)| about == READABLE);
        wait(call.data(), fuel, timeout, listens).await
    };
    let memory = memory.data_mut(&mut call);
    let mut count = 0;
    let told: Vec<u32> = wanted.each(memory).filter(|(_, kind)| *kind == about).map(|(at, _)| at).collect();
    for at in told {
        let event = events + count * 32;
        let mut bytes = [0; 32];
        bytes[..8].copy_from_slice(slice(memory, at, 8)?);
        bytes[10] = about;
        // At least one byte can be read.
        bytes[16] = 1;
        write(memory, event, &bytes)?;
        count += 1;
    }
    write(memory, happened, &count.to_le_bytes())?;
    Ok(SUCCESS)
}

/// Waits until there is something to read or the timer ends. Returns the type of this event.
async fn wait(guest: &Guest, fuel: u64, timeout: Option<u64>, listens: bool) -> u8 {
    let wait = guest.open().rest(fuel, timeout, listens);
    poll_fn(move |_| {
        let mut mailbox = guest.open();
        match mailbox.wakes(wait) {
            Some(true) => Poll::Ready(READABLE),
            Some(false) => Poll::Ready(CLOCK),
            None => {
                mailbox.wait = Some(wait);
                Poll::Pending
            }
        }
    })
    .await
}
