//! Completes index.html, and lets `crates/site` write the static pages from it.

use std::path::Path;

use anyhow::{Result, ensure};
use xshell::Shell;

use crate::page::is_release;
use crate::util::{DEV_PROFILE, TEST_PROFILE, cargo};

/// Gives a value to an attribute that `Trunk.toml` has left empty in index.html.
pub(super) fn fill_in_attribute(
    sh: &Shell,
    folder: &Path,
    attribute: &str,
    value: &str,
) -> Result<()> {
    let index = folder.join("index.html");
    let html = sh.read_file(&index)?;
    let empty = format!(r#"{attribute}="""#);
    ensure!(html.contains(&empty), "{} has no {empty}", index.display());
    Ok(sh.write_file(index, html.replace(&empty, &format!(r#"{attribute}="{value}""#)))?)
}

/// Writes the static pages and their pictures. If `SITE_URL` is set, it is the address at which the site
/// will be published.
pub(super) fn write_pages(sh: &Shell, folder: &Path, is_complete_site: bool) -> Result<()> {
    let site = |profile| cargo(sh, "run").args(["--bin=site", "--profile", profile]).quiet();
    if !is_complete_site {
        // `cargo xtask serve` waits for this after every change.
        return Ok(site(DEV_PROFILE).args(["--", "--draft"]).arg(folder).run()?);
    }
    let url = sh.var("SITE_URL").ok().filter(|url| !url.is_empty());
    if let Some(url) = &url {
        let index = folder.join("index.html");
        sh.write_file(&index, allow_own_address(&sh.read_file(&index)?, url)?)?;
    }
    let url = url.map(|url| format!("--url={url}"));
    let previews = is_release(sh).then_some("--features=previews");
    Ok(site(TEST_PROFILE).args(previews).arg("--").arg(folder).args(url).run()?)
}

/// Adds the site's address wherever the page's content security policy has `'self'`. In a frame with an
/// opaque origin, WebKit does not always match `'self'` with the page's host.
fn allow_own_address(html: &str, url: &str) -> Result<String> {
    // Other characters could end the source, the directive or the attribute.
    let is_plain = url.chars().all(|it| it.is_ascii_alphanumeric() || "-._~:/%".contains(it));
    ensure!(
        is_plain && (url.starts_with("https://") || url.starts_with("http://")),
        "SITE_URL must be like https://example.org/path/, with other characters percent-encoded"
    );
    // With a slash at its end, a source allows all files below its path.
    Ok(html.replace("'self'", &format!("'self' {}/", url.trim_end_matches('/'))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_policy_names_the_address_of_the_site_and_nothing_else() {
        let page = include_str!("../../../index.html");
        let html = allow_own_address(page, "https://example.org/a").unwrap();
        assert!(html.contains("; style-src 'self' https://example.org/a/; "));
        assert_eq!(html.replace("'self' https://example.org/a/", "'self'"), page);
        for wrong in ["example.org", "https://*", "https://example.org/; script-src data:"] {
            assert!(allow_own_address(page, wrong).is_err(), "{wrong}");
        }
    }
}
