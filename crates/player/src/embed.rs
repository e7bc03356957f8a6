//! The HTML with which another page shows a lesson, a scene or a moment: an `<iframe>`, or the element
//! `<wind-tunnel>`. `site` is always the address of the site's folder, with a slash at its end.

use windtunnel_lesson::index::{CHALLENGE_FOLDER, DEMO_FOLDER};
use windtunnel_lesson::link::{Link, SceneRef};
use windtunnel_lesson::playground;
use windtunnel_lesson::{page, third_party};

/// The attribute with which the element shows that its lesson was completed.
const TICK: (&str, String) = ("tick", String::new());

/// The content of an embed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Subject {
    /// A published lesson, demonstration or playground, by its file.
    Lesson(String),
    /// A scene, by its name.
    Scene(String),
    /// The content of a URL fragment, on the page whose picture suits it.
    Linked {
        /// The page.
        page: String,
        /// The fragment, with its `#`.
        fragment: String,
    },
}

impl Subject {
    /// Creates a subject that shows the moment of a share link, given the link's text.
    pub fn from_share_link(link: &str) -> Self {
        let page =
            Self::origin(link).map_or_else(|| page::EMBED.to_owned(), |origin| origin.page());
        Self::Linked { page, fragment: format!("#s={link}") }
    }

    /// Creates a subject that shows a third-party lesson, given its Markdown.
    pub fn third_party(text: &str) -> Self {
        Self::Linked { page: page::EMBED.to_owned(), fragment: third_party::link::encode(text, 0) }
    }

    /// Returns what a user at the moment of a share link most likely wants to embed: the lesson, the scene if
    /// nothing was done in it, or else that moment.
    pub fn default_for(link: &str) -> Self {
        let is_untouched = Link::decode(link).is_ok_and(|link| link.inputs().is_empty());
        let is_lesson = |origin: &Self| match origin {
            Self::Lesson(file) => !file.starts_with(playground::FOLDER),
            Self::Scene(_) | Self::Linked { .. } => false,
        };
        let origin = Self::origin(link).filter(|origin| is_untouched || is_lesson(origin));
        origin.unwrap_or_else(|| Self::from_share_link(link))
    }

    /// Returns the lesson or the scene in which a link was made.
    fn origin(link: &str) -> Option<Self> {
        let link = Link::decode(link).ok()?;
        match (link.lesson, link.scene) {
            (Some(place), _) => Some(Self::Lesson(place.file)),
            (None, SceneRef::Named(name)) => Some(Self::Scene(name)),
            (None, SceneRef::Own(_)) => None,
        }
    }

    fn page(&self) -> String {
        match self {
            Self::Lesson(file) => page::for_lesson(file),
            Self::Scene(name) => page::for_scene(name),
            Self::Linked { page, .. } => page.clone(),
        }
    }

    /// Returns the attribute of `<wind-tunnel>` that selects this subject.
    fn attribute(&self) -> (&'static str, String) {
        match self {
            Self::Lesson(file) => {
                let name = page::name(file);
                if let Some(playground_name) = name.strip_prefix(playground::FOLDER) {
                    return ("playground", playground_name.to_owned());
                }
                if let Some(challenge) = name.strip_prefix(CHALLENGE_FOLDER) {
                    return ("challenge", challenge.to_owned());
                }
                let demo = name.strip_prefix(DEMO_FOLDER).map(|demo| ("demo", demo.to_owned()));
                demo.unwrap_or_else(|| ("lesson", name.to_owned()))
            }
            Self::Scene(name) => ("scene", name.clone()),
            Self::Linked { page, fragment } => ("link", format!("{page}{fragment}")),
        }
    }
}

/// An embed with its options.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Embed {
    /// The content that the embed opens.
    pub subject: Subject,
    /// The accessible name of the embed, for screen readers.
    pub title: String,
    /// `light` or `dark`; none if it follows the reader or the host.
    pub theme: Option<String>,
    /// The names of the drawer's tabs that it offers; none for all of them.
    pub panels: Option<Vec<String>>,
}

impl Embed {
    /// Creates an embed with the default options.
    pub fn new(subject: Subject, title: &str) -> Self {
        Self { subject, title: format!("NATS JetStream: {title}"), theme: None, panels: None }
    }

    /// Returns the URL that the embed's frame loads.
    pub fn address(&self, site: &str) -> String {
        let options = self.options().map(|(name, value)| format!("&{name}={value}"));
        let fragment = match &self.subject {
            Subject::Linked { fragment, .. } => fragment.as_str(),
            _ => "",
        };
        format!("{site}{}?embed=1{}{fragment}", self.subject.page(), options.collect::<String>())
    }

    /// Returns the HTML of an `<iframe>`, which nearly every host accepts. It has no `style` attribute,
    /// because many hosts would strip that.
    pub fn iframe(&self, site: &str) -> String {
        let src_and_title =
            attributes([("src", self.address(site)), ("title", self.title.clone())]);
        format!(
            r#"<iframe{src_and_title} width="100%" height="520" frameborder="0" loading="lazy" allow="fullscreen; clipboard-write"></iframe>"#
        )
    }

