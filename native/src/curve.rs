//! What a check does for every row, and how curve25519-dalek and sha2 do it, which run everywhere.

use alloc::vec::Vec;
use curve25519_dalek::edwards::{CompressedEdwardsY, EdwardsPoint};
use curve25519_dalek::scalar::Scalar;
use curve25519_dalek::traits::VartimeMultiscalarMul;
use sha2::{Digest, Sha512};

/// Parts that are hashed as one message.
pub type Message<'arena> = [&'arena [u8]; 4];

/// Every implementation gives the same answers for the same input: a difference is a fork.
/// A wrong result must not stop the process, so none may become an index or a length unchecked.
pub trait Curve {
    type Point: Copy;

    /// The point of each encoding as ZIP-215 reads it, or nothing for bytes that are no point.
    fn decompress(encodings: &[&[u8; 32]]) -> Vec<Option<Self::Point>>;

    /// Σ scalar · point. Nothing only if the arithmetic is broken.
    fn sum(terms: &[(Scalar, &Self::Point)]) -> Option<EdwardsPoint>;

    /// Nothing only if the arithmetic is broken.
    fn edwards(point: &Self::Point) -> Option<EdwardsPoint>;

    /// The SHA-512 of each message.
    fn hashes(messages: &[Message]) -> Vec<[u8; 64]>;
}

/// One point after the other.
pub struct Dalek;

impl Curve for Dalek {
    type Point = EdwardsPoint;

    fn decompress(encodings: &[&[u8; 32]]) -> Vec<Option<EdwardsPoint>> {
        encodings.iter().map(|&&bytes| CompressedEdwardsY(bytes).decompress()).collect()
    }

    fn sum(terms: &[(Scalar, &EdwardsPoint)]) -> Option<EdwardsPoint> {
        let scalars = terms.iter().map(|(scalar, _)| scalar);
        Some(EdwardsPoint::vartime_multiscalar_mul(scalars, terms.iter().map(|&(_, point)| point)))
    }

    fn edwards(point: &EdwardsPoint) -> Option<EdwardsPoint> {
        Some(*point)
    }

    fn hashes(messages: &[Message]) -> Vec<[u8; 64]> {
        let hash = |parts: &Message| parts.iter().fold(Sha512::new(), Sha512::chain_update).finalize().into();
        messages.iter().map(hash).collect()
    }
}
