//! Sliders for the latency, jitter, loss and bandwidth of a link while the world runs. Each step of a
//! slider is one input.

use windtunnel_engine::kernel::{LinkSpec, Ratio, Span};
use windtunnel_engine::world::Input;
use windtunnel_query::format::{format_delay, loss, size};

use super::Point;

/// The width and height of the slider panel on the stage while it is collapsed.
pub const SLIDERS_SIZE: (f64, f64) = (248.0, 62.0);

/// What a slider of a link changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LinkProperty {
    /// The time a packet takes.
    Latency,
    /// The random extra time, at most.
    Jitter,
    /// The share of packets that are lost and sent again.
    Loss,
    /// The amount of data per second.
    Bandwidth,
}

/// The steps of the latency slider, in milliseconds.
const LATENCIES: [u64; 13] = [0, 1, 2, 5, 10, 20, 50, 80, 120, 160, 250, 500, 1_000];
/// The steps of the jitter slider, in milliseconds.
const JITTERS: [u64; 9] = [0, 1, 2, 5, 10, 20, 50, 100, 250];
/// The steps of the loss slider, in percent.
const LOSSES: [u64; 9] = [0, 1, 2, 5, 10, 20, 30, 40, 50];
/// The steps of the bandwidth slider, in KiB per second; 0 means no limit.
const BANDWIDTHS: [u64; 8] = [4, 16, 64, 256, 1_024, 10_240, 102_400, 0];

impl LinkProperty {
    /// All properties, the most used first.
    pub const ALL: [Self; 4] = [Self::Latency, Self::Jitter, Self::Loss, Self::Bandwidth];

    /// Returns the text beside its slider.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Latency => "Latency",
            Self::Jitter => "Jitter",
            Self::Loss => "Loss",
            Self::Bandwidth => "Bandwidth",
        }
    }

    /// Returns its explanation in a sentence.
    pub const fn help(self) -> &'static str {
        match self {
            Self::Latency => "How long a packet takes, in each direction",
            Self::Jitter => "The maximum random extra delay",
            Self::Loss => {
                "The share of packets that are lost. A lost packet is sent again, and later packets wait \
                 for it"
            }
            Self::Bandwidth => "Data per second, in each direction",
        }
    }

    const fn presets(self) -> &'static [u64] {
        match self {
            Self::Latency => &LATENCIES,
            Self::Jitter => &JITTERS,
            Self::Loss => &LOSSES,
            Self::Bandwidth => &BANDWIDTHS,
        }
    }

    /// Returns `spec` with this property set to a value in the unit of its presets.
    fn with(self, spec: LinkSpec, value: u64) -> LinkSpec {
        match self {
            Self::Latency => LinkSpec { latency: Span::millis(value), ..spec },
            Self::Jitter => LinkSpec { jitter: Span::millis(value), ..spec },
            Self::Loss => {
                LinkSpec { loss: Ratio::percent(u32::try_from(value).unwrap_or(0)), ..spec }
            }
            Self::Bandwidth => LinkSpec { bandwidth: value * 1_024, ..spec },
        }
    }

    /// Returns `spec` with this property copied from `other`.
    fn copy_from(self, spec: LinkSpec, other: LinkSpec) -> LinkSpec {
        match self {
            Self::Latency => LinkSpec { latency: other.latency, ..spec },
            Self::Jitter => LinkSpec { jitter: other.jitter, ..spec },
            Self::Loss => LinkSpec { loss: other.loss, ..spec },
            Self::Bandwidth => LinkSpec { bandwidth: other.bandwidth, ..spec },
        }
    }

    /// Returns the key that orders the steps of the slider.
    pub fn rank(self, spec: &LinkSpec) -> u64 {
        let denominator = u64::from(spec.loss.denominator.max(1));
        match self {
            Self::Latency => spec.latency.0,
            Self::Jitter => spec.jitter.0,
            Self::Loss => u64::from(spec.loss.numerator) * 1_000_000 / denominator,
            // 0 means no limit: that is the highest step.
            Self::Bandwidth => spec.bandwidth.wrapping_sub(1),
        }
    }

    /// Returns its value with the unit.
    pub fn text(self, spec: &LinkSpec) -> String {
        match self {
            Self::Latency => format_delay(spec.latency),
            Self::Jitter => format_delay(spec.jitter),
            Self::Loss => loss(spec),
            Self::Bandwidth => match spec.bandwidth {
                0 => "no limit".to_owned(),
                bytes => format!("{}/s", size(bytes)),
            },
        }
    }
}

/// The sliders of a link.
#[derive(Debug, Clone, PartialEq)]
pub struct LinkSliders {
    /// The name of the tuned link: "n1 – n2", "Leaf link eu-west–us-east".
    pub title: String,
    /// The names of its ends in inputs.
    pub ends: [String; 2],
    /// Its current properties.
    pub spec: LinkSpec,
    /// Its properties in the topology.
    pub usual: LinkSpec,
    /// The upper left corner of its sliders on the stage, if it is drawn.
    pub place: Option<Point>,
}

impl LinkSliders {
    /// Returns the link specification for each step of a slider, in ascending order. The current value and
    /// the topology's value are always included.
    pub fn steps(&self, property: LinkProperty) -> Vec<LinkSpec> {
        let presets = property.presets().iter().map(|value| property.with(self.spec, *value));
        let mut steps: Vec<LinkSpec> =
            presets.chain([property.copy_from(self.spec, self.usual), self.spec]).collect();
        steps.sort_by_key(|step| property.rank(step));
        steps.dedup_by_key(|step| property.rank(step));
        steps
    }

    /// Returns the current step of a slider.
    pub fn at(&self, property: LinkProperty) -> usize {
        let current = property.rank(&self.spec);
        self.steps(property).iter().position(|step| property.rank(step) == current).unwrap_or(0)
    }

    /// Returns the input that sets a slider to a step; none if it is there already.
    pub fn input_for(&self, property: LinkProperty, step: usize) -> Option<Input> {
        let spec = *self.steps(property).get(step)?;
        if property.rank(&spec) == property.rank(&self.spec) {
            return None;
        }
        Some(self.input(spec))
    }

    /// Returns the input that changes the latency by one step: down if `is_down` is true, and otherwise up.
    pub fn step(&self, is_down: bool) -> Option<Input> {
        let at = self.at(LinkProperty::Latency);
        let next = if is_down { at.checked_sub(1)? } else { at + 1 };
        self.input_for(LinkProperty::Latency, next)
    }

    /// Returns the input that restores the properties of the topology; none if they are unchanged.
    pub fn reset(&self) -> Option<Input> {
        (self.spec != self.usual).then(|| self.input(self.usual))
    }

    fn input(&self, spec: LinkSpec) -> Input {
        let [a, b] = self.ends.clone();
        Input::Link { a, b, spec }
    }
}
