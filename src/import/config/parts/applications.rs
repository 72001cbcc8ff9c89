//! Which service a file of settings belongs to. An application has a name of its own, a folder and a container, and
//! all three may differ.

use super::descriptions::leave_out;
use super::likeness::{Likeness, likeness, most_like, only};
use crate::files::{Files, project_name};
use sorted::SortedSet;
use system::notation::names;
use system::roles::{self, Role};
use system::{Service, System};

/// What the files of one Spring or .NET application say about it.
#[derive(Default)]
pub(crate) struct Application {
    pub(crate) files: Vec<usize>,
    /// The name that it gives itself.
    pub(crate) own_name: Option<String>,
    /// The name of its folder, or of its file on a configuration server.
    pub(crate) place: String,
    pub(crate) ports: Vec<String>,
    /// Whether the files are in its own project, which has a container to itself.
    pub(crate) is_project: bool,
    /// Whether only a program has such settings, and no library or shared file.
    pub(crate) is_program: bool,
    /// Whether the user has named one of the files.
    pub(crate) is_named: bool,
}

/// What shows that an application runs as a service.
#[derive(Clone, Copy, PartialEq)]
enum Sign {
    /// The service mounts its files, is built from them, or has its name.
    Declared,
    Name(Likeness),
    Port,
    /// Both are the only registry, the only configuration server or the only gateway.
    Function,
}

/// The strongest comes first.
const SIGNS: [Sign; 6] = [
    Sign::Declared,
    Sign::Name(Likeness::SameLetters),
    Sign::Name(Likeness::SameWords),
    Sign::Name(Likeness::Part),
    Sign::Port,
    Sign::Function,
];

impl Application {
    fn name(&self) -> &str {
        self.own_name.as_deref().unwrap_or(&self.place)
    }

    fn service(
        &self,
        sign: Sign,
        is_free: impl Fn(&&str) -> bool,
        files: &Files,
    ) -> Option<String> {
        let names = [self.name(), &self.place];
        let hosts = files
            .hosts
            .iter()
            .map(|(host, service)| (&**host, &**service));
        let images = files
            .programs
            .iter()
            .map(|program| (roles::program(&program.image), &*program.service));
        let called = |fits: &dyn Fn(&str) -> bool| {
            let all = hosts.clone().chain(images.clone());
            only(
                all.filter(|(other, _)| fits(other))
                    .map(|(_, service)| service)
                    .filter(&is_free),
            )
        };
        match sign {
            Sign::Declared => {
                let reader = files
                    .reader(self.files[0])
                    .filter(|reader| self.is_project || !roles::is_called_at_startup(reader));
                let named = self.own_name.as_ref().and_then(|name| files.service(name));
                named.or(reader).map(str::to_owned)
            }
            Sign::Name(least) => names
                .iter()
                .find_map(|name| called(&|other| likeness(name, other) >= Some(least))),
            Sign::Port => {
                let listening = files
                    .containers
                    .iter()
                    .filter(|one| one.ports.iter().any(|port| self.ports.contains(port)));
                only(listening.map(|one| &*one.service)).filter(|service| is_free(&&**service))
            }
            Sign::Function => {
                let function = |name: &str| {
                    (
                        roles::is_called_at_startup(name),
                        name.contains("config"),
                        roles::is_gateway(name),
                    )
                };
                let mut own = names.into_iter().map(function);
                let own = own.find(|(at_startup, _, is_gateway)| *at_startup || *is_gateway)?;
                let is_stock = |service: &String| {
                    files.programs.iter().any(|program| {
                        program.service == *service
                            && Role::of("", &program.image) == Role::Registry
                    })
                };
                called(&|other| function(other) == own).filter(|service| !is_stock(service))
            }
        }
    }

    fn assign(&self, service: &str, files: &mut Files) {
        files
            .readers
            .extend(self.files.iter().map(|file| (*file, service.to_owned())));

        // Settings at the root have no name but that of all such files.
        let name = self.name();
        if self.is_program && name != "application" && files.service(name).is_none() {
            files
                .hosts
                .insert(name.to_ascii_lowercase(), service.to_owned());
        }
    }
}

