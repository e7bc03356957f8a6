//! The sizes of the site's files, with which the page says how large a download will be.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::FileContent;

/// The file of the site that holds its [`FileSizes`] as JSON. `xtask/src/hook` writes it.
pub const FILE_SIZES: &str = "file-sizes.json";

/// The sizes of the files of one build.
#[derive(Debug, Deserialize)]
pub struct FileSizes {
    /// False for the build of `cargo xtask serve`, whose simulator is far larger.
    is_release: bool,
    /// The size of each file in bytes, by its path.
    bytes: BTreeMap<String, usize>,
}

impl FileSizes {
    /// Returns the sentences that say how large these files are.
    pub fn describe(&self, files: &BTreeMap<String, FileContent>) -> String {
        let size = |content: &FileContent| match content {
            FileContent::Text(text) => text.len(),
            FileContent::SiteFile(file)
            | FileContent::FigurePage(file)
            | FileContent::SitePage { file, .. } => self.bytes.get(file).copied().unwrap_or(0),
        };
        let total = format_size(files.values().map(size).sum());
        if self.is_release || !files.keys().any(|path| path.ends_with(".wasm")) {
            return format!("It unpacks to {total}.");
        }
        format!(
            "It unpacks to {total}. This is a development build, whose simulator is more than twice as large. \
             To publish, make the real one with: cargo xtask build"
        )
    }
}

/// Returns a number of bytes as "35 kB" or "10.5 MB".
pub fn format_size(bytes: usize) -> String {
    if bytes < 1_000_000 {
        format!("{} kB", bytes.div_ceil(1_000))
    } else {
        format!("{:.1} MB", bytes as f64 / 1e6)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_zip_with_the_simulator_warns_of_a_development_build() {
        let bytes = BTreeMap::from([("a.wasm".to_owned(), 27_000_000)]);
        let mut sizes = FileSizes { is_release: false, bytes };
        let mut files =
            BTreeMap::from([("a.txt".to_owned(), FileContent::Text("x".repeat(1_500)))]);
        assert_eq!(sizes.describe(&files), "It unpacks to 2 kB.");
        files.insert("site/a.wasm".to_owned(), FileContent::SiteFile("a.wasm".to_owned()));
        assert!(sizes.describe(&files).starts_with("It unpacks to 27.0 MB. This is a development"));
        sizes.is_release = true;
        assert_eq!(sizes.describe(&files), "It unpacks to 27.0 MB.");
    }
}
