//! The HTML with which another page shows a figure, a lesson or a moment: an `<iframe>`, or the element
//! `<wind-tunnel>`. `site` is always the address of the site's folder, with a slash at its end.

use windtunnel_lesson::index::{CHALLENGE_FOLDER, TALK_FOLDER};
use windtunnel_lesson::playground;
use windtunnel_lesson::saved_run::SavedRun;
use windtunnel_lesson::{identity, page, saved_run};

use crate::lesson_editor;

/// The height of a figure in pixels, until its preview has measured it.
pub const USUAL_FIGURE_HEIGHT: u32 = 490;

/// The height in pixels of an iframe that is not a figure.
const FRAME_HEIGHT: u32 = 520;

/// The content of an embed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum EmbedContent {
    /// A published lesson, talk, playground or figure, by its file.
    Lesson(String),
    /// The content of a URL fragment, on the page whose picture suits it.
    Linked {
        /// The page.
        page: String,
        /// The fragment, with its `#`.
        fragment: String,
    },
}

impl EmbedContent {
    /// Creates a subject that shows the moment of a share link, given the link's text.
    pub fn from_share_link(link: &str) -> Self {
        let page =
            Self::origin(link).map_or_else(|| page::EMBED.to_owned(), |origin| origin.page());
        Self::Linked { page, fragment: format!("#s={link}") }
    }

    /// Creates a subject that shows a third-party lesson, given its Markdown.
    pub fn third_party(text: &str) -> Self {
        Self::Linked { page: page::EMBED.to_owned(), fragment: saved_run::link::encode(text, 0) }
    }

    /// Returns what a user at the moment of a share link most likely wants to embed: the lesson, the
    /// playground if nothing was done in it, or else that moment.
    pub fn default_for(link: &str) -> Self {
        let is_untouched = SavedRun::decode(link).is_ok_and(|link| link.inputs().is_empty());
        let is_lesson = |origin: &Self| match origin {
            Self::Lesson(file) => !playground::is_playground_file(file),
            Self::Linked { .. } => false,
        };
        let origin = Self::origin(link).filter(|origin| is_untouched || is_lesson(origin));
        origin.unwrap_or_else(|| Self::from_share_link(link))
    }

    /// Returns the lesson or playground in which a link was made.
    fn origin(link: &str) -> Option<Self> {
        Some(Self::Lesson(SavedRun::decode(link).ok()?.place?.file))
    }

    fn page(&self) -> String {
        match self {
            Self::Lesson(file) => page::for_lesson(file),
            Self::Linked { page, .. } => page.clone(),
        }
    }

    fn fragment(&self) -> &str {
        if let Self::Linked { fragment, .. } = self { fragment } else { "" }
    }

    /// Returns the attribute of `<wind-tunnel>` that selects this subject.
    fn attribute(&self) -> (&'static str, String) {
        match self {
            Self::Lesson(file) => {
                let name = page::name(file);
                if let Some(playground_name) = name.strip_prefix(playground::FOLDER) {
                    return ("playground", playground_name.to_owned());
                }
                if let Some(figure) = name.strip_prefix(playground::FIGURE_FOLDER) {
                    return ("figure", figure.to_owned());
                }
                if let Some(challenge) = name.strip_prefix(CHALLENGE_FOLDER) {
                    return ("challenge", challenge.to_owned());
                }
                let talk = name.strip_prefix(TALK_FOLDER).map(|talk| ("talk", talk.to_owned()));
                talk.unwrap_or_else(|| ("lesson", name.to_owned()))
            }
            Self::Linked { page, fragment } => ("link", format!("{page}{fragment}")),
        }
    }
}

/// An embed with its options.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Embed {
    /// The content that the embed opens.
    pub subject: EmbedContent,
    /// The title of that content.
    pub title: String,
    /// A sentence about it, for readers without scripts. It may be empty.
    pub summary: String,
    /// The file beside the host page from which the element loads the content, if any.
    pub file: Option<String>,
    /// The element's `id`, under which it saves the step wherever it stands in its page.
    pub id: Option<String>,
    /// True if the element shows a tick once the lesson is completed.
    pub has_tick: bool,
    /// True if a playground is shown as a figure.
    pub is_figure: bool,
    /// True if it starts without a press.
    pub starts_by_itself: bool,
    /// `light` or `dark`; none if it follows the reader or the host.
    pub theme: Option<String>,
    /// The names of the drawer's tabs that it offers; none for all of them.
    pub panels: Option<Vec<String>>,
}

impl Embed {
    /// Creates an embed with the default options.
    pub fn new(subject: EmbedContent, title: &str) -> Self {
        Self {
            has_tick: matches!(subject.attribute(), ("lesson", _)),
            subject,
            title: title.to_owned(),
            summary: String::new(),
            file: None,
            id: None,
            is_figure: false,
            starts_by_itself: false,
            theme: None,
            panels: None,
        }
    }

