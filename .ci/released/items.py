#!/usr/bin/env python3
"""Lists what Rust programs can rely on in the public crates, one fact a line.

    items.py            fails if a fact of a release is no longer true, unless breaks.txt names it
    items.py --list     prints the facts of the checkout in the current folder

The facts of a release are kept in COMMIT.txt.gz. They come from rustdoc's JSON. Bounds of generics are not compared.
"""

import gzip
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

Json = dict[str, Any]
HERE = Path(__file__).parent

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


def facts() -> set[str]:
    """Documents the crates of the workspace in the current folder."""
    metadata = json.loads(
        subprocess.check_output(["cargo", "metadata", "--no-deps", "--format-version=1"])
    )
    public = [it for it in metadata["packages"] if it["publish"] != []]
    names = [it["name"] for package in public for it in package["targets"] if "lib" in it["kind"]]
    flags = {
        "RUSTC_BOOTSTRAP": ",".join(names),
        "RUSTDOCFLAGS": "-Zunstable-options --output-format=json -Awarnings",
    }
    command = [
        "cargo",
        "doc",
        "-q",
        "--lib",
        "--no-deps",
        *(f"--package={it['name']}" for it in public),
    ]
    subprocess.run(command, check=True, env=os.environ | flags)
    crates: dict[str, Crate] = {}
    for name in names:
        crates[name] = Crate(Path(metadata["target_directory"], "doc", f"{name}.json"), crates)
    return {
        fact
        for name, it in crates.items()
        for fact in it.facts(name, it.items([it.json["root"]])[0])
    }


def main() -> int:
    today = facts()
    if sys.argv[1:] == ["--list"]:
        print(*sorted(today), sep="\n")
        return 0
    released = {
        fact
        for file in HERE.glob("*.txt.gz")
        for fact in gzip.decompress(file.read_bytes()).decode().splitlines()
    }
    known = {
        line
        for line in (HERE / "breaks.txt").read_text().splitlines()
        if line and not line.startswith("#")
    }
    broken = released - today
    for fact in sorted(broken - known):
        print(f"no longer true: {fact}")
    for fact in sorted(known - broken):
        print(f"true again, so remove it from breaks.txt: {fact}")
    print(f"{len(released)} released facts, {len(broken)} broken, {len(known)} known breaks")
    return int(broken != known)


if __name__ == "__main__":
    sys.exit(main())
