//! What all runs of a campaign have in common.

use std::sync::Arc;

use super::referee::Rules;
use crate::cluster::{Factory, Implementation};

/// An implementation, and the rules that check it. Cheap to clone.
#[derive(Clone)]
pub struct RunConfig {
    pub(crate) factory: Arc<dyn Factory>,
    /// The rules.
    pub rules: Rules,
}

impl RunConfig {
    /// Creates the configuration in which `rules` check an implementation.
    pub fn new(implementation: impl Into<Implementation>, rules: Rules) -> RunConfig {
        RunConfig { factory: implementation.into().0, rules }
    }

    pub(in crate::runner) fn with_rules(&self, rules: Rules) -> RunConfig {
        RunConfig { factory: self.factory.clone(), rules }
    }
}

impl From<&RunConfig> for RunConfig {
    fn from(config: &RunConfig) -> RunConfig {
        config.clone()
    }
}
