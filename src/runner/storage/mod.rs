//! The folder of a campaign.
//!
//! | File | Contents |
//! |---|---|
//! | `record` | the JSON form of a run |
//! | `files` | writes a file that the user has named |
//! | `manifest` | describes a campaign in its folder |
//! | `store` | a campaign's folder with its manifest and results |
//! | `merge` | merges the slices of a campaign |
//! | `progress` | which runs of a campaign were played, and which come first |

pub(super) mod files;
pub(super) mod manifest;
pub(super) mod merge;
pub(super) mod progress;
pub(super) mod record;
pub(super) mod store;
