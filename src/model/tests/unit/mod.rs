//! Tests of single modules, each at the path of the module that it tests.

pub(crate) mod language {
    pub(crate) mod assumptions;
    pub(crate) mod experiment {
        pub(crate) mod axis;
    }
    pub(crate) mod quantity {
        pub(crate) mod bytes;
        pub(crate) mod tests;
    }
    pub(crate) mod root;
    pub(crate) mod synonyms;
    pub(crate) mod template;
}
pub(crate) mod lint {
    pub(crate) mod format;
    pub(crate) mod hot_keys;
    pub(crate) mod tests;
}
pub(crate) mod syntax {
    pub(crate) mod text;
}
pub(crate) mod types {
    pub(crate) mod distribution;
    pub(crate) mod moments;
    pub(crate) mod state;
}
