/**
 * Node's flags for a validator's process. They limit the young generation to 2 MiB instead of 32.
 * Otherwise most of the memory would hold garbage, and buffers that wait for a late collection
 * would make V8 mark the whole heap (verification/docs/performance.md#memory).
 */
export const validatorNodeFlags: readonly string[] = ['--max-semi-space-size=2']

/**
 * V8's flag that starts a full collection when a heap has grown by 55 % since the last one.
 * `NODE_OPTIONS` does not take it, so validators and RPC nodes set it while they run.
 */
export const heapGrowthFlag = '--heap-growing-percent=55'

/**
 * Variables for glibc's allocator; other C libraries ignore them. By default it keeps a heap for
 * each thread, and puts ever larger buffers into them. A heap stays as large as it ever was, while
 * a mapped buffer is given back when it is freed (verification/docs/performance.md#memory).
 */
export const allocatorEnvironment: Readonly<Record<string, string>> = {
  GLIBC_TUNABLES: [
    'glibc.malloc.arena_max=1',
    'glibc.malloc.mmap_threshold=32768',
    // Half of the mappings that Linux allows a process. V8 cannot go on without the rest.
    'glibc.malloc.mmap_max=32768',
    'glibc.malloc.trim_threshold=1048576',
  ].join(':'),
}

/**
 * Node's flags for a dense process, which runs many validators. Its young generation is larger,
 * because a frame lives until all validators have had their turn.
 */
export const denseNodeFlags: readonly string[] = ['--max-semi-space-size=16']

/**
 * Node's flags for an RPC node. Each thread's young generation would otherwise grow for hours, up
 * to 128 MiB, and hold on to ever more dead buffers.
 */
export const rpcNodeFlags: readonly string[] = ['--max-semi-space-size=4']

/**
 * The environment of a dense process, which runs many validators. Its thread pool is larger, so
 * that their log syncs do not wait for each other.
 */
export const denseEnvironment: Readonly<Record<string, string>> = {
  ...allocatorEnvironment,
  UV_THREADPOOL_SIZE: '16',
}
