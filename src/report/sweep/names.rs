//! Short names for paths and settings, which stay distinct.

use study::sweep::Outline;

/// The shortest end of each path that distinguishes it from the others.
pub(crate) fn endings(outline: &Outline) -> Vec<String> {
    let paths: Vec<&str> = outline.axes.iter().map(|axis| &*axis.path).collect();
    paths.iter().map(|path| ending(path, &paths)).collect()
}

fn ending(path: &str, all: &[&str]) -> String {
    let words: Vec<&str> = path.split('.').collect();
    (1..words.len())
        .map(|count| words[words.len() - count..].join("."))
        .find(|ending| {
            let ends = |other: &&&str| {
                other.ends_with(&**ending) && other[..other.len() - ending.len()].ends_with('.')
            };
            all.iter().filter(ends).count() == 1
        })
        .unwrap_or_else(|| path.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_is_named_by_as_much_as_tells_it_apart() {
        let all = [
            "policies.a.timeout",
            "policies.b.timeout",
            "run.duration",
            "timeout",
        ];
        let shorts = all.map(|path| ending(path, &all));
        assert_eq!(shorts, ["a.timeout", "b.timeout", "duration", "timeout"]);
    }
}
