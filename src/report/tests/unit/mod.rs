//! Tests of single modules, each at the path of the module that it tests.

pub(crate) mod capacity;
pub(crate) mod compare {
    pub(crate) mod chart;
    pub(crate) mod tests;
}
pub(crate) mod explain {
    pub(crate) mod details;
}
pub(crate) mod fixture;
pub(crate) mod media {
    pub(crate) mod chart {
        pub(crate) mod plot {
            pub(crate) mod axis;
            pub(crate) mod color;
            pub(crate) mod pattern;
            pub(crate) mod tests;
            pub(crate) mod value_format;
        }
        pub(crate) mod round;
        pub(crate) mod slide {
            pub(crate) mod intervals;
            pub(crate) mod labels;
            pub(crate) mod panels;
            pub(crate) mod points;
            pub(crate) mod tests;
            pub(crate) mod theme;
        }
    }
    pub(crate) mod document {
        pub(crate) mod grid;
        pub(crate) mod tests;
    }
    pub(crate) mod html {
        pub(crate) mod layered;
        pub(crate) mod picture;
        pub(crate) mod plot {
            pub(crate) mod tests;
            pub(crate) mod trace;
        }
        pub(crate) mod script;
        pub(crate) mod shell;
        pub(crate) mod source;
        pub(crate) mod topology;
    }
    pub(crate) mod sparkline;
    pub(crate) mod units {
        pub(crate) mod column;
        pub(crate) mod interval;
        pub(crate) mod tests;
    }
    pub(crate) mod words {
        pub(crate) mod doubts;
        pub(crate) mod shorten;
    }
}
pub(crate) mod review;
pub(crate) mod run {
    pub(crate) mod availability;
    pub(crate) mod chart {
        pub(crate) mod anatomy;
        pub(crate) mod cascade;
        pub(crate) mod failures;
        pub(crate) mod graph;
        pub(crate) mod queues;
        pub(crate) mod tail;
        pub(crate) mod tests;
    }
    pub(crate) mod csv_files {
        pub(crate) mod tests;
        pub(crate) mod timeseries;
    }
    pub(crate) mod html {
        pub(crate) mod graph;
        pub(crate) mod tables;
        pub(crate) mod tests;
        pub(crate) mod users;
    }
    pub(crate) mod text {
        pub(crate) mod components;
        pub(crate) mod deployments;
        pub(crate) mod orders;
        pub(crate) mod replay;
        pub(crate) mod tests;
    }
}
pub(crate) mod stability;
pub(crate) mod sweep {
    pub(crate) mod chart {
        pub(crate) mod scatter;
        pub(crate) mod tests;
        pub(crate) mod words;
    }
    pub(crate) mod fixture;
    pub(crate) mod names;
    pub(crate) mod page;
    pub(crate) mod tests;
    pub(crate) mod values;
}
pub(crate) mod trace {
    pub(crate) mod bars;
}
pub(crate) mod view {
    pub(crate) mod pooled;
}
