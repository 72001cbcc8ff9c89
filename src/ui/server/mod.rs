//! Serves the page on the loopback address, and answers its messages with the native engine.
//!
//! | request | body | response |
//! | --- | --- | --- |
//! | `GET /` | | the page |
//! | `GET /?code=…` | | a redirect to the address with the token, once |
//! | `POST /ask` | a message of `api` | lines with the share that is done, then the reply; closing the connection stops the work |
//! | `POST /follow` | the same | the same, but each line is JSON: `[share, [what is known so far, …]]` |
//! | `POST /save` | `{text, expected}`, and a `name` unless it is the first model | `{saved}` or `{error}` |
//! | `POST /create` | `{name, text}` | the same, for a model file that is not there yet |
//! | `POST /read` | `{name}` of a file that it may save | `{text}` or `{error}` |
//! | `POST /merge` | a list of `[base, ours, theirs]` | a list of `{text, conflicts}` |
//! | `POST /export` | `{name, text, files, title}` | `{html}` or `{error}` |

mod file;
mod guard;
mod http;
mod merge;
mod models;

use crate::{Error, Model, document};
use api::study::ReplicationCache;
use api::{Progress, Project};
use guard::{Access, Guard};
use http::{Connection, Head, Refusal};
use models::ModelFiles;
use serde::de::DeserializeOwned;
use serde_json::{Value as Json, json};
use std::fmt::Display;
use std::io::{self, Read};
use std::net::{Ipv4Addr, Shutdown, TcpListener, TcpStream};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::thread;
use std::time::Duration;

/// The connections that are served at a time; others wait.
const MAX_CONNECTIONS: usize = 32;
/// How often the progress is sent.
const TICK: Duration = Duration::from_millis(100);
/// That of a main thread, in bytes.
const STACK: usize = 8 << 20;

/// The local server of the page.
pub struct Server {
    listener: TcpListener,
    guard: Guard,
    project: Project,
    cache: ReplicationCache,
    files: ModelFiles,
    /// The threads that answer one question.
    threads: usize,
}

