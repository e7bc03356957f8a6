//! The usual values of settings: the steps of sliders.

use super::SettingKind;

pub(super) const CHANCES: SettingKind = SettingKind::Chance(&[
    "0%", "1%", "2%", "5%", "10%", "20%", "30%", "40%", "50%", "75%", "100%",
]);
pub(super) const TIMES: SettingKind = SettingKind::Duration(&[
    "0s", "10ms", "50ms", "100ms", "200ms", "500ms", "1s", "2s", "5s", "10s", "20s", "30s", "60s",
]);
/// The times between repetitions, which cannot be zero.
pub(super) const INTERVALS: SettingKind = SettingKind::Duration(&[
    "10ms", "50ms", "100ms", "200ms", "500ms", "1s", "2s", "5s", "10s", "20s", "30s", "60s",
]);
pub(super) const OPTIONAL_TIMES: SettingKind = SettingKind::Duration(&[
    "none", "100ms", "200ms", "500ms", "1s", "2s", "5s", "10s", "20s", "30s", "60s",
]);
pub(super) const COUNTS: SettingKind =
    SettingKind::Number(&["1", "2", "3", "5", "10", "20", "50", "100", "200", "500", "1000"]);
pub(super) const LIMITS: SettingKind =
    SettingKind::Number(&["none", "1", "2", "3", "5", "10", "20", "50", "100"]);
