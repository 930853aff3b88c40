//! Compiles WebAssembly modules to native code, and caches the result.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use wasmtime::{
    Cache, CacheConfig, Config, Engine, InstanceAllocationStrategy, InstancePre, Linker, Module,
    PoolingAllocationConfig, ResourceLimiter, Store,
};

use super::clock::FUEL;
use super::guest::Guest;
use super::{door, wasi};
use crate::golang::build::compile::Compiled;
use crate::golang::inspect::Glass;
use crate::golang::{Edition, Part, Solution};

/// Number of instances of a program for each run that is played at the same time. The largest run has three groups of
/// seven servers, and the clerks. The rest is for stuck runs, which never return theirs.
const INSTANCES_PER_RUN: u32 = 48;

/// Maximum memory of one server, in bytes.
const MEMORY: usize = 1 << 30;

/// Memory from which Go collects garbage all the time, in bytes.
const SCARCE: usize = MEMORY / 4 * 3;

/// Number of instructions after which a step is interrupted, so that virtual time can pass.
const SLICE: u64 = 10_000_000;

/// A module that is ready to run.
pub(in crate::golang) struct Program {
    pub(in crate::golang) part: Part,
    pub(super) edition: Edition,
    /// The import path of the solution's packages, and their folders.
    pub(super) name: String,
    pub(super) packages: Vec<PathBuf>,
    /// How to read the state of its servers.
    pub(in crate::golang) glass: Glass,
    instance: InstancePre<Guest>,
    environment: Arc<[String]>,
}

impl Program {
    /// Loads a part of a solution, for this many `runs` at the same time. Compiles it to native code, unless that is
    /// already below `cache`.
    ///
    /// # Errors
    /// If raftlab cannot run the module.
    pub(in crate::golang) fn load(
        solution: &Solution,
        part: Part,
        compiled: &Compiled,
        cache: &Path,
        runs: usize,
    ) -> wasmtime::Result<Program> {
        let engine = Engine::new(&pooled(config(cache), runs)).or_else(|_| Engine::new(&compact(config(cache))))?;
        let module = Module::from_file(&engine, &compiled.file)?;
        let mut linker = Linker::new(&engine);
        // Later definitions replace earlier ones.
        linker.allow_shadowing(true);
        wasi::refuse(&mut linker, &module)?;
        wasi::define(&mut linker)?;
        door::define(&mut linker)?;
        // The garbage collector runs when `guest/raftlab/host` calls it, and otherwise only if memory runs short within
        // a step. It finishes its work at once, because there is no other thread for it. It must not change the size of
        // new stacks, which a patch sets.
        let collector = ["GOGC=off", &format!("GOMEMLIMIT={SCARCE}"), "GODEBUG=gcstoptheworld=1,adaptivestackstart=0"];
        Ok(Program {
            part,
            edition: solution.edition,
            name: compiled.module.clone(),
            packages: solution.packages(part),
            glass: Glass::default(),
            instance: linker.instantiate_pre(&module)?,
            environment: collector.map(str::to_owned).into_iter().chain(compiled.environment.clone()).collect(),
        })
    }

    /// Creates the WebAssembly store of one server, which contains its memory.
    ///
    /// # Errors
    /// If the engine does not count instructions, which never happens.
    pub(in crate::golang) fn store(&self, mut guest: Guest) -> wasmtime::Result<Store<Guest>> {
        guest.environment = self.environment.clone();
        let mut store = Store::new(self.instance.module().engine(), guest);
        store.limiter(|guest| guest);
        store.set_fuel(FUEL)?;
        store.fuel_async_yield_interval(Some(SLICE))?;
        Ok(store)
    }

    /// Runs the program. It normally never returns.
    ///
    /// # Errors
    /// If the program exits or crashes. The error contains the reason.
    pub(in crate::golang) async fn run(&self, store: &mut Store<Guest>) -> wasmtime::Result<()> {
        let instance = self.instance.instantiate_async(&mut *store).await;
        let instance = instance.inspect_err(|_| store.data().open().lacks_memory = true)?;
        store.data_mut().memory = instance.get_memory(&mut *store, "memory");
        instance.get_typed_func::<(), ()>(&mut *store, "_start")?.call_async(store, ()).await
    }
}

impl ResourceLimiter for Guest {
    fn memory_growing(&mut self, _: usize, desired: usize, _: Option<usize>) -> wasmtime::Result<bool> {
        // Near the limit, the garbage collector may use up the fuel before an allocation fails.
        self.open().lacks_memory |= desired >= SCARCE;
        Ok(desired <= MEMORY)
    }

    fn memory_grow_failed(&mut self, _: wasmtime::Error) -> wasmtime::Result<()> {
        self.open().lacks_memory = true;
        Ok(())
    }

    fn table_growing(&mut self, _: usize, _: usize, _: Option<usize>) -> wasmtime::Result<bool> {
        Ok(true)
    }
}

fn config(cache: &Path) -> Config {
    let mut config = Config::new();
    config.consume_fuel(true);
    config.max_wasm_stack(512 << 10).async_stack_size(1 << 20);
    let mut kept = CacheConfig::new();
    kept.with_directory(cache.join("native"));
    // Without a cache folder, each process compiles the module again.
    config.cache(Cache::new(kept).ok());
    config
}

/// The fastest configuration. It reserves 4 GiB of address space for each instance, so that no access needs a check.
fn pooled(mut config: Config, runs: usize) -> Config {
    // One more run explains a failure.
    let instances = u32::try_from(runs + 1).unwrap_or(u32::MAX).saturating_mul(INSTANCES_PER_RUN);
    let mut pool = PoolingAllocationConfig::default();
    pool.total_core_instances(instances).total_memories(instances).total_tables(instances).total_stacks(instances);
    // Clearing memory is cheaper than requesting it from the operating system for each server.
    pool.linear_memory_keep_resident(24 << 20).table_keep_resident(1 << 20);
    pool.max_memory_size(MEMORY).table_elements(50_000).max_core_instance_size(1 << 20);
    config.allocation_strategy(InstanceAllocationStrategy::Pooling(pool));
    config
}

/// The configuration for processes with limited address space. It plays the same runs, but more slowly.
fn compact(mut config: Config) -> Config {
    config.memory_reservation(0).memory_reservation_for_growth(32 << 20).memory_guard_size(64 << 10);
    config
}
