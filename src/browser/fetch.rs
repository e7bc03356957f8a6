//! Fetches the site's own files.

use std::fmt::Display;

use gloo_net::http::Request;
use web_sys::RequestCache;

use super::dom::{query, root_attribute};

const OUTDATED: &str = "Windtunnel has been updated. Reload the page to continue.";

/// Checks that further files of the site would be of this page's version. `src/js/updates.js` finds that out.
pub(crate) fn check_version() -> Result<(), &'static str> {
    if root_attribute("data-outdated").is_some() {
        return Err(OUTDATED);
    }
    Ok(())
}

/// Checks that the host still has this page's version. Passes without a network, when all files come from
/// the service worker.
pub(crate) async fn check_host_version() -> Result<(), &'static str> {
    let engine = query::<web_sys::Element>("#engine");
    if let Some(build) = engine.and_then(|engine| engine.get_attribute("data-build"))
        && fetch_text("build.txt").await.is_ok_and(|latest| latest != build)
    {
        return Err(OUTDATED);
    }
    Ok(())
}

/// Returns the text of a file. Fails with a sentence that says why.
pub(crate) async fn fetch_text(path: &str) -> Result<String, String> {
    let bytes = fetch_bytes(path).await?;
    windtunnel_text::decode(&bytes).map_err(|why| load_error(path, why))
}

/// Returns the bytes of a file. Fails with a sentence that says why.
pub(crate) async fn fetch_bytes(path: &str) -> Result<Vec<u8>, String> {
    check_version()?;
    let connection_error = |_| load_error(path, "the connection failed");
    // The browser's cache may hold the file of an earlier version.
    let request = Request::get(path).cache(RequestCache::NoCache);
    let response = request.send().await.map_err(connection_error)?;
    if !response.ok() {
        return Err(load_error(path, format!("the host returned {}", response.status())));
    }
    response.binary().await.map_err(connection_error)
}

fn load_error(path: &str, why: impl Display) -> String {
    format!("The file {path} cannot be loaded: {why}.")
}
