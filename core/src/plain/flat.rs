//! The plain-data API as flat bytes. No binding uses it, and it gets no new functions. It stays because it was released.
//!
//! ```text
//! request = fields
//! answer  = 1 ‖ fields, or 0 ‖ problem
//! field   = a flag or small number as one byte | a number as u64 | text or bytes as len u32 ‖ bytes
//!           | something optional as 0, or 1 ‖ field | a list as len u32 ‖ fields | a record as its fields
//! ```
//!
//! All numbers are little-endian, and a record's fields appear in declaration order. A truncated request fails with the
//! problem `request.malformed`.

mod fields;
mod records;

use super::{Client, Problem, check_fork as fork_height, message_from_text as message, read_scan, scan_codes as codes};
use alloc::vec::Vec;
use fields::{RequestReader, ResponseWriter};
use records::ResponseValue;

/// Encodes `problem` as an error response.
#[must_use]
pub fn problem(problem: &Problem) -> Vec<u8> {
    let mut response = ResponseWriter::new();
    false.put(&mut response);
    problem.put(&mut response);
    response.into_bytes()
}

/// Encodes a number as a response.
#[must_use]
pub fn number(number: u64) -> Vec<u8> {
    respond(&[], &mut |_, response| {
        number.put(response);
        Ok(())
    })
}

/// Returns the chain's name and demo flag, the anchor's fingerprint, height and time, the newest height, the log size
/// for the next update, and any fork evidence.
#[must_use]
pub fn info(client: &Client) -> Vec<u8> {
    respond(&[], &mut |_, response| {
        client.anchor().put(response);
        client.height().put(response);
        client.history_size().put(response);
        client.fork().put(response);
        Ok(())
    })
}

/// Returns the client state to save.
#[must_use]
pub fn memory(client: &Client) -> Vec<u8> {
    respond(&[], &mut |_, response| {
        client.memory().put(response);
        Ok(())
    })
}

/// Takes a scan and a number of bits. Returns the bucket prefix, if the scan identifies one pack.
#[must_use]
pub fn bucket_prefix(client: &Client, request: &[u8]) -> Vec<u8> {
    respond(request, &mut |request, response| {
        client.bucket_prefix(request.text()?, request.byte()?).put(response);
        Ok(())
    })
}

/// Takes an update and the current time. Returns the result of applying it.
#[must_use]
pub fn advance(client: &mut Client, request: &[u8]) -> Vec<u8> {
    respond(request, &mut |request, response| {
        client.advance(request.bytes()?, request.number()?)?.put(response);
        Ok(())
    })
}

/// Takes a scan, proof, current time and policy. Returns a verdict.
#[must_use]
pub fn verify(client: &mut Client, request: &[u8]) -> Vec<u8> {
    respond(request, &mut |request, response| {
        let (scan, proof, now_ms) = (request.text()?, request.bytes()?, request.number()?);
        client.judge(scan, proof, now_ms, &request.policy()?).put(response);
        Ok(())
    })
}

/// Takes scans, a proof for all their codes, the current time and a policy. For each scan, returns the verdict, the
/// chosen interpretation and its unambiguous code. For each scanned logistic unit, also returns how much of its
/// contents was scanned.
#[must_use]
pub fn settle(client: &mut Client, request: &[u8]) -> Vec<u8> {
    respond(request, &mut |request, response| {
        let (scans, proof, now_ms) = (request.texts()?, request.bytes()?, request.number()?);
        let (settled, contents) = client.judge_all(&scans, proof, now_ms, &request.policy()?);
        settled.as_slice().put(response);
        contents.as_slice().put(response);
        Ok(())
    })
}

/// Takes a scan, bucket, current time and policy. Returns a verdict.
#[must_use]
pub fn verify_bucket(client: &mut Client, request: &[u8]) -> Vec<u8> {
    respond(request, &mut |request, response| {
        let (scan, bucket, now_ms) = (request.text()?, request.bytes()?, request.number()?);
        client.judge_bucket(scan, bucket, now_ms, &request.policy()?).put(response);
        Ok(())
    })
}

