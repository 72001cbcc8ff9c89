//! YAML and JSON text to a tree. It accepts what other tools accept: several documents, tags, merge keys, JSON with
//! comments.

use super::tree::{Node, ParseError, Value};
use granit_parser::{Event, Parser, ScalarStyle, Tag};
use sorted::SortedMap;

/// The maximum nesting, and the maximum number of values with aliases expanded.
const MAX_DEPTH: usize = 200;
const MAX_NODES: usize = 2_000_000;

/// The tags with which a Compose file removes or replaces a value. Each becomes the only key of a map around its value.
pub(crate) const RESET: &str = "!reset";
pub(crate) const OVERRIDE: &str = "!override";

/// The documents of a file. No error quotes the file, as any line may have a secret.
pub fn parse(text: &str) -> Result<Vec<Node>, ParseError> {
    let text = without_comments(text);
    let mut builder = Builder::default();
    for part in appended_json(&text) {
        let lines = builder.lines_before;
        add(part, &mut builder)
            .map_err(|error| ParseError::at(error.line + lines, error.message))?;
        builder.lines_before += part.matches('\n').count();
    }
    Ok(builder.documents)
}

/// The objects of JSON that follow each other in a text, as after `>>`; otherwise the whole text.
fn appended_json(text: &str) -> Vec<&str> {
    let (mut parts, mut rest) = (Vec::new(), text);
    while rest.trim_start().starts_with('{') {
        let mut objects =
            serde_json::Deserializer::from_str(rest).into_iter::<serde::de::IgnoredAny>();
        let is_whole = matches!(objects.next(), Some(Ok(_)));
        let (first, others) = rest.split_at(objects.byte_offset());
        if !is_whole || !others.trim_start().starts_with('{') {
            break;
        }
        parts.push(first);
        rest = others;
    }
    parts.push(rest);
    parts
}

fn add(text: &str, builder: &mut Builder) -> Result<(), ParseError> {
    let mut options = granit_parser::options! { emit_unresolved_aliases: true };
    options.set_emit_comments(false);
    let mut understood = 0;
    for event in Parser::new_from_str_with_options(text, options) {
        let (event, span) = event.map_err(|error| {
            let end = error.marker().byte_offset().unwrap_or(understood);
            let found = model::likely_syntax_error(text, understood, end.max(understood));
            let (line, why) = found.unwrap_or_else(|| {
                let info = error.info();
                let is_quoting = info.contains("character") || info.contains("anchor");
                let why = if is_quoting {
                    "a value here needs quotes".into()
                } else {
                    info
                };
                (error.marker().line(), why)
            });
            let message = format!("this is not YAML or JSON: {why}");
            ParseError { line, message }
        })?;
        understood = span.byte_range().map_or(understood, |range| range.start);
        if let Event::Scalar {
            value: word,
            style: ScalarStyle::Plain { .. },
            ..
        } = &event
            && is_lost_key(text, understood, word)
            && let Some((line, message)) = model::likely_syntax_error(text, understood, understood)
        {
            return Err(ParseError { line, message });
        }
        builder.event(event, span.start.line())?;
    }
    Ok(())
}

/// Whether a text begins its line like a key, but YAML does not take the space behind its colon for one.
fn is_lost_key(file: &str, start: usize, text: &str) -> bool {
    let is_odd_space = |sign: char| sign.is_whitespace() && !sign.is_ascii();
    let is_like_key =
        |(key, rest): (&str, &str)| !key.contains(' ') && rest.starts_with(is_odd_space);
    text.split_once(':').is_some_and(is_like_key) && {
        let before = file[..file.floor_char_boundary(start)].trim_end_matches([' ', '-']);
        before.is_empty() || before.ends_with('\n')
    }
}

/// Replaces the comments of a JSON file, `//` and `/* */` outside of strings, by spaces. YAML is unchanged.
fn without_comments(text: &str) -> String {
    if !text.trim_start().starts_with(['{', '/']) {
        return text.to_owned();
    }
    let mut plain = String::with_capacity(text.len());
    let (mut rest, mut is_quoted, mut is_escaped) = (text, false, false);
    while let Some(c) = rest.chars().next() {
        let comment = match rest.get(..2).filter(|_| !is_quoted) {
            Some("//") => rest.find('\n').unwrap_or(rest.len()),
            Some("/*") => rest.find("*/").map_or(rest.len(), |end| end + 2),
            _ => 0,
        };
        if comment > 0 {
            plain += &rest[..comment].replace(|c| c != '\n', " ");
        } else {
            plain.push(c);
            is_quoted ^= c == '"' && !is_escaped;
            is_escaped = is_quoted && c == '\\' && !is_escaped;
        }
        rest = &rest[comment.max(c.len_utf8())..];
    }
    plain
}

/// A list or a map that has not ended yet.
struct OpenCollection {
    line: usize,
    anchor: usize,
    tag: Option<&'static str>,
    items: Vec<Node>,
    /// `false` for a list. The keys and values of a map alternate in `items`.
    is_map: bool,
}

#[derive(Default)]
struct Builder {
    documents: Vec<Node>,
    open: Vec<OpenCollection>,
    anchors: SortedMap<usize, Node>,
    nodes: usize,
    /// The lines of the file before the text that is parsed.
    lines_before: usize,
}

