//! Decoder behaviour on malformed input: flipped, truncated or extended bytes, and malicious counts.

use medproof_core::{
    anchor::Anchor,
    client::{Client, Update},
    encoding::{Message, WireFormat, put_bytes16, put_count16},
    header::Header,
    proof::{Proof, QrProof},
    scan::{ParseMode as Reading, parse},
    text,
};
use medproof_tests::{
    allocation::{memory_limit, peak_of},
    honest::HonestChainFixture,
    rng::Rng,
    seeded::{self, GenerateFromSeed, WireFormatCase},
    stock::gtin,
};

/// The maximum input length for exhaustive testing, which tries all 255 other values for each byte. Longer inputs get
/// only three other values per byte.
const MAX_EXHAUSTIVE_BYTES: usize = 160;

/// The maximum sample length. Longer samples add no coverage.
const MAX_SAMPLE_BYTES: usize = 3_000;

#[test]
fn a_flipped_byte_is_refused_or_another_value() {
    for wire_type in seeded::all() {
        let (mut flips, mut accepted) = (0_u32, 0_u32);
        for bytes in (0..20)
            .map(|seed| (wire_type.seeded)(&mut Rng(seed)))
            .filter(|bytes| bytes.len() <= MAX_SAMPLE_BYTES)
            .take(3)
        {
            each_flip(&bytes, MAX_EXHAUSTIVE_BYTES, |flipped| {
                flips += 1;
                accepted += u32::from(wire_type.accepts(flipped));
            });
        }
        println!("flips\t{}\t{flips}\taccepted as another value\t{accepted}", wire_type.name);
    }
}

#[test]
fn cut_and_lengthened_bytes_are_refused_or_another_value() {
    for wire_type in seeded::all() {
        for seed in 0..8 {
            let bytes = (wire_type.seeded)(&mut Rng(seed));
            (0..bytes.len()).for_each(|len| _ = wire_type.accepts(&bytes[..len]));
            (0..=255).for_each(|last| _ = wire_type.accepts(&[&bytes[..], &[last]].concat()));
        }
    }
}

#[test]
fn a_message_is_of_one_type_version_and_suite() {
    for wire_type in seeded::MESSAGES {
        let bytes = (wire_type.seeded)(&mut Rng(1));
        for other in seeded::MESSAGES.into_iter().filter(|other| other.name != wire_type.name) {
            assert!(!other.accepts(&bytes), "{} is taken for {}", wire_type.name, other.name);
        }
        for offset in 0..7 {
            let mut other = bytes.clone();
            other[offset] ^= 0x40;
            // A header with an unknown version or suite (bytes 5 and 6) still decodes, because its leading fields have
            // a fixed layout.
            assert_eq!(
                wire_type.accepts(&other),
                wire_type.name == "header" && offset > 4,
                "{} at {offset}",
                wire_type.name
            );
        }
    }
}

#[test]
fn no_flipped_proof_is_trusted() {
    let honest = HonestChainFixture::default();
    for (name, scan, proof) in &honest.proofs {
        let bytes = proof.to_bytes();
        assert!(honest.trusts(scan, &bytes), "{name}");
        let flips = each_flip(&bytes, 0, |flipped| {
            if honest.trusts(scan, flipped) {
                assert_eq!(Proof::from_bytes(flipped).as_ref(), Ok(proof), "{name}");
            }
        });
        println!("flips through verify\t{name}\t{flips}");
    }
}

#[test]
fn no_flipped_qr_proof_is_trusted() {
    let honest = HonestChainFixture::default();
    for (name, scan, proof) in &honest.proofs {
        let Some(short) = QrProof::from_proof(proof) else { continue };
        let bytes = short.to_bytes();
        assert!(honest.trusts(scan, &bytes), "{name}");
        let flips = each_flip(&bytes, 0, |flipped| {
            if honest.trusts(scan, flipped) {
                assert_eq!(QrProof::from_bytes(flipped).as_ref(), Ok(&short), "{name}");
            }
        });
        println!("flips through verify\t{name} qr\t{flips}");
    }
}

