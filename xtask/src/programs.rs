//! Bundles the editor and the runtimes of a user's programs.

use std::path::Path;

use anyhow::Result;
use xshell::{Shell, cmd};

use crate::requirements::check_node;
use crate::tools;

/// Bundles the editor and the runtimes, and gives them to a site as its folder `programs`. The rest of the
/// page works without it.
pub(crate) fn bundle_programs(sh: &Shell, site: Option<&Path>) -> Result<()> {
    check_node(sh)?;
    tools::node_packages(sh)?;
    Ok(cmd!(sh, "node xtask/programs.mjs {site...}").quiet().run()?)
}
