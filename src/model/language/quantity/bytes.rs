//! Amounts of memory.

use crate::language::defs::Defs;
use crate::language::reader::{Plain, Reader, Value};
use crate::syntax::quantity::parse_bytes;
use crate::syntax::tree::Node;
use serde_json::Value as Json;

/// A number of bytes, written as `512MiB`, `2GB`, or as in Kubernetes: `512Mi`, `2G`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Bytes(pub(crate) u64);

impl Plain for Bytes {
    type Value = u64;

    fn plain(&self) -> u64 {
        self.0
    }
}

impl Value for Bytes {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let bytes = node.scalar().and_then(|(text, _)| parse_bytes(text));
        if bytes.is_none() {
            cx.expected("an amount of memory", node).help(
                "write it like `512MiB`; the units are `B`, `KiB`, `MiB`, `GiB`, `TiB`, `kB`, `MB`, `GB` and `TB`",
            );
        }
        bytes.map(Self)
    }

    fn schema(defs: &mut Defs) -> Json {
        let text = r#"{
            "description": "An amount of memory: a number with its unit, such as `B`, `KiB`, `MiB`, `GiB` or `MB`.",
            "type": "string",
            "pattern": "^[0-9]+(\\.[0-9]+)?(B|kB?|[KMGT]i?B?)$",
            "examples": ["64KiB", "512MiB", "1.5GiB", "2GB"]
        }"#;
        defs.literal("Bytes", text)
    }
}
