//! As much of HTTP/1.1 as the page needs: one request for each connection, with limits on its size and time.

use std::fmt::Display;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::time::Duration;

/// The most bytes before a body. Browsers send the cookies of all other servers on this machine, too.
const MAX_HEAD: u64 = 64 << 10;
const MAX_HEADERS: usize = 64;
/// The most bytes of a body; `transport.js` has the same number.
const MAX_BODY: u64 = 64 << 20;
/// How long a client may neither send nor read.
const PATIENCE: Duration = Duration::from_secs(10);

/// A request whose body has not been read.
pub(super) struct Head {
    pub(super) method: String,
    pub(super) path: String,
    pub(super) query: String,
    headers: Vec<(String, String)>,
}

/// Why a request is not answered.
pub(super) struct Refusal {
    pub(super) status: &'static str,
    pub(super) message: String,
}

pub(super) struct Connection<'a> {
    pub(super) stream: &'a TcpStream,
    reader: BufReader<&'a TcpStream>,
}

impl Head {
    /// The value of a header; several are joined by commas.
    pub(super) fn header(&self, name: &str) -> Option<String> {
        let all = self.headers.iter();
        let named = all.filter(|(known, _)| known.eq_ignore_ascii_case(name));
        let values = named.map(|(_, value)| value.clone());
        values.reduce(|all, value| format!("{all}, {value}"))
    }
}

impl Refusal {
    pub(super) fn new(status: &'static str, message: impl Display) -> Self {
        let message = message.to_string();
        Self { status, message }
    }

    pub(super) fn invalid(why: impl Display) -> Self {
        Self::new(
            "400 Bad Request",
            format!("the request is not valid: {why}"),
        )
    }
}

impl<'a> Connection<'a> {
    pub(super) fn new(stream: &'a TcpStream) -> io::Result<Self> {
        stream.set_read_timeout(Some(PATIENCE))?;
        stream.set_write_timeout(Some(PATIENCE))?;
        stream.set_nodelay(true)?;
        let reader = BufReader::new(stream);
        Ok(Self { stream, reader })
    }

    /// `None` if the client sends nothing: browsers open connections in advance.
    pub(super) fn head(&mut self) -> Result<Option<Head>, Refusal> {
        if !self.reader.fill_buf().is_ok_and(|bytes| !bytes.is_empty()) {
            return Ok(None);
        }
        let (mut bytes, mut limited) = (Vec::new(), (&mut self.reader).take(MAX_HEAD));
        // Up to the empty line.
        while limited
            .read_until(b'\n', &mut bytes)
            .map_err(Refusal::invalid)?
            > 2
        {}
        let mut headers = [httparse::EMPTY_HEADER; MAX_HEADERS];
        let mut request = httparse::Request::new(&mut headers);
        if request
            .parse(&bytes)
            .map_err(Refusal::invalid)?
            .is_partial()
        {
            return Err(Refusal::invalid("its headers are too long, or cut off"));
        }
        let target = request.path.unwrap_or_default();
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let header = |it: &httparse::Header<'_>| {
            (it.name.to_owned(), String::from_utf8_lossy(it.value).into())
        };
        Ok(Some(Head {
            method: request.method.unwrap_or_default().to_owned(),
            path: path.to_owned(),
            query: query.to_owned(),
            headers: request.headers.iter().map(header).collect(),
        }))
    }

    pub(super) fn body(&mut self, head: &Head) -> Result<String, Refusal> {
        let length = head.header("content-length").and_then(|it| it.parse().ok());
        let missing = || Refusal::new("411 Length Required", "the request has no Content-Length");
        let length: u64 = length.ok_or_else(missing)?;
        if length > MAX_BODY {
            let message = format!("the request is larger than {} MiB", MAX_BODY >> 20);
            return Err(Refusal::new("413 Content Too Large", message));
        }
        let mut body = String::new();
        let read = (&mut self.reader).take(length).read_to_string(&mut body);
        if read.map_err(Refusal::invalid)? as u64 != length {
            return Err(Refusal::invalid("it is cut off"));
        }
        Ok(body)
    }

    /// Starts the response; it ends with the connection. The page itself has the rest of its content policy.
    pub(super) fn respond(&self, status: &str, content_type: &str) -> io::Result<()> {
        self.write(&format!(
            "HTTP/1.1 {status}\r\n\
             Content-Type: {content_type}; charset=utf-8\r\n\
             Connection: close\r\n\
             Cache-Control: no-store\r\n\
             Content-Security-Policy: frame-ancestors 'none'\r\n\
             Cross-Origin-Opener-Policy: same-origin\r\n\
             Cross-Origin-Resource-Policy: same-origin\r\n\
             Referrer-Policy: same-origin\r\n\
             X-Content-Type-Options: nosniff\r\n\r\n"
        ))
    }

    pub(super) fn redirect(&self, url: &str) -> io::Result<()> {
        self.respond(&format!("303 See Other\r\nLocation: {url}"), "text/plain")
    }

    pub(super) fn write(&self, text: &str) -> io::Result<()> {
        let mut stream = self.stream;
        stream.write_all(text.as_bytes())
    }

    /// Reads what the client still sends: unread bytes would reset the connection, and the response could be lost.
    pub(super) fn close(self) -> io::Result<()> {
        self.stream.shutdown(Shutdown::Write)?;
        io::copy(&mut self.reader.take(MAX_BODY), &mut io::sink()).map(drop)
    }
}
