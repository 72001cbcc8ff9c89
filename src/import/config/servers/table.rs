//! The servers that are known: how each is recognised, what its settings are called, and their defaults, as in the
//! source of the version in its name, if it has one.

use super::server::{Count, Mode, Server, Zero};
use super::texts;
use system::notation::Words;

const fn count(names: &'static str, default: u32) -> Count {
    Count {
        default: Some(default),
        ..unset(names)
    }
}

const fn unset(names: &'static str) -> Count {
    Count {
        names: Words(names),
        default: None,
        zero: Zero::Invalid,
    }
}

const fn blocking(threads: Count) -> Mode {
    let blocks = true;
    Mode { threads, blocks }
}

const fn event_loop(threads: Count) -> Mode {
    let blocks = false;
    Mode { threads, blocks }
}

/// One process with an event loop.
const PLAIN: Server = Server {
    name: "",
    programs: Words(""),
    images: Words(""),
    marks: Words(""),
    format: "",
    file_options: Words(""),
    prefers_file: false,
    prefix: "",
    processes: count("", 1),
    mode: event_loop(unset("")),
    reserved_connections: None,
    other_modes: &[],
    one_process_modes: &[],
    one_core: true,
    rejects_above: unset(""),
    passes_options: false,
    see: "",
};

const WORKER_CLASS: Words = Words("-k worker-class");
const ANY_VALUE: Words = Words("");
const CELERY_POOL: Words = Words("-P pool");
const CELERY_THREADS: Count = unset("-c concurrency").with_zero(Zero::AllCores);
const VIRTUAL: (Words, Words, Mode) = (
    Words("spring.threads.virtual.enabled"),
    Words("true"),
    event_loop(unset("")),
);

pub(super) const TOMCAT: Server = Server {
    name: "Tomcat in Spring Boot 3.5",
    marks: Words("server.tomcat spring.threads.virtual spring.mvc server.servlet"),
    format: texts::SPRING,
    prefers_file: true,
    mode: blocking(
        count("server.tomcat.threads.max server.tomcat.max-threads", 200).with_zero(Zero::Default),
    ),
    other_modes: &[VIRTUAL],
    one_core: false,
    passes_options: true,
    see: "server.tomcat.threads.max",
    ..PLAIN
};

pub(super) const NODE: Server = Server {
    name: "Node.js",
    programs: Words("node nodejs npm npx yarn pnpm nodemon ts-node tsx bun deno"),
    images: Words("node"),
    processes: count(
        "$WEB_CONCURRENCY $WORKERS $CLUSTER_WORKERS $NODE_WORKERS",
        1,
    )
    .with_zero(Zero::Default),
    passes_options: true,
    see: "the processes that cluster.fork starts",
    ..PLAIN
};

