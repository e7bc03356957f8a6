//! The differences that an edit would make.

use std::collections::BTreeSet;

use serde::Serialize;
use serde_json::{Map, Value, json};

use super::HandlerRun;

/// Prints the changes that an edit would make, and returns whether there are any.
pub(super) fn print_differences<T: Serialize>(run: &mut HandlerRun<'_>, old: &T, new: &T) -> bool {
    let differences = differences(old, new);
    if differences.is_empty() {
        run.print("No difference in configuration");
        return false;
    }
    run.print("Differences (-old +new):");
    run.print_all(differences);
    true
}

/// Returns the fields in which two configurations differ. The CLI shows them in Go's struct syntax; here they
/// have their names in the API.
fn differences<T: Serialize>(old: &T, new: &T) -> Vec<String> {
    let fields = |config| match json!(config) {
        Value::Object(fields) => fields,
        _ => Map::new(),
    };
    let old = fields(old);
    let new = fields(new);
    let names: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
    let mut lines = Vec::new();
    for name in names {
        let before = old.get(name);
        let after = new.get(name);
        if before != after {
            lines.extend(before.map(|value| format!("-  {name}: {value}")));
            lines.extend(after.map(|value| format!("+  {name}: {value}")));
        }
    }
    lines
}
