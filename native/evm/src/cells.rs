//! Ethereum's state as the cells of one chain. `protocol/src/evm/head-cell.ts` defines the layout.
use crate::host;
use crate::meter::{Aborted, Meter};
use crate::wire::{Reader, Writer};
use revm::primitives::{keccak256, Address, B256, KECCAK_EMPTY, U256};
use revm::state::{AccountInfo, Bytecode, EvmState};
use std::cell::RefCell;
use std::collections::BTreeMap;

pub type Key = [u8; 32];
pub const VALUE_BYTES_MAX: usize = 128;

const ACCOUNT: u8 = 1;
const STORAGE: u8 = 2;
const CODE: u8 = 3;
const BLOCK_HASH: u8 = 4;
const HEAD: u8 = 5;
const BLOCK_HASHES: u64 = 256;

const CACHED_BYTES_MAX: usize = 16 << 20;
/// An estimate of what an entry of the cache takes besides its code.
const CACHE_ENTRY_BYTES: usize = 256;

thread_local! {
    /// Analysed code by its hash, and the size of it all. Nothing else outlives an operation. The
    /// meter charges for code whether it is here or not, so the cache changes no result.
    static CODES: RefCell<(BTreeMap<B256, Bytecode>, usize)> = RefCell::default();
}

/// A chain's newest block.
#[derive(Clone, Copy, Default)]
pub struct Head {
    pub number: u64,
    pub hash: B256,
    pub timestamp: u64,
    pub digest: B256,
}

/// A cell that was read. An empty value means that the cell does not exist.
struct Cell {
    stored: Vec<u8>,
    written: Option<Vec<u8>>,
}

impl Cell {
    fn value(&self) -> &[u8] {
        self.written.as_ref().unwrap_or(&self.stored)
    }
}

/// What one block of a chain has read and written.
#[derive(Default)]
pub struct Cells {
    slot: [u8; 2],
    cells: BTreeMap<Key, Cell>,
    /// BLOCKHASH costs too little gas to hash a cell's name each time.
    block_hashes: BTreeMap<u64, B256>,
    /// A transaction reads and then writes each of its accounts, and many share them.
    account_keys: BTreeMap<Address, Key>,
    pub parent: Head,
    /// The number of the chain's cells, with those that the block has added so far.
    pub count: usize,
    /// The meter of the running transaction.
    pub meter: Meter,
    /// The accounts whose whole storage the overrides of a call replace.
    pub replaced_storage: BTreeMap<Address, BTreeMap<U256, U256>>,
}

impl Cells {
    /// The cells of a chain before its genesis block, to which the host's cells are added.
    pub fn of_genesis(chain: u8, given: Vec<(Key, &[u8])>) -> Self {
        let mut this = Self::without_head(chain);
        for (key, value) in given {
            this.cells.entry(key).or_insert(Cell { stored: vec![], written: None });
            this.write(key, value.to_vec());
        }
        this
    }

    /// The cells of a chain after its newest block.
    pub fn open(chain: u8) -> Self {
        let mut this = Self::without_head(chain);
        let (_, value) = this.read(HEAD, &[]);
        assert!(!value.is_empty(), "the cells do not hold chain {chain}");
        let head = &mut Reader(value);
        let (number, hash, timestamp, digest) = (head.u64(), head.hash(), head.u64(), head.hash());
        this.count = head.u32() as usize;
        this.parent = Head { number, hash, timestamp, digest };
        this
    }

    fn without_head(chain: u8) -> Self {
        Self { slot: u16::from(chain).reverse_bits().to_be_bytes(), ..Self::default() }
    }

    fn key_of(&self, kind: u8, name: &[u8]) -> Key {
        let mut key = [0; 32];
        key[..3].copy_from_slice(&[self.slot[0], self.slot[1], kind]);
        if kind != HEAD {
            key[3..].copy_from_slice(&keccak256(name)[..29]);
        }
        key
    }

