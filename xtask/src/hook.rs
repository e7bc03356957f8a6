//! Trunk's hook: the steps that make a site of the files that Trunk has staged.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use serde_json::json;
use xshell::{Shell, cmd};

use crate::page::{COMPLETE_SITE, read_module};
use crate::requirements::check_node;
use crate::util::{DEV_PROFILE, TEST_PROFILE, cargo, files_ending_in};
use crate::{licenses, tools};

/// The file with the licences of Windtunnel and of the crates in the .wasm file.
const LICENSES: &str = "LICENSES.txt";

/// The modules in `src/js` that make up the script `embed.js`, each after those that it imports.
const ELEMENT_MODULES: [&str; 6] = [
    "embed-address.js",
    "embed-page.js",
    "embed-image.js",
    "embed-source.js",
    "embed-tick.js",
    "embed.js",
];

/// Finishes the staged site. Each step builds on those before it.
pub(crate) fn finish_site(sh: &Shell) -> Result<()> {
    let folder = &PathBuf::from(sh.var("TRUNK_STAGING_DIR")?);
    join_style_sheets(sh, folder)?;
    join_element(sh, folder)?;
    // The progress bar needs the size of the .wasm file; web servers report only its compressed size.
    fill_in_attribute(sh, folder, "data-size", &read_module(sh, folder)?.len().to_string())?;
    let is_complete_site = is_release(sh) || sh.var_os(COMPLETE_SITE).is_some();
    write_pages(sh, folder, is_complete_site)?;
    // The chapters are pages now, and nothing fetches their Markdown.
    sh.remove_path(folder.join("chapters"))?;
    if let Err(error) = bundle_programs(sh, Some(folder)) {
        if is_complete_site {
            return Err(error);
        }
        eprintln!("warning: the page cannot run programs: {error:#}");
    }
    licenses::write(sh, &folder.join(LICENSES))?;
    copy_lessons_as_text(sh, folder)?;
    list_package_files(sh, folder)?;
    list_file_sizes(sh, folder)?;
    list_site_files(sh, folder, is_complete_site)?;
    if is_complete_site {
        let offline = cmd!(sh, "node xtask/offline.mjs {folder}").quiet();
        offline.run().context("the service worker needs Node, and `npm ci`")?;
    }
    Ok(())
}

fn is_release(sh: &Shell) -> bool {
    sh.var("TRUNK_PROFILE").is_ok_and(|profile| profile == "release")
}

/// Replaces the style sheets of index.html by one that contains them all, in the same order.
fn join_style_sheets(sh: &Shell, folder: &Path) -> Result<()> {
    let index = folder.join("index.html");
    let html = sh.read_file(&index)?;
    let names: Vec<&str> = html.lines().filter_map(style_sheet).collect();
    let mut css = String::new();
    for name in &names {
        css += &compact(&sh.read_file(folder.join(name))?);
        sh.remove_path(folder.join(name))?;
    }
    css += &plain_colours(&css);
    let mut hasher = DefaultHasher::new();
    css.hash(&mut hasher);
    let joined = format!("style-{:016x}.css", hasher.finish());
    sh.write_file(folder.join(&joined), css)?;

    let first = *names.first().context("index.html has no style sheet")?;
    let lines = html.lines().filter(|line| style_sheet(line).is_none_or(|name| name == first));
    Ok(sh.write_file(index, lines.collect::<Vec<_>>().join("\n").replace(first, &joined))?)
}

/// Returns the rules that give a browser without `light-dark()` the same colours. It would draw all in black.
fn plain_colours(css: &str) -> String {
    let (mut light, mut dark) = (String::new(), String::new());
    for line in css.lines() {
        if let Some((name, colours)) = line.trim().split_once(": light-dark(")
            && name.starts_with("--")
            && let Some((on_light, on_dark)) = colours.trim_end_matches(");").split_once(", ")
        {
            light += &format!("{name}:{on_light};");
            dark += &format!("{name}:{on_dark};");
        }
    }
    format!(
        "@supports not (color: light-dark(red, red)) {{\n\
         :root {{{light}}}\n\
         :root[data-theme=dark] {{{dark}}}\n\
         @media (prefers-color-scheme: dark) {{ :root:not([data-theme=light]) {{{dark}}} }}\n\
         }}\n"
    )
}

/// Removes the comments and the indentation of a style sheet, because every page waits for it before it shows
/// anything.
fn compact(css: &str) -> String {
    let parts = css.split("*/").map(|part| part.split_once("/*").map_or(part, |(rules, _)| rules));
    let rules: String = parts.collect();
    rules
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .flat_map(|line| [line, "\n"])
        .collect()
}

