//! The page as one HTML file. Its content policy lets only its own script run, and lets it load nothing.

use crate::engine::{as_text, engine};
use crate::gallery::{Example, gallery};
use crate::{Error, Model};
use api::report::view::{json, shared_script, shared_style};
use base64::prelude::{BASE64_STANDARD, Engine};
use sha2::{Digest, Sha256};

const SCRIPT: &str = include_str!(concat!(env!("OUT_DIR"), "/page.js"));
const STYLE: &str = include_str!(concat!(env!("OUT_DIR"), "/page.css"));
const BODY: &str = include_str!("page/body.html");
const WORKER: &str = include_str!("page/worker.js");

/// The page that a server answers.
pub(crate) fn served(model: Option<Model>) -> String {
    let parts = format!(
        "<script id=\"can-export\" type=\"application/json\">{}</script>\n",
        engine().is_ok()
    );
    document(model, gallery(), "; connect-src 'self'", &parts)
}

/// The page with the engine in it: with a model a live report, without one the static site.
///
/// # Errors
/// This build has no engine.
pub fn standalone(model: Option<Model>) -> Result<String, Error> {
    let engine = engine()?;
    let (length, engine) = (engine.len(), as_text(&engine));
    let parts = format!(
        "<script id=\"engine\" type=\"text/plain\" data-bytes=\"{length}\">{engine}</script>\n\
         <script id=\"worker\" type=\"text/plain\">{WORKER}</script>\n"
    );
    // A live report is about one model, and is sent by mail.
    let gallery = if model.is_some() {
        Vec::new()
    } else {
        gallery()
    };
    Ok(document(
        model,
        gallery,
        " 'wasm-unsafe-eval'; worker-src blob:",
        &parts,
    ))
}

/// `allowed` continues the policy after the hash of the script; `parts` are further elements with data.
fn document(model: Option<Model>, gallery: Vec<Example>, allowed: &str, parts: &str) -> String {
    let (style, script) = (shared_style() + STYLE, shared_script() + SCRIPT);
    let hash = BASE64_STANDARD.encode(Sha256::digest(&script));
    let (model, gallery) = (json(&model), json(&gallery));
    let version = env!("CARGO_PKG_VERSION");
    format!(
        r#"<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; base-uri 'none'; form-action 'none'; img-src data:; style-src 'unsafe-inline'; script-src 'sha256-{hash}'{allowed}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>stormglass</title>
<meta name="application-name" content="stormglass {version}">
<link rel="icon" href="data:,">
<style>{style}</style>
</head>
<body>
{BODY}<script id="start-model" type="application/json">{model}</script>
<script id="start-gallery" type="application/json">{gallery}</script>
{parts}<script type="module">{script}</script>
</body>
</html>
"#
    )
}
