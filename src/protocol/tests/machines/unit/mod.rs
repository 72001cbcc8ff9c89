//! Tests of single modules, each at the path of the module that it tests.

pub(crate) mod broker {
    pub(crate) mod config;
    pub(crate) mod coordinator {
        pub(crate) mod rounds;
    }
    pub(crate) mod deduplicator;
}
pub(crate) mod deploy {
    pub(crate) mod scale {
        pub(crate) mod stabilizer;
        pub(crate) mod tests;
    }
    pub(crate) mod update;
}
pub(crate) mod discovery {
    pub(crate) mod codec;
}
pub(crate) mod replication {
    pub(crate) mod disk;
    pub(crate) mod paxos {
        pub(crate) mod link;
    }
    pub(crate) mod primary_backup {
        pub(crate) mod disk;
        pub(crate) mod log;
    }
}
