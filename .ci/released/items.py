#!/usr/bin/env python3
"""Lists what Rust programs can rely on in the public crates, one fact a line.

    items.py            compares today's facts with those of the releases
    items.py --list     prints the facts of the checkout in the current folder

It fails if a released fact is no longer true, if additions.txt lacks a new item, or if a new type cannot grow.
Hidden modules named `internal` are outside the promise. Any other item is inside, hidden or not.

The facts of a release are kept in COMMIT.txt.gz. They come from rustdoc's JSON. Bounds of generics are not compared.
"""

import gzip
import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

Json = dict[str, Any]
HERE = Path(__file__).parent

# The flags of .ci/run, so that nothing is built again.
CLIPPY = """clippy -q --workspace --lib --examples --features stormglass-python/extension
    --message-format=json-render-diagnostics -- -D warnings"""
RUSTDOC = "rustdoc -Zunstable-options --output-format=json --document-hidden-items -Awarnings"

# breaks.txt lists what was broken after this release. It excuses nothing of a later one.
BEFORE_BREAKS = "6d19cd4"

# `ordered_map` has said that it is not stable since its first release.
INTERNAL_MODULES = {"internal", "ordered_map"}

# The compiler derives these, and no stable program can name them or depends on them.
UNSTABLE = {
    "StructuralPartialEq",
    "Freeze",
    "UnsafeUnpin",
    "TrivialClone",
    "UnwindSafe",
    "RefUnwindSafe",
}


def spell(node: Any) -> str:
    """A type without the paths of its names, so that it may move to another module."""
    match node:
        case None | {"lifetime": _} if not isinstance(node, dict) or len(node) == 1:
            return ""
        case list():
            return ", ".join(filter(None, map(spell, node)))
        case {"path": str(path), "args": args}:
            inner = spell(args)
            return path.rpartition("::")[2] + (f"<{inner}>" if inner else "")
        case {"inputs": [[str(), _], *_] as named, "output": output}:
            return spell({"inputs": [kind for _, kind in named], "output": output})
        case {"inputs": inputs, "output": output}:
            return f"({spell(inputs)})" + (f" -> {spell(output)}" if output else "")
        case {"is_mutable": is_mutable, "type": kind}:
            return ("&mut " if is_mutable else "&") + spell(kind)
        case {"tuple": parts}:
            return f"({spell(parts)})"
        case {"slice": kind} | {"array": kind}:
            return f"[{spell(kind)}]"
        case dict():
            return spell(
                [
                    part
                    for key, part in node.items()
                    if key not in ("id", "modifier", "generic_params")
                ]
            )
    return str(node)


class Crate:
    """The documentation of one crate. `others` finds what it re-exports."""

    def __init__(self, file: Path, others: dict[str, "Crate"]) -> None:
        self.json: Json = json.loads(file.read_text())
        self.others = others
        self.own = {
            (*it["path"], it["kind"]): key
            for key, it in self.json["paths"].items()
            if it["crate_id"] == 0
        }

    def items(self, keys: list[Any]) -> list[Json]:
        return [self.json["index"][str(key)] for key in keys if str(key) in self.json["index"]]

    def find(self, key: Any) -> tuple["Crate", Json] | None:
        if found := self.items([key]):
            return self, found[0]
        place = self.json["paths"].get(str(key))
        if place and (other := self.others.get(place["path"][0])) and other is not self:
            return other.find(other.own.get((*place["path"], place["kind"])))
        return None

    def members(self, path: str, keys: list[Any]) -> Iterator[str]:
        for item in self.items(keys):
            use = item["inner"].get("use")
            if use is None:
                yield from self.facts(f"{path}::{item['name']}", item)
            elif (found := self.find(use["id"])) is None:
                yield f"{path}::{use['name']}"
            elif use["is_glob"]:
                [inner] = found[1]["inner"].values()
                yield from found[0].members(path, inner.get("items") or inner["variants"])
            else:
                yield from found[0].facts(f"{path}::{use['name']}", found[1])

    def parts(self, path: str, item: Json, keys: list[Any], has_private: bool) -> Iterator[str]:
        """Fields or variants. Programs may list them all, unless the type says that it can grow."""
        yield from self.members(path, keys)
        if not has_private and None not in keys and "non_exhaustive" not in item["attrs"]:
            yield f"{path} has only {' '.join(sorted(it['name'] for it in self.items(keys)))}"

    def aliased(self, path: str, target: Json | None) -> Iterator[str]:
        """An alias has all that its target has, with its own arguments for the target's parameters."""
        if target is None or (found := self.find(target["id"])) is None:
            return
        [inner] = found[1]["inner"].values()
        given = target["args"]["angle_bracketed"]["args"] if target["args"] else []
        types = {
            it["name"]: spell(arg)
            for it, arg in zip(inner["generics"]["params"], given, strict=False)
        }
        for fact in found[0].facts(path, found[1]):
            yield "".join(types.get(word, word) for word in re.split(r"(\W)", fact))

    def facts(self, path: str, item: Json) -> Iterator[str]:
        [(kind, inner)] = item["inner"].items()
        if kind == "module" and item["name"] in INTERNAL_MODULES and "hidden" in str(item["attrs"]):
            return
        yield path
        match kind, inner:
            case "module", _:
                yield from self.members(path, inner["items"])
            case "function", _:
                yield f"{path} is fn{spell(inner['sig'])}"
            case "struct_field", _:
                yield f"{path} is {spell(inner)}"
            case "constant" | "static" | "assoc_const", _:
                yield f"{path} is {spell(inner['type'])}"
            case "type_alias", _:
                yield f"{path} is {spell(inner['type'])}"
                yield from self.aliased(path, inner["type"].get("resolved_path"))
            case "enum", _:
                yield from self.parts(path, item, inner["variants"], inner["has_stripped_variants"])
            case _, {"kind": {"plain": body} | {"struct": body}}:
                yield from self.parts(path, item, body["fields"], body["has_stripped_fields"])
            case _, {"kind": {"tuple": fields}}:
                yield from self.parts(path, item, fields, False)
            case "struct", {"kind": "unit"}:
                yield from self.parts(path, item, [], False)
            case "trait", _:
                yield from self.members(path, inner["items"])
                methods = [it for it in self.items(inner["items"]) if "function" in it["inner"]]
                needed = sorted(
                    it["name"] for it in methods if not it["inner"]["function"]["has_body"]
                )
                yield f"{path} needs only {' '.join(needed)}"
        if kind in ("struct", "enum"):
            for block in (it["inner"]["impl"] for it in self.items(inner["impls"])):
                if block["trait"] is None:
                    yield from self.members(path, block["items"])
                elif not (
                    block["blanket_impl"]
                    or block["is_negative"]
                    or spell(block["trait"]) in UNSTABLE
                ):
                    yield f"{path} implements {spell(block['trait'])}"


