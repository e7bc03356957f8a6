//! Writes `imsmanifest.xml`, as chapter 2.3 of the SCORM 1.2 Content Aggregation Model describes it.

use crate::package::Package;

/// The most characters that the schema allows in a title.
const MAX_TITLE_CHARS: usize = 200;

/// An entry in the course's table of contents: a lesson, or all lessons together.
pub(super) struct Item<'a> {
    /// The end of the identifier under which the platform keeps the learners' records.
    pub(super) id: String,
    pub(super) title: &'a str,
    /// The page that the platform opens.
    pub(super) launch: String,
    /// The other files that only this item needs.
    pub(super) files: Vec<String>,
}

/// Returns the manifest of a course. All its lessons need the `shared` files.
pub(super) fn write(package: &Package, items: &[Item<'_>], shared: &[String]) -> String {
    let mut contents = String::new();
    let mut resources = String::new();
    for Item { id, title, launch, files } in items {
        let title = title_element(title);
        let files = file_elements(files);
        contents += &format!(
            r#"
      <item identifier="item-{id}" identifierref="sco-{id}">{title}</item>"#
        );
        resources += &format!(
            r#"
    <resource identifier="sco-{id}" type="webcontent" adlcp:scormtype="sco" href="{launch}">
      <file href="{launch}"/>{files}
      <dependency identifierref="shared"/>
    </resource>"#
        );
    }
    let identifier = escape(&package.identifier);
    let title = title_element(&package.title);
    let shared = file_elements(shared);
    format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<manifest identifier="{identifier}" version="1"
  xmlns="http://www.imsproject.org/xsd/imscp_rootv1p1p2"
  xmlns:adlcp="http://www.adlnet.org/xsd/adlcp_rootv1p2">
  <metadata>
    <schema>ADL SCORM</schema>
    <schemaversion>1.2</schemaversion>
  </metadata>
  <organizations default="course">
    <organization identifier="course">
      {title}{contents}
    </organization>
  </organizations>
  <resources>{resources}
    <resource identifier="shared" type="webcontent" adlcp:scormtype="asset">{shared}
    </resource>
  </resources>
</manifest>
"#
    )
}

/// Returns the identifier of a course. Platforms take packages with the same one for versions of one course,
/// so letters outside ASCII must not be dropped: they are written as their numbers.
pub(super) fn identifier(title: &str) -> String {
    let letter =
        |c: char| if c.is_ascii() { c.to_string() } else { format!("u{:x}", u32::from(c)) };
    let words = title.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    let words = words.map(|word| word.chars().map(letter).collect::<String>());
    ["windtunnel".to_owned()].into_iter().chain(words).collect::<Vec<_>>().join("-")
}

fn title_element(title: &str) -> String {
    // XML cannot contain these characters, not even escaped.
    let is_allowed = |c: &char| !c.is_control() && !matches!(c, '\u{fffe}' | '\u{ffff}');
    let title: String = title.chars().filter(is_allowed).take(MAX_TITLE_CHARS).collect();
    format!("<title>{}</title>", escape(&title))
}

fn file_elements(paths: &[String]) -> String {
    let element = |path: &String| format!("\n      <file href=\"{}\"/>", escape(path));
    paths.iter().map(element).collect::<Vec<_>>().concat()
}

/// Escapes text for XML, also within double quotes.
fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_has_only_characters_that_xml_allows() {
        assert_eq!(title_element("a\0\u{1b}\u{fffe}\u{ffff}流🦀"), "<title>a流🦀</title>");
    }

    #[test]
    fn courses_in_any_script_have_identifiers_of_their_own() {
        assert_eq!(identifier("Queues & streams!"), "windtunnel-Queues-streams");
        assert_eq!(identifier("流 1"), "windtunnel-u6d41-1");
    }
}