/// Takes a scan, bundle, current time and policy. Returns a verdict, the product and issuer information, the timeline,
/// and the parts that failed verification.
#[must_use]
pub fn verify_bundle(client: &mut Client, request: &[u8]) -> Vec<u8> {
    respond(request, &mut |request, response| {
        let (scan, bundle, now_ms) = (request.text()?, request.bytes()?, request.number()?);
        client.judge_bundle(scan, bundle, now_ms, &request.policy()?).put(response);
        Ok(())
    })
}

/// Takes scans, a proof, the current time and a policy. Returns the verdicts, and how much of each scanned logistic
/// unit's contents was scanned.
#[must_use]
pub fn verify_many(client: &mut Client, request: &[u8]) -> Vec<u8> {
    respond(request, &mut |request, response| {
        let (scans, proof, now_ms) = (request.texts()?, request.bytes()?, request.number()?);
        client.judge_many(&scans, proof, now_ms, &request.policy()?).put(response);
        Ok(())
    })
}

/// Takes the text of a scan and a strictness flag. Returns the parse result.
#[must_use]
pub fn parse_scan(request: &[u8]) -> Vec<u8> {
    respond(request, &mut |request, response| {
        read_scan(request.text()?, request.flag()?).put(response);
        Ok(())
    })
}

/// Takes the text of a scan. Returns one unambiguous code for each possible interpretation.
#[must_use]
pub fn scan_codes(request: &[u8]) -> Vec<u8> {
    respond(request, &mut |request, response| {
        codes(request.text()?).as_slice().put(response);
        Ok(())
    })
}

/// Takes fork evidence. Returns its height.
#[must_use]
pub fn check_fork(request: &[u8]) -> Vec<u8> {
    respond(request, &mut |request, response| {
        fork_height(request.bytes()?)?.put(response);
        Ok(())
    })
}

/// Takes QR code text or a URL fragment. Returns the message in it, if any.
#[must_use]
pub fn message_from_text(request: &[u8]) -> Vec<u8> {
    respond(request, &mut |request, response| {
        message(request.text()?).put(response);
        Ok(())
    })
}

/// Takes a type and a message. Returns the re-encoded message.
#[must_use]
pub fn read_message(request: &[u8]) -> Vec<u8> {
    respond(request, &mut |request, response| {
        super::read_message(request.text()?, request.bytes()?)?.put(response);
        Ok(())
    })
}

