//! YAML text to a tree, merge keys (`<<`) included. It refuses the parts of YAML that a model may not use:
//! tags, several documents, duplicate keys, and aliases that expand too far.

mod causes;
mod flow;
mod merge;

use crate::syntax::problem::{Problem, Span};
use crate::syntax::text::is_odd_space;
use crate::syntax::tree::{Key, Node, NodeKind, Scalar, truncated};
pub(crate) use flow::{flow_yaml, json, json_text};
use granit_parser::{Event, Parser, ScalarStyle, ScanError};
use std::collections::BTreeMap;

/// The largest tree with expanded aliases; 8 MiB of text hold fewer values without them.
const MAX_NODES: usize = 2_000_000;
/// The deepest nesting of lists and maps; each of 32 levels of steps needs up to four.
pub(crate) const MAX_DEPTH: usize = 200;

/// The likely cause of a syntax error, with its line, counted from 1, and what to do. It is looked for from the byte
/// `from`, up to which a parser understood the text, to the byte `to`, where it gave up. It quotes no value, as the
/// files of other tools may have secrets.
pub fn likely_syntax_error(text: &str, from: usize, to: usize) -> Option<(usize, String)> {
    let cause = causes::find(text, from, text.floor_char_boundary(to))?;
    let line = text[..cause.start].matches('\n').count() + 1;
    if cause.quotes_value {
        let why = "a value needs quotes if it begins with a special character, or has a colon and a space";
        return Some((line, why.to_owned()));
    }
    Some((line, format!("{}; {}", cause.message, cause.help)))
}

/// Reads one YAML document. Problems that leave the rest readable are reported and skipped; `None` if there
/// is nothing to interpret.
pub(crate) fn parse(text: &str, source: u32, problems: &mut Vec<Problem>) -> Option<Node> {
    let mut options = granit_parser::options! { emit_unresolved_aliases: true };
    options.set_emit_comments(false);
    let mut builder = Builder {
        text,
        source,
        open: Vec::new(),
        root: None,
        anchors: Vec::new(),
        nodes: 0,
        understood: 0,
        problems,
    };
    for event in Parser::new_from_str_with_options(text, options) {
        match event {
            Ok((event, span)) => builder.event(event, span)?,
            Err(error) => {
                builder.syntax(&error);
                return None;
            }
        }
    }
    builder.root
}

/// A list or map that is not closed yet.
struct Frame {
    start: Span,
    anchor: usize,
    kind: Collection,
}

enum Collection {
    List(Vec<Node>),
    Map {
        entries: Vec<(Key, Node)>,
        /// The place of each key.
        seen: BTreeMap<String, Span>,
        /// The key whose value comes next; `Some(None)` if it was refused.
        waiting: Option<Option<Key>>,
    },
}

struct Builder<'a> {
    text: &'a str,
    source: u32,
    open: Vec<Frame>,
    root: Option<Node>,
    /// By number: the value of an anchor, and its size.
    anchors: Vec<Option<(Node, usize)>>,
    nodes: usize,
    /// The byte at which the last valid event began; it may have run on too far.
    understood: usize,
    problems: &'a mut Vec<Problem>,
}