/// A server that starts another one comes before it.
pub(super) static SERVERS: [Server; 21] = [
    Server {
        name: "Celery 5.7",
        programs: Words("celery"),
        prefix: "CELERY_WORKER_",
        // By default one for each core of the machine.
        processes: unset("-c concurrency autoscale").with_zero(Zero::AllCores),
        mode: blocking(count("", 1)),
        one_process_modes: &[
            (CELERY_POOL, Words("solo"), blocking(count("", 1))),
            (CELERY_POOL, Words("threads"), blocking(CELERY_THREADS)),
            (
                CELERY_POOL,
                Words("gevent eventlet"),
                event_loop(CELERY_THREADS),
            ),
        ],
        see: "celery worker --concurrency",
        ..PLAIN
    },
    Server {
        name: "gunicorn 26",
        programs: Words("gunicorn"),
        marks: Words("GUNICORN_"),
        format: texts::PYTHON,
        file_options: Words("-c config"),
        prefers_file: true,
        prefix: "GUNICORN_",
        processes: count("-w workers $WEB_CONCURRENCY", 1).with_zero(Zero::Closed),
        mode: blocking(count("threads", 1).with_zero(Zero::Default)),
        other_modes: &[
            (
                WORKER_CLASS,
                Words("uvicorn aiohttp tornado"),
                event_loop(unset("")),
            ),
            (
                WORKER_CLASS,
                Words("gevent eventlet asgi"),
                event_loop(count("worker-connections", 1000)),
            ),
        ],
        see: "gunicorn --workers and --threads",
        ..PLAIN
    },
    Server {
        name: "uvicorn 0.35",
        programs: Words("uvicorn fastapi"),
        marks: Words("UVICORN_"),
        prefix: "UVICORN_",
        processes: count("workers $WEB_CONCURRENCY", 1).with_zero(Zero::Default),
        rejects_above: unset("limit-concurrency").with_zero(Zero::Closed),
        see: "uvicorn --workers",
        ..PLAIN
    },
    Server {
        name: "Hypercorn 0.18",
        programs: Words("hypercorn"),
        format: texts::PYTHON,
        file_options: Words("-c config"),
        prefix: "HYPERCORN_",
        processes: count("-w workers", 1).with_zero(Zero::Default),
        see: "hypercorn --workers",
        ..PLAIN
    },
    Server {
        name: "Daphne 4.2",
        programs: Words("daphne"),
        see: "the number of daphne processes",
        ..PLAIN
    },
    Server {
        name: "uWSGI 2.0",
        programs: Words("uwsgi"),
        marks: Words("UWSGI_"),
        format: texts::UWSGI,
        file_options: Words("ini -y yaml yml -x xml -j json"),
        prefers_file: true,
        prefix: "UWSGI_",
        processes: count("-p processes workers", 1),
        mode: blocking(count("threads", 1).with_zero(Zero::Default)),
        other_modes: &[(Words("gevent"), ANY_VALUE, event_loop(unset("gevent")))],
        see: "uWSGI's processes and threads",
        ..PLAIN
    },
    Server {
        name: "Waitress 3.0",
        programs: Words("waitress-serve waitress"),
        prefix: "WAITRESS_",
        mode: blocking(count("threads", 4).with_zero(Zero::Closed)),
        see: "waitress-serve --threads",
        ..PLAIN
    },
    Server {
        name: "Unicorn 6.1",
        programs: Words("unicorn unicorn_rails"),
        marks: Words("UNICORN_"),
        format: texts::UNICORN,
        file_options: Words("-c config-file"),
        prefix: "UNICORN_",
        processes: count("worker_processes $UNICORN_WORKERS $WEB_CONCURRENCY", 1)
            .with_zero(Zero::Closed),
        mode: blocking(count("", 1)),
        see: "Unicorn's worker_processes",
        ..PLAIN
    },
    Server {
        name: "Puma 8",
        programs: Words("puma rails"),
        marks: Words("PUMA_ RAILS_MAX_THREADS"),
        format: texts::PUMA,
        file_options: Words("-C config"),
        prefers_file: true,
        prefix: "PUMA_",
        processes: count("-w workers $WEB_CONCURRENCY", 1).with_zero(Zero::Default),
        mode: blocking(count(
            "-t threads $RAILS_MAX_THREADS $PUMA_MAX_THREADS $MAX_THREADS",
            5,
        )),
        see: "workers and threads in config/puma.rb",
        ..PLAIN
    },
    Server {
        name: "PHP-FPM",
        programs: Words("php-fpm"),
        images: Words(":fpm php-fpm"),
        marks: Words("PHP_FPM_ FPM_PM_ PM_MAX_CHILDREN"),
        format: texts::FPM,
        prefers_file: true,
        processes: count(
            "pm.max_children $PHP_FPM_PM_MAX_CHILDREN $PHP_FPM_MAX_CHILDREN $FPM_PM_MAX_CHILDREN",
            5,
        ),
        mode: blocking(count("", 1)),
        see: "PHP-FPM's pm.max_children",
        ..PLAIN
    },
    Server {
        name: "Jetty in Spring Boot 3.5",
        marks: Words("server.jetty"),
        format: "",
        mode: blocking(
            count("server.jetty.threads.max server.jetty.max-threads", 200)
                .with_zero(Zero::Default),
        ),
        see: "server.jetty.threads.max",
        ..TOMCAT
    },
    Server {
        name: "Undertow in Spring Boot 3.5",
        marks: Words("server.undertow"),
        format: "",
        // By default eight for each core of the machine.
        mode: blocking(unset(
            "server.undertow.threads.worker server.undertow.worker-threads",
        )),
        see: "server.undertow.threads.worker",
        ..TOMCAT
    },
    Server {
        name: "WebFlux in Spring Boot 3.5",
        marks: Words(
            "server.netty spring.webflux spring.r2dbc spring.cloud.gateway.routes spring.cloud.gateway.httpclient \
             spring.cloud.gateway.server.webflux",
        ),
        one_core: false,
        passes_options: true,
        see: "an event loop has no limit",
        ..PLAIN
    },
    TOMCAT,
    Server {
        name: "Tomcat 10.1",
        programs: Words("catalina.sh"),
        images: Words("tomcat"),
        prefers_file: true,
        mode: blocking(count("maxThreads", 200)),
        one_core: false,
        passes_options: true,
        see: "maxThreads in server.xml",
        ..PLAIN
    },
    Server {
        name: "PM2 7",
        // `pm2` without the digit, which may be a version.
        programs: Words("pm2-runtime pm2-docker pm"),
        prefers_file: true,
        prefix: "PM2_",
        processes: count("-i instances", 1).with_zero(Zero::AllCores),
        see: "pm2 --instances",
        ..PLAIN
    },
    NODE,
    Server {
        name: "PgBouncer 1.25",
        programs: Words("pgbouncer"),
        images: Words("pgbouncer"),
        format: texts::PGBOUNCER,
        mode: event_loop(
            count("max_client_conn $PGBOUNCER_MAX_CLIENT_CONN", 100).with_zero(Zero::Closed),
        ),
        see: "PgBouncer's max_client_conn",
        ..PLAIN
    },
    Server {
        name: "PostgreSQL 15",
        images: Words("postgres postgresql postgis timescaledb pgvector"),
        format: texts::POSTGRESQL,
        file_options: Words("config_file"),
        mode: blocking(count("-N max_connections $POSTGRESQL_MAX_CONNECTIONS", 100)),
        reserved_connections: Some(3),
        prefix: "POSTGRESQL_",
        one_core: false,
        see: "PostgreSQL's max_connections",
        ..PLAIN
    },
    Server {
        name: "MySQL",
        programs: Words("mysqld mariadbd"),
        images: Words("mysql mysql-server mariadb percona-server"),
        format: texts::MYSQL,
        file_options: Words("defaults-file defaults-extra-file"),
        mode: blocking(count("max_connections", 151)),
        reserved_connections: Some(0),
        prefix: "MYSQL_",
        one_core: false,
        see: "MySQL's max_connections",
        ..PLAIN
    },
    Server {
        name: "Redis",
        programs: Words("redis-server valkey-server"),
        images: Words("redis valkey redis-stack redis-stack-server"),
        see: "Redis runs one command at a time",
        ..PLAIN
    },
];
