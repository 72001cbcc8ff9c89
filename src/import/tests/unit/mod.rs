//! Tests of single modules, each at the path of the module that it tests.

pub(crate) mod complete {
    pub(crate) mod cycles;
}
pub(crate) mod config {
    pub(crate) mod compose {
        pub(crate) mod hosts;
        pub(crate) mod paths;
    }
    pub(crate) mod document {
        pub(crate) mod unread;
        pub(crate) mod yaml;
    }
    pub(crate) mod files {
        pub(crate) mod addresses;
        pub(crate) mod variables;
    }
    pub(crate) mod servers;
}
pub(crate) mod export {
    pub(crate) mod library {
        pub(crate) mod names;
    }
}
pub(crate) mod load_tests;
pub(crate) mod metrics {
    pub(crate) mod histogram;
    pub(crate) mod moments;
    pub(crate) mod regression;
}
pub(crate) mod system {
    pub(crate) mod notation {
        pub(crate) mod distribution;
        pub(crate) mod names;
        pub(crate) mod numbers;
        pub(crate) mod units;
    }
}
pub(crate) mod traces {
    pub(crate) mod handler;
    pub(crate) mod parts;
    pub(crate) mod quota;
    pub(crate) mod tree;
    pub(crate) mod variant;
}
