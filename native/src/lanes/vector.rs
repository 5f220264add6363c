//! Vectors of 64-bit lanes: all that the arithmetic needs of AVX2 and AVX-512.
//!
//! SAFETY, for the whole file: the functions run instructions that a processor may not have. They
//! are reached only through a `Lanes` curve, which `open` in addon.rs picks after asking the processor.
//! `load` and `store` check the bounds of all rows before they touch one.

use core::arch::{asm, x86_64::*};

pub const LANES_MAX: usize = 8;

/// For each lane the index of its row in a table.
pub type Rows = [usize; LANES_MAX];

pub const EACH_ITS_OWN: Rows = [0, 1, 2, 3, 4, 5, 6, 7];

/// One bit for each lane, the first lane lowest.
pub type Mask = u8;

/// Sums and differences wrap. Code over vectors is `inline(always)` up to a call of `run`.
pub trait Vector: Copy {
    const LANES: usize;

    /// Compiles `work` as a function of its own, with the instructions of this vector.
    fn run<Answer>(work: impl FnOnce() -> Answer) -> Answer;

    fn splat(word: u64) -> Self;
    fn add(self, other: Self) -> Self;
    fn sub(self, other: Self) -> Self;
    fn both(self, other: Self) -> Self;
    fn xor(self, other: Self) -> Self;
    fn or(self, other: Self) -> Self;
    fn shl(self, bits: u64) -> Self;
    fn shr(self, bits: u64) -> Self;
    /// The whole product of the low 32 bits of both.
    fn mul32(self, other: Self) -> Self;
    fn zero_lanes(self) -> Mask;
    /// One of the first four lanes in every lane.
    fn spread(self, lane: u64) -> Self;
    /// `other` in the lanes of the mask, else `self`.
    fn blend(self, mask: Mask, other: Self) -> Self;
    /// The words `at` and `at + 1` of each lane's row, which must have them.
    unsafe fn load_pair(rows: &[*const u64; LANES_MAX], at: usize) -> [Self; 2];
    unsafe fn store_pair(pair: [Self; 2], rows: &[*mut u64; LANES_MAX], at: usize);

    /// Word by word, the row of each lane; `N` is even and at most 20.
    #[inline(always)]
    fn load<const N: usize>(table: &[[u64; N]], rows: &Rows) -> [Self; N] {
        assert!(rows[..Self::LANES].iter().all(|&row| row < table.len()));
        let rows = rows.map(|row| table.as_ptr().wrapping_add(row).cast());
        let mut words = [Self::splat(0); N];
        unrolled!(at in [0 2 4 6 8 10 12 14 16 18] {
            if let Some(pair) = words.get_mut(at..at + 2) {
                [pair[0], pair[1]] = unsafe { Self::load_pair(&rows, at) };
            }
        });
        words
    }

    /// The reverse of `load`.
    #[inline(always)]
    fn store<const N: usize>(words: &[Self; N], table: &mut [[u64; N]], rows: &Rows) {
        assert!(rows[..Self::LANES].iter().all(|&row| row < table.len()));
        let first = table.as_mut_ptr();
        let rows = rows.map(|row| first.wrapping_add(row).cast());
        unrolled!(at in [0 2 4 6 8 10 12 14 16 18] {
            if let Some(&[a, b]) = words.get(at..at + 2) {
                unsafe { Self::store_pair([a, b], &rows, at) };
            }
        });
    }

    #[inline(always)]
    fn and(self, mask: u64) -> Self {
        self.both(Self::splat(mask))
    }

    #[inline(always)]
    fn times_19(self) -> Self {
        self.add(self.add(self)).add(self.shl(4))
    }
}

/// Vectors that multiply 52 bits by 52.
pub trait Ifma: Vector {
    /// Adds the low 52 bits of the product of the low 52 bits of `a` and `b`.
    fn add_low(self, a: Self, b: Self) -> Self;
    /// Adds the high 52 bits of that product.
    fn add_high(self, a: Self, b: Self) -> Self;
}

