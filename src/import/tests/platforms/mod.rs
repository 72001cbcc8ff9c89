//! Manifests and Compose files must mean in the model what they mean to their software. The files are invented.

mod compose;
mod keda;
mod kubernetes;
mod probes;
mod rollouts;
mod secrets;
mod shutdown;
mod startup;
mod unread;

use crate::common::{has, lacks};
use std::io::{BufRead, Cursor, ErrorKind};
use stormglass_import::{Options, Source, Unreadable, import};

/// The lines of one service in a model.
#[track_caller]
fn service(model: &str, name: &str) -> String {
    let (_, services) = model.split_once("\nservices:").unwrap_or_default();
    let start = format!("\n  {name}:\n");
    has(services, &[&start]);
    let lines = services.split(&start).nth(1).unwrap_or_default().lines();
    let own: Vec<&str> = lines.take_while(|line| line.starts_with("   ")).collect();
    own.join("\n")
}

/// An object of Kubernetes. `name` may go on with further metadata: `web, namespace: prod`.
fn object(kind: &str, name: &str, rest: &str) -> String {
    format!("---\napiVersion: v1\nkind: {kind}\nmetadata: {{name: {name}}}\n{rest}\n")
}

/// A Deployment with the label `app: NAME`, and these keys in the specification of its pods.
fn deployment(name: &str, replicas: u32, pod: &str) -> String {
    let app = name.split(',').next().unwrap_or_default();
    let template = format!("{{metadata: {{labels: {{app: {app}}}}}, spec: {{{pod}}}}}");
    let spec = format!("spec: {{replicas: {replicas}, template: {template}}}");
    object("Deployment", name, &spec)
}

/// The same with one container that has these keys.
pub(crate) fn single(name: &str, replicas: u32, keys: &str) -> String {
    deployment(
        name,
        replicas,
        &format!("containers: [{{name: main, image: a, {keys}}}]"),
    )
}

/// A trace in which `storefront` asks PostgreSQL, with further attributes of its resource.
fn trace(attributes: &str) -> String {
    format!(
        r#"{{"resourceSpans":[{{"resource":{{"attributes":[{attributes}{{"key":"service.name","value":{{"stringValue":"storefront"}}}}]}},
        "scopeSpans":[{{"spans":[
        {{"traceId":"01","spanId":"01","name":"GET /item","kind":2,"attributes":{{"http.route":"/item"}},
         "startTimeUnixNano":"1700000000100000000","endTimeUnixNano":"1700000000120000000"}},
        {{"traceId":"01","spanId":"02","parentSpanId":"01","name":"SELECT","kind":3,"startTimeUnixNano":"1700000000101000000",
         "endTimeUnixNano":"1700000000109000000","attributes":[{{"key":"db.system","value":{{"stringValue":"postgresql"}}}}]}}]}}]}}]}}"#
    )
}

/// Files on a disk, of which some are imported.
#[derive(Default)]
struct Disk<'a> {
    files: &'a [(&'a str, &'a str)],
    /// The number of files that are named, from the first on; all are found in a folder if it is 0.
    named: usize,
    namespaces: &'a [&'a str],
}

impl Disk<'_> {
    /// The model and the notes.
    fn import(&self) -> Result<(String, String), Unreadable> {
        let open = |path: &str| match self.files.iter().find(|(name, _)| *name == path) {
            Some((_, text)) => Ok(Box::new(Cursor::new(text.to_string())) as Box<dyn BufRead>),
            None => Err(ErrorKind::NotFound.into()),
        };
        let found = self.named == 0;
        let given = if found {
            self.files
        } else {
            &self.files[..self.named]
        };
        let mut contents: Vec<&[u8]> = given.iter().map(|(_, text)| text.as_bytes()).collect();
        let sources = given
            .iter()
            .zip(&mut contents)
            .map(|((name, _), content)| Source {
                name: (*name).to_owned(),
                content,
                found,
            });
        let options = Options {
            name: "test".into(),
            namespaces: self
                .namespaces
                .iter()
                .map(|name| (*name).to_owned())
                .collect(),
            open: Some(&open),
            ..Options::default()
        };
        let imported = import(sources.collect(), &options).imported?;
        if let Err(report) = model::read(&imported.model, "imported.yaml", &(), &[]) {
            panic!("{}\n{}", report.render(100, false), imported.model);
        }
        let notes = imported
            .notes
            .iter()
            .map(|note| format!("{}: {}\n", note.about, note.text));
        Ok((imported.model, notes.collect()))
    }
}
