//! The identifiers of a package stay while its lessons change, also in another browser and after version 2.2.

use windtunnel_engine::kernel::block_on;
use windtunnel_lesson::{Lesson, TEMPLATE, identity};

use super::*;

/// Returns the author's own lessons with these one-letter IDs.
fn own(ids: &str) -> Vec<Unit> {
    let unit = |id: char| {
        let text = identity::with_value(TEMPLATE, "id", Some(&id.to_string()));
        let text = identity::with_value(&text, "title", Some(&format!("<{id}> &amp; \"Größe\"")));
        Unit { lesson: Lesson::parse(&identity::file(&text), &text).unwrap(), markdown: Some(text) }
    };
    ids.chars().map(unit).collect()
}

/// Returns the identifiers of a manifest and of its items.
fn identifiers(package: &Package, units: &[Unit]) -> (String, Vec<String>) {
    let FileContent::Text(manifest) = &plan(package, units, "")[MANIFEST] else {
        panic!("no manifest")
    };
    let after =
        |tag| manifest.split(tag).skip(1).map(|it| it.split('"').next().unwrap().to_owned());
    (after("<manifest identifier=\"").collect(), after("<item identifier=\"").collect())
}

fn zip(files: impl IntoIterator<Item = (String, String)>) -> Vec<u8> {
    let mut archive = Archive::default();
    for (path, text) in files {
        block_on(async |_| archive.add(&path, text.as_bytes(), async || {}).await).unwrap();
    }
    archive.finish().unwrap()
}

#[test]
fn a_package_that_grows_from_one_lesson_keeps_its_item() {
    let first = Package::new("A", &own("a"), Reporting::Combined, &[]).unwrap();
    let (manifest, items) = identifiers(&first, &own("a"));
    let course = first.revise("Course", &own("ba"), Reporting::Combined).unwrap();
    assert_eq!(identifiers(&course, &own("ba")), (manifest.clone(), items.clone()));
    let separate = first.revise("Course", &own("ba"), Reporting::PerLesson).unwrap();
    let (same_manifest, two_items) = identifiers(&separate, &own("ba"));
    assert_eq!((same_manifest, &two_items[1..]), (manifest, &items[..]));
}

#[test]
fn each_item_stays_with_its_lesson_and_the_reporting_stays() {
    for reporting in [Reporting::PerLesson, Reporting::Combined] {
        let mut package = Package::new("Course", &own("abc"), reporting, &[]).unwrap();
        let mut seen = BTreeMap::new();
        for ids in ["abc", "dcab", "b", "ebd", "abcde"] {
            package = package.revise(ids, &own(ids), Reporting::Combined).unwrap();
            let (manifest, items) = identifiers(&package, &own(ids));
            assert_eq!(manifest, "windtunnel-Course");
            if reporting == Reporting::Combined {
                assert_eq!(items, ["item-all"]);
                continue;
            }
            assert_eq!(items.len(), ids.len());
            for (item, id) in items.into_iter().zip(ids.chars()) {
                assert_eq!(*seen.entry(item).or_insert(id), id);
            }
            assert!(seen.len() <= 5);
        }
    }
}

#[test]
fn equal_ids_are_refused_and_a_new_package_is_no_version_of_another() {
    let first = Package::new("A", &own("a"), Reporting::Combined, &[]).unwrap();
    let why = first.revise("A", &own("aba"), Reporting::Combined).unwrap_err();
    assert!(why.contains("the same id"), "{why}");
    let second = Package::new("A", &own("b"), Reporting::Combined, std::slice::from_ref(&first));
    assert_ne!(second.unwrap().identifier, first.identifier);
}

#[test]
fn a_zip_gives_back_its_package_and_the_texts_of_its_lessons() {
    let first = Package::new("Q&A", &own("ab"), Reporting::PerLesson, &[]).unwrap();
    let package = first.revise("Q&A", &own("cb"), Reporting::PerLesson).unwrap();
    let text = |content| match content {
        FileContent::Text(text) => text,
        FileContent::SitePage { markdown, .. } => restrict_page("</head>", markdown.as_deref()),
        other => panic!("{other:?}"),
    };
    let files = plan(&package, &own("cb"), "").into_iter().map(|(path, it)| (path, text(it)));
    let texts = own("cb").into_iter().filter_map(|unit| unit.markdown).collect();
    assert_eq!(ReplacedPackage::read(&zip(files)), Ok(ReplacedPackage { package, texts }));
}

#[test]
fn the_zips_of_versions_2_1_and_2_2_give_their_identifiers_and_their_order() {
    let json = include_str!("../../../tests/compatibility/stored-2.2/scorm-package.json");
    let of_2_2: BTreeMap<String, String> = serde_json::from_str(json).unwrap();
    // Version 2.1 had no page for all lessons, and named a lesson's page in another attribute.
    let mut of_2_1 = of_2_2.clone();
    of_2_1.remove(pages::COURSE);
    for text in of_2_1.values_mut() {
        *text = text
            .replace("<option value=", "<iframe data-page=")
            .replace(".html?embed=1", ".html\" ");
    }
    for (files, reporting, items) in [
        (of_2_1, Reporting::PerLesson, &["item-1", "item-2", "item-3"][..]),
        (of_2_2, Reporting::Combined, &["item-all"]),
    ] {
        let ReplacedPackage { package, texts } = ReplacedPackage::read(&zip(files)).unwrap();
        let files = ["third-party/my-first-lesson.md", "a-worker-dies.md", "playgrounds/mirror.md"];
        assert_eq!(package.first_lessons, files);
        assert_eq!((package.title.as_str(), package.reporting), ("Q&A", Some(reporting)));
        assert_eq!(texts.iter().map(|text| identity::file(text)).collect::<Vec<_>>(), files[..1]);
        let unit = |file| Unit { lesson: Lesson::parse(file, &texts[0]).unwrap(), markdown: None };
        let (manifest, found) = identifiers(&package, &files.map(unit));
        assert_eq!(manifest, "windtunnel-Q-A");
        assert_eq!(found, items);
    }
}

#[test]
fn other_files_are_refused() {
    let file = |path: &str| zip([(path.to_owned(), "<title>A</title>".to_owned())]);
    for bytes in [b"text".to_vec(), file(MANIFEST), file(DESCRIPTION), file("a.txt")] {
        assert!(ReplacedPackage::read(&bytes).is_err());
    }
}