    /// Creates an embed of a lesson or playground, given its Markdown.
    pub fn from_markdown(subject: EmbedContent, text: &str) -> Self {
        let summary = lesson_editor::front_matter_value(text, "summary").unwrap_or_default();
        Self {
            summary: summary.to_owned(),
            id: identity::value(text, "id").map(|id| format!("windtunnel-{id}")),
            has_tick: !playground::is_playground(text),
            ..Self::new(subject, lesson_editor::title(text))
        }
    }

    /// Returns the relative URL of a preview. A figure from a link has no height until it has started.
    pub fn preview_address(&self) -> String {
        let must_start = self.is_figure && matches!(self.subject, EmbedContent::Linked { .. });
        self.address("", if must_start { "&loading=eager" } else { "" })
    }

    fn address(&self, site: &str, more_options: &str) -> String {
        let figure = if self.is_figure { "&figure=1" } else { "" };
        let options: String =
            self.options().map(|(name, value)| format!("&{name}={value}")).collect();
        let page = self.subject.page();
        format!("{site}{page}?embed=1{figure}{options}{more_options}{}", self.subject.fragment())
    }

    /// Returns the HTML of an `<iframe>`, which nearly every host accepts. It has no `style` attribute,
    /// because many hosts would strip that.
    pub fn iframe(&self, site: &str, figure_height: u32) -> String {
        let src_and_title = attributes([("src", self.address(site, "")), self.title_attribute()]);
        let height = if self.is_figure { figure_height } else { FRAME_HEIGHT };
        format!(
            r#"<iframe{src_and_title} width="100%" height="{height}" frameborder="0" loading="lazy" allow="fullscreen; clipboard-write"></iframe>"#
        )
    }

    /// Returns the HTML of a `<wind-tunnel>` element, preceded by the script that defines the element. The
    /// element is on one line, so that Markdown leaves it whole.
    pub fn element(&self, site: &str, figure_height: u32) -> String {
        let content =
            self.file.clone().map_or_else(|| self.subject.attribute(), |file| ("src", file));
        let names_figure = content.0 == "figure";
        let mut pairs = vec![content];
        if self.is_figure && !names_figure {
            pairs.insert(0, ("figure", String::new()));
        }
        if self.is_figure {
            pairs.push(("initial-height", figure_height.to_string()));
        } else if let Some(id) = &self.id {
            pairs.push(("id", id.clone()));
        }
        if self.has_tick {
            pairs.push(("tick", String::new()));
        }
        pairs.extend(self.options());
        pairs.push(self.title_attribute());
        format!(
            "{}\n<wind-tunnel{}>{}</wind-tunnel>",
            script(site),
            attributes(pairs),
            self.fallback(site)
        )
    }

    /// Returns what feeds, search engines and readers without scripts get in place of the element.
    pub(crate) fn fallback(&self, site: &str) -> String {
        let address = format!("{site}{}{}", self.subject.page(), self.subject.fragment());
        let summary = match self.summary.as_str() {
            "" => "This is an interactive simulation of NATS JetStream.",
            summary => summary,
        };
        format!(
            "{} <a{}>Open the simulation</a>.",
            escape(summary),
            attributes([("href", address)])
        )
    }

    fn title_attribute(&self) -> (&'static str, String) {
        ("title", format!("NATS JetStream: {}", self.title))
    }

    fn options(&self) -> impl Iterator<Item = (&'static str, String)> {
        let list = |names: &Vec<String>| {
            if names.is_empty() { "none".to_owned() } else { names.join(",") }
        };
        let theme = self.theme.clone().map(|theme| ("theme", theme));
        let panels = if self.is_figure { None } else { self.panels.as_ref() };
        let start = self.starts_by_itself.then(|| ("start", "auto".to_owned()));
        theme.into_iter().chain(panels.map(|names| ("panels", list(names)))).chain(start)
    }
}

/// Returns the HTML that loads the script which defines the element.
pub fn script(site: &str) -> String {
    format!("<script{}></script>", attributes([("src", format!("{site}embed.js"))]))
}

/// Returns the message, as JSON, with which a frame gets a file as it would from the element. A link would be
/// marked as third-party, which makes a figure taller.
pub fn open_message(markdown: &str) -> String {
    serde_json::json!({ "windtunnel": 1, "type": "open", "markdown": markdown }).to_string()
}

/// Returns the message, as JSON, that gives a frame this theme.
pub fn theme_message(theme: &str) -> String {
    serde_json::json!({ "windtunnel": 1, "type": "theme", "theme": theme }).to_string()
}

