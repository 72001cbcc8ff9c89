//! Reports to `parts` what whole files describe, and takes out those that it rejects.

use super::document::Node;
use super::files::{Caller, Files, application, authority, file_name, folder, project_name};
use super::parts::{self, Application, Description, Platform, Purpose};
use super::{Configuration, dotnet, formats, templates};
use crate::document::Notes;
use sorted::{SortedMap, SortedSet};
use system::notation::Words;
use system::{System, Unreadable};

impl Configuration {
    /// Keeps one description of the system.
    pub(super) fn choose_files(&mut self, system: &mut System) {
        self.files.find_common_folder();
        let mut descriptions = self.described_by_manifests();
        descriptions.extend(self.compose.descriptions());
        let components = self
            .kustomizations
            .iter()
            .filter(|one| one.get("kind").peek() == "Component");
        let components = SortedSet::from_iter(components.map(|one| folder(one.file())));
        let purpose = |file: &str| match Purpose::of(self.files.relative(file)) {
            _ if !self.is_found(file) => Purpose::System,
            Purpose::System if components.contains(folder(file)) => Purpose::Extra,
            purpose => purpose,
        };
        // Spring's profiles decide themselves which of its files apply.
        let of_settings = |caller: &Caller| match caller.document.file() {
            file if caller.format.has_profiles && self.is_found(file) => {
                Purpose::of(&format!("{}/.", folder(self.files.relative(file))))
            }
            file => purpose(file),
        };
        // A repository may have nothing but examples.
        let deployed = descriptions
            .iter()
            .filter(|one| one.applications().next().is_some());
        let deployed = deployed.map(|one| purpose(&one.file)).min();
        let configured = self
            .callers
            .iter()
            .filter(|caller| is_application(caller))
            .map(of_settings)
            .min();
        let limit = deployed
            .filter(|purpose| *purpose < Purpose::Test)
            .or(configured)
            .unwrap_or(Purpose::Test);
        let files = descriptions
            .iter()
            .map(|one| &*one.file)
            .chain(self.manifests.objects.iter().map(Node::file));
        let settings = self
            .callers
            .iter()
            .filter(|caller| is_application(caller) && of_settings(caller) > limit);
        let aside = files
            .filter(|file| purpose(file) > limit)
            .chain(settings.map(|caller| caller.document.file()));
        let mut unused = SortedSet::from_iter(aside.map(str::to_owned));
        parts::leave_out(
            &unused,
            "its path is that of a test, an example or an overlay: name the file to import it",
            system,
        );

        descriptions.retain(|one| !unused.contains(&one.file));
        unused.extend(parts::alternatives(&descriptions, system));
        self.manifests
            .objects
            .retain(|object| !unused.contains(object.file()));
        self.callers
            .retain(|caller| !unused.contains(caller.document.file()));
        self.files
            .proxies
            .retain(|proxy| !unused.contains(&self.files.names[proxy.file]));
        self.compose.join_projects(&unused, system);
        let mut chosen = descriptions
            .iter()
            .filter(|one| !unused.contains(&one.file) && !one.containers.is_empty());
        if chosen.clone().next().is_some() && chosen.all(|one| one.platform != Platform::Kubernetes)
        {
            let is_of_mesh = |object: &mut Node| {
                Words("istio.io linkerd.io").occur_in(object.get("apiVersion").peek())
            };
            for rule in self.manifests.objects.extract_if(.., is_of_mesh) {
                system.doubt_if_set(
                    &rule,
                    "the rules of a mesh are left out, as Compose describes the system",
                );
            }
        }
    }

    /// Refuses a kustomization that is named, or that is all there is. Others leave their resources as they are.
    pub(super) fn check_kustomizations(&self, system: &mut System) -> Result<(), Unreadable> {
        let is_alone = self.described_by_manifests().is_empty()
            && self.compose.is_empty()
            && self.callers.is_empty();
        // The last one of a folder is more likely to be an overlay than a base.
        for kustomization in self.kustomizations.iter().rev() {
            let (file, message) = (kustomization.file(), templates::render(kustomization));
            match templates::changes_resources(kustomization) || self.manifests.is_empty() {
                true if is_alone || !self.is_found(file) => {
                    return Err(Unreadable::of(file, message));
                }
                true => {
                    // One text for all, so that the overlays of a repository are a single doubt.
                    system.doubt(file, "a kustomization is not applied: import the output of `kubectl kustomize` for its folder");
                    system.note(file, message);
                }
                false => system.note(file, message),
            }
        }
        Ok(())
    }

