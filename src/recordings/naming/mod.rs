//! Turns the texts in users' files into names, by where they come from.
//!
//! A name that is declared stays as it is, except for the login and the query of an address (`address`). Of a `statement`, only
//! the verb and the table are taken. Of a raw `path`, only the segments are taken that many requests show to be fixed.

mod address;
pub mod path;
pub mod statement;

pub use address::{declared, is_mail_address, sentence};

/// Stands for what is left out.
pub const MASK: &str = "*";

/// Ports have at most five digits, and one-time codes six.
const MIN_DIGITS_OF_VALUE: usize = 6;

/// The name of an operation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Operation {
    pub text: String,
    pub source: Source,
}

/// What the name of an operation is made of.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum Source {
    /// A text that is kept whole.
    #[default]
    Whole,
    /// A text without its values, so that several may have this name.
    Shortened,
    /// A raw path, which nothing may show before [`path::settle`] has seen all requests.
    Path,
}

impl Operation {
    /// Of a route, a method or another name that a program declares.
    pub fn declared(text: &str) -> Self {
        Self::made_of(text, declared(text))
    }

    /// Of the name of a span or of a request in a load test, which may be a label, a template, a raw path or a statement.
    pub fn of_label(text: &str, paths: &mut path::Reader) -> Self {
        if statement::is_statement(text) {
            return Self::of_statement(text, "");
        }
        if path::is_raw(text) {
            return Self::of_path(text, paths);
        }
        if path::is_template(text) {
            return Self::declared(text);
        }
        Self::made_of(text, without_values(&declared(text)))
    }

    /// Of a raw path or URL, which a method may precede.
    pub fn of_path(text: &str, paths: &mut path::Reader) -> Self {
        let text = address::without_logins(text);
        let Some((head, path)) = path::split(&text) else {
            return Self::made_of(&text, without_values(&declared(&text)));
        };
        Self {
            text: without_values(head) + &paths.read(path),
            source: Source::Path,
        }
    }

    /// Of the name of a call to a data store of this kind.
    pub fn of_statement(text: &str, store: &str) -> Self {
        let summary = statement::summary(&address::without_logins(text), store);
        Self::made_of(text, without_values(&summary))
    }

    fn made_of(original: &str, text: String) -> Self {
        let source = if text == original {
            Source::Whole
        } else {
            Source::Shortened
        };
        Self { text, source }
    }
}

/// A label without what a program has filled in: a literal or an option with all that follows it, mail addresses and long numbers.
fn without_values(label: &str) -> String {
    let literals = [
        label.find(['"', '=', '?']),
        label.find(" '"),
        label.find("('"),
        start_of_options(label),
    ];
    let label = match literals.into_iter().flatten().min() {
        Some(start) => label[..start].trim_end_matches([' ', '(', '{', '[', ':']),
        None => label,
    };
    let mut kept = String::with_capacity(label.len());
    for (word, space) in pieces(label, |c| c == ' ' || c == '/') {
        if address::is_mail_address(word) {
            kept.extend([MASK, space]);
            continue;
        }
        for (piece, sign) in pieces(word, |c| matches!(c, '.' | ':' | '_')) {
            let digits = piece.bytes().filter(u8::is_ascii_digit).count();
            let is_value = digits >= MIN_DIGITS_OF_VALUE;
            kept.extend([if is_value { MASK } else { piece }, sign]);
        }
        kept += space;
    }
    kept
}

/// Where the options of a command line begin. A dash that stands alone is none.
fn start_of_options(label: &str) -> Option<usize> {
    let mut dashes = label.match_indices(" -").map(|(at, _)| at);
    dashes.find(|at| label[at + " -".len()..].starts_with(|c: char| !c.is_whitespace()))
}

/// The parts of a text, each with the separator that follows it.
fn pieces(text: &str, is_separator: fn(char) -> bool) -> impl Iterator<Item = (&str, &str)> {
    text.split_inclusive(is_separator).map(move |piece| {
        let own = piece.strip_suffix(is_separator).unwrap_or(piece);
        piece.split_at(own.len())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of_label(text: &str) -> Operation {
        Operation::of_label(text, &mut path::Reader::default())
    }

    #[test]
    fn what_programmers_have_named_stays() {
        for text in [
            "GET /users/{userId}/orders/:id/<int:n>",
            "Api::V1::Users::V2Controller#show",
            "reviews.shop.svc.cluster.local:9080/*",
            "/google.pubsub.v1.Publisher/Publish",
            "apply_async/shop.tasks.send",
            "Set up today's deals",
            "GET home page",
            "KBO02_P2PCreate",
            "web@docker",
            "注文",
        ] {
            let text = text.to_owned();
            let source = Source::Whole;
            assert_eq!(of_label(&text), Operation { text, source });
        }
    }

    #[test]
    fn a_label_loses_what_was_filled_in() {
        for (text, expected) in [
            ("mail anna@example.com", "mail *"),
            ("reply.7c9e6679-7425-40de send", "reply.* send"),
            ("query User(name: \"anna\")", "query User(name"),
            ("log in as 'anna'", "log in as"),
            ("backup - mysqldump -pmaple shop", "backup - mysqldump"),
        ] {
            assert_eq!(of_label(text).text, expected);
        }
    }

    #[test]
    fn any_text_gives_a_name() {
        let parts = "/ // : :// @ ? # ; = ' \" ` [ ( ) $ /* -- \\ . - _ é 注 a Z 7 GET SELECT FROM";
        let parts: Vec<_> = parts.split(' ').chain([" "; 4]).collect();
        let mut random = fastrand::Rng::with_seed(2);
        for _ in 0..10_000 {
            let text: String = (0..8).map(|_| parts[random.usize(..parts.len())]).collect();
            let operation = of_label(&text);
            path::settle(&[(&operation.text, 9.0)], MASK, &|_| false);
            Operation::of_statement(&text, "");
        }
    }
}