#[test]
fn no_flipped_bucket_is_trusted() {
    let honest = HonestChainFixture::default();
    for (name, scan, bucket) in &honest.buckets {
        let bytes = bucket.to_bytes();
        assert!(honest.trusts_bucket(scan, &bytes), "{name}");
        let flips = each_flip(&bytes, 0, |flipped| {
            if honest.trusts_bucket(scan, flipped) {
                assert!(honest.is_known_bucket(flipped), "{name}");
            }
        });
        println!("flips through verify_bucket\t{name}\t{flips}");
    }
}

#[test]
fn no_flipped_update_is_accepted() {
    let honest = HonestChainFixture::default();
    let bytes = honest.update.to_bytes();
    assert!(honest.accepts_update(&bytes), "the honest update");
    let flips = each_flip(&bytes, 0, |flipped| {
        if honest.accepts_update(flipped) {
            assert_eq!(Update::from_bytes(flipped).as_ref(), Ok(&honest.update));
        }
    });
    println!("flips through advance\tupdate\t{flips}");
}

#[test]
fn an_unchanged_next_set_has_one_spelling_in_a_qr_proof() {
    let honest = HonestChainFixture::default();
    let (_, scan, proof) = &honest.proofs[0];
    let bytes = QrProof::from_proof(proof).expect("has a short form").to_bytes();
    let keys_len: usize = proof.keys().iter().map(|key| key.to_wire().len()).sum();
    // The flag for a changed validator set follows the prelude, key count, keys, height, time, parent hash, log size,
    // log root and rules version.
    let flag = 7 + 1 + keys_len + 8 + 8 + 32 + 8 + 32 + 4;
    assert_eq!(bytes[flag], 0);
    let set_hash = &honest.anchor.set().hash().0[..];
    let spelt_out = [&bytes[..flag], &[1], set_hash, &bytes[flag + 1..]].concat();
    let verdict = honest.verify(&mut honest.client(), scan, &spelt_out);
    assert_eq!(verdict.reasons, ["trust.message.value"]);
}

#[test]
fn client_memory_rejects_duplicate_entries() {
    let honest = HonestChainFixture::default();
    let mut client = honest.client();
    let (_, scan, proof) = &honest.proofs[0];
    honest.verify(&mut client, scan, &proof.to_bytes());
    let bytes = client.to_bytes();
    assert!(seeded::named("memory").accepts(&bytes));
    // The saved client state ends with one certified header and its certificate, one seen pack, and a flag for "no
    // fork".
    let seen_at = bytes.len() - 1 - 40;
    let mut certified = proof.header().to_wire();
    proof.certificate().put(&mut certified);
    let certified_at = seen_at - 2 - certified.len();
    let [before, entry, seen] = [&bytes[..certified_at], &certified, &bytes[seen_at - 2..]];
    assert_eq!([before, entry, seen].concat(), bytes);
    let twice = |count: &[u8], entry: &[u8]| -> Vec<u8> {
        assert_eq!(count, [0, 1]);
        [&[0, 2][..], entry, entry].concat()
    };
    let seen_twice = [&bytes[..seen_at - 2], &twice(&bytes[seen_at - 2..seen_at], &bytes[seen_at..seen_at + 40]), &[0]];
    let certified_twice =
        [&before[..certified_at - 2], &twice(&before[certified_at - 2..], entry), &bytes[seen_at - 2..]];
    for hostile in [seen_twice.concat(), certified_twice.concat()] {
        assert_eq!(Client::from_bytes(&hostile).map(drop), Err(medproof_core::encoding::DecodeError::Order));
    }
}

#[test]
fn honest_messages_are_within_the_bound() {
    for wire_type in seeded::all() {
        for seed in 0..20 {
            decode_within_bound(&wire_type, &(wire_type.seeded)(&mut Rng(seed)));
        }
    }
}

