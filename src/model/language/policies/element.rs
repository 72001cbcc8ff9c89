//! An element of a policy: a layer, and beside a `timeout` the key `cancels`.
//!
//! The key is not inside of the `timeout`, so that a change of the time leaves it as it is.

use super::Layer;
use crate::language::defs::Defs;
use crate::language::reader::{Reader, Value};
use crate::syntax::tree::Node;
use serde_json::{Value as Json, json};

/// The only key of a policy's element that does not say which layer it is.
pub const CANCELS: &str = "cancels";

pub(crate) struct PolicyElement {
    pub(super) layer: Layer,
    pub(super) cancels: bool,
}

impl Value for PolicyElement {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let Some((key, flag)) = node.entries().iter().find(|(key, _)| key.text == CANCELS) else {
            let layer = Layer::read(node, cx)?;
            return Some(Self {
                layer,
                cancels: true,
            });
        };
        if node.get("timeout").is_none() {
            cx.problem(key.span, "`cancels` belongs beside a `timeout`")
                .help("write `{timeout: 1s, cancels: false}`, or remove this key");
            return None;
        }
        let mut layer = node.clone();
        layer.remove_keys(|key| key == CANCELS);
        let cancels = bool::read(flag, cx);
        Some(Self {
            layer: Layer::read(&layer, cx)?,
            cancels: cancels?,
        })
    }

    fn schema(defs: &mut Defs) -> Json {
        let reference = Layer::schema(defs);
        let mut cancels = bool::schema(defs);
        cancels["description"] = json!(
            "Whether the timeout cancels the call. With `false` the caller only stops waiting, and the call keeps its \
             permits and its connection until it ends."
        );
        cancels["default"] = json!(true);
        let forms = defs.made["Layer"]["oneOf"].as_array_mut();
        for form in forms.into_iter().flatten() {
            if form.pointer("/properties/timeout").is_some() {
                form["properties"][CANCELS] = cancels.clone();
            }
        }
        reference
    }
}
