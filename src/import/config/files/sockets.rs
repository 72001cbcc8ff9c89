//! Finds the service behind a Unix socket by the volume that holds it: many programs call theirs `app.sock`.

use super::{Files, file_name, is_socket};
use sorted::SortedSet;
use system::notation::names;

/// The volumes of a container.
#[derive(Default)]
pub(crate) struct Mounts {
    pub(crate) all: Vec<Mount>,
    /// The names of the sockets in its variables and arguments.
    pub(crate) sockets: Vec<String>,
}

pub(crate) struct Mount {
    /// The name of the volume, or the path on the machine.
    pub(crate) source: String,
    /// The path in the container.
    pub(crate) target: String,
}

impl Mounts {
    /// Where a socket of this container is outside of it, if it is in a volume.
    pub(crate) fn source_of(&self, address: &str) -> Option<String> {
        let path = socket_path(address)?;
        let around = (self.all.iter()).filter_map(|it| Some((it, below(path, &it.target)?)));
        let (innermost, rest) = around.min_by_key(|(_, rest)| rest.len())?;
        Some(format!("{}{rest}", innermost.source.trim_end_matches('/')))
    }

    /// How well it fits the listener of the socket at this source; `None` if it cannot reach that. One that names
    /// the socket comes first, and then one that mounts a folder close to it.
    fn fit(&self, source: &str) -> Option<(bool, usize)> {
        let around = (self.all.iter()).filter(|mount| below(source, &mount.source).is_some());
        let closeness = around.map(|mount| mount.source.len()).max()?;
        let is_named = self.sockets.iter().any(|name| name == file_name(source));
        Some((is_named, closeness))
    }
}

/// Those of some containers that are the likeliest to listen at the socket with this source.
pub(crate) fn listeners<'a, T: Ord>(
    source: &str,
    containers: impl Iterator<Item = (T, &'a Mounts)>,
) -> SortedSet<T> {
    let fits = containers.filter_map(|(container, mounts)| Some((container, mounts.fit(source)?)));
    let mut fits = Vec::from_iter(fits);
    let best = fits.iter().map(|(_, fit)| *fit).max();
    fits.retain(|(_, fit)| Some(*fit) == best);
    fits.into_iter().map(|(container, _)| container).collect()
}

/// The file of `unix:/run/app.sock`, `unix@/run/app.sock` or `http://unix:/run/app.sock:/path`.
fn socket_path(address: &str) -> Option<&str> {
    let rest = address.trim_start_matches("http://");
    let path = rest.get(rest.find('/')?..).filter(|_| is_socket(address))?;
    path.split(':').next()
}

/// The rest of a path that is this folder or file, or is in it.
fn below<'a>(path: &'a str, folder: &str) -> Option<&'a str> {
    let rest = path.strip_prefix(folder.trim_end_matches('/'))?;
    (rest.is_empty() || rest.starts_with('/')).then_some(rest)
}

impl Files {
    /// The service that a proxy reaches at an address, if that is a socket in a volume that other containers have, too.
    pub(crate) fn behind_socket(&self, proxy: &str, address: &str) -> Option<String> {
        let mut own = self.containers.iter().filter(|one| one.service == proxy);
        let source = own.find_map(|one| one.mounts.source_of(address))?;
        let others = self.containers.iter().filter(|one| one.service != proxy);
        let found = listeners(&source, others.map(|one| (&*one.service, &one.mounts)));
        let first = found.first()?;
        Some(match self.service(address) {
            Some(named) if found.contains(named) => named.to_owned(),
            _ if found.len() == 1 => (*first).to_owned(),
            // It may be any of them. Its name must still differ from that of a socket in another volume.
            _ => {
                let (folder, file) = source.rsplit_once('/').unwrap_or(("", &source));
                let stem = file.split('.').next().unwrap_or_default();
                names::service(&format!("{}-{stem}", file_name(folder)))
            }
        })
    }
}
