//! Exposes the verifier as raw wasm exports. It contains only the core crate, without bindings or glue code.
//!
//! `cargo xtask size` measures the size of this wasm module. `tests/conformance/nodejs` benchmarks the module and runs
//! the shared test vectors through it.
//!
//! Requests and responses use the format of [`medproof_core::plain::flat`]. The caller allocates a request with
//! [`alloc`], and the called function frees it. A response is returned as a `u64`, with its address in the lower 32
//! bits and its length in the upper 32 bits. The caller releases the response with [`free`].

#![cfg_attr(target_family = "wasm", no_std)]
#![expect(unsafe_code, reason = "raw exports pass pointers as integers")]

extern crate alloc as memory;

#[cfg(target_family = "wasm")]
mod runtime;

use core::ptr::slice_from_raw_parts_mut;
use medproof_core::{
    keys::{PublicKey, Signature},
    plain::{Client, Problem, flat},
};
use memory::{boxed::Box, vec::Vec};

/// Allocates `len` bytes for a request.
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub extern "C" fn alloc(len: usize) -> *mut u8 {
    Box::into_raw(memory::vec![0_u8; len].into_boxed_slice()).cast()
}

/// Frees a response of `len` bytes.
///
/// # Safety
/// `address` must come from a response of that length and be freed only once.
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn free(address: *mut u8, len: usize) {
    // SAFETY: a response is a uniquely owned boxed slice of `len` bytes.
    drop(unsafe { Box::from_raw(slice_from_raw_parts_mut(address, len)) });
}

/// Creates a client from an encoded anchor. The response holds the client's address.
///
/// # Safety
/// `request` must come from [`alloc`] with this `len` and be used only once.
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn client_new(request: *mut u8, len: usize) -> u64 {
    // SAFETY: the caller upholds this function's contract.
    client_response(Client::new(&unsafe { take_request(request, len) }))
}

/// Resumes a client from an encoded anchor and the state saved with [`client_memory`]. The response holds the client's
/// address.
///
/// # Safety
/// Both buffers must meet the requirements of [`client_new`].
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn client_resume(anchor: *mut u8, anchor_len: usize, memory: *mut u8, len: usize) -> u64 {
    // SAFETY: the caller upholds this function's contract.
    let (anchor, memory) = unsafe { (take_request(anchor, anchor_len), take_request(memory, len)) };
    client_response(Client::resume(&anchor, &memory))
}

/// Frees a client.
///
/// # Safety
/// `client` must come from [`client_new`] or [`client_resume`] and must not be used afterwards.
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn client_free(client: *mut Client) {
    // SAFETY: `client_response` created the pointer from a box.
    drop(unsafe { Box::from_raw(client) });
}

/// Returns the client's serialized state, which the caller can store and later pass to [`client_resume`].
///
/// # Safety
/// `client` must come from [`client_new`] or [`client_resume`] and must not have been freed.
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn client_memory(client: *mut Client) -> u64 {
    // SAFETY: the client is live, and there are no other threads.
    into_response(unsafe { &*client }.memory())
}

/// Calls [`flat::info`].
///
/// # Safety
/// See [`client_memory`].
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn client_info(client: *mut Client) -> u64 {
    // SAFETY: the client is live, and there are no other threads.
    into_response(flat::info(unsafe { &*client }))
}

/// Calls [`flat::advance`].
///
/// # Safety
/// See [`client_new`] and [`client_memory`].
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn client_advance(client: *mut Client, request: *mut u8, len: usize) -> u64 {
    // SAFETY: the caller upholds this function's contract, and there are no other threads.
    let (client, request) = unsafe { (&mut *client, take_request(request, len)) };
    into_response(flat::advance(client, &request))
}

/// Calls [`flat::verify`].
///
/// # Safety
/// See [`client_new`] and [`client_memory`].
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn client_verify(client: *mut Client, request: *mut u8, len: usize) -> u64 {
    // SAFETY: the caller upholds this function's contract, and there are no other threads.
    let (client, request) = unsafe { (&mut *client, take_request(request, len)) };
    into_response(flat::verify(client, &request))
}

