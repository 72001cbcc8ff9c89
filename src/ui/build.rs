//! Joins the page's modules and style sheets, finds the models of the gallery, and takes in the engine if one is named.

use std::path::{Path, PathBuf};
use std::{env, fs};

fn main() {
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("cargo sets it"));
    let write = |name: &str, content: &[u8]| {
        fs::write(out.join(name), content).expect("OUT_DIR can be written")
    };

    println!("cargo::rerun-if-changed=page");
    write("page.js", module("main.js", &mut Vec::new()).as_bytes());
    let files = fs::read_dir("page").expect("the page is part of the package");
    let mut sheets = Vec::from_iter(files.flatten().map(|file| file.path()));
    sheets.retain(|path| path.extension().is_some_and(|ending| ending == "css"));
    sheets.sort();
    write(
        "page.css",
        String::from_iter(sheets.iter().map(|path| read(path))).as_bytes(),
    );

    // Where git has no symbolic links, `models` is a file.
    let models = if Path::new("models").is_dir() {
        "models"
    } else {
        "../../models"
    };
    let package = env::var("CARGO_MANIFEST_DIR").expect("cargo sets it");
    println!("cargo::rerun-if-changed={models}");
    println!("cargo::rerun-if-changed=gallery");
    let wanted = read(Path::new("gallery/examples.json"));
    let is_file = |word: &&str| word.ends_with(".yaml") || word.ends_with(".csv");
    let entries = wanted.split('"').filter(is_file).map(|name| {
        let folder = if Path::new("gallery").join(name).exists() {
            "gallery"
        } else {
            models
        };
        format!(
            "({name:?}, include_str!({:?})),",
            format!("{package}/{folder}/{name}")
        )
    });
    write(
        "files.rs",
        format!("&[{}]", String::from_iter(entries)).as_bytes(),
    );

    println!("cargo::rerun-if-env-changed=STORMGLASS_ENGINE");
    let named = env::var("STORMGLASS_ENGINE")
        .ok()
        .filter(|path| !path.is_empty());
    let engine = named.map(|path| {
        println!("cargo::rerun-if-changed={path}");
        let engine = fs::read(&path)
            .ok()
            .filter(|bytes| bytes.starts_with(b"\x1f\x8b"));
        engine.unwrap_or_else(|| {
            panic!("STORMGLASS_ENGINE must be the absolute path of engine.wasm.gz, not `{path}`")
        })
    });
    write("engine.wasm.gz", &engine.unwrap_or_default());
}

/// A module after those that it imports from its folder, each once, and all without their imports.
fn module(name: &str, done: &mut Vec<String>) -> String {
    if done.iter().any(|known| known == name) {
        return String::new();
    }
    done.push(name.to_owned());
    let text = read(&Path::new("page").join(name));
    let (imports, code): (Vec<_>, Vec<_>) =
        text.lines().partition(|line| line.starts_with("import "));
    let imported = imports
        .iter()
        .filter_map(|line| line.split_once("\"./")?.1.strip_suffix("\";"));
    let before: String = imported.map(|name| module(name, done)).collect();
    before + &code.join("\n") + "\n"
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}
