//! Stands in for `foldhash`, the hasher of revm's tables, and gives it a secret seed.
//!
//! The original draws its seed from addresses, which are the same in every WebAssembly instance. A
//! contract could then choose storage keys that all collide, and take quadratic time.
use original::SharedSeed;
use std::sync::OnceLock;

static SEEDS: OnceLock<(u64, SharedSeed)> = OnceLock::new();

/// Sets the seeds, which must happen before the first table is used.
pub fn seed(first: u64, second: u64) {
    SEEDS.get_or_init(|| (first, SharedSeed::from_u64(second)));
}

pub mod fast {
    pub type FoldHasher<'a> = original::fast::FoldHasher;

    #[derive(Clone, Debug, Default)]
    pub struct RandomState;

    impl core::hash::BuildHasher for RandomState {
        type Hasher = FoldHasher<'static>;

        #[inline]
        fn build_hasher(&self) -> Self::Hasher {
            let (first, second) = super::SEEDS.get().expect("the hasher has no seed");
            FoldHasher::with_seed(*first, second)
        }
    }
}
