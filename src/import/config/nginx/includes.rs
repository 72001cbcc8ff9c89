//! Joins the files of one nginx, so that upstreams and settings in one hold in the others.

use crate::document::{Node, Value};
use crate::files::{Caller, Files, file_name};

/// Puts files in the place of the `include` that names them. Those that none names are joined by the service that
/// reads them, as its `nginx.conf` is then that of its image.
pub(crate) fn join(proxies: Vec<Caller>, files: &Files) -> Vec<Caller> {
    let is_part = |caller: &Caller| caller.format.name == "nginx" && !is_whole(&caller.document);
    let (parts, mut proxies): (Vec<Caller>, Vec<Caller>) = proxies.into_iter().partition(is_part);
    let mut includes = Includes {
        parts: &parts,
        files,
        is_used: vec![false; parts.len()],
        budget: 1000,
    };
    for proxy in proxies.iter_mut().filter(|one| one.format.name == "nginx") {
        includes.expand(&mut proxy.document, &mut vec![proxy.file]);
    }
    let mut documents = Vec::new();
    for part in &parts {
        let mut document = part.document.clone();
        includes.expand(&mut document, &mut vec![part.file]);
        documents.push(document);
    }
    let first = proxies.len();
    for ((part, document), is_used) in parts.iter().zip(documents).zip(includes.is_used) {
        let mut others = proxies[first..].iter_mut();
        match others.find(|other| share_reader(files, other.file, part.file)) {
            _ if is_used => {}
            Some(other) => {
                let items = [other.document.items(), document.items()].concat();
                other.document.value = Value::List(items);
            }
            None => proxies.push(Caller { document, ..*part }),
        }
    }
    proxies
}

/// Whether it is a main file, which no other includes.
pub(super) fn is_whole(document: &Node) -> bool {
    let mut blocks = document.items().iter().flat_map(Node::entries);
    blocks.any(|(header, _)| matches!(&**header, "http" | "events"))
}

/// Whether the same nginx may read both files.
fn share_reader(files: &Files, one: usize, part: usize) -> bool {
    let reader = files.reader(part);
    reader.is_none() || reader == files.reader(one)
}

struct Includes<'a> {
    parts: &'a [Caller],
    files: &'a Files,
    is_used: Vec<bool>,
    /// The number of files that may still be copied.
    budget: usize,
}

impl Includes<'_> {
    /// `within` has the files through which this block was reached.
    fn expand(&mut self, block: &mut Node, within: &mut Vec<usize>) {
        let Value::List(items) = &mut block.value else {
            return;
        };
        for mut item in std::mem::take(items) {
            if let Value::Map(entries) = &mut item.value {
                (entries.iter_mut()).for_each(|(_, inside)| self.expand(inside, within));
            }
            let pattern = item.str().strip_prefix("include ");
            let named = pattern.map_or(Vec::new(), |pattern| self.named(pattern, within));
            for at in &named {
                let mut part = self.parts[*at].document.clone();
                within.push(self.parts[*at].file);
                self.expand(&mut part, within);
                within.pop();
                items.extend_from_slice(part.items());
            }
            if named.is_empty() {
                items.push(item);
            }
        }
    }

    /// The parts that a path or a pattern names. In a container they are in other folders, and may have other names.
    fn named(&mut self, pattern: &str, within: &[usize]) -> Vec<usize> {
        let folder = |path: &str| path.rsplit(['/', '\\']).nth(1).map(str::to_owned);
        let is_for_sites = matches!(
            folder(pattern).as_deref(),
            Some("conf.d" | "sites-enabled" | "http.d")
        );
        let is_named = |at: &usize| {
            let Caller { file, document, .. } = &self.parts[*at];
            let path = &self.files.names[*file];
            let fits = match file_name(pattern).split_once('*') {
                None => file_name(path) == file_name(pattern),
                Some(_) if self.is_used[*at] && is_for_sites => false,
                Some((start, end)) if folder(path) == folder(pattern) => {
                    file_name(path).starts_with(start) && path.ends_with(end)
                }
                Some(_) => {
                    let mut blocks = document.items().iter().flat_map(Node::entries);
                    is_for_sites
                        && blocks.any(|(header, _)| {
                            header == "server" || header.starts_with("upstream ")
                        })
                }
            };
            fits && !within.contains(file) && share_reader(self.files, within[0], *file)
        };
        let budget = if within.len() < 8 { self.budget } else { 0 };
        let named: Vec<usize> = (0..self.parts.len())
            .filter(is_named)
            .take(budget)
            .collect();
        self.budget -= named.len();
        named.iter().for_each(|at| self.is_used[*at] = true);
        named
    }
}
