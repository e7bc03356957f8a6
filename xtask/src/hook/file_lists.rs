//! The lists of the site's files, from which the page makes packages and copies of the site.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::Result;
use serde_json::json;
use xshell::Shell;

use crate::licenses::LICENSES;
use crate::page::is_release;

/// Lists the files that a SCORM package may need, because the page cannot list folders.
pub(super) fn list_package_files(sh: &Shell, folder: &Path) -> Result<()> {
    let html = sh.read_file(folder.join("embed.html"))?;
    // The page links to them as "./NAME". The service worker is not among them: an embed needs none.
    let linked = html.split('"').filter_map(|value| value.strip_prefix("./"));
    let page_assets =
        linked.filter(|name| [".css", ".js", ".wasm"].iter().any(|end| name.ends_with(end)));
    let mut paths: Vec<String> = page_assets
        .chain([LICENSES, "lessons/index.json", "challenges/index.json"])
        .map(str::to_owned)
        .collect();
    let is_in_package = |path: &String| path.starts_with("fonts/") || path.starts_with("programs/");
    paths.extend(all_files(sh, folder)?.into_iter().filter(is_in_package));
    Ok(sh.write_file(folder.join("package-files.txt"), paths.join("\n"))?)
}

/// Writes the sizes of the files, as `crates/scorm/src/sizes.rs` reads them.
pub(super) fn list_file_sizes(sh: &Shell, folder: &Path) -> Result<()> {
    let mut bytes = BTreeMap::new();
    for path in all_files(sh, folder)? {
        let size = folder.join(&path).metadata()?.len();
        bytes.insert(path, size);
    }
    let sizes = json!({ "is_release": is_release(sh), "bytes": bytes });
    Ok(sh.write_file(folder.join("file-sizes.json"), sizes.to_string())?)
}

/// Lists the files of a copy of the site. The service worker comes later, because it has the list's hash.
pub(super) fn list_site_files(sh: &Shell, folder: &Path, is_complete_site: bool) -> Result<()> {
    const LIST: &str = "site-files.txt";
    let mut paths = all_files(sh, folder)?;
    paths.push(LIST.to_owned());
    if is_complete_site {
        paths.extend(["build.txt", "service-worker.js"].map(str::to_owned));
    }
    Ok(sh.write_file(folder.join(LIST), paths.join("\n"))?)
}

/// Returns the paths of the files below a folder that a copy needs. Hosts do not serve hidden files, and the
/// Markdown files remain only for other sites that link to them.
fn all_files(sh: &Shell, folder: &Path) -> Result<Vec<String>> {
    let mut paths = Vec::new();
    for entry in sh.read_dir(folder)? {
        let name = entry.file_name().unwrap_or_default().to_string_lossy().into_owned();
        if name.starts_with('.') || name.ends_with(".md") {
            continue;
        }
        if entry.is_dir() {
            paths.extend(all_files(sh, &entry)?.iter().map(|path| format!("{name}/{path}")));
        } else {
            paths.push(name);
        }
    }
    Ok(paths)
}
