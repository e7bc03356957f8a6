//! Joins the style sheets into one, because every page waits for all of them before it shows anything.
//!
//! Trunk joins them only through Sass, which it would download without a checksum. A library such as
//! Lightning CSS would be compiled with `xtask`, before any other work of the first start.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;

use anyhow::{Context, Result};
use xshell::Shell;

/// Replaces the style sheets of index.html by one that contains them all, in the same order.
pub(super) fn join_style_sheets(sh: &Shell, folder: &Path) -> Result<()> {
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

/// Removes the comments and the indentation of a style sheet.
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_old_browser_gets_each_colour_in_both_themes() {
        let tokens = include_str!("../../../style/tokens.css");
        let rules = plain_colours(tokens);
        assert!(rules.contains(":root {--bg:#f4f6fb;"), "{rules}");
        assert!(rules.contains("[data-theme=dark] {--bg:#0a0f1c;"), "{rules}");
        assert_eq!(rules.matches(":#").count(), 3 * tokens.matches("light-dark(").count());
    }
}