/// Calls [`flat::verify_bundle`].
///
/// # Safety
/// See [`client_new`] and [`client_memory`].
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn client_verify_bundle(client: *mut Client, request: *mut u8, len: usize) -> u64 {
    // SAFETY: the caller upholds this function's contract, and there are no other threads.
    let (client, request) = unsafe { (&mut *client, take_request(request, len)) };
    into_response(flat::verify_bundle(client, &request))
}

/// Calls [`flat::verify_many`].
///
/// # Safety
/// See [`client_new`] and [`client_memory`].
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn client_verify_many(client: *mut Client, request: *mut u8, len: usize) -> u64 {
    // SAFETY: the caller upholds this function's contract, and there are no other threads.
    let (client, request) = unsafe { (&mut *client, take_request(request, len)) };
    into_response(flat::verify_many(client, &request))
}

/// Calls [`flat::verify_bucket`].
///
/// # Safety
/// See [`client_new`] and [`client_memory`].
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn client_verify_bucket(client: *mut Client, request: *mut u8, len: usize) -> u64 {
    // SAFETY: the caller upholds this function's contract, and there are no other threads.
    let (client, request) = unsafe { (&mut *client, take_request(request, len)) };
    into_response(flat::verify_bucket(client, &request))
}

/// Calls [`flat::parse_scan`].
///
/// # Safety
/// See [`client_new`].
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn parse_scan(request: *mut u8, len: usize) -> u64 {
    // SAFETY: the caller upholds this function's contract.
    into_response(flat::parse_scan(&unsafe { take_request(request, len) }))
}

/// Calls [`flat::check_fork`].
///
/// # Safety
/// See [`client_new`].
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn check_fork(request: *mut u8, len: usize) -> u64 {
    // SAFETY: the caller upholds this function's contract.
    into_response(flat::check_fork(&unsafe { take_request(request, len) }))
}

/// Calls [`flat::message_from_text`].
///
/// # Safety
/// See [`client_new`].
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn message_from_text(request: *mut u8, len: usize) -> u64 {
    // SAFETY: the caller upholds this function's contract.
    into_response(flat::message_from_text(&unsafe { take_request(request, len) }))
}

/// Verifies an Ed25519 signature with the core crate's strict checks, and returns 1 if it is valid. The request holds
/// the key (32 bytes), the signature (64 bytes) and the message.
///
/// # Safety
/// See [`client_new`].
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn verify_signature(request: *mut u8, len: usize) -> u64 {
    // SAFETY: the caller upholds this function's contract.
    let request = unsafe { take_request(request, len) };
    let is_good = request.split_first_chunk().and_then(|(key, rest)| {
        let (signature, message) = rest.split_first_chunk()?;
        Some(PublicKey(*key).verify(message, &Signature(*signature)))
    });
    u64::from(is_good == Some(true))
}

/// Calls [`flat::read_message`].
///
/// # Safety
/// See [`client_new`].
#[cfg(feature = "messages")]
#[cfg_attr(target_family = "wasm", unsafe(no_mangle))]
pub unsafe extern "C" fn decode(request: *mut u8, len: usize) -> u64 {
    // SAFETY: the caller upholds this function's contract.
    into_response(flat::read_message(&unsafe { take_request(request, len) }))
}

/// Takes ownership of a request buffer.
///
/// # Safety
/// `request` must come from [`alloc`] with this `len` and be used only once.
unsafe fn take_request(request: *mut u8, len: usize) -> Box<[u8]> {
    // SAFETY: `alloc` created it from a boxed slice of `len` bytes, and the caller has passed ownership.
    unsafe { Box::from_raw(slice_from_raw_parts_mut(request, len)) }
}

/// Passes ownership of a response to the caller and returns its packed address and length.
fn into_response(response: Vec<u8>) -> u64 {
    let len = response.len() as u64;
    let address = Box::into_raw(response.into_boxed_slice()).cast::<u8>();
    address.addr() as u64 | len << 32
}

/// Builds a response with the client's address or the error. The client lives until [`client_free`].
fn client_response(client: Result<Client, Problem>) -> u64 {
    into_response(match client {
        Ok(client) => flat::number(Box::into_raw(Box::new(client)).addr() as u64),
        Err(problem) => flat::problem(&problem),
    })
}
