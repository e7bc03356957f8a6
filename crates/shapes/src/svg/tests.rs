//! Writes shapes as text, with and without style sheets.

use super::*;

fn painted(css: &str, scheme: ColorScheme, shape: Shape) -> String {
    let css = scheme.resolve(css);
    let drawing = Painter::new(&css, scheme).paint(&Shape::new("svg").child(shape));
    drawing.children.iter().map(Shape::to_string).collect()
}

#[test]
fn text_and_attributes_are_escaped() {
    let shape = Shape::new("text").attr("id", "\"><a").text("<b>&\u{1}");
    assert_eq!(shape.to_string(), "<text id=\"&quot;&gt;&lt;a\">&lt;b&gt;&amp;\u{fffd}</text>");
}

#[test]
fn the_most_specific_rule_wins_in_the_colours_of_the_scheme() {
    let css =
        ".down .hex { fill: transparent; stroke: var(--fault) } .down:hover .hex { opacity: 0 }
        .hex { fill: var(--raise); stroke: var(--edge); cursor: pointer }";
    let server = || Shape::group("down").child(Shape::path("hex", "M0 0").attr("fill", "red"));
    for (scheme, red) in [(ColorScheme::Light, "#c62424"), (ColorScheme::Dark, "#ff6b6b")] {
        let expected = format!(r#"<g><path d="M0 0" fill="none" stroke="{red}"/></g>"#);
        assert_eq!(painted(css, scheme, server()), expected);
    }
}

#[test]
fn css_features_that_only_browsers_support_are_replaced() {
    let paint = |css| painted(css, ColorScheme::Light, Shape::new("text").text("a"));
    assert_eq!(
        paint("text { fill: color-mix(in srgb, var(--panel) 78%, transparent) }"),
        r##"<text fill="#ffffff" fill-opacity="0.78">a</text>"##
    );
    assert_eq!(
        paint("text { stroke: red; paint-order: stroke }"),
        r#"<text stroke="red">a</text><text>a</text>"#
    );
    assert_eq!(paint("text { display: none }"), "");
}