impl Builder {
    fn event(&mut self, event: Event<'_>, line: usize) -> Result<(), ParseError> {
        match event {
            Event::Scalar {
                value: text,
                style,
                anchor_id: anchor,
                tag,
                ..
            } => {
                let nothing = matches!(style, ScalarStyle::Plain { .. })
                    && matches!(&*text, "" | "~" | "null");
                let value = if nothing {
                    Value::Null
                } else {
                    Value::Text(text.into_owned())
                };
                let node = Node::new(line + self.lines_before, value);
                self.add(tagged(node, known(tag.as_deref())), anchor)
            }
            Event::SequenceStart {
                anchor_id: anchor,
                tag,
                ..
            } => self.open(line, anchor, tag.as_deref(), false),
            Event::MappingStart {
                anchor_id: anchor,
                tag,
                ..
            } => self.open(line, anchor, tag.as_deref(), true),
            Event::SequenceEnd { .. } | Event::MappingEnd { .. } => {
                let Some(open) = self.open.pop() else {
                    return Ok(());
                };
                if open.is_map && self.open.is_empty() && is_appended(&open.items) {
                    self.documents.extend(appended_objects(open.items));
                    return Ok(());
                }
                let value = if open.is_map {
                    Value::Map(entries(open.items))
                } else {
                    Value::List(open.items)
                };
                let node = Node::new(open.line + self.lines_before, value);
                self.add(tagged(node, open.tag), open.anchor)
            }
            Event::Alias {
                anchor_id: anchor, ..
            } => {
                let node = self.anchors.get(&anchor).cloned().unwrap_or_default();
                self.nodes += node.size();
                self.add(node, 0)
            }
            _ => Ok(()),
        }
    }

    fn open(
        &mut self,
        line: usize,
        anchor: usize,
        tag: Option<&Tag>,
        is_map: bool,
    ) -> Result<(), ParseError> {
        if self.open.len() >= MAX_DEPTH {
            let message = format!("lists and maps are nested more than {MAX_DEPTH} deep");
            return Err(ParseError { line, message });
        }
        self.open.push(OpenCollection {
            line,
            anchor,
            tag: known(tag),
            items: Vec::new(),
            is_map,
        });
        Ok(())
    }

    fn add(&mut self, node: Node, anchor: usize) -> Result<(), ParseError> {
        self.nodes += 1;
        if self.nodes > MAX_NODES {
            let message = format!("the file has more than {MAX_NODES} values, aliases expanded");
            return Err(ParseError::at(node.line, message));
        }
        if anchor != 0 {
            self.anchors.insert(anchor, node.clone());
        }
        match self.open.last_mut() {
            Some(open) => open.items.push(node),
            None => self.documents.push(node),
        }
        Ok(())
    }
}

fn known(tag: Option<&Tag>) -> Option<&'static str> {
    let suffix = tag?.suffix();
    [RESET, OVERRIDE]
        .into_iter()
        .find(|known| known[1..] == *suffix)
}

fn tagged(node: Node, tag: Option<&str>) -> Node {
    match tag {
        Some(tag) => Node::new(node.line, Value::Map(vec![(tag.to_owned(), node)])),
        None => node,
    }
}

/// Whether these keys and values are those of several objects of Kubernetes without `---` between them, as after `>>`.
fn is_appended(items: &[Node]) -> bool {
    let keys = items.iter().step_by(2);
    keys.filter(|key| key.text() == Some("apiVersion")).count() > 1
}

/// Each object ends before a key that it has already.
fn appended_objects(items: Vec<Node>) -> Vec<Node> {
    let mut objects: Vec<Vec<Node>> = Vec::new();
    let mut items = items.into_iter();
    while let (Some(key), Some(value)) = (items.next(), items.next()) {
        let lacks =
            |object: &&mut Vec<Node>| object.iter().step_by(2).all(|own| own.value != key.value);
        match objects.last_mut().filter(lacks) {
            Some(object) => object.extend([key, value]),
            None => objects.push(vec![key, value]),
        }
    }
    let node = |items: Vec<Node>| Node::new(items[0].line, Value::Map(entries(items)));
    objects.into_iter().map(node).collect()
}

/// Keys and values as entries. `<<` adds the entries of other maps that the map does not have itself. Of a
/// duplicate key the last value counts, as with most tools.
fn entries(items: Vec<Node>) -> Vec<(String, Node)> {
    let mut own: Vec<(String, Node)> = Vec::new();
    let mut places = SortedMap::<String, usize>::new();
    let mut merged = Vec::new();
    let mut items = items.into_iter();
    while let (Some(key), Some(value)) = (items.next(), items.next()) {
        let key = key.text().unwrap_or_default().to_owned();
        if key == "<<" {
            merged.extend(value.items().iter().flat_map(|map| map.entries().to_vec()));
        } else if let Some(place) = places.get(&key) {
            own[*place].1 = value;
        } else {
            places.insert(key.clone(), own.len());
            own.push((key, value));
        }
    }
    for (key, value) in merged {
        if places.insert(key.clone(), 0).is_none() {
            own.push((key, value));
        }
    }
    own
}
