//! Kubernetes' manifests: which services run, how many instances each has, and which others they call. Fields as
//! in the API reference of Kubernetes 1.34 (apps/v1, v1, autoscaling/v1 and v2, policy/v1).

mod autoscale;
mod calls;
mod keda;
mod naming;
mod nodes;
mod notes;
mod objects;
mod pods;
mod rollout;
mod services;
mod shutdown;
mod sites;
mod variables;
mod workload;

pub(super) use objects::{Objects, ROUTES};

use super::document::Node;
use super::files::Files;
use sorted::SortedMap;
use std::ops::Range;
use system::System;
use system::roles::Role;
use workload::{WORKLOADS, Workload};

/// Whose defaults apply where a manifest says nothing.
const DEFAULTS: &str = "Kubernetes 1.34";

/// The content of manifests, kept until all of them are read, as they refer to each other across files.
#[derive(Default)]
pub(crate) struct Manifests {
    pub(super) objects: Vec<Node>,
    /// Those of namespaces that are not imported. Their pods only take room on nodes.
    pub(super) others: Vec<Node>,
    /// The files that values of ConfigMaps are read as, by namespace, name and key.
    apart: SortedMap<[String; 3], Range<usize>>,
}

impl Manifests {
    /// Adds one object.
    pub(crate) fn add(&mut self, object: &Node) {
        self.objects.push(object.clone());
    }

    pub(super) fn is_empty(&self) -> bool {
        self.objects.is_empty()
    }

    /// Notes as which files a value of a ConfigMap is read.
    pub(super) fn read_apart(&mut self, map: &Node, key: &str, files: Range<usize>) {
        self.apart.insert(place_of(map, key), files);
    }

    fn files_of(&self, map: &Node, key: &str) -> Range<usize> {
        self.apart
            .get(&place_of(map, key))
            .cloned()
            .unwrap_or_default()
    }

    /// Adds all services with what is known about them, and returns the objects.
    pub(super) fn finish(mut self, files: &mut Files, system: &mut System) -> Objects {
        let objects = Objects::new(std::mem::take(&mut self.objects), files, system);
        let mut workloads = Workload::all(&objects, files, system);
        naming::select(&mut workloads, &objects);
        let unused = autoscale::add_to(&mut workloads, &objects, system);
        let left_out = naming::name(&mut workloads, &objects, files, system);
        services::add(&workloads, &objects, files, system);
        nodes::add(&workloads, &objects, system);
        nodes::reserve(&objects, &workloads, system);
        let others = Objects::new(
            std::mem::take(&mut self.others),
            files,
            &mut System::default(),
        );
        nodes::reserve(&others, &[], system);
        naming::add_others(&objects, files, system);
        self.add_readers(&workloads, &objects, files);
        self.report_mentions(&workloads, &objects, files, system);
        for workload in &left_out {
            workload.object.node.dismiss_all();

            for container in
                pods::containers(workload).filter(|_| workload.role == Role::LoadGenerator)
            {
                files.users(&objects.variables(workload, container), system);
            }
        }
        for scaler in unused {
            scaler.add_alone(workloads.is_empty(), &objects, files, system);
        }
        notes::note_workloads(&workloads, &objects, system);
        objects
    }
}

fn place_of(map: &Node, key: &str) -> [String; 3] {
    [
        map.at("metadata.namespace").str(),
        map.at("metadata.name").str(),
        key,
    ]
    .map(str::to_owned)
}

/// The keys and values of a map of labels.
pub(super) fn labels(node: &Node) -> Vec<(String, String)> {
    let labels = node.entries().iter();
    labels
        .map(|(key, value)| (key.clone(), value.str().to_owned()))
        .collect()
}