/// Gives each application its service. Returns the files that belong to none.
pub(crate) fn place_applications(
    all: Vec<Application>,
    files: &mut Files,
    system: &mut System,
) -> SortedSet<usize> {
    let is_alone = all.len() == 1 && system.services.is_empty();
    let has_programs = all.iter().any(|one| one.is_program);
    let (projects, others): (Vec<_>, Vec<_>) = all.into_iter().partition(|one| one.is_project);
    let mut left_out = SortedSet::new();
    // The files of a configuration server are for the projects, so those come first.
    for mut open in [projects, others].into_iter().filter(|_| !is_alone) {
        let taken = assign_known(&mut open, files, system);
        let mut vacant = Vec::from_iter(files.described.keys().cloned());
        vacant.retain(|name| {
            !taken.contains(name) && system.find(name).is_some_and(Service::is_application)
        });
        let programs = open.iter().filter(|one| one.is_program).count();
        // Where most applications have a container, the others probably run in the remaining ones.
        let may_be_double = !vacant.is_empty() && taken.len() >= programs;
        for one in open.iter().filter(|one| !one.is_named) {
            let name = one.name();
            let is_built = |service: &String| {
                files
                    .programs
                    .iter()
                    .any(|program| program.service == *service && program.image.is_empty())
            };
            let why = if !Role::of(name, "").is_service()
                || roles::runs_once(name, "")
                || files.is_left_out(name)
            {
                "it configures a tool or a job"
            } else if !one.is_program && has_programs {
                "no file says which service has these settings"
            } else if let ([service], 1, 0) = (&*vacant, open.len(), taken.len())
                && is_built(service)
            {
                system.note(
                    name,
                    format!("is assumed to run as {service}, the only container that is built"),
                );
                one.assign(service, files);
                continue;
            } else if may_be_double {
                let how = format!(
                    "It may be one of {}. Put its settings into a folder with that name, or name their file to make it a service of its own.",
                    names::listed(&vacant)
                );
                system.ask(&format!("Which container runs {name}?"), &how);
                "no container is known to run this application"
            } else if one.is_project && !files.described.is_empty() && taken.len() > 2 * programs {
                "the deployment files have most applications, but not this one: name its file to import it"
            } else {
                let known = files
                    .hosts
                    .keys()
                    .find(|host| !one.is_project && name.starts_with(&format!("{host}-")));
                let service = files.service_or_new(known.map_or(name, String::as_str));
                system.service(&service);
                one.assign(&service, files);
                continue;
            };
            leave_out(
                one.files.iter().map(|file| &files.names[*file]),
                why,
                system,
            );
            left_out.extend(one.files.iter().copied());
        }
    }
    left_out
}

/// Takes out the applications that run as a known service, and returns those services.
fn assign_known(
    open: &mut Vec<Application>,
    files: &mut Files,
    system: &mut System,
) -> SortedSet<String> {
    let mut taken = SortedSet::new();
    for sign in SIGNS {
        let found = Vec::from_iter(open.iter().map(|one| {
            let is_free = |name: &&str| {
                !(one.is_project && taken.contains(*name))
                    && system.find(name).is_some_and(|service| {
                        service.takes_requests() && service.role != Role::Support
                    })
            };
            one.service(sign, is_free, files)
        }));
        for (one, service) in std::mem::take(open).into_iter().zip(&found) {
            let is_contested =
                || one.is_project && found.iter().filter(|other| *other == service).count() > 1;
            let Some(service) = service
                .as_ref()
                .filter(|_| sign == Sign::Declared || !is_contested())
            else {
                open.push(one);
                continue;
            };
            if sign != Sign::Declared {
                let by = if sign == Sign::Port { "port" } else { "name" };
                system.note(
                    one.name(),
                    format!("is assumed to run as {service}, by its {by}"),
                );
            }
            one.assign(service, files);
            taken.insert(service.clone());
        }
    }
    taken
}

/// Whether the configuration of a proxy that was found in a folder belongs to the system. Where deployment files
/// describe the applications, they would describe the proxy, too.
pub(crate) fn runs_proxy(file: usize, files: &mut Files, system: &mut System) -> bool {
    let is_deployed =
        |service: &Service| service.is_application() && files.described.contains_key(&service.name);
    if !system.services.iter().any(is_deployed)
        || system.services.iter().any(Service::is_traced)
        || system
            .find(&files.configured_service(file, system))
            .is_some()
    {
        return true;
    }
    let name = files.name_inside(file).or(project_name(&files.names[file]));
    let Some(service) = name.and_then(|name| most_like(name, "", files, system)) else {
        leave_out(
            [&files.names[file]],
            "no container is known to run this proxy",
            system,
        );
        return false;
    };
    files.readers.insert(file, service);
    true
}