    /// Files with nothing but routes or autoscalers describe no system: they add to whichever is chosen.
    fn described_by_manifests(&self) -> Vec<Description> {
        const CONTROLLERS: Words = Words(
            "Deployment StatefulSet DaemonSet ReplicationController Rollout DeploymentConfig",
        );
        let mut files = SortedMap::new();
        for object in &self.manifests.objects {
            let (file, kind, name) = (
                object.file(),
                object.get("kind").peek(),
                object.at("metadata.name").peek(),
            );
            let new = || Description {
                platform: Platform::Kubernetes,
                file: file.to_owned(),
                is_named: !self.is_found(file),
                containers: Vec::new(),
                objects: Vec::new(),
            };
            if CONTROLLERS.has(kind) && object.at("spec.workloadRef").entries().is_empty() {
                let first = object.at("spec.template.spec.containers").items().first();
                let image = first.map_or("", |container| container.get("image").peek());
                files
                    .entry(file)
                    .or_insert_with(new)
                    .containers
                    .push((name.into(), image.into()));
            } else if Words("Service ConfigMap Secret Pod").has(kind) {
                let namespace = object.at("metadata.namespace").peek();
                files
                    .entry(file)
                    .or_insert_with(new)
                    .objects
                    .push(format!("{kind} {namespace}/{name}"));
            }
        }
        files.into_values().collect()
    }
}

fn is_application(caller: &Caller) -> bool {
    caller.format.has_profiles || caller.format.name == formats::DOTNET.name
}

/// What these files say about the applications that they configure.
pub(super) fn applications(
    callers: &[Caller],
    files: &Files,
    is_found: impl Fn(&str) -> bool,
) -> Vec<Application> {
    let is_usual = |path: &str| Words("application bootstrap").begin(file_name(path));
    let own = || {
        callers
            .iter()
            .filter(|caller| is_application(caller) && files.name_inside(caller.file).is_none())
    };
    // A configuration server has a folder with a file for each application, and `application.yml` for all.
    let served = own()
        .filter(|caller| caller.format.has_profiles)
        .map(|caller| caller.document.file());
    let served = SortedSet::from_iter(
        served
            .filter(|path| !is_usual(path))
            .map(folder)
            .filter(|folder| !folder.ends_with("resources")),
    );
    let routes = own().flat_map(|caller| caller.document.find_all("uri"));
    let routed = SortedSet::from_iter(routes.map(|uri| authority(uri.peek()).to_ascii_lowercase()));
    let mut all: SortedMap<&str, Application> = SortedMap::new();
    for Caller {
        file,
        document,
        format,
    } in own()
    {
        let path = document.file();
        let is_spring = format.has_profiles;
        let is_project = if is_spring {
            is_usual(path)
        } else {
            dotnet::is_of_program(document)
        };
        let place = if is_project {
            project_name(path).or(Some("application"))
        } else {
            file_name(path).split('.').next()
        };
        if is_spring && is_project && served.contains(folder(path)) {
            continue;
        }
        let one = all
            .entry(if is_project { folder(path) } else { path })
            .or_default();
        one.files.push(*file);
        one.place = place.unwrap_or_default().to_owned();
        one.is_project = is_project;
        one.is_program |= routed.contains(&one.place) || one.place.ends_with("service");
        one.is_named |= !is_found(path);
        for part in document.items() {
            one.own_name = one
                .own_name
                .take()
                .or(application::name(part).map(str::to_owned));
            let port = files.expanded(part.at("server.port").peek());
            one.ports.extend(Some(port).filter(|port| !port.is_empty()));
            one.is_program |= is_project && !part.at("spring.application").entries().is_empty();
        }
        one.is_program |=
            one.own_name.is_some() || !one.ports.is_empty() || is_project && !is_spring;
    }
    all.into_values().collect()
}