    /// Returns the HTML of a `<wind-tunnel>` element, preceded by the script that defines the element.
    pub fn element(&self, site: &str) -> String {
        let subject = self.subject.attribute();
        let tick = matches!(subject, ("lesson", _)).then_some(TICK);
        let pairs = [subject].into_iter().chain(tick).chain(self.options());
        format!("{}{}", script(site), element(pairs.chain([("title", self.title.clone())])))
    }

    fn options(&self) -> impl Iterator<Item = (&'static str, String)> {
        let list = |names: &Vec<String>| {
            if names.is_empty() { "none".to_owned() } else { names.join(",") }
        };
        let theme = self.theme.clone().map(|theme| ("theme", theme));
        theme.into_iter().chain(self.panels.as_ref().map(|names| ("panels", list(names))))
    }
}

/// The location of the Markdown of an author's own lesson.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Source<'a> {
    /// A file with this name, beside the host page.
    File(&'a str),
    /// The host page itself, which holds this text.
    Text(&'a str),
}

/// Returns the HTML that embeds an author's own lesson. With `has_tick`, a check mark appears once the lesson
/// is completed; a playground needs none.
pub fn own_lesson_html(source: Source<'_>, has_tick: bool, site: &str) -> String {
    let lesson = match source {
        Source::File(name) => ("src", name.to_owned()),
        Source::Text(text) => Subject::third_party(text).attribute(),
    };
    let attributes = if has_tick { vec![lesson, TICK] } else { vec![lesson] };
    format!("{}\n{}", script(site), element(attributes))
}

fn script(site: &str) -> String {
    format!("<script{}></script>", attributes([("src", format!("{site}embed.js"))]))
}

fn element(pairs: impl IntoIterator<Item = (&'static str, String)>) -> String {
    format!("<wind-tunnel{}></wind-tunnel>", attributes(pairs))
}

/// Writes attributes, each after a space. A title may come from a third-party lesson, so values are escaped.
fn attributes(pairs: impl IntoIterator<Item = (&'static str, String)>) -> String {
    let write = |(name, value): (&str, String)| {
        let value = value.replace('&', "&amp;").replace('"', "&quot;").replace('<', "&lt;");
        if value.is_empty() { format!(" {name}") } else { format!(r#" {name}="{value}""#) }
    };
    pairs.into_iter().map(write).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use windtunnel_engine::kernel::{LoggedInput, Time};
    use windtunnel_engine::world::{Input, scenes};
    use windtunnel_lesson::link::LessonPosition;

    const SITE: &str = "https://example.org/wind/";

    #[test]
    fn frame_and_element_have_the_same_options() {
        let mut embed = Embed::new(Subject::Lesson("demos/split-brain.md".to_owned()), "Split");
        assert_eq!(embed.address(SITE), format!("{SITE}demo-split-brain.html?embed=1"));
        embed.theme = Some("dark".to_owned());
        embed.panels = Some(vec!["results".to_owned(), "wire".to_owned()]);
        assert!(
            embed.iframe(SITE).contains(r#"?embed=1&amp;theme=dark&amp;panels=results,wire" "#)
        );
        embed.panels = Some(Vec::new());
        let element = r#"<wind-tunnel demo="split-brain" theme="dark" panels="none" title="#;
        assert!(
            embed
                .element(SITE)
                .starts_with(&format!(r#"<script src="{SITE}embed.js"></script>{element}"#))
        );
    }

    #[test]
    fn a_title_cannot_leave_its_attribute() {
        let embed = Embed::new(Subject::third_party("x"), r#""><img src=x>"#);
        for html in [embed.iframe(SITE), embed.element(SITE)] {
            assert!(html.contains(r#"title="NATS JetStream: &quot;>&lt;img src=x>""#), "{html}");
        }
    }

    #[test]
    fn a_moment_uses_the_page_on_which_it_was_made() {
        let input = Input::Restart { process: "n1".to_owned() };
        let inputs = [LoggedInput { position: 1, at: Time::ZERO, input }];
        let named = SceneRef::Named("one-order".to_owned());
        let untouched = Link::up_to(named.clone(), &[], 5).encode();
        assert_eq!(Subject::default_for(&untouched), Subject::Scene("one-order".to_owned()));
        let touched = Link::up_to(named, &inputs, 5);
        let address = Embed::new(Subject::default_for(&touched.encode()), "").address("");
        assert_eq!(address, format!("scene-one-order.html?embed=1#s={}", touched.encode()));
        let place = LessonPosition {
            file: "work-queue.md".to_owned(),
            marks: 1,
            left: None,
            designs: Vec::new(),
        };
        let in_lesson = touched.in_lesson(Some(place)).encode();
        assert_eq!(Subject::default_for(&in_lesson), Subject::Lesson("work-queue.md".to_owned()));
        assert_eq!(Subject::from_share_link(&in_lesson).page(), "lesson-work-queue.html");
        let own = Link::up_to(SceneRef::Own(Box::new(scenes::one_order())), &[], 5).encode();
        assert_eq!(Subject::default_for(&own).page(), page::EMBED);
    }
}
