//! The text of nginx's configuration as a tree, by `ngx_conf_read_token`.

use crate::document::{Node, Value};

/// Blocks are nested no deeper; the content of deeper ones belongs to the last that is.
const MAX_DEPTH: usize = 32;

/// Whether a line is one by which a file is recognised.
pub(crate) fn is_typical(line: &str) -> bool {
    let header = line.split_once('{').map(|(header, _)| header);
    let words: Vec<&str> = header.unwrap_or_default().split_whitespace().collect();
    let is_block = matches!(
        *words,
        ["http" | "server" | "events"] | ["upstream", _] | ["location", _, ..]
    );
    is_block && !line.contains(" = {") || line.starts_with("proxy_") && line.ends_with(';')
}

/// Directives as texts, blocks as a map from their header to what is inside.
pub(crate) fn parse(text: &str) -> Node {
    let mut tree = Tree::default();
    let (mut words, mut quote, mut first_line) = (String::new(), None, 1);
    for (line, content) in (1..).zip(text.lines()) {
        let mut letters = content.chars();
        while let Some(letter) = letters.next() {
            if words.trim_start().is_empty() {
                first_line = line;
            }
            let begins_word = words.is_empty() || words.ends_with(char::is_whitespace);
            match (letter, quote) {
                ('\\', _) => words.extend([letter].into_iter().chain(letters.next())),
                (_, Some(end)) if letter == end => quote = None,
                (_, Some(_)) => words.push(letter),
                ('"' | '\'', _) if begins_word => quote = Some(letter),
                ('#', _) if begins_word => break,
                // `${name}` is a variable.
                ('{', _) if words.ends_with('$') => {
                    words.push(letter);
                    words.extend(letters.by_ref().take_while(|letter| *letter != '}'));
                    words.push('}');
                }
                ('{', _) => tree.open(&std::mem::take(&mut words), first_line),
                (';', _) => tree.directive(&std::mem::take(&mut words), first_line),
                ('}', _) => {
                    words.clear();
                    tree.close();
                }
                _ => words.push(letter),
            }
        }
        if !words.is_empty() {
            words.push(' ');
        }
    }
    tree.too_deep = 0;
    while !tree.open.is_empty() {
        tree.close();
    }
    Node::new(1, Value::List(tree.items))
}

#[derive(Default)]
struct Tree {
    /// Of the innermost block.
    items: Vec<Node>,
    /// The header and the line of each block that is not yet closed, and the items before it.
    open: Vec<(String, usize, Vec<Node>)>,
    too_deep: usize,
}

fn spaced(words: &str) -> String {
    words.split_whitespace().collect::<Vec<_>>().join(" ")
}

impl Tree {
    fn directive(&mut self, words: &str, line: usize) {
        if !words.trim().is_empty() {
            self.items.push(Node::new(line, Value::Text(spaced(words))));
        }
    }

    fn open(&mut self, header: &str, line: usize) {
        if self.open.len() == MAX_DEPTH {
            self.too_deep += 1;
        } else {
            self.open
                .push((spaced(header), line, std::mem::take(&mut self.items)));
        }
    }

    fn close(&mut self) {
        if self.too_deep > 0 {
            self.too_deep -= 1;
        } else if let Some((header, line, before)) = self.open.pop() {
            let inside = Node::new(
                line,
                Value::List(std::mem::replace(&mut self.items, before)),
            );
            self.items
                .push(Node::new(line, Value::Map(vec![(header, inside)])));
        }
    }
}
