//! Marks the first occurrence of each term of the glossary in the text of a step or a playground.

use windtunnel_lesson::glossary::{Entry, find_terms};
use windtunnel_lesson::prose::Block;
use windtunnel_model::lesson::{LessonItem, WordsView};

/// Marks terms, and remembers which terms it has marked.
#[derive(Clone, Default)]
pub struct TermMarker {
    marked: Vec<&'static str>,
}

impl TermMarker {
    /// Returns a marker for a text with this language tag; none if the text is not in English.
    pub fn for_language(tag: Option<&str>) -> Option<Self> {
        let language = tag.and_then(|tag| tag.split('-').next());
        language.is_none_or(|language| language.eq_ignore_ascii_case("en")).then(Self::default)
    }

    /// Marks the terms in a part of a step. The choices of a question are buttons, and remain as they are.
    pub(super) fn mark_item(&mut self, item: &mut LessonItem) {
        match item {
            LessonItem::Prose(block) => self.mark_block(block),
            LessonItem::Ask(ask) => self.mark(&mut ask.question),
            LessonItem::Goal(goal) => {
                self.mark(&mut goal.task);
                // The learner may never open the hint, so its terms are marked again in later text.
                if let Some(hint) = &mut goal.hint {
                    self.clone().mark(hint);
                }
            }
            LessonItem::Actions(_) => {}
        }
    }

    /// Marks the terms in a block, unless it is a heading or code.
    pub(super) fn mark_block(&mut self, block: &mut Block<WordsView>) {
        match block {
            Block::Paragraph(words) => self.mark(words),
            Block::List { points, .. } => {
                for block in points.iter_mut().flatten() {
                    self.mark_block(block);
                }
            }
            Block::Quote(blocks) => {
                for block in blocks {
                    self.mark_block(block);
                }
            }
            Block::Table(rows) => {
                for cell in rows.iter_mut().flatten() {
                    self.mark(cell);
                }
            }
            Block::Heading(_) | Block::Code { .. } | Block::Rule => {}
        }
    }

    /// Divides a text so that each new term is a span of its own.
    pub fn mark(&mut self, text: &mut Vec<WordsView>) {
        for words in std::mem::take(text) {
            let found = if words.entity.is_some() || words.url.is_some() {
                Vec::new()
            } else if words.code {
                Vec::from_iter(Entry::from_code(&words.text).map(|it| (0..words.text.len(), it)))
            } else {
                find_terms(&words.text)
            };
            let mut push = |part: &str, term| {
                if !part.is_empty() {
                    text.push(WordsView { text: part.to_owned(), term, ..words.clone() });
                }
            };
            let mut end = 0;
            for (range, entry) in found {
                if self.marked.contains(&entry.id.as_str()) {
                    continue;
                }
                self.marked.push(&entry.id);
                push(&words.text[end..range.start], None);
                end = range.end;
                push(&words.text[range], Some(entry.id.as_str()));
            }
            push(&words.text[end..], None);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plain(text: &str) -> WordsView {
        WordsView { text: text.to_owned(), ..WordsView::default() }
    }

    /// Returns the text of a block with its terms in brackets.
    fn marked(marker: &mut TermMarker, mut block: Block<WordsView>) -> String {
        marker.mark_block(&mut block);
        let show = |words: &WordsView| match words.term {
            Some(_) => format!("[{}]", words.text),
            None => words.text.clone(),
        };
        block.texts().into_iter().flatten().map(show).collect()
    }

    #[test]
    fn only_the_first_occurrence_of_a_term_is_marked() {
        let mut marker = TermMarker::default();
        let mut paragraph = |text| marked(&mut marker, Block::Paragraph(vec![plain(text)]));
        assert_eq!(paragraph("Streams elect a leader."), "[Streams] elect a [leader].");
        assert_eq!(paragraph("The leader has a follower"), "The leader has a [follower]");
    }

    #[test]
    fn a_text_in_another_language_has_no_terms() {
        let has_terms = |tag| TermMarker::for_language(tag).is_some();
        assert_eq!([None, Some("en-GB"), Some("de")].map(has_terms), [true, true, false]);
    }

    #[test]
    fn headings_links_and_other_code_are_not_marked() {
        let mut marker = TermMarker::default();
        assert_eq!(marked(&mut marker, Block::Heading(vec![plain("A stream")])), "A stream");
        let words = vec![
            WordsView { url: Some("a.html".to_owned()), ..plain("stream ") },
            WordsView { code: true, ..plain("nats stream ls ") },
            WordsView { code: true, ..plain("-J") },
            plain(" stream"),
        ];
        let expected = "stream nats stream ls [-J] [stream]";
        assert_eq!(marked(&mut marker, Block::Paragraph(words)), expected);
    }
}