#[test]
fn hostile_lengths_and_counts_stay_within_the_allocation_bound() {
    for wire_type in seeded::all() {
        let bytes = (wire_type.seeded)(&mut Rng(5));
        for at in 0..bytes.len() {
            for hostile in [0xff, 0x7f, 0x01] {
                let mut longer = bytes.clone();
                longer[at] = hostile;
                if let Some(next) = longer.get_mut(at + 1) {
                    *next = 0xff;
                }
                decode_within_bound(&wire_type, &longer);
                longer.truncate(at + 2);
                decode_within_bound(&wire_type, &longer);
            }
        }
        for filler in [0x00, 0x01, 0x20, 0xff] {
            for len in [1, 10, 1_000, 65_536, 1 << 20] {
                decode_within_bound(&wire_type, &vec![filler; len]);
                // Start the input with the first bytes of a valid message, so that the decoder gets far enough to parse
                // the filler bytes as counts and entries.
                for prefix_len in [7, 8, 40, 72, 128, 160] {
                    let mut input = vec![filler; len.max(prefix_len)];
                    input[..prefix_len.min(bytes.len())].copy_from_slice(&bytes[..prefix_len.min(bytes.len())]);
                    decode_within_bound(&wire_type, &input);
                }
            }
        }
    }
}

#[test]
fn many_minimal_entries_stay_within_the_allocation_bound() {
    let mut rng = Rng(9);
    let header = Header::seeded(&mut rng);
    let rest = {
        let mut rest = header.to_wire();
        medproof_core::certificate::Certificate::seeded(&mut rng).put(&mut rest);
        rest
    };
    let prelude = |wire_type: &str| (seeded::named(wire_type).seeded)(&mut Rng(1))[..7].to_vec();

    // A proof with 10,000 lookup keys, each a three-character national code that takes six bytes.
    let mut codes: Vec<[u8; 3]> = Vec::new();
    for first in b'A'..=b'Z' {
        for second in b'A'..=b'Z' {
            (b'0'..=b'9').chain(b'A'..=b'Z').for_each(|third| codes.push([first, second, third]));
        }
    }
    let mut proof = prelude("proof");
    put_count16(&mut proof, 10_000);
    codes.iter().take(10_000).for_each(|code| proof.extend([&[1, 4, 3][..], code].concat()));
    let keys_end = proof.len();
    put_count16(&mut proof, 0);
    proof.extend(&rest);
    proof.extend([0, 1, 0, 0]);
    assert!(decode_within_bound(&seeded::named("proof"), &proof));

    // Updates and proofs with up to 1,000 hand-overs of the smallest possible size.
    let unknown = [&b"MPRF\x02\x01\x01"[..], &[0; 112]].concat();
    let mut hand_over = Vec::new();
    put_bytes16(&mut hand_over, &unknown);
    hand_over.extend([0; 44]);
    hand_over.extend([0, 1, 0]);
    hand_over.extend([0, 1]);
    hand_over.extend([7; 32]);
    hand_over.extend([0, 0, 0, 1]);
    assert!(decode_within_bound(&seeded::named("hand-over"), &hand_over));
    for count in [513, 600, 1_000] {
        let mut update = prelude("update");
        put_count16(&mut update, count);
        update.extend(hand_over.repeat(count));
        update.extend(&rest);
        update.push(0);
        assert!(decode_within_bound(&seeded::named("update"), &update));
        let mut both = proof[..keys_end].to_vec();
        put_count16(&mut both, count);
        both.extend(hand_over.repeat(count));
        both.extend(&rest);
        both.extend([0, 1, 0, 0]);
        assert!(decode_within_bound(&seeded::named("proof"), &both));
    }

    // A disclosure with 1,000 fields, each with a one-letter name.
    let mut disclosure = prelude("disclosure");
    disclosure.extend([0; 32]);
    disclosure.extend(1_000_u16.to_be_bytes());
    put_count16(&mut disclosure, 1_000);
    for index in 0..1_000_u16 {
        disclosure.extend(index.to_be_bytes());
        disclosure.extend([1, b'a', 0, 0]);
        disclosure.extend([0; 33]);
    }
    assert!(decode_within_bound(&seeded::named("disclosure"), &disclosure));

    // A custody chain with 10,000 steps.
    let mut chain = Vec::new();
    put_count16(&mut chain, 10_000);
    chain.resize(2 + 400_000, 0);
    assert!(decode_within_bound(&seeded::named("custody-chain"), &chain));

    // A saved client state with 20,000 validator sets, nearly all with a single validator.
    let anchor = Anchor::seeded(&mut rng);
    let newest_set = anchor.set().to_wire();
    let client = Client::new(anchor).to_bytes();
    let (newest_end, set_len) = {
        let anchor_len = usize::from(u16::from_be_bytes([client[7], client[8]]));
        let header_len = usize::from(u16::from_be_bytes([client[9 + anchor_len], client[10 + anchor_len]]));
        (11 + anchor_len + header_len, 48)
    };
    let mut memory = client[..newest_end].to_vec();
    put_count16(&mut memory, 20_000);
    for height in 0..20_000_u64 {
        memory.extend(height.to_be_bytes());
        memory.extend(vec![0; set_len - 8]);
        if height == 19_999 {
            memory.extend(&newest_set);
        } else {
            memory.extend(&hand_over[hand_over.len() - 38..]);
        }
    }
    memory.extend([0; 40]);
    memory.extend([0; 5]);
    assert!(decode_within_bound(&seeded::named("memory"), &memory));
}