impl Server {
    /// Listens on a port of 127.0.0.1; 0 is any free one. It can read only the folder of the model, and without a model
    /// no file at all. A model that is not there starts blank. Each question gets as many threads as the current rayon pool has.
    ///
    /// # Errors
    /// The model cannot be read, or the port is taken.
    pub fn bind(port: u16, model: Option<&Path>) -> Result<Self, Error> {
        let files = ModelFiles::new(model)?;
        let project = match model.zip(model.and_then(Path::parent)) {
            Some((file, folder)) => {
                Project::in_folder(folder)?.with_main(crate::model::file_name(file))
            }
            None => Project::default(),
        };
        let taken = |error| {
            Error::System(format!(
                "cannot listen on 127.0.0.1:{port}: {error}; choose another port"
            ))
        };
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port)).map_err(taken)?;
        let guard = Guard::new(listener.local_addr().map_err(taken)?.port())
            .map_err(|error| Error::System(format!("cannot make a token: {error}")))?;
        Ok(Self {
            listener,
            guard,
            project,
            cache: ReplicationCache::default(),
            files,
            threads: rayon::current_num_threads(),
        })
    }

    /// The address of the page, with the token.
    pub fn url(&self) -> String {
        self.guard.url()
    }

    /// An address that leads to the page once, and only in the next half minute. Unlike the token, it may be on the command
    /// line of a browser, which other users can read.
    pub fn one_time_url(&self) -> String {
        self.guard.one_time_url()
    }

    /// Serves until the process ends.
    pub fn run(&self) -> ! {
        let accept = || -> ! {
            loop {
                match self.listener.accept() {
                    // A broken connection concerns only its client.
                    Ok((stream, _)) => drop(catch_unwind(AssertUnwindSafe(|| self.serve(&stream)))),
                    Err(_) => thread::sleep(TICK),
                }
            }
        };
        thread::scope(|scope| {
            for _ in 1..MAX_CONNECTIONS {
                // With fewer threads it still works.
                let _ = thread::Builder::new()
                    .stack_size(STACK)
                    .spawn_scoped(scope, accept);
            }
            accept()
        })
    }

    fn serve(&self, stream: &TcpStream) -> io::Result<()> {
        let mut connection = Connection::new(stream)?;
        let answered = connection.head().and_then(|head| match head {
            Some(head) => self.route(&head, &mut connection),
            None => Ok(Ok(())),
        });
        answered.unwrap_or_else(|refusal| {
            connection.respond(refusal.status, "text/plain")?;
            connection.write(&refusal.message)
        })?;
        connection.close()
    }

    /// The inner result is that of sending the response.
    fn route(
        &self,
        head: &Head,
        connection: &mut Connection<'_>,
    ) -> Result<io::Result<()>, Refusal> {
        if let Access::Redirect(url) = self.guard.check(head)? {
            return Ok(connection.redirect(&url));
        }
        let (content_type, content) = match (&*head.method, &*head.path) {
            ("GET", "/") => ("text/html", self.page()?),
            ("POST", "/ask" | "/follow") => {
                let message = connection.body(head)?;
                let line: Line = match &*head.path {
                    "/ask" => |it| format!("{:.3}\n", it.fraction()),
                    _ => |it| format!("{}\n", json!([it.fraction(), it.so_far()])),
                };
                return Ok(self.ask(&message, line, connection));
            }
            ("POST", "/save" | "/create" | "/read" | "/merge" | "/export") => {
                let reply = self.reply(&head.path, &connection.body(head)?)?;
                ("application/json", reply.to_string())
            }
            _ => return Err(Refusal::new("404 Not Found", "there is nothing here")),
        };
        let begun = connection.respond("200 OK", content_type);
        Ok(begun.and_then(|()| connection.write(&content)))
    }

    /// With the file as it is now, so that reloading shows what an editor has changed.
    fn page(&self) -> Result<String, Refusal> {
        let unreadable = |error| Refusal::new("500 Internal Server Error", error);
        Ok(document::served(self.files.first().map_err(unreadable)?))
    }

    fn reply(&self, path: &str, body: &str) -> Result<Json, Refusal> {
        Ok(match path {
            "/save" => self.files.save(&parsed(body)?),
            "/create" => self.files.create(&parsed(body)?),
            "/read" => self.files.read(&parsed(body)?),
            "/merge" => {
                let all = parsed::<Vec<[String; 3]>>(body)?.into_iter();
                all.map(|[base, ours, theirs]| json!(merge::merge(&base, &ours, &theirs)))
                    .collect()
            }
            _ => match self.export(parsed(body)?) {
                Ok(html) => json!({"html": html}),
                Err(Error::Model(error)) => json!({"error": error}),
                Err(error) => failure("system", error),
            },
        })
    }

    fn ask(&self, message: &str, line: Line, connection: &Connection<'_>) -> io::Result<()> {
        connection.respond("200 OK", "text/plain")?;
        let mut stream = connection.stream;
        stream.set_read_timeout(None)?;
        let progress = &Progress::new().with_cache(&self.cache);
        let (sender, replies) = mpsc::channel();
        thread::scope(|scope| {
            scope.spawn(move || sender.send(self.answer(message, progress)));
            scope.spawn(move || {
                // The client sends nothing more: this returns when the connection ends.
                let _ = stream.read(&mut [0]);
                progress.stop();
            });
            let sent = relay(&replies, &|| line(progress), connection);
            sent.and(stream.shutdown(Shutdown::Both))
        })
    }

    /// On threads of its own, so that a quick question does not wait for a search.
    fn answer(&self, message: &str, progress: &Progress) -> String {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(self.threads);
        match pool.stack_size(STACK).build() {
            Ok(pool) => pool.install(|| self.project.ask_json(message, progress)),
            Err(error) => failure("system", format!("cannot start threads: {error}")).to_string(),
        }
    }

    fn export(&self, mut model: Model) -> Result<String, Error> {
        let mut project = self.project.clone().with_main(&model.name);
        for (name, text) in model.files.iter().chain([(&model.name, &model.text)]) {
            project = project.with_file(name, &**text);
        }
        // The page has cut its own tables down already, to what this text and its earlier one read.
        for (name, table) in project.data_files()? {
            model.files.entry(name).or_insert(table);
        }
        document::standalone(Some(model))
    }
}

fn parsed<T: DeserializeOwned>(body: &str) -> Result<T, Refusal> {
    serde_json::from_str(body).map_err(Refusal::invalid)
}

/// Writes the progress as a line.
type Line = fn(&Progress) -> String;

/// Sends the progress until there is a reply, and then that.
fn relay(
    replies: &Receiver<String>,
    progress: &dyn Fn() -> String,
    to: &Connection<'_>,
) -> io::Result<()> {
    loop {
        match replies.recv_timeout(TICK) {
            Ok(reply) => return to.write(&reply),
            Err(RecvTimeoutError::Timeout) => to.write(&progress())?,
            Err(RecvTimeoutError::Disconnected) => {
                let why = "the engine has crashed: this is a bug in stormglass; please report it with the model";
                return to.write(&failure("bug", why).to_string());
            }
        }
    }
}

/// A reply in the form of an error of `api`.
fn failure(kind: &str, message: impl Display) -> Json {
    let mut diagnostic = api::Diagnostic::default();
    diagnostic.message = message.to_string();
    json!({"error": {"kind": kind, "diagnostics": [diagnostic]}})
}
