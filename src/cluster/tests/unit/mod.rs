//! Tests of single modules, each at the path of the module that it tests.

pub(crate) mod cause {
    pub(crate) mod chains;
}
pub(crate) mod core {
    pub(crate) mod data {
        pub(crate) mod cache;
        pub(crate) mod dirty_keys;
        pub(crate) mod orders;
        pub(crate) mod read_replicas;
        pub(crate) mod store;
    }
    pub(crate) mod event;
    pub(crate) mod instance {
        pub(crate) mod processor_sharing;
    }
    pub(crate) mod nodes {
        pub(crate) mod cores;
    }
    pub(crate) mod slot_set;
    pub(crate) mod workload {
        pub(crate) mod keys;
        pub(crate) mod source;
    }
}
pub(crate) mod deployments {
    pub(crate) mod replica_sets;
}
pub(crate) mod groups {
    pub(crate) mod log;
}
pub(crate) mod transactions {
    pub(crate) mod disk;
    pub(crate) mod locks;
}
