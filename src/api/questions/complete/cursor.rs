//! Where in a model the end of a text is. Text that is being typed is seldom valid YAML, so this only follows
//! indentation, dashes, brackets and colons.

/// A step from the top of a model.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Level {
    Key(String),
    /// An element of a list.
    Item,
    /// `{` or `[`.
    Bracket,
}

/// The state at the end of a text.
#[derive(Default)]
pub(super) struct Cursor {
    /// Each with its column.
    levels: Vec<(usize, Level)>,
    /// The word that has begun.
    pub(super) typed: String,
    /// Whether it follows a key and its colon.
    pub(super) is_value: bool,
    pub(super) is_in_comment: bool,
    /// The paths of all keys so far.
    pub(super) keys: Vec<Vec<String>>,
}

impl Cursor {
    pub(super) fn after(text: &str) -> Self {
        let mut cursor = Self::default();
        let mut lines = text.split('\n').peekable();
        while let Some(line) = lines.next() {
            let content = line.trim_start();
            if lines.peek().is_none() || !(content.is_empty() || content.starts_with('#')) {
                cursor.line(line.trim_end_matches('\r'));
            }
        }
        cursor
    }

    pub(super) fn path(&self) -> impl DoubleEndedIterator<Item = &Level> {
        let levels = self.levels.iter().map(|(_, level)| level);
        levels.filter(|level| **level != Level::Bracket)
    }

    /// The position of the innermost open bracket.
    fn bracket(&self) -> Option<usize> {
        self.levels.iter().rposition(|it| it.1 == Level::Bracket)
    }

    fn line(&mut self, line: &str) {
        (self.typed, self.is_value, self.is_in_comment) = (String::new(), false, false);
        let mut rest = line.trim_start();
        let column = |rest: &str| line.len() - rest.len();
        // A key at the margin ends brackets that were left open.
        if column(rest) == 0 && !rest.starts_with(['}', ']']) && self.bracket().is_some() {
            self.levels.clear();
        }
        if self.bracket().is_none() {
            // A list may be as far to the left as its key.
            let (here, is_item) = (column(rest), rest.starts_with("- "));
            self.levels.retain(|(at, level)| {
                *at < here || *at == here && is_item && *level != Level::Item
            });
            while let Some(after) = rest.strip_prefix("- ") {
                self.levels.push((column(rest), Level::Item));
                rest = after.trim_start();
            }
        }
        self.words(rest, column(rest));
    }

    fn words(&mut self, text: &str, column: usize) {
        let mut letters = text.chars().peekable();
        while let Some(letter) = letters.next() {
            match (letter, self.bracket()) {
                ('#', _) if self.typed.is_empty() => {
                    self.is_in_comment = true;
                    return;
                }
                ('"' | '\'', _) if self.typed.is_empty() => {
                    self.typed = letters.by_ref().take_while(|it| *it != letter).collect();
                    continue;
                }
                (':', _) if letters.peek().is_none_or(|next| *next == ' ') => {
                    self.key(column);
                    continue;
                }
                (' ', _) => {
                    self.typed.clear();
                    continue;
                }
                ('{', _) => self.levels.push((column, Level::Bracket)),
                ('[', _) => self
                    .levels
                    .extend([(column, Level::Bracket), (column, Level::Item)]),
                ('}' | ']', Some(open)) => self.levels.truncate(open),
                (',', Some(open)) => {
                    let is_list = matches!(self.levels.get(open + 1), Some((_, Level::Item)));
                    self.levels.truncate(open + 1 + usize::from(is_list));
                }
                _ => {
                    self.typed.push(letter);
                    continue;
                }
            }
            (self.typed, self.is_value) = (String::new(), false);
        }
    }

    fn key(&mut self, column: usize) {
        let key = std::mem::take(&mut self.typed);
        self.levels.push((column, Level::Key(key)));
        self.is_value = true;
        let name = |level: &Level| match level {
            Level::Key(key) => key.clone(),
            _ => "-".to_owned(),
        };
        if self.path().nth(MAX_NAME_DEPTH).is_none() {
            self.keys.push(self.path().map(name).collect());
        }
    }
}

/// Endpoints are the deepest names that others refer to.
const MAX_NAME_DEPTH: usize = 4;
