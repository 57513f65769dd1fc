//! A minimal HTTP/1.1 server for the lying node, with one request per connection.

use super::{BlockProducingChains, LyingNodeChains, MockResponse, NodeBehaviour, respond};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// The maximum request size. It is enough for a request with 10,000 scanned codes.
const MAX_REQUEST_BYTES: u64 = 2 << 20;

/// Serves connections until the process exits.
pub fn serve(listener: &TcpListener, world: LyingNodeChains) {
    let world = Arc::new(Mutex::new(BlockProducingChains::new(world)));
    for stream in listener.incoming().filter_map(Result::ok) {
        let world = Arc::clone(&world);
        thread::spawn(move || {
            // A client that hangs up is not a failure of this server.
            let _ = handle_connection(stream, &world);
        });
    }
}

/// Returns the system time in Unix ms.
pub fn now_ms() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |time| time.as_millis() as u64)
}

fn handle_connection(mut stream: TcpStream, world: &Mutex<BlockProducingChains>) -> std::io::Result<()> {
    stream.set_read_timeout(Some(Duration::from_secs(10)))?;
    let mut reader = BufReader::new(stream.try_clone()?.take(MAX_REQUEST_BYTES));
    let mut first = String::new();
    reader.read_line(&mut first)?;
    let length = content_length(&mut reader)?;
    let mut body = vec![0; length.min(MAX_REQUEST_BYTES as usize)];
    reader.read_exact(&mut body)?;
    let [method, target, _] = first.split_whitespace().collect::<Vec<_>>()[..] else { return Ok(()) };
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    if method == "OPTIONS" {
        return stream.write_all(PREFLIGHT.as_bytes());
    }
    let Some((behaviour, rest)) = NodeBehaviour::split_path(path) else {
        return stream.write_all(b"HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
    };
    thread::sleep(behaviour.delay());
    let world = world.lock().unwrap_or_else(std::sync::PoisonError::into_inner).at(now_ms());
    send(&mut stream, &respond(&world, behaviour, rest, query, &body))
}

/// Reads the headers and returns the body length.
fn content_length(reader: &mut impl BufRead) -> std::io::Result<usize> {
    let mut length = 0;
    loop {
        let mut line = String::new();
        if reader.read_line(&mut line)? == 0 || line.trim().is_empty() {
            return Ok(length);
        }
        if let Some((name, value)) = line.split_once(':')
            && name.eq_ignore_ascii_case("content-length")
        {
            length = value.trim().parse().unwrap_or(0);
        }
    }
}

fn send(stream: &mut TcpStream, response: &MockResponse) -> std::io::Result<()> {
    let MockResponse { status, media_type, body, missing_bytes, location } = response;
    let length = body.len() + missing_bytes;
    let location = location.map(|to| format!("Location: {to}\r\n")).unwrap_or_default();
    let head = format!(
        "HTTP/1.1 {status} Answer\r\nContent-Type: {media_type}\r\nContent-Length: {length}\r\n{location}\
         Access-Control-Allow-Origin: *\r\nCache-Control: no-store\r\nConnection: close\r\n\r\n"
    );
    stream.write_all(head.as_bytes())?;
    stream.write_all(body)?;
    stream.flush()
}

const PREFLIGHT: &str = "HTTP/1.1 204 No Content\r\nAccess-Control-Allow-Origin: *\r\nAccess-Control-Allow-Headers: content-type\r\n\
    Access-Control-Allow-Methods: GET, POST\r\nConnection: close\r\n\r\n";