impl Builder<'_> {
    /// `None` if reading cannot go on.
    fn event(&mut self, event: Event<'_>, span: granit_parser::Span) -> Option<()> {
        let at = self.span(span);
        self.understood = self.understood.max(at.start as usize);
        match event {
            Event::DocumentStart { .. } if self.root.is_some() => {
                self.problem(at, "a second YAML document begins here")
                    .help("a file may have only one: remove everything from `---` on");
                None
            }
            Event::Scalar {
                value,
                style,
                anchor_id: anchor,
                tag,
                ..
            } => {
                self.refuse_tag(tag.is_some(), at);
                let plain = matches!(style, ScalarStyle::Plain { .. });
                let value = if plain {
                    value.trim_matches(is_odd_space)
                } else {
                    &*value
                };
                if plain && let Some((ch, (message, help))) = causes::in_word(value) {
                    self.problem(self.first(ch, at), message).help(help);
                    return self.refused(at);
                }
                let kind = match value {
                    "" | "~" | "null" if plain => NodeKind::Null,
                    text => NodeKind::Scalar(Scalar {
                        text: text.to_owned(),
                        plain,
                    }),
                };
                self.add(Node::new(kind, at), anchor, 1)
            }
            Event::SequenceStart {
                anchor_id: anchor,
                tag,
                ..
            } => {
                self.refuse_tag(tag.is_some(), at);
                self.open(at, anchor, Collection::List(Vec::new()))
            }
            Event::MappingStart {
                anchor_id: anchor,
                tag,
                ..
            } => {
                self.refuse_tag(tag.is_some(), at);
                let map = Collection::Map {
                    entries: Vec::new(),
                    seen: BTreeMap::new(),
                    waiting: None,
                };
                self.open(at, anchor, map)
            }
            Event::SequenceEnd { .. } | Event::MappingEnd { .. } => self.close(at),
            Event::Alias {
                anchor_id: anchor, ..
            } => match self.anchors.get(anchor).cloned().flatten() {
                Some((node, size)) => self.add(node, 0, size),
                None => {
                    self.problem(at, "this alias refers to a value that contains it");
                    self.refused(at)
                }
            },
            Event::UnresolvedAlias { name, .. } => {
                let name = truncated(&name);
                self.problem(
                    at,
                    format!("unknown alias `*{name}`: there is no anchor `&{name}` before it"),
                );
                self.refused(at)
            }
            _ => Some(()),
        }
    }

    fn span(&self, span: granit_parser::Span) -> Span {
        let range = span.byte_range().unwrap_or(0..0);
        let clip = |offset: usize| offset.min(self.text.len()) as u32;
        let (start, end) = (clip(range.start), clip(range.end.max(range.start)));
        Span {
            source: self.source,
            start,
            end,
            block: false,
        }
    }

    /// The first occurrence of a character within a place.
    fn first(&self, ch: char, at: Span) -> Span {
        let text = self.text.get(at.start as usize..at.end as usize);
        let found = text.and_then(|text| text.find(ch));
        let start = at.start + found.unwrap_or(0) as u32;
        Span {
            start,
            end: start + ch.len_utf8() as u32,
            ..at
        }
    }

    fn problem(&mut self, at: Span, message: impl Into<String>) -> &mut Problem {
        self.problems.push(Problem::new(at, message));
        self.problems.last_mut().expect("just pushed")
    }

    fn syntax(&mut self, error: &ScanError) {
        let offset = error
            .marker()
            .byte_offset()
            .unwrap_or(0)
            .min(self.text.len());
        let offset = self.text.floor_char_boundary(offset);
        let place = |start: usize, end: usize| Span {
            source: self.source,
            start: start as u32,
            end: end as u32,
            block: false,
        };
        match causes::find(self.text, self.understood, offset) {
            Some(cause) => {
                let at = place(cause.start, cause.end);
                let is_told = |known: &Problem| {
                    known.message == cause.message && at.start == known.span.start
                };
                if !self.problems.iter().any(is_told) {
                    self.problem(at, format!("this is not YAML: {}", cause.message))
                        .help(cause.help);
                }
            }
            None => {
                let at = place(offset, offset);
                self.problem(at, format!("this is not YAML: {}", error.info()));
            }
        }
    }

    fn refuse_tag(&mut self, tagged: bool, at: Span) {
        if tagged {
            self.problem(at, "tags (`!…`) are not allowed in a model");
        }
    }

    /// `None` if the tree has become too large.
    fn count(&mut self, nodes: usize, at: Span) -> Option<()> {
        self.nodes += nodes;
        if self.nodes > MAX_NODES {
            let message =
                format!("the model has more than {MAX_NODES} values after aliases are expanded");
            self.problem(at, message);
            return None;
        }
        Some(())
    }

    fn open(&mut self, start: Span, anchor: usize, kind: Collection) -> Option<()> {
        if self.open.len() >= MAX_DEPTH {
            self.problem(
                start,
                format!("lists and maps are nested more than {MAX_DEPTH} deep"),
            );
            return None;
        }
        self.count(1, start)?;
        self.open.push(Frame {
            start,
            anchor,
            kind,
        });
        Some(())
    }

    fn close(&mut self, end: Span) -> Option<()> {
        let frame = self.open.pop()?;
        let (kind, first) = match frame.kind {
            Collection::List(mut items) => {
                items.shrink_to_fit();
                let first = items.first().map(|item| item.span);
                (NodeKind::List(items.into()), first)
            }
            Collection::Map { mut entries, .. } => {
                entries.shrink_to_fit();
                let first = entries.first().map(|(key, _)| key.span);
                (NodeKind::Map(entries.into()), first)
            }
        };
        let extent = Span {
            end: end.end.max(frame.start.start),
            ..frame.start
        };
        let kind = merge::merged(kind, self.problems);
        let span = if self.has_several_lines(extent) {
            Span {
                block: true,
                ..first.unwrap_or(frame.start)
            }
        } else {
            extent
        };
        self.add(Node { kind, extent, span }, frame.anchor, 0)
    }

    fn has_several_lines(&self, extent: Span) -> bool {
        let text = self.text.get(extent.start as usize..extent.end as usize);
        text.is_some_and(|text| text.contains('\n'))
    }

    fn refused(&mut self, at: Span) -> Option<()> {
        self.add(Node::new(NodeKind::Refused, at), 0, 1)
    }

    /// Adds a finished node as the root, an entry of a list, a key, or the value of a key.
    fn add(&mut self, mut node: Node, anchor: usize, nodes: usize) -> Option<()> {
        self.count(nodes, node.span)?;
        if anchor != 0 {
            let last = self.anchors.len().max(anchor + 1);
            self.anchors.resize(last, None);
            self.anchors[anchor] = Some((node.clone(), node.size()));
        }
        let several_lines = self.has_several_lines(node.extent);
        match self.open.last_mut().map(|frame| &mut frame.kind) {
            None => self.root = Some(node),
            Some(Collection::List(items)) => items.push(node),
            Some(Collection::Map {
                entries,
                seen,
                waiting,
            }) => match waiting.take() {
                None => {
                    let key = key(node, seen, self.problems);
                    *waiting = Some(key);
                }
                Some(Some(key)) => {
                    let collection = matches!(node.kind, NodeKind::List(_) | NodeKind::Map(_));
                    if collection && several_lines || node.extent.start == node.extent.end {
                        node.span = key.span;
                    }
                    entries.push((key, node));
                }
                Some(None) => {}
            },
        }
        Some(())
    }
}

/// A node as a key; `None` if it cannot be one.
fn key(node: Node, seen: &mut BTreeMap<String, Span>, problems: &mut Vec<Problem>) -> Option<Key> {
    let span = node.span;
    let text = match node.kind {
        NodeKind::Scalar(scalar) => scalar.text,
        NodeKind::Null => "null".to_owned(),
        NodeKind::Refused => return None,
        NodeKind::List(_) | NodeKind::Map(_) => {
            problems.push(Problem::new(
                span,
                "a key must be a string, not a list or a map",
            ));
            return None;
        }
    };
    if let Some(earlier) = seen.get(&text) {
        let mut problem = Problem::new(span, format!("duplicate key `{}`", truncated(&text)));
        problem.note(*earlier, "first here");
        if text == merge::KEY {
            problem.help("merge several maps with a list: `<<: [*one, *other]`");
        }
        problems.push(problem);
        return None;
    }
    seen.insert(text.clone(), span);
    Some(Key { text, span })
}