/// Returns the file that a line links to, if it is a style sheet for all media as Trunk writes it.
fn style_sheet(line: &str) -> Option<&str> {
    line.trim().strip_prefix(r#"<link rel="stylesheet" href="./"#)?.strip_suffix(r#""/>"#)
}

/// Joins the modules of the element into one file, which a page can load as a classic script or as a module.
/// That needs no bundler, and so no Node, as long as each import has one line.
fn join_element(sh: &Shell, folder: &Path) -> Result<()> {
    let mut script = String::new();
    for name in ELEMENT_MODULES {
        let module = sh.read_file(Path::new("src/js").join(name))?;
        for line in module.lines().filter(|line| !line.starts_with("import ")) {
            script += line.strip_prefix("export ").unwrap_or(line);
            script.push('\n');
        }
    }
    Ok(sh.write_file(folder.join("embed.js"), format!("(() => {{\n{script}}})();\n"))?)
}

/// Writes the static pages and their pictures. If `SITE_URL` is set, it is the address at which the site
/// will be published.
fn write_pages(sh: &Shell, folder: &Path, is_complete_site: bool) -> Result<()> {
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

/// Bundles the editor and the runtimes, and gives them to a site as its folder `programs`. The rest of the
/// page works without it.
pub(crate) fn bundle_programs(sh: &Shell, site: Option<&Path>) -> Result<()> {
    check_node(sh)?;
    tools::node_packages(sh)?;
    Ok(cmd!(sh, "node xtask/programs.mjs {site...}").quiet().run()?)
}

/// Writes the copy of each lesson that the page fetches. Site generators convert files that end in `.md`, and
/// Jekyll also those that begin with `---`, which a byte order mark prevents.
fn copy_lessons_as_text(sh: &Shell, folder: &Path) -> Result<()> {
    for name in ["lessons", "challenges", "talks", "playgrounds", "figures"] {
        for file in files_ending_in(sh, &folder.join(name), ".md")? {
            let text = sh.read_file(&file)?;
            sh.write_file(file.with_extension("txt"), format!("\u{feff}{text}"))?;
        }
    }
    Ok(())
}

/// Lists the files that a SCORM package may need, because the page cannot list folders.
fn list_package_files(sh: &Shell, folder: &Path) -> Result<()> {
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
fn list_file_sizes(sh: &Shell, folder: &Path) -> Result<()> {
    let mut bytes = BTreeMap::new();
    for path in all_files(sh, folder)? {
        let size = folder.join(&path).metadata()?.len();
        bytes.insert(path, size);
    }
    let sizes = json!({ "is_release": is_release(sh), "bytes": bytes });
    Ok(sh.write_file(folder.join("file-sizes.json"), sizes.to_string())?)
}

/// Lists the files of a copy of the site. The service worker comes later, because it has the list's hash.
fn list_site_files(sh: &Shell, folder: &Path, is_complete_site: bool) -> Result<()> {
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

/// Gives a value to an attribute that `Trunk.toml` has left empty in index.html.
fn fill_in_attribute(sh: &Shell, folder: &Path, attribute: &str, value: &str) -> Result<()> {
    let index = folder.join("index.html");
    let html = sh.read_file(&index)?;
    let empty = format!(r#"{attribute}="""#);
    ensure!(html.contains(&empty), "{} has no {empty}", index.display());
    Ok(sh.write_file(index, html.replace(&empty, &format!(r#"{attribute}="{value}""#)))?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_old_browser_gets_each_colour_in_both_themes() {
        let tokens = include_str!("../../style/tokens.css");
        let rules = plain_colours(tokens);
        assert!(rules.contains(":root {--bg:#f4f6fb;"), "{rules}");
        assert!(rules.contains("[data-theme=dark] {--bg:#0a0f1c;"), "{rules}");
        assert_eq!(rules.matches(":#").count(), 3 * tokens.matches("light-dark(").count());
    }

    #[test]
    fn the_policy_names_the_address_of_the_site_and_nothing_else() {
        let page = include_str!("../../index.html");
        let html = allow_own_address(page, "https://example.org/a").unwrap();
        assert!(html.contains("; style-src 'self' https://example.org/a/; "));
        assert_eq!(html.replace("'self' https://example.org/a/", "'self'"), page);
        for wrong in ["example.org", "https://*", "https://example.org/; script-src data:"] {
            assert!(allow_own_address(page, wrong).is_err(), "{wrong}");
        }
    }
}