type RequestHandler<'a> = &'a mut dyn FnMut(&mut RequestReader<'_>, &mut ResponseWriter) -> Result<(), Problem>;

fn respond(request: &[u8], handler: RequestHandler<'_>) -> Vec<u8> {
    let mut response = ResponseWriter::new();
    true.put(&mut response);
    match handler(&mut RequestReader::new(request), &mut response) {
        Ok(()) => response.into_bytes(),
        Err(refusal) => problem(&refusal),
    }
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::{
        Client, RequestReader, advance, check_fork, info, memory, message_from_text, parse_scan, read_message, verify,
        verify_bucket, verify_many,
    };
    use crate::{
        anchor::Anchor,
        encoding::Message,
        header::Header,
        sample::{fields, set},
    };
    use alloc::{string::String, vec::Vec};

    /// Encodes text or bytes as a field.
    fn field(bytes: &[u8]) -> Vec<u8> {
        let mut field = Vec::from((bytes.len() as u32).to_le_bytes());
        field.extend_from_slice(bytes);
        field
    }

    #[test]
    fn a_request_that_ends_early_is_malformed() {
        let whole = [field("(01)09504000059101".as_bytes()), Vec::from([0])].concat();
        assert_eq!(parse_scan(&whole).first(), Some(&1));
        for (len, _) in whole.iter().enumerate() {
            let response = parse_scan(whole.get(..len).unwrap_or_default());
            let mut fields = RequestReader::new(&response);
            assert_eq!(fields.flag().ok(), Some(false));
            assert_eq!(fields.text().ok(), Some("request.malformed"));
        }
        assert_eq!(parse_scan(&[field(&[0xff]), Vec::from([0])].concat()).first(), Some(&0));
    }

    #[test]
    fn responses_start_with_a_success_flag() {
        assert_eq!(check_fork(&field(b"no fork")).first(), Some(&0));
        assert_eq!(read_message(&[field(b"proof"), field(b"none")].concat()).first(), Some(&0));
        assert_eq!(message_from_text(&field(b"neither")), [1, 0]);
    }

    #[test]
    fn request_fields_round_trip() {
        let texts = [Vec::from(2_u32.to_le_bytes()), field(b"a"), field("\u{4e2d}".as_bytes())].concat();
        assert_eq!(RequestReader::new(&texts).texts().ok(), Some(Vec::from(["a", "\u{4e2d}"].map(String::from))));
        assert_eq!(RequestReader::new(&[1, 7, 0, 0, 0, 0, 0, 0, 0]).optional_number().ok(), Some(Some(7)));
        assert_eq!(RequestReader::new(&[0]).optional_number().ok(), Some(None));
    }

    const SCAN: &[u8] = b"]d2010950400005910121S1";

    fn client() -> (Client, Vec<u8>) {
        let set = set(&[1]);
        let anchor = Anchor::new("chain", true, Header::from(&fields(&set)), set, 1_000).expect("an anchor").to_bytes();
        (Client::new(&anchor).expect("a client"), anchor)
    }

    /// Builds the fields that follow the scans: an invalid proof, the header's time and a default policy.
    fn request_tail() -> Vec<u8> {
        let now = fields(&set(&[1])).time.0.to_le_bytes();
        [field(b"none"), Vec::from(now), field(b"buyer"), field(b"online"), Vec::from([0; 3])].concat()
    }

    #[test]
    fn encodes_client_info() {
        let (client, anchor) = client();
        let (encoded, shown) = (info(&client), client.anchor());
        let mut fields = RequestReader::new(&encoded);
        assert_eq!(
            (fields.flag().ok(), fields.text().ok(), fields.flag().ok()),
            (Some(true), Some("chain"), Some(true))
        );
        assert_eq!(fields.text().ok(), Some(shown.fingerprint.as_str()));
        for number in [shown.height, shown.time_ms, client.height(), client.history_size()] {
            assert_eq!(fields.number().ok(), Some(number));
        }
        assert_eq!((fields.flag().ok(), fields.flag().is_err()), (Some(false), true), "no fork, and nothing behind");
        let stored = memory(&client);
        let stored = RequestReader::new(stored.get(1..).unwrap_or_default()).bytes().ok().map(Vec::from);
        assert_eq!(
            stored.and_then(|stored| Client::resume(&anchor, &stored).ok()).map(|c| c.height()),
            Some(shown.height)
        );
    }

    #[test]
    fn encodes_verdicts() {
        let (mut client, _) = client();
        let request = [field(SCAN), request_tail()].concat();
        for response in [verify(&mut client, &request), verify_bucket(&mut client, &request)] {
            let mut fields = RequestReader::new(&response);
            assert_eq!((fields.flag().ok(), fields.text().ok()), (Some(true), Some("cannot-tell")));
            assert_eq!(fields.texts().ok(), Some(Vec::from(["trust.message.magic".into()])));
            assert_eq!((fields.text().ok(), fields.flag().ok()), (Some("invalid"), Some(true)), "trust, and a problem");
            assert_eq!((fields.text().ok(), fields.flag().ok()), (Some("trust.message.magic"), Some(false)));
        }
        let many = verify_many(&mut client, &[Vec::from(1_u32.to_le_bytes()), request].concat());
        assert_eq!(many.get(..5), Some(&[1, 1, 0, 0, 0][..]), "one verdict");
        assert_eq!(RequestReader::new(many.get(5..).unwrap_or_default()).text().ok(), Some("cannot-tell"));
        let refused = advance(&mut client, &request_tail());
        assert_eq!(RequestReader::new(refused.get(1..).unwrap_or_default()).text().ok(), Some("trust.message.magic"));
    }
}
