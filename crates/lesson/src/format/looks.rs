//! The key `look:` of a file, with which an author gives apps an icon, and messages an icon and a colour.

use strum::VariantArray;
use windtunnel_engine::nats::subject;

use crate::format::error::{find_named, unknown};
use crate::format::motif::{Colour, Motif};

/// The most lines below `look:`. They are searched for every message that is drawn.
const MAX_RULES: usize = 40;
/// The words with which a line begins.
const KINDS: [(&str, LookOf); 4] = [
    ("app", LookOf::App),
    ("subject", LookOf::Subject),
    ("key", LookOf::Key),
    ("object", LookOf::Object),
];

/// The kind of thing that a line is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LookOf {
    /// An app, by its name.
    App,
    /// A message, by the subject on which it was published.
    Subject,
    /// A revision in any bucket, by its key.
    Key,
    /// An object in any store, by its name.
    Object,
}

/// The icon and the colour of a thing, as far as the file gives them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Look {
    /// Its icon.
    pub motif: Option<Motif>,
    /// Its colour.
    pub colour: Option<Colour>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Rule {
    of: LookOf,
    pattern: String,
    look: Look,
}

/// The lines below `look:`, in their order.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Looks(Vec<Rule>);

impl Looks {
    /// Adds a line such as `subject orders.>: mug blue`, which is split at its colon.
    pub(crate) fn add(&mut self, target: &str, words: &str) -> Result<(), String> {
        let Some((kind, pattern)) = target.split_once(' ') else {
            return Err(format!("write the kind of thing and its name, as in app {target}: shop"));
        };
        let of = find_named("the word", kind, KINDS)?;
        let look = parse_look(words)?;
        if look == Look::default() {
            return Err("write an icon or a colour after the colon, such as mug blue".to_owned());
        }
        match of {
            LookOf::App if look.colour.is_some() => {
                return Err("an app has no colour; give it only an icon".to_owned());
            }
            LookOf::Object if look.colour.is_some() => {
                return Err("each version of an object gets its own colour; give it only an icon"
                    .to_owned());
            }
            _ if self.0.len() == MAX_RULES => {
                return Err(format!("look can have at most {MAX_RULES} lines"));
            }
            _ => self.0.push(Rule { of, pattern: pattern.trim().to_owned(), look }),
        }
        Ok(())
    }

    /// Returns the lines as a file has them.
    pub(crate) fn lines(&self) -> Vec<String> {
        let line = |Rule { of, pattern, look }: &Rule| {
            let (kind, _) = KINDS.iter().find(|(_, kind)| kind == of)?;
            let words = [look.motif.map(<&str>::from), look.colour.map(<&str>::from)];
            let words: Vec<&str> = words.into_iter().flatten().collect();
            Some(format!("{kind} {pattern}: {}", words.join(" ")))
        };
        self.0.iter().filter_map(line).collect()
    }

    /// Returns the look in the first line that matches a name.
    pub fn find(&self, of: LookOf, name: &str) -> Look {
        let matches = |pattern: &str| match (of, pattern.strip_suffix('*')) {
            (LookOf::Subject | LookOf::Key, _) => subject::matches(pattern, name),
            (LookOf::App | LookOf::Object, Some(start)) => name.starts_with(start),
            (LookOf::App | LookOf::Object, None) => name == pattern,
        };
        let rule = self.0.iter().find(|rule| rule.of == of && matches(&rule.pattern));
        rule.map(|rule| rule.look).unwrap_or_default()
    }

    /// Returns whether any line is about this kind of thing.
    pub fn has_any(&self, of: LookOf) -> bool {
        self.0.iter().any(|rule| rule.of == of)
    }

    /// Returns whether any line gives this colour.
    pub fn uses(&self, colour: Colour) -> bool {
        self.0.iter().any(|rule| rule.look.colour == Some(colour))
    }
}

fn parse_look(words: &str) -> Result<Look, String> {
    let mut look = Look::default();
    for word in words.split_whitespace() {
        let motif = Motif::VARIANTS.iter().find(|it| <&str>::from(**it) == word);
        let colour = Colour::VARIANTS.iter().find(|it| <&str>::from(**it) == word);
        let earlier = match (motif, colour) {
            (Some(motif), _) => look.motif.replace(*motif).map(<&str>::from),
            (_, Some(colour)) => look.colour.replace(*colour).map(<&str>::from),
            (None, None) => {
                let colours = Colour::VARIANTS.iter().map(<&str>::from);
                let names = colours.chain(Motif::VARIANTS.iter().map(<&str>::from));
                return Err(unknown("the icon or colour", word, names));
            }
        };
        if let Some(earlier) = earlier {
            return Err(format!("write either {earlier} or {word}"));
        }
    }
    Ok(look)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_line_that_matches_gives_the_look() {
        let mut looks = Looks::default();
        looks.add("subject orders.paid", "teal card").unwrap();
        looks.add("subject orders.>", "mug").unwrap();
        looks.add("app packer-*", "parcel").unwrap();
        let paid = Look { motif: Some(Motif::Card), colour: Some(Colour::Teal) };
        assert_eq!(looks.find(LookOf::Subject, "orders.paid"), paid);
        assert_eq!(looks.find(LookOf::Subject, "orders.eu.new").motif, Some(Motif::Mug));
        assert_eq!(looks.find(LookOf::App, "packer-2").motif, Some(Motif::Parcel));
        assert_eq!(looks.find(LookOf::Key, "orders.paid"), Look::default());
    }

    #[test]
    fn a_wrong_line_says_what_would_be_right() {
        for (target, words, advice) in [
            ("shop", "shop", "as in app shop"),
            ("stream ORDERS", "mug", "subject"),
            ("subject a", "mugg", "mug"),
            ("subject a", "red", "blue"),
            ("subject a", "mug bowl", "either mug or bowl"),
            ("subject a", "", "an icon or a colour"),
            ("app shop", "shop blue", "only an icon"),
        ] {
            let error = Looks::default().add(target, words).unwrap_err();
            assert!(error.contains(advice), "{error}");
        }
    }

    /// Later versions may add names, but must keep these.
    #[test]
    fn the_published_names_are_kept() {
        let names = "mug bowl parcel gift cart bag receipt card tag shop warehouse office \
            factory truck person people thermometer gauge chip phone laptop camera bulb car \
            antenna mail chat bell wrench cog printer checklist magnifier chart clock robot \
            palette star flag lock file document photo film music archive database \
            blue teal violet slate magenta olive";
        for name in names.split(' ') {
            assert!(parse_look(name).is_ok(), "{name}");
        }
    }
}
