//! A bounded memory of decompressed public keys: a sender's second transaction does not pay for the square root again.

use alloc::{vec, vec::Vec};

const SETS: usize = 4_096;
const WAYS: usize = 4;

/// A place that holds no key: no index of an entry is that large.
const EMPTY: u16 = u16::MAX;

/// Holds at most 16,384 keys (3.2 MB). A hit compares all 32 bytes, so that two encodings of one point stay two keys.
pub struct KeyCache<Point> {
    /// Indices of entries. Memory is touched only for the keys that were seen.
    places: Vec<[u16; WAYS]>,
    entries: Vec<([u8; 32], Point)>,
    next_way: Vec<u8>,
}

impl<Point: Copy> KeyCache<Point> {
    pub fn new() -> Self {
        Self { places: vec![[EMPTY; WAYS]; SETS], entries: Vec::with_capacity(SETS * WAYS), next_way: vec![0; SETS] }
    }

    pub fn get(&self, key: &[u8; 32]) -> Option<Point> {
        let mut entries = self.places[set_of(key)].iter().filter_map(|&index| self.entries.get(index as usize));
        entries.find(|(known, _)| known == key).map(|&(_, point)| point)
    }

    /// In a full set the oldest key gives way.
    pub fn insert(&mut self, key: &[u8; 32], point: Point) {
        let set = set_of(key);
        let way = self.next_way[set] as usize;
        self.next_way[set] = ((way + 1) % WAYS) as u8;
        let place = &mut self.places[set][way];
        if *place == EMPTY {
            *place = self.entries.len() as u16;
            self.entries.push((*key, point));
        } else {
            self.entries[*place as usize] = (*key, point);
        }
    }
}

/// Whoever picks keys of one set makes himself slow and nobody else wrong.
fn set_of(key: &[u8; 32]) -> usize {
    u16::from_le_bytes([key[4], key[5]]) as usize % SETS
}
