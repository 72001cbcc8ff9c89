//! What a Compose service mounts.

use super::{Service, hosts, paths};
use crate::document::Node;
use crate::files::Files;
use crate::files::sockets::{Mount, Mounts};

/// Its own volumes, and those that it takes from others of `all` services.
pub(super) fn mounts(service: &Service, all: &[Service], files: &Files) -> Mounts {
    let lenders = service.node.get("volumes_from").texts().filter_map(|text| {
        let name = text.split(':').next()?;
        all.iter().find(|other| other.name == name)
    });
    let mut mounts = Mounts::default();
    for owner in lenders.chain([service]) {
        let volumes = owner.node.get("volumes").items().iter();
        (mounts.all).extend(volumes.map(|volume| resolved(volume, owner, files)));
    }
    if !mounts.all.is_empty() {
        mounts.sockets = hosts::aliases(service, files);
        mounts.sockets.retain(|name| hosts::is_socket_file(name));
    }
    mounts
}

fn resolved(volume: &Node, owner: &Service, files: &Files) -> Mount {
    let (source, target, _) = mount(volume);
    let is_anonymous = source.is_empty() || volume.text().is_some_and(|text| !text.contains(':'));
    let source = if is_anonymous {
        format!("{}:{target}", owner.name)
    } else if source.starts_with(['.', '/', '$']) {
        paths::resolved(source, &files.names[owner.file])
    } else {
        paths::resolved(
            &format!("{source}/{}", volume.at("volume.subpath").str()),
            "",
        )
    };
    let target = target.to_owned();
    Mount { source, target }
}

/// The source and the target of a volume in either syntax, and whether it may be written.
pub(super) fn mount(volume: &Node) -> (&str, &str, bool) {
    let Some(text) = volume.text() else {
        let [source, target] = ["source", "target"].map(|key| volume.get(key).str());
        return (source, target, !volume.get("read_only").is_true());
    };
    let (source, rest) = text.split_once(':').unwrap_or((text, text));
    let (target, modes) = rest.split_once(':').unwrap_or((rest, ""));
    (source, target, !modes.split(',').any(|mode| mode == "ro"))
}
