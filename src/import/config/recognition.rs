//! Finds the format of a file of configuration, and keeps its content for the reader of that format.

use super::document::{Node, ParseError, variables, yaml};
use super::files::{Caller, Format, file_name};
use super::{Configuration, compose, formats, inventory, mesh, templates};
use system::notation::Words;

/// Why a file without any known content is refused.
pub const NOTHING_KNOWN: &str = "nothing in it is recognised";

/// Whether a file has the name of some program's settings, in a format of its own. If no reader knows that, the file is
/// neither broken YAML nor a broken export.
pub fn is_settings_file(name: &str) -> bool {
    const ENDINGS: Words = Words(
        "conf cfg cnf config ini properties toml xml hcl vcl py rb js Caddyfile Dockerfile Procfile",
    );
    file_name(name)
        .rsplit('.')
        .next()
        .is_some_and(|ending| ENDINGS.has(ending))
}

/// Whether a file is one for `java.util.Properties`, which is in ISO-8859-1.
pub fn is_properties_file(name: &str) -> bool {
    name.ends_with(".properties")
}

impl Configuration {
    /// Adds a file; returns its format.
    pub fn add(&mut self, name: &str, text: &str) -> Result<&'static str, ParseError> {
        let format = self.recognise(name, &templates::without_maven_placeholders(name, text));
        match &format {
            Ok(_) => self.inventory.add(name, text),
            Err(ParseError { message, .. }) => {
                self.inventory
                    .add_refused(name, text, message, message == NOTHING_KNOWN)
            }
        }
        format
    }

    /// Accounts for a file whose bytes are no text.
    pub fn add_undecodable(&mut self, name: &str, why: &str) {
        self.inventory.add_refused(name, "", why, false);
    }

    fn recognise(&mut self, name: &str, text: &str) -> Result<&'static str, ParseError> {
        let file = self.files.add(name);
        for text in [name, text].into_iter().filter(|text| !text.is_ascii()) {
            let ends =
                |c: char| c.is_ascii() && !c.is_ascii_alphanumeric() && !matches!(c, '-' | '_');
            let words = text.split(ends).filter(|word| !word.is_ascii());
            self.foreign.extend(words.map(str::to_owned));
        }
        if file_name(name).starts_with(".env.")
            && self.is_found(name)
            && Words("example sample template dist").end(name)
        {
            return Err(ParseError::of_file("it is only an example of variables"));
        }
        if name.ends_with(".env") || file_name(name).starts_with(".env.") {
            let variables = variables::read(text, &|_| None);
            self.files.variables.push((name.to_owned(), variables));
            self.compose.add_variables(name, text);
            return Ok("variables");
        }
        if is_properties_file(name) {
            let (document, format) = formats::of_properties(name, text)?
                .ok_or_else(|| ParseError::of_file(NOTHING_KNOWN))?;
            self.add_caller(file, document, format);
            return Ok(format.name);
        }
        // In YAML, the lines of another format are only a value.
        if !templates::is_yaml(name)
            && let Some((document, format)) = formats::of_lines(text)
        {
            // Other formats are programs, whose braces may mean anything.
            if format.proxy.is_some() {
                templates::refuse_template(text, &[])?;
                templates::refuse_actions(text)?;
            }
            self.add_caller(file, document, format);
            return Ok(format.name);
        }
        let parsed = yaml::parse(text);
        templates::refuse_template(text, parsed.as_deref().unwrap_or_default())?;
        let mut documents = match parsed {
            Err(_) if is_settings_file(name) => Vec::new(),
            parsed => parsed.map_err(|error| templates::explained(text, error))?,
        };
        templates::refuse_values(name, &documents)?;
        templates::refuse_placeholders(text, &documents)?;
        let (mut first, mut unknown) = (None, Vec::new());
        for document in &mut documents {
            document.set_file(name);
            self.add_embedded(file, document, text);
            let format = self.add_document(file, document);
            if format.is_none() && document.exists() {
                unknown.push(document.location());
            }
            first = first.or(format);
        }
        let format = first.ok_or_else(|| ParseError::of_file(NOTHING_KNOWN))?;
        self.unknown.extend(unknown);
        Ok(format)
    }

    pub(super) fn add_caller(&mut self, file: usize, mut document: Node, format: &'static Format) {
        document.set_file(&self.files.names[file]);
        if let Some(describe) = format.proxy {
            self.files.proxies.push(describe(file, &document));
        }
        self.callers.push(Caller {
            file,
            document,
            format,
        });
    }

    /// Adds a document of YAML or JSON; returns its format, if that is known.
    fn add_document(&mut self, file: usize, document: &Node) -> Option<&'static str> {
        if document.get("kind").str().ends_with("List") && document.get("items").exists() {
            for item in document.get("items").items() {
                self.add_document(file, item);
            }
            return Some("Kubernetes");
        }
        if document.at("data.resultType").exists() || document.get("errorType").exists() {
            self.answers
                .push((document.file().to_owned(), document.json(true).to_string()));
            return Some("Prometheus");
        }
        if templates::is_kustomization(document) {
            self.kustomizations.push(document.clone());
            return Some("Kustomize");
        }
        if templates::is_manifest(document) {
            return Some(self.add_object(document));
        }
        // What looks like settings of .NET in YAML is more likely to be the values of a chart. A package may be called `retry`.
        let is_other = templates::is_yaml(document.file())
            || inventory::is_of_tool(file_name(document.file()), "");
        let is_possible = |format: &Format| !is_other || !std::ptr::eq(format, &formats::DOTNET);
        let caller = formats::of_document(document).filter(|(_, format)| is_possible(format));
        if caller.is_none() && compose::recognises(document) {
            self.compose.add(file, document);
            return Some("Compose");
        }
        // Settings of .NET have a name of their own, whatever is in them.
        let is_dotnet = file_name(document.file()).starts_with("appsettings") && document.exists();
        let dotnet = || is_dotnet.then(|| (document.clone(), &formats::DOTNET));
        let (document, format) = caller.or_else(dotnet)?;
        self.add_caller(file, document, format);
        Some(format.name)
    }

    /// Adds an object of Kubernetes, unless it belongs to a namespace that is not imported.
    fn add_object(&mut self, object: &Node) -> &'static str {
        let namespace = object.at("metadata.namespace").text();
        self.namespaces.extend(namespace.map(str::to_owned));
        if self.files.is_chosen(namespace) || mesh::is_for_all_namespaces(object) {
            self.manifests.add(object);
        } else {
            self.manifests.others.push(object.clone());
        }
        match object.get("apiVersion").str().split('/').next() {
            Some("networking.istio.io" | "install.istio.io") => "Istio",
            Some("gateway.networking.k8s.io") => "Gateway API",
            _ => "Kubernetes",
        }
    }
}
