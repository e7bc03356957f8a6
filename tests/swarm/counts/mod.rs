//! Holds the counts of *Results* against [the recount](crate::recount), in random designs and in scripts.

mod designs;
mod identities;
mod losses;
mod misses;
mod random;
mod script;
mod timeouts;