    fn account_key_of(&mut self, address: Address) -> Key {
        if let Some(key) = self.account_keys.get(&address) {
            return *key;
        }
        let key = self.key_of(ACCOUNT, &address[..]);
        self.account_keys.insert(address, key);
        key
    }

    fn read(&mut self, kind: u8, name: &[u8]) -> (Key, &[u8]) {
        let key =
            if kind == ACCOUNT { self.account_key_of(Address::from_slice(name)) } else { self.key_of(kind, name) };
        let load = || Cell { stored: host::read(&key, name), written: None };
        (key, self.cells.entry(key).or_insert_with(load).value())
    }

    /// Writes a cell that was read. No cell is created for a value that its absence stands for.
    fn write(&mut self, key: Key, value: Vec<u8>) {
        let cell = self.cells.get_mut(&key).unwrap();
        let is_unchanged = cell.stored == value || cell.stored.is_empty() && is_blank(&key, &value);
        self.count -= usize::from(!cell.value().is_empty());
        cell.written = (!is_unchanged).then_some(value);
        self.count += usize::from(!cell.value().is_empty());
    }

    /// Keeps the changes of a transaction. If they add a cell to a chain that has `cells_max`
    /// already, it keeps nothing and returns false.
    pub fn commit(&mut self, state: EvmState, cells_max: usize) -> bool {
        let mut writes = Vec::new();
        let mut adds_cell = false;
        let mut stage = |kind, name: &[u8], value: Vec<u8>| {
            let (key, before) = self.read(kind, name);
            adds_cell |= before.is_empty() && !is_blank(&key, &value);
            writes.push((key, value));
        };
        for (address, account) in state.iter().filter(|(_, account)| account.is_touched()) {
            // Since Cancun only a contract of the same transaction is destroyed. It has no stored
            // slot, but its address may have had a balance.
            if account.is_selfdestructed() {
                stage(ACCOUNT, &address[..], account_value_of(&AccountInfo::default()));
                continue;
            }
            let info = &account.info;
            stage(ACCOUNT, &address[..], account_value_of(info));
            for (slot, value) in account.changed_storage_slots() {
                stage(STORAGE, &slot_name_of(address, slot), value.present_value.to_be_bytes_vec());
            }
            if info.code_hash != KECCAK_EMPTY && info.code_hash != account.original_info().code_hash {
                let mut sized = Writer::default();
                sized.sized(info.code.as_ref().unwrap().original_byte_slice());
                for (index, chunk) in sized.0.chunks(VALUE_BYTES_MAX).enumerate() {
                    stage(CODE, &chunk_name_of(&info.code_hash, index), chunk.to_vec());
                }
            }
        }
        if adds_cell && self.count >= cells_max {
            return false;
        }
        writes.into_iter().for_each(|(key, value)| self.write(key, value));
        true
    }

    /// The cells whose value the block has changed so far, ascending by key.
    pub fn changes(&self) -> impl Iterator<Item = (&Key, &Vec<u8>)> {
        self.cells.iter().filter_map(|(key, cell)| Some((key, cell.written.as_ref()?)))
    }

    /// The hash of the parent's digest and of each change as key, length (u8) and value.
    pub fn digest(&self) -> B256 {
        let mut bytes = Writer(self.parent.digest.to_vec());
        for (key, value) in self.changes() {
            bytes.raw(key).u8(value.len() as u8).raw(value);
        }
        keccak256(bytes.0)
    }

    /// Ends the block: writes its hash into the ring, and the head cell.
    pub fn write_head(&mut self, head: Head) {
        let (ring_key, _) = self.read(BLOCK_HASH, &[head.number as u8]);
        self.write(ring_key, head.hash.to_vec());
        let (head_key, before) = self.read(HEAD, &[]);
        let count = usize::from(before.is_empty()) + self.count;
        let mut value = Writer::default();
        value.u64(head.number).raw(head.hash).u64(head.timestamp).raw(head.digest).u32(count);
        self.write(head_key, value.0);
    }

