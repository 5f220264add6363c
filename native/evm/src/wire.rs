//! The encoding of requests and answers: big-endian numbers, and lengths and counts as u32.
use revm::primitives::{Address, B256, U256};

/// Reads a request. The host is trusted, so a short request panics.
pub struct Reader<'a>(pub &'a [u8]);

impl<'a> Reader<'a> {
    fn raw(&mut self, length: usize) -> &'a [u8] {
        self.0.split_off(..length).expect("the bytes end early")
    }

    pub fn array<const LENGTH: usize>(&mut self) -> [u8; LENGTH] {
        self.raw(LENGTH).try_into().unwrap()
    }

    pub fn u8(&mut self) -> u8 {
        self.raw(1)[0]
    }

    pub fn u32(&mut self) -> u32 {
        u32::from_be_bytes(self.array())
    }

    pub fn u64(&mut self) -> u64 {
        u64::from_be_bytes(self.array())
    }

    pub fn word(&mut self) -> U256 {
        U256::from_be_bytes::<32>(self.array())
    }

    pub fn hash(&mut self) -> B256 {
        B256::new(self.array())
    }

    pub fn address(&mut self) -> Address {
        Address::new(self.array())
    }

    pub fn sized(&mut self) -> &'a [u8] {
        let length = self.u32();
        self.raw(length as usize)
    }

    pub fn list<T>(&mut self, mut item: impl FnMut(&mut Self) -> T) -> Vec<T> {
        (0..self.u32()).map(|_| item(self)).collect()
    }

    pub fn optional<T>(&mut self, item: impl FnOnce(&mut Self) -> T) -> Option<T> {
        (self.u8() == 1).then(|| item(self))
    }
}

#[derive(Default)]
pub struct Writer(pub Vec<u8>);

impl Writer {
    pub fn raw(&mut self, bytes: impl AsRef<[u8]>) -> &mut Self {
        self.0.extend_from_slice(bytes.as_ref());
        self
    }

    pub fn u8(&mut self, value: u8) -> &mut Self {
        self.raw([value])
    }

    pub fn u32(&mut self, value: usize) -> &mut Self {
        self.raw((value as u32).to_be_bytes())
    }

    pub fn u64(&mut self, value: u64) -> &mut Self {
        self.raw(value.to_be_bytes())
    }

    pub fn word(&mut self, value: U256) -> &mut Self {
        self.raw(value.to_be_bytes::<32>())
    }

    pub fn sized(&mut self, bytes: impl AsRef<[u8]>) -> &mut Self {
        self.u32(bytes.as_ref().len()).raw(bytes)
    }
}