/// Methods of one expression over intrinsics each.
macro_rules! intrinsics {
    ($(fn $name:ident($($parameters:tt)*) -> $answer:ty { $body:expr })*) => {
        $(#[inline(always)] fn $name($($parameters)*) -> $answer { unsafe { $body } })*
    };
}

macro_rules! run_with {
    ($features:literal, $work:expr) => {{
        #[target_feature(enable = $features)]
        unsafe fn enabled<Answer>(work: impl FnOnce() -> Answer) -> Answer {
            work()
        }
        // The compiler ignores `inline(never)` beside `target_feature`, and one addition of points
        // with its products inlined is larger than the processor's cache of decoded instructions.
        #[inline(never)]
        fn apart<Answer>(work: impl FnOnce() -> Answer) -> Answer {
            unsafe { enabled(work) }
        }
        apart($work)
    }};
}

/// The intrinsic is a masked 64-bit product to the compiler, which rewrites it into slower ones.
macro_rules! product_of_low_halves {
    ($name:ident, $feature:literal, $vector:ty, $register:ident) => {
        #[target_feature(enable = $feature)]
        #[inline]
        unsafe fn $name(a: $vector, b: $vector) -> $vector {
            // SAFETY: it touches only its registers.
            unsafe {
                let product;
                asm!("vpmuludq {}, {}, {}", lateout($register) product, in($register) a, in($register) b,
                    options(pure, nomem, nostack, preserves_flags));
                product
            }
        }
    };
}

product_of_low_halves!(mul32_256, "avx2", __m256i, ymm_reg);
product_of_low_halves!(mul32_512, "avx512f", __m512i, zmm_reg);

#[inline(always)]
unsafe fn read(row: *const u64, at: usize) -> __m128i {
    // SAFETY: the caller vouches for two words at `at`.
    unsafe { _mm_loadu_si128(row.add(at).cast()) }
}

#[inline(always)]
unsafe fn write(row: *mut u64, at: usize, pair: __m128i) {
    // SAFETY: the caller vouches for two words at `at`.
    unsafe { _mm_storeu_si128(row.add(at).cast(), pair) }
}

#[derive(Clone, Copy)]
pub struct Avx2(__m256i);

impl Vector for Avx2 {
    const LANES: usize = 4;

    #[inline(always)]
    fn run<Answer>(work: impl FnOnce() -> Answer) -> Answer {
        run_with!("avx2", work)
    }

    intrinsics! {
        fn splat(word: u64) -> Self { Self(_mm256_set1_epi64x(word as i64)) }
        fn add(self, other: Self) -> Self { Self(_mm256_add_epi64(self.0, other.0)) }
        fn sub(self, other: Self) -> Self { Self(_mm256_sub_epi64(self.0, other.0)) }
        fn both(self, other: Self) -> Self { Self(_mm256_and_si256(self.0, other.0)) }
        fn xor(self, other: Self) -> Self { Self(_mm256_xor_si256(self.0, other.0)) }
        fn or(self, other: Self) -> Self { Self(_mm256_or_si256(self.0, other.0)) }
        fn shl(self, bits: u64) -> Self { Self(_mm256_sllv_epi64(self.0, Self::splat(bits).0)) }
        fn shr(self, bits: u64) -> Self { Self(_mm256_srlv_epi64(self.0, Self::splat(bits).0)) }
        fn mul32(self, other: Self) -> Self { Self(mul32_256(self.0, other.0)) }
        fn spread(self, lane: u64) -> Self {
            Self(_mm256_permutevar8x32_epi32(self.0, Self::splat((2 * lane + 1) << 32 | (2 * lane)).0))
        }
        fn zero_lanes(self) -> Mask {
            _mm256_movemask_pd(_mm256_castsi256_pd(_mm256_cmpeq_epi64(self.0, Self::splat(0).0))) as Mask
        }
    }

    #[inline(always)]
    fn blend(self, mask: Mask, other: Self) -> Self {
        unsafe {
            let bits = _mm256_setr_epi64x(1, 2, 4, 8);
            let lanes = _mm256_cmpeq_epi64(_mm256_and_si256(Self::splat(mask.into()).0, bits), bits);
            Self(_mm256_blendv_epi8(self.0, other.0, lanes))
        }
    }

    #[inline(always)]
    unsafe fn load_pair(rows: &[*const u64; LANES_MAX], at: usize) -> [Self; 2] {
        // SAFETY: the caller vouches for the rows, and `run` has enabled the instructions.
        unsafe {
            let even = _mm256_setr_m128i(read(rows[0], at), read(rows[2], at));
            let odd = _mm256_setr_m128i(read(rows[1], at), read(rows[3], at));
            [Self(_mm256_unpacklo_epi64(even, odd)), Self(_mm256_unpackhi_epi64(even, odd))]
        }
    }

    #[inline(always)]
    unsafe fn store_pair([a, b]: [Self; 2], rows: &[*mut u64; LANES_MAX], at: usize) {
        // SAFETY: the caller vouches for the rows, and `run` has enabled the instructions.
        unsafe {
            for (lane, pairs) in [(0, _mm256_unpacklo_epi64(a.0, b.0)), (1, _mm256_unpackhi_epi64(a.0, b.0))] {
                write(rows[lane], at, _mm256_castsi256_si128(pairs));
                write(rows[lane + 2], at, _mm256_extracti128_si256::<1>(pairs));
            }
        }
    }
}

#[derive(Clone, Copy)]
pub struct Avx512<const HAS_IFMA: bool>(__m512i);

impl<const HAS_IFMA: bool> Vector for Avx512<HAS_IFMA> {
    const LANES: usize = 8;

    #[inline(always)]
    fn run<Answer>(work: impl FnOnce() -> Answer) -> Answer {
        if HAS_IFMA {
            run_with!("avx512f,avx512ifma", work)
        } else {
            run_with!("avx512f", work)
        }
    }

    intrinsics! {
        fn splat(word: u64) -> Self { Self(_mm512_set1_epi64(word as i64)) }
        fn add(self, other: Self) -> Self { Self(_mm512_add_epi64(self.0, other.0)) }
        fn sub(self, other: Self) -> Self { Self(_mm512_sub_epi64(self.0, other.0)) }
        fn both(self, other: Self) -> Self { Self(_mm512_and_si512(self.0, other.0)) }
        fn xor(self, other: Self) -> Self { Self(_mm512_xor_si512(self.0, other.0)) }
        fn or(self, other: Self) -> Self { Self(_mm512_or_si512(self.0, other.0)) }
        fn shl(self, bits: u64) -> Self { Self(_mm512_sllv_epi64(self.0, Self::splat(bits).0)) }
        fn shr(self, bits: u64) -> Self { Self(_mm512_srlv_epi64(self.0, Self::splat(bits).0)) }
        fn mul32(self, other: Self) -> Self { Self(mul32_512(self.0, other.0)) }
        fn spread(self, lane: u64) -> Self { Self(_mm512_permutexvar_epi64(Self::splat(lane).0, self.0)) }
        fn zero_lanes(self) -> Mask { _mm512_testn_epi64_mask(self.0, self.0) }
        fn blend(self, mask: Mask, other: Self) -> Self { Self(_mm512_mask_blend_epi64(mask, self.0, other.0)) }
    }

    #[inline(always)]
    unsafe fn load_pair(rows: &[*const u64; LANES_MAX], at: usize) -> [Self; 2] {
        // SAFETY: the caller vouches for the rows, and `run` has enabled the instructions.
        unsafe {
            let mut halves = [Self::splat(0).0; 2];
            for lane in 0..2 {
                let pairs = _mm512_castsi128_si512(read(rows[lane], at));
                let pairs = _mm512_inserti32x4::<1>(pairs, read(rows[lane + 2], at));
                let pairs = _mm512_inserti32x4::<2>(pairs, read(rows[lane + 4], at));
                halves[lane] = _mm512_inserti32x4::<3>(pairs, read(rows[lane + 6], at));
            }
            let [even, odd] = halves;
            [Self(_mm512_unpacklo_epi64(even, odd)), Self(_mm512_unpackhi_epi64(even, odd))]
        }
    }

    #[inline(always)]
    unsafe fn store_pair([a, b]: [Self; 2], rows: &[*mut u64; LANES_MAX], at: usize) {
        // SAFETY: the caller vouches for the rows, and `run` has enabled the instructions.
        unsafe {
            for (lane, pairs) in [(0, _mm512_unpacklo_epi64(a.0, b.0)), (1, _mm512_unpackhi_epi64(a.0, b.0))] {
                write(rows[lane], at, _mm512_castsi512_si128(pairs));
                write(rows[lane + 2], at, _mm512_extracti32x4_epi32::<1>(pairs));
                write(rows[lane + 4], at, _mm512_extracti32x4_epi32::<2>(pairs));
                write(rows[lane + 6], at, _mm512_extracti32x4_epi32::<3>(pairs));
            }
        }
    }
}

impl Ifma for Avx512<true> {
    intrinsics! {
        fn add_low(self, a: Self, b: Self) -> Self { Self(_mm512_madd52lo_epu64(self.0, a.0, b.0)) }
        fn add_high(self, a: Self, b: Self) -> Self { Self(_mm512_madd52hi_epu64(self.0, a.0, b.0)) }
    }
}