    /// Reads code without keeping its cells, since a block may read far more code than it writes.
    fn load_code(&self, hash: &B256) -> Bytecode {
        let chunk_at = |index| {
            let name = chunk_name_of(hash, index);
            let key = self.key_of(CODE, &name);
            self.cells.get(&key).map_or_else(|| host::read(&key, &name), |cell| cell.value().to_vec())
        };
        let mut sized = chunk_at(0);
        let length = 4 + Reader(&sized).u32() as usize;
        sized.reserve_exact(length - sized.len());
        (1..length.div_ceil(VALUE_BYTES_MAX)).for_each(|index| sized.extend(chunk_at(index)));
        let code = revm::primitives::Bytes::copy_from_slice(Reader(&sized).sized());
        // A genesis may hold code that only begins like a delegation of EIP-7702.
        Bytecode::new_raw_checked(code.clone()).unwrap_or_else(|_| Bytecode::new_legacy(code))
    }
}

impl revm::Database for Cells {
    type Error = Aborted;

    /// Leaves out the code, so that every transaction asks for it and is charged alike.
    fn basic(&mut self, address: Address) -> Result<Option<AccountInfo>, Aborted> {
        let (key, value) = self.read(ACCOUNT, &address[..]);
        if value.is_empty() || is_blank(&key, value) {
            return Ok(None);
        }
        let cell = &mut Reader(value);
        let (balance, nonce, code_hash) = (cell.word(), cell.u64(), cell.hash());
        Ok(Some(AccountInfo { balance, nonce, code_hash, account_id: None, code: None }))
    }

    fn storage(&mut self, address: Address, slot: U256) -> Result<U256, Aborted> {
        if let Some(slots) = self.replaced_storage.get(&address) {
            return Ok(slots.get(&slot).copied().unwrap_or_default());
        }
        Ok(U256::from_be_slice(self.read(STORAGE, &slot_name_of(&address, &slot)).1))
    }

    fn code_by_hash(&mut self, hash: B256) -> Result<Bytecode, Aborted> {
        let code = CODES.with_borrow_mut(|(codes, bytes)| {
            if *bytes > CACHED_BYTES_MAX {
                (*codes, *bytes) = Default::default();
            }
            let code = codes.entry(hash).or_insert_with(|| {
                let code = self.load_code(&hash);
                *bytes += code.len() + CACHE_ENTRY_BYTES;
                code
            });
            code.clone()
        });
        self.meter.charge_code(code.len())?;
        Ok(code)
    }

    fn block_hash(&mut self, number: u64) -> Result<B256, Aborted> {
        // A simulated call may run in another block than the next one.
        if self.parent.number.checked_sub(number).is_none_or(|age| age >= BLOCK_HASHES) {
            return Ok(B256::ZERO);
        }
        if let Some(hash) = self.block_hashes.get(&number) {
            return Ok(*hash);
        }
        let hash = B256::left_padding_from(self.read(BLOCK_HASH, &[number as u8]).1);
        self.block_hashes.insert(number, hash);
        Ok(hash)
    }
}

/// True for an empty account and for a storage slot of zero.
fn is_blank(key: &Key, value: &[u8]) -> bool {
    match key[2] {
        ACCOUNT => value[..40] == [0; 40] && value[40..] == KECCAK_EMPTY[..],
        STORAGE => value == [0; 32],
        _ => false,
    }
}

fn account_value_of(info: &AccountInfo) -> Vec<u8> {
    [&info.balance.to_be_bytes::<32>()[..], &info.nonce.to_be_bytes(), &info.code_hash[..]].concat()
}

fn slot_name_of(address: &Address, slot: &U256) -> Vec<u8> {
    [&address[..], &slot.to_be_bytes::<32>()].concat()
}

fn chunk_name_of(code_hash: &B256, index: usize) -> Vec<u8> {
    [&code_hash[..], &(index as u32).to_be_bytes()].concat()
}