def cargo(*arguments: str) -> list[Json]:
    printed = subprocess.check_output(["cargo", *arguments], text=True)
    return [json.loads(line) for line in printed.splitlines()]


def document(folder: Path) -> None:
    """Writes the JSON of each public crate from what clippy has checked; `cargo doc` would check all of it again."""
    [metadata] = cargo("metadata", "--format-version=1", "--filter-platform=host-tuple")
    messages = cargo(*CLIPPY.split())
    libraries = {
        message["package_id"]: message
        for message in messages
        if message["reason"] == "compiler-artifact"
        and {"lib", "rlib", "proc-macro"} & set(message["target"]["kind"])
        # Only what build scripts and macros use is compiled to the end.
        and not message["filenames"][0].endswith(".rlib")
    }
    scripts = {message["package_id"]: message for message in messages if "out_dir" in message}
    dependencies = {node["id"]: node["deps"] for node in metadata["resolve"]["nodes"]}
    for package in metadata["packages"]:
        library = libraries.get(package["id"])
        if package["source"] or package["publish"] == [] or library is None:
            continue
        script = scripts.get(package["id"], {"out_dir": "", "env": []})
        command = [
            *RUSTDOC.split(),
            library["target"]["src_path"],
            f"--crate-name={library['target']['name']}",
            f"--edition={package['edition']}",
            f"--out-dir={folder}",
            f"-Ldependency={Path(library['filenames'][0]).parent}",
            *(f'--cfg=feature="{feature}"' for feature in library["features"]),
            *(
                f"--extern={used['name']}={libraries[used['pkg']]['filenames'][0]}"
                for used in dependencies[package["id"]]
                if used["pkg"] in libraries
            ),
        ]
        variables = {
            "RUSTC_BOOTSTRAP": "1",
            "CARGO_PKG_VERSION": package["version"],
            "OUT_DIR": script["out_dir"],
        }
        subprocess.run(command, check=True, env=os.environ | variables | dict(script["env"]))


def facts() -> set[str]:
    """The facts of the workspace in the current folder."""
    crates: dict[str, Crate] = {}
    with tempfile.TemporaryDirectory() as folder:
        document(Path(folder))
        for file in Path(folder).glob("*.json"):
            crates[file.stem] = Crate(file, crates)
    return {
        fact
        for name, crate in crates.items()
        for fact in crate.facts(name, crate.items([crate.json["root"]])[0])
    }


def problems(
    today: set[str], releases: dict[str, set[str]], breaks: set[str], additions: set[str]
) -> Iterator[tuple[str, str]]:
    """What is wrong, each with the fact that it is about."""
    released = set[str]().union(*releases.values())
    later = set[str]().union(*(releases[name] for name in releases.keys() - {BEFORE_BREAKS}))
    broken, new = released - today, today - released
    new_items = {fact for fact in new if " " not in fact}
    # A released type may get a further path. Variants are part of their enum.
    released_types = {fact.rpartition("::")[2] for fact in released}
    closed = {
        fact
        for fact in new
        if re.match(r"([a-z0-9_]+::)+\w+ has only", fact)
        and fact.split()[0] in new_items
        and fact.rpartition("::")[2] not in released_types
    }
    for problem, found in {
        "no longer true": broken - breaks,
        "cannot be excused by breaks.txt": breaks & later,
        "true again, so remove it from breaks.txt": breaks - broken,
        "new: move it to `internal`, or list it in additions.txt": new_items - additions,
        "not new, so remove it from additions.txt": additions - new_items,
        "cannot grow: give it a private field or #[non_exhaustive]": closed,
    }.items():
        yield from ((problem, fact) for fact in sorted(found))


def listed(name: str) -> set[str]:
    lines = (HERE / name).read_text().splitlines()
    return {line for line in lines if line and not line.startswith("#")}


def main() -> int:
    today = facts()
    if sys.argv[1:] == ["--list"]:
        print(*sorted(today), sep="\n")
        return 0
    releases = {
        file.name.split(".")[0]: set(gzip.decompress(file.read_bytes()).decode().splitlines())
        for file in HERE.glob("*.txt.gz")
    }
    found = list(problems(today, releases, listed("breaks.txt"), listed("additions.txt")))
    for problem, fact in found:
        print(f"{fact}\n    {problem}")
    print(f"{len(today)} facts against {' and '.join(sorted(releases))}: {len(found)} problems")
    return int(bool(found))


if __name__ == "__main__":
    sys.exit(main())