#[test]
fn text_and_scans_are_within_the_bound() {
    for len in [0, 1, 2, 3, 100, 2_000, 100_000] {
        for filler in ["0", "A", ":", "é", "\u{1d}", "01", "]d2", "%", "(", "21"] {
            let data = filler.repeat(len / filler.len() + 1);
            for text in
                [data.clone(), format!("MP1:{data}"), format!("mp1={data}"), format!("]d201{}21{data}", gtin(1))]
            {
                let work = || (text::from_qr_text(&text), text::from_fragment(&text));
                let (_, peak) = peak_of(work);
                assert!(peak <= memory_limit(text.len()), "text of {}: {peak}", text.len());
                for mode in [Reading::Strict, Reading::Tolerant] {
                    let (_, peak) = peak_of(|| parse(&text, mode));
                    assert!(peak <= memory_limit(text.len()), "scan of {}: {peak}", text.len());
                }
            }
        }
    }
}

/// Calls `check` on copies of `bytes` with one byte changed. Tries all 255 other values per byte if the input is at
/// most `small_bytes` long, and three otherwise. Returns the number of calls.
fn each_flip(bytes: &[u8], small_bytes: usize, mut check: impl FnMut(&[u8])) -> usize {
    let mut flipped = bytes.to_vec();
    let mut flips = 0;
    for at in 0..bytes.len() {
        let changes: Vec<u8> = if bytes.len() <= small_bytes { (1..=255).collect() } else { vec![0x01, 0x80, 0xff] };
        for change in changes {
            flipped[at] = bytes[at] ^ change;
            check(&flipped);
            flips += 1;
        }
        flipped[at] = bytes[at];
    }
    flips
}

/// Decodes `bytes` and asserts that peak allocation stays within the limit. Returns true if the bytes were accepted.
fn decode_within_bound(wire_type: &WireFormatCase, bytes: &[u8]) -> bool {
    let (accepted, peak) = peak_of(|| (wire_type.decode)(bytes));
    assert!(peak <= memory_limit(bytes.len()), "{}: {peak} for {}", wire_type.name, bytes.len());
    accepted
}
