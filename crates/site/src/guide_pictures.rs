//! The pictures of the guides, which `tests/e2e/screenshot.mjs` takes.

/// Their folder, both in `docs/` and on the site, so that the same path works in both places.
pub(crate) const FOLDER: &str = "pictures";

/// The name of each file, and its content, which is a PNG.
pub(crate) const ALL: &[(&str, &[u8])] = &[
    ("explore-put.png", include_bytes!("../../../docs/pictures/explore-put.png")),
    ("explore-message.png", include_bytes!("../../../docs/pictures/explore-message.png")),
    ("course-figure.png", include_bytes!("../../../docs/pictures/course-figure.png")),
    ("course-embed.png", include_bytes!("../../../docs/pictures/course-embed.png")),
    ("course-package.png", include_bytes!("../../../docs/pictures/course-package.png")),
    ("class-talk.png", include_bytes!("../../../docs/pictures/class-talk.png")),
    ("class-what-if.png", include_bytes!("../../../docs/pictures/class-what-if.png")),
    ("class-faults.png", include_bytes!("../../../docs/pictures/class-faults.png")),
];

/// Makes the pictures in a guide's HTML load lazily, and states their sizes, so that the text does not move.
pub(crate) fn with_sizes(mut html: String) -> String {
    for (name, png) in ALL {
        // Every PNG has its width and its height at these offsets.
        let [width, height] =
            [16, 20].map(|at| u32::from_be_bytes([png[at], png[at + 1], png[at + 2], png[at + 3]]));
        let source = format!(r#"src="{FOLDER}/{name}""#);
        let sized = format!(r#"<img loading="lazy" width="{width}" height="{height}" {source}"#);
        html = html.replace(&format!("<img {source}"), &sized);
    }
    html
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::guides;

    #[test]
    fn the_guides_show_all_pictures_and_no_others_with_size_and_description() {
        let mut shown = BTreeSet::new();
        for page in guides::all().map(guides::Guide::page) {
            for tag in page.body.split("<img ").skip(1) {
                let parts: Vec<&str> = tag.split('"').take(10).collect();
                let [_, "lazy", " width=", width, " height=", height, _, path, " alt=", alt] =
                    parts[..]
                else {
                    panic!("{}: the site has no such picture: {parts:?}", page.file);
                };
                for length in [width, height] {
                    assert!((200..=1440).contains(&length.parse::<u32>().unwrap()), "{path}");
                }
                assert!(alt.ends_with('.'), "{path} needs a sentence that describes it");
                shown.insert(path.to_owned());
            }
        }
        let folder = format!("{}/docs/{FOLDER}", env!("CARGO_WORKSPACE_DIR"));
        let names = std::fs::read_dir(folder).unwrap().map(|file| file.unwrap().file_name());
        let files: BTreeSet<_> = names.map(|name| format!("{FOLDER}/{}", name.display())).collect();
        assert_eq!(shown, files);
    }
}