/// Writes attributes, each after a space.
pub(crate) fn attributes(pairs: impl IntoIterator<Item = (&'static str, String)>) -> String {
    let write = |(name, value): (&str, String)| {
        if value.is_empty() {
            format!(" {name}")
        } else {
            format!(r#" {name}="{}""#, escape(&value))
        }
    };
    pairs.into_iter().map(write).collect()
}

/// Escapes text that may come from a third-party lesson. In the source of a site, a brace could begin an
/// expression of MDX or a template, and a bracket a Markdown link. A line break could end the HTML.
pub(crate) fn escape(text: &str) -> String {
    let html = text
        .replace(char::is_control, " ")
        .replace('&', "&amp;")
        .replace('"', "&quot;")
        .replace('<', "&lt;");
    html.replace('{', "&#123;").replace('[', "&#91;")
}

#[cfg(test)]
mod tests {
    use windtunnel_engine::kernel::{LoggedInput, RecordedMoment, Time};
    use windtunnel_engine::world::Input;
    use windtunnel_lesson::place::Place;
    use windtunnel_testing::worlds;

    use super::*;

    const SITE: &str = "https://example.org/wind/";

    #[test]
    fn frame_and_element_have_the_same_options() {
        let mut embed =
            Embed::new(EmbedContent::Lesson("talks/split-brain.md".to_owned()), "Split");
        assert_eq!(embed.preview_address(), "talk-split-brain.html?embed=1");
        embed.theme = Some("dark".to_owned());
        embed.panels = Some(vec!["results".to_owned(), "wire".to_owned()]);
        assert!(
            embed.iframe(SITE, 0).contains(r#"?embed=1&amp;theme=dark&amp;panels=results,wire" "#)
        );
        embed.panels = Some(Vec::new());
        let element = r#"<wind-tunnel talk="split-brain" theme="dark" panels="none" title="#;
        let start = format!("<script src=\"{SITE}embed.js\"></script>\n{element}");
        assert!(embed.element(SITE, 0).starts_with(&start));
    }

    #[test]
    fn a_figure_has_its_height_a_sentence_and_a_link() {
        let subject = EmbedContent::Lesson("playgrounds/mirror.md".to_owned());
        let text = "title: Mirror\nsummary: Cut the link.\n```controls";
        let mut embed = Embed::from_markdown(subject, text);
        assert!(embed.iframe(SITE, 412).contains(r#" height="520" "#));
        embed.is_figure = true;
        embed.panels = Some(Vec::new());
        let frame =
            r#"?embed=1&amp;figure=1" title="NATS JetStream: Mirror" width="100%" height="412" "#;
        assert!(embed.iframe(SITE, 412).contains(frame));
        let element = concat!(
            r#"<wind-tunnel figure playground="mirror" initial-height="412" title="NATS JetStream: Mirror">"#,
            r#"Cut the link. <a href="/playground-mirror.html">Open the simulation</a>.</wind-tunnel>"#
        );
        assert_eq!(embed.element("/", 412).lines().last(), Some(element));
    }

    #[test]
    fn a_title_and_a_summary_stay_text() {
        let mut embed = Embed::new(EmbedContent::third_party("x"), r#""><img src=x>"#);
        embed.summary = "<b>{run()}\r\r![](x)".to_owned();
        assert!(embed.element(SITE, 0).contains(">&lt;b>&#123;run()}  !&#91;](x) <a "));
        for html in [embed.iframe(SITE, 0), embed.element(SITE, 0)] {
            assert!(html.contains(r#"title="NATS JetStream: &quot;>&lt;img src=x>""#), "{html}");
        }
    }

    #[test]
    fn a_moment_uses_the_page_on_which_it_was_made() {
        let input = Input::Restart { process: "n1".to_owned() };
        let inputs = [LoggedInput { position: 1, at: Time::ZERO, input }];
        let link = |inputs, file: Option<&str>| {
            let place = file.map(|file| Place { file: file.to_owned(), ..Place::default() });
            SavedRun::up_to(&worlds::one_order(), inputs, RecordedMoment::untimed(5))
                .at_place(place)
                .encode()
        };
        let playground = "playgrounds/streams.md";
        let untouched = link(&[], Some(playground));
        assert_eq!(
            EmbedContent::default_for(&untouched),
            EmbedContent::Lesson(playground.to_owned())
        );
        let touched = link(&inputs, Some(playground));
        let address = Embed::new(EmbedContent::default_for(&touched), "").preview_address();
        assert_eq!(address, format!("playground-streams.html?embed=1#s={touched}"));
        let in_lesson = link(&inputs, Some("work-queue.md"));
        assert_eq!(
            EmbedContent::default_for(&in_lesson),
            EmbedContent::Lesson("work-queue.md".to_owned())
        );
        assert_eq!(EmbedContent::from_share_link(&in_lesson).page(), "lesson-work-queue.html");
        assert_eq!(EmbedContent::default_for(&link(&[], None)).page(), page::EMBED);
    }
}
