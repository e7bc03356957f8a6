//! The user's programs, with workers that follow a script.

mod exercise;
mod offers;
mod other_library;
mod results;

use windtunnel_engine::client::user_program::Stream;
use windtunnel_model::ProgramState;
use windtunnel_player::ProgramCommand;
use windtunnel_player_testing::programs::*;

use super::*;
