//! A case in its file: a topology and steps.

use serde::Deserialize;
use serde_json::{Value, json};

use super::values::{HeaderPairs, is_matcher};

/// A recording of the real server: what was sent, and what it answered.
#[derive(Debug, Clone)]
pub struct Case {
    pub(super) topology: CaseTopology,
    pub(super) steps: Vec<CaseStep>,
}

/// A step, with its headers in the order of the file.
#[derive(Debug, Clone)]
pub(super) struct CaseStep {
    pub(super) value: Value,
    pub(super) headers: Vec<(String, Value)>,
}

impl Case {
    /// Reads a case.
    pub fn parse(text: &str) -> Result<Self, serde_json::Error> {
        #[derive(Deserialize)]
        struct RawCase<'a> {
            topology: CaseTopology,
            #[serde(borrow)]
            steps: Vec<&'a serde_json::value::RawValue>,
        }
        #[derive(Deserialize)]
        struct OrderedHeaders {
            #[serde(default)]
            headers: HeaderPairs,
        }
        let raw_case: RawCase<'_> = serde_json::from_str(text)?;
        let step = |raw: &serde_json::value::RawValue| {
            let OrderedHeaders { headers: HeaderPairs(headers) } = serde_json::from_str(raw.get())?;
            Ok(CaseStep { value: serde_json::from_str(raw.get())?, headers })
        };
        let steps = raw_case.steps.into_iter().map(step).collect::<Result<_, _>>()?;
        Ok(Self { topology: raw_case.topology, steps })
    }

    /// Returns copies of this case with one expectation altered in each: one copy for each expectation with a
    /// number or a text, but at most `limit`, the last expectations first.
    pub fn altered(&self, limit: usize) -> Vec<Self> {
        let alter = |n: usize| {
            let mut case = self.clone();
            let step = &mut case.steps[n].value;
            let expected = match step["op"].as_str() {
                Some("request") => step.get_mut("expect").and_then(|e| e.get_mut("payload")),
                Some("expect") => step.get_mut("messages"),
                _ => None,
            };
            expected.is_some_and(alter_first).then_some(case)
        };
        (0..self.steps.len()).rev().filter_map(alter).take(limit).collect()
    }
}

/// Alters the first number or text in an expectation. Returns whether there was one.
fn alter_first(value: &mut Value) -> bool {
    match value {
        Value::Number(n) => {
            *value = json!(n.as_i64().unwrap_or(0) + 1);
            true
        }
        Value::String(text) if !text.contains("${") => {
            text.push('~');
            true
        }
        Value::Array(items) => items.iter_mut().any(alter_first),
        Value::Object(map) if is_matcher(map) => false,
        Value::Object(map) => map.values_mut().any(alter_first),
        _ => false,
    }
}

#[derive(Debug, Clone, Deserialize)]
pub(super) struct CaseTopology {
    pub(super) clusters: Vec<CaseCluster>,
    #[serde(default)]
    pub(super) links: Vec<CaseLink>,
}

#[derive(Debug, Clone, Deserialize)]
pub(super) struct CaseLink {
    pub(super) kind: String,
    pub(super) from: String,
    pub(super) to: String,
    #[serde(default)]
    pub(super) deny_imports: Vec<String>,
    #[serde(default)]
    pub(super) deny_exports: Vec<String>,
}

#[derive(Debug, Clone, Deserialize)]
pub(super) struct CaseCluster {
    pub(super) name: String,
    pub(super) servers: usize,
    #[serde(default)]
    pub(super) domain: Option<String>,
    /// The limit of each server's memory and file storage, in bytes.
    #[serde(default)]
    pub(super) max_store: Option<u64>,
}
