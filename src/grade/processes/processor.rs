//! Reads how much processor time and memory another process uses.
#![cfg(unix)]

use std::fs;
use std::process::Command;
use std::time::Duration;

/// Clock ticks per second in `/proc/PID/stat`. Linux uses this value on all common architectures.
const TICKS: u64 = 100;

/// Returns the processor time of a process, or none if the system does not provide it.
pub(super) fn time_used(process: u32) -> Option<Duration> {
    if !cfg!(target_os = "linux") {
        return duration(&from_ps(process, "time=")?);
    }
    let text = fs::read_to_string(format!("/proc/{process}/stat")).ok()?;
    // The second field is the program's name in parentheses. It can itself contain parentheses and spaces.
    let (_, fields) = text.rsplit_once(") ")?;
    let mut times = fields.split(' ').skip(11);
    let [user, system]: [u64; 2] = [times.next()?.parse().ok()?, times.next()?.parse().ok()?];
    Some(Duration::from_millis((user + system) * 1_000 / TICKS))
}

/// Returns the memory that a process uses, in bytes, or none if the system does not provide it. Reserved address space
/// does not count.
pub(in crate::grade) fn memory_used(process: u32) -> Option<u64> {
    if !cfg!(target_os = "linux") {
        return Some(from_ps(process, "rss=")?.parse::<u64>().ok()? << 10);
    }
    let text = fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    let used = text.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    let kibibytes: u64 = used.trim().strip_suffix(" kB")?.parse().ok()?;
    Some(kibibytes << 10)
}

/// Returns a column of `ps`, for systems without `/proc`.
fn from_ps(process: u32, column: &str) -> Option<String> {
    let output =
        Command::new("ps").args(["-o", column, "-p", &process.to_string()]).env("LC_ALL", "C").output().ok()?;
    Some(String::from_utf8(output.stdout).ok()?.trim().to_owned())
}

/// Reads a time of `ps`: `[[days-]hours:]minutes:seconds`, where macOS adds hundredths.
fn duration(text: &str) -> Option<Duration> {
    let parts = text.rsplit([':', '-']).zip([1.0, 60.0, 3_600.0, 86_400.0]);
    let seconds: Option<f64> = parts.map(|(part, unit)| Some(part.parse::<f64>().ok()? * unit)).sum();
    Duration::try_from_secs_f64(seconds?).ok()
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;

    #[test]
    fn busy_process_uses_processor_time() {
        let own = || time_used(std::process::id()).expect("the system knows this process");
        let before = own();
        while own() == before {
            std::hint::spin_loop();
        }
        assert_eq!(time_used(u32::MAX), None);
    }

    #[test]
    fn times_of_ps_are_read() {
        let millis = |text| duration(text).map(|time| time.as_millis());
        assert_eq!(
            ["0:01.25", "61:00.00", "00:02:03", "1-00:00:00", ""].map(millis),
            [Some(1_250), Some(3_660_000), Some(123_000), Some(86_400_000), None]
        );
    }

    #[test]
    fn a_process_uses_memory() {
        assert!(memory_used(std::process::id()).is_some_and(|used| used > 1 << 16));
        assert_eq!(memory_used(u32::MAX), None);
    }
}
