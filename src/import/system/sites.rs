//! Where a value that a file leaves out could be added to it. Readers say so, and `export` writes it.

use sorted::SortedMap;

/// What an export needs to know of the files. An import does not collect it.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Sites {
    pub all: Vec<Site>,
    /// What is wrong with each setting that its software would not accept.
    pub illegal: Vec<String>,
    /// The number of places at which instances differ in what the model has once for all.
    pub disagreements: usize,
    /// The services of which several versions run.
    pub versioned: Vec<String>,
    /// The variables of containers, by service and name.
    pub variables: SortedMap<(String, String), String>,
}

/// A place for one value of a model.
#[derive(Clone, PartialEq, Debug)]
pub struct Site {
    /// The service that has the value, or that is called with it.
    pub service: String,
    /// Its path within that service or within a policy, such as `retry.attempts`.
    pub value: String,
    pub file: String,
    /// It is added at each of them.
    pub lines: Vec<usize>,
    pub addition: Addition,
    /// What is added. The number replaces `{}`, or with its unit one of `export::numbers::filled`.
    pub text: String,
    /// The word that the key of a [`Addition::Switch`] has now.
    pub replaces: Option<String>,
}

/// How something is added at a line.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Addition {
    /// `a.b: value`, to the map that begins there. `a[]` is a list with one element.
    Key,
    /// The same with a fixed value, which may replace a word. It brings a layer or a key of the model with all its values.
    Switch,
    /// A directive behind the one there.
    Directive,
    /// Words at the end of the directive there.
    Words,
    /// An option of a command, behind this word.
    Option(&'static str),
    /// A document of YAML, at the end of the file.
    Document,
    /// The value must stay as it is; the text says why.
    Refused,
}

impl super::System {
    /// Counts a place at which instances differ in what the model has once for all.
    pub fn count_disagreement(&mut self) {
        self.sites
            .iter_mut()
            .for_each(|sites| sites.disagreements += 1);
    }
}
