//! `--format latex`.

use crate::support::{folder, stormglass};
use std::process::Command;
use tempfile::TempDir;

const MODEL: &str = r#"
run: {duration: 10s, warmup: 0s}
services: {s: {workers: 99, endpoints: {e: [compute: {exponential: {mean: 1s}}]}}}
workloads: {the_users: {target: s.e, arrivals: {poisson: {rate: 20/s}}}}
scenarios:
  '[50% of $a_b & #1}': {faults: [{at: 2s, slow: {service: s, factor: 2}}]}
  '\end{tabular} ~^': {set: {services.s.workers: 10}}
"#;
const EXPERIMENT: &str = r#"
model: m.yaml
replications: 3
metrics: [the_users.latency.mean]
vary:
  services.s.endpoints.e.0.compute: {'*fast 100%': 500ms, '[slow] <"a|b">': 1500ms}
  services.s.workers: [50, 60, 70]
figure: {lines: services.s.workers, labels: {services.s.workers: 'Workers & {more}, λ ρ Σ Α ο'}}
"#;
const COMMANDS: [&str; 3] = [
    "sweep e.yaml",
    "compare m.yaml --scenario all",
    "compare m.yaml --with services.s.workers=10",
];

fn printed(command: &str) -> (TempDir, String) {
    let dir = folder(&[("m.yaml", MODEL), ("e.yaml", EXPERIMENT)]);
    let text = stormglass(dir.path(), &*format!("{command} --format latex"), 0).0;
    (dir, text)
}

/// The cells of the first table.
fn rows(text: &str) -> Vec<Vec<&str>> {
    let lines = text.lines().take_while(|line| !line.contains("bottomrule"));
    let rows = lines.filter_map(|line| line.strip_suffix(r" \\"));
    rows.map(|row| row.split(" & ").map(str::trim).collect())
        .collect()
}

#[test]
fn the_lines_of_a_figure_are_columns_with_one_unit() {
    let (_, text) = printed(COMMANDS[0]);
    let rows = rows(&text);
    assert_eq!(rows[1][1..], ["50", "60", "70"]);
    assert_eq!(rows[2][1..], ["(ms)"; 3]);
    assert_eq!(rows[3], [r"{}*fast 100\%", "500", "500", "500"]);
    assert_eq!(rows[4][1..], ["1,500"; 3]);
}

#[test]
fn a_comparison_has_a_row_for_each_setting_with_intervals() {
    for (command, settings) in [(COMMANDS[1], 4), (COMMANDS[2], 2)] {
        let (_, text) = printed(command);
        let has_interval = |row: &&Vec<&str>| {
            row.iter()
                .any(|cell| cell.contains(r"$\pm$") || cell.contains(" to "))
        };
        assert_eq!(
            rows(&text).iter().skip(2).filter(has_interval).count(),
            settings,
            "{text}"
        );
    }
    let dir = folder(&[("m.yaml", MODEL)]);
    stormglass(dir.path(), "run m.yaml --format latex", 2);
    stormglass(
        dir.path(),
        "compare m.yaml m.yaml --under-faults --format latex",
        2,
    );
}

#[test]
fn the_tables_compile_where_latex_is_installed() {
    let has_booktabs = Command::new("kpsewhich").arg("booktabs.sty").output();
    if !has_booktabs.is_ok_and(|output| output.status.success()) {
        return eprintln!("SKIPPED: it needs pdflatex and booktabs");
    }
    let [(dir, first), (_, second), (_, third)] = COMMANDS.map(printed);
    let paper = format!(
        "\\documentclass[twocolumn]{{article}}\\textwidth=506pt\\columnsep=24pt\\usepackage{{booktabs}}\\begin{{document}}\n{first}{second}{third}\\end{{document}}\n"
    );
    std::fs::write(dir.path().join("paper.tex"), paper).unwrap();
    let mut latex = Command::new("pdflatex");
    let output = latex
        .args(["-halt-on-error", "-interaction=nonstopmode", "paper.tex"])
        .current_dir(&dir)
        .output()
        .unwrap();
    let log = String::from_utf8_lossy(&output.stdout);
    assert!(
        output.status.success() && !log.contains(r"Overfull \hbox"),
        "{log}"
    );
}
