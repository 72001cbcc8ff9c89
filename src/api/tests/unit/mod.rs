//! Tests of single modules, each at the path of the module that it tests.

pub(crate) mod measured {
    pub(crate) mod names;
    pub(crate) mod steps;
    pub(crate) mod tests;
}
pub(crate) mod questions {
    pub(crate) mod edit {
        pub(crate) mod layout;
        pub(crate) mod time;
    }
    pub(crate) mod fit {
        pub(crate) mod table;
    }
    pub(crate) mod new {
        pub(crate) mod alibaba;
    }
}
pub(crate) mod values {
    pub(crate) mod quantities;
    pub(crate) mod variant;
}
