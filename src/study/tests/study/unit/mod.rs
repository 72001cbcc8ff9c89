//! Tests of single modules, each at the path of the module that it tests.

pub(crate) mod diagnosis {
    pub(crate) mod causes;
    pub(crate) mod evidence {
        pub(crate) mod bursts;
    }
    pub(crate) mod summary {
        pub(crate) mod impact;
    }
    pub(crate) mod tests;
}
pub(crate) mod measure {
    pub(crate) mod cascade;
    pub(crate) mod combine;
    pub(crate) mod drain;
    pub(crate) mod exhausted;
    pub(crate) mod figures {
        pub(crate) mod bulkhead;
        pub(crate) mod busiest;
        pub(crate) mod deployment;
        pub(crate) mod group;
        pub(crate) mod node;
        pub(crate) mod pool;
        pub(crate) mod queue;
        pub(crate) mod service;
        pub(crate) mod tests;
        pub(crate) mod transaction;
        pub(crate) mod workload;
    }
    pub(crate) mod growth;
    pub(crate) mod json;
    pub(crate) mod key;
    pub(crate) mod objectives {
        pub(crate) mod compliance;
        pub(crate) mod judge;
        pub(crate) mod tests;
    }
    pub(crate) mod recorder;
    pub(crate) mod recovery;
    pub(crate) mod sample {
        pub(crate) mod ceiling;
    }
    pub(crate) mod schedule;
    pub(crate) mod sections;
    pub(crate) mod series;
    pub(crate) mod topology;
    pub(crate) mod windows;
}
pub(crate) mod record {
    pub(crate) mod entry;
    pub(crate) mod error;
    pub(crate) mod replication;
}
pub(crate) mod search {
    pub(crate) mod bottleneck;
    pub(crate) mod capacity {
        pub(crate) mod confirm;
        pub(crate) mod crossing;
        pub(crate) mod tests;
    }
    pub(crate) mod change {
        pub(crate) mod cases;
    }
    pub(crate) mod compare {
        pub(crate) mod precision;
        pub(crate) mod tests;
    }
    pub(crate) mod cure {
        pub(crate) mod amount;
        pub(crate) mod changes;
        pub(crate) mod ladder;
        pub(crate) mod owner;
        pub(crate) mod price;
        pub(crate) mod screen;
    }
    pub(crate) mod fit;
    pub(crate) mod hash;
    pub(crate) mod points;
    pub(crate) mod review {
        pub(crate) mod growth;
        pub(crate) mod mix;
        pub(crate) mod month;
        pub(crate) mod safeguards;
    }
    pub(crate) mod shell;
    pub(crate) mod stability {
        pub(crate) mod tests;
        pub(crate) mod trigger;
    }
    pub(crate) mod sweep {
        pub(crate) mod check;
        pub(crate) mod engine;
        pub(crate) mod tests;
    }
    pub(crate) mod tune {
        pub(crate) mod guess;
    }
    pub(crate) mod validation;
}
pub(crate) mod store {
    pub(crate) mod folder;
    pub(crate) mod migration;
    pub(crate) mod output {
        pub(crate) mod atomic_swap;
        pub(crate) mod checksums;
        pub(crate) mod out_dir;
        pub(crate) mod signature;
        pub(crate) mod tests;
    }
    pub(crate) mod sweep {
        pub(crate) mod source;
        pub(crate) mod tests;
    }
}
pub(crate) mod testing;
pub(crate) mod trials {
    pub(crate) mod difference;
    pub(crate) mod evaluate;
    pub(crate) mod knob;
    pub(crate) mod load;
    pub(crate) mod loss;
    pub(crate) mod pace;
    pub(crate) mod peak;
    pub(crate) mod pilot;
    pub(crate) mod progress;
    pub(crate) mod quantity;
    pub(crate) mod ranking;
    pub(crate) mod replay;
    pub(crate) mod run;
    pub(crate) mod scales;
    pub(crate) mod split;
    pub(crate) mod stopping;
    pub(crate) mod stress {
        pub(crate) mod harder;
        pub(crate) mod tests;
    }
    pub(crate) mod threshold;
    pub(crate) mod trace {
        pub(crate) mod pick;
        pub(crate) mod tests;
    }
    pub(crate) mod variant;
}
