//! Files for `java.util.Properties`. What they should give is from the documentation of its method `load` in Java 25.

use crate::common::{imported_bytes, run};

const NAME: &str = "application.properties";

/// The workers of the application with this file, and the line that states them.
fn workers(bytes: &[u8]) -> (String, usize) {
    let model = imported_bytes(NAME, bytes);
    let sources = model::read(&model, "m.yaml", &(), &[]).unwrap().sources;
    let path = "services.order.workers";
    let line = sources.locate(path).expect(&model).line;
    let (_, origin) = model
        .lines()
        .nth(line - 1)
        .unwrap()
        .rsplit_once(':')
        .unwrap();
    (sources.value(path).unwrap(), origin.parse().expect(&model))
}

#[test]
fn every_form_of_a_line_is_read_and_keeps_its_number() {
    for (lines, number) in [
        (&b"# Gr\xf6\xdfe\nserver.tomcat.threads.max=8"[..], 3),
        (
            b"# Gr\xc3\xb6\xc3\x9fe\r\nserver.tomcat.threads.max:8\r\n",
            3,
        ),
        (
            b"! C:\\users: a comment does not go on \\\n  server.tomcat.threads.max 8\n",
            3,
        ),
        (
            b"a=b\\\n  c\\\\\n\nserver.tomcat.\\\n    threads.max = \\\n  8\n",
            5,
        ),
        (b"server.tomcat.threads.\\u006dax=\\u0038\n", 2),
        (b"a\\=b\\ c=\\d+\\.\rserver.tomcat.threads.max\t8\r", 3),
        (
            b"server.tomcat.threads.max=8\n# ---\nspring.profiles.default=a\n",
            2,
        ),
    ] {
        let text = [b"spring.application.name: order\n", lines].concat();
        assert_eq!(
            workers(&text),
            ("8".into(), number),
            "{}",
            lines.escape_ascii()
        );
    }
}

#[test]
fn a_broken_escape_is_refused_with_its_line() {
    let text = b"spring.application.name=order\n\npath=C:\\users\\me\n";
    let error = run(&[(NAME, text)]).unwrap_err();
    assert_eq!((&*error.name, error.line), (NAME, 3));
}
