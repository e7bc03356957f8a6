//! A what-if that a talk has prepared: first its question alone, then both runs at its moment with the
//! answer. The runs are computed while the room guesses.

use windtunnel_engine::kernel::{Meter, Time};
use windtunnel_engine::world::World;
use windtunnel_lesson::what_if::PreparedWhatIf;
use windtunnel_model::LayoutHints;
use windtunnel_panels::lesson_panel::unlinked_words;
use windtunnel_what_if::{Repeated, Script};

use super::model::{AnswerModel, PreparedSlide};
use super::pair::{OnStage, Pair};
use super::preparation::Comparison;
use super::side_by_side::{self, Still};
use super::source::RunSource;
use super::{WhatIf, show_cannot_repeat};
use crate::player::Player;
use crate::player::command::{Direction, PlayerCommand};

/// The largest factor by which a picture is enlarged, with one region and with several.
const MAX_SCALE: f64 = 1.45;
const MAX_SCALE_OF_REGIONS: f64 = 1.15;
/// The width that an enlarged picture keeps, in its own units.
const MIN_PICTURE_WIDTH: f64 = 400.0;

/// The prepared what-if that the speaker has chosen.
#[derive(Debug)]
pub(super) struct Asked {
    pub(super) question: Question,
    pub(super) phase: Phase,
    /// Its comparison, from the time it is ready until the speaker asks for the answer.
    pub(super) waiting: Option<Comparison>,
}

/// A prepared what-if, with the time at which its step ends in the talk.
#[derive(Debug, Clone)]
pub(super) struct Question {
    pub(super) what_if: PreparedWhatIf,
    pub(super) end: Time,
}

/// The part of a prepared what-if that is shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Phase {
    Question,
    Answer,
    /// The ordinary comparison: the scoreboard, or one of the runs.
    Runs,
}

/// Both runs at the moment of a prepared what-if.
#[derive(Debug)]
pub(super) struct Moment {
    worlds: [World; 2],
    /// The first statement of the author that is false of these runs.
    mistake: Option<String>,
}

impl Moment {
    pub(super) async fn new(
        what_if: &PreparedWhatIf,
        original: &Script,
        changed: &Repeated,
        meter: &Meter,
    ) -> Self {
        let shown = what_if.shown_world(original, changed, meter).await;
        let checked = what_if.judge(original, changed, &shown, meter).await;
        let failed = checked.into_iter().find(|it| !it.is_ok);
        Self {
            worlds: [original.world.clone(), shown],
            mistake: failed.map(|it| format!("Line {}: {}", it.line, it.what)),
        }
    }
}

impl WhatIf {
    /// Shows the question of one of the talk's prepared what-ifs, and begins to repeat the talk.
    pub fn ask(&mut self, stage: &mut OnStage<'_>, index: usize) {
        self.end(stage);
        let Some(talk) = stage.player.playback().complete_talk() else { return };
        let Some(what_if) = talk.play().lesson().what_ifs.get(index).cloned() else { return };
        match what_if.original(talk) {
            Ok(original) => {
                let question = Question { what_if, end: original.end };
                self.asked = Some(Asked { question, phase: Phase::Question, waiting: None });
                stage.player.dispatch(PlayerCommand::Pause);
                self.start_change(
                    stage,
                    Ok(RunSource::new(original.run).ending_at(original.end)),
                    original.change,
                );
            }
            Err(why) => show_cannot_repeat(stage, &format!("Line {}: {}", why.line, why.what)),
        }
    }

    /// Handles a key of the remote control. Returns false if it is not for a what-if.
    pub fn move_slide(&mut self, stage: &mut OnStage<'_>, direction: Direction) -> bool {
        let Some(asked) = &mut self.asked else { return self.move_comparison(stage, direction) };
        let shows_numbers = self.pair.as_ref().is_some_and(|pair| pair.model.shows_both.is_some());
        match (asked.phase, direction) {
            (Phase::Question, Direction::Next) => self.show_answer(stage),
            (Phase::Answer, Direction::Previous) => asked.phase = Phase::Question,
            // An impatient press must not skip the answer.
            (Phase::Answer, Direction::Next) if self.pair.is_none() => {}
            (Phase::Question | Phase::Answer, _) => self.end(stage),
            (Phase::Runs, Direction::Previous) if shows_numbers => self.show_answer(stage),
            (Phase::Runs, _) => return false,
        }
        true
    }

    /// Shows both runs at the moment of the prepared what-if, as soon as they are ready.
    pub fn show_answer(&mut self, stage: &mut OnStage<'_>) {
        let Some(asked) = &mut self.asked else { return };
        asked.phase = Phase::Answer;
        if let Some(comparison) = asked.waiting.take() {
            self.show_pair(stage, comparison);
        }
        self.rest_at_end(stage);
    }

    /// Returns the pictures of both runs at the moment of the prepared what-if, each for a room of this
    /// size in pixels. They are plain like a figure, and enlarged for an audience.
    pub fn answer_pictures(&self, player: &Player, width: f64, height: f64) -> Option<[Still; 2]> {
        let moment = self.pair.as_ref()?.moment.as_ref()?;
        let has_regions = moment.worlds[0].topology().clusters.len() > 1;
        let largest = if has_regions { MAX_SCALE_OF_REGIONS } else { MAX_SCALE };
        let scale = (width / MIN_PICTURE_WIDTH).clamp(1.0, largest);
        let hints = LayoutHints {
            width: width / scale,
            height: height / scale,
            is_figure: true,
            is_presented: true,
            ..LayoutHints::default()
        };
        let shown = self.asked.as_ref()?.question.what_if.streams.as_ref();
        Some(side_by_side::draw(moment.worlds.each_ref(), player.view(), hints, shown))
    }

    /// Lets the ordinary comparison take the place of the slide.
    pub(super) fn leave_slide(&mut self) {
        if let Some(asked) = &mut self.asked {
            asked.phase = Phase::Runs;
        }
    }

    pub(super) fn slide(&self) -> Option<PreparedSlide> {
        let Asked { question: Question { what_if, .. }, phase, .. } = self.asked.as_ref()?;
        let answer = match phase {
            Phase::Question => None,
            Phase::Answer => self.pair.as_ref().and_then(|pair| answer(what_if, pair)),
            Phase::Runs => return None,
        };
        Some(PreparedSlide {
            question: unlinked_words(&what_if.question),
            is_waiting: *phase == Phase::Answer && answer.is_none(),
            answer,
        })
    }
}

fn answer(what_if: &PreparedWhatIf, pair: &Pair) -> Option<AnswerModel> {
    let Moment { mistake, .. } = pair.moment.as_ref()?;
    Some(AnswerModel {
        moment: format!("Both runs {}", what_if.moment),
        labels: what_if.labels.clone().unwrap_or_else(|| pair.model.settings.clone()),
        text: match mistake {
            Some(mistake) => Err(mistake.clone()),
            None => Ok(unlinked_words(&what_if.answer)),
        },
    })
}
