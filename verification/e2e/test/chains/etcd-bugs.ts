const NODE = 'exec etcd'

/** A proxy before the member's port, which acknowledges its twentieth write and drops it. */
const DROPPING_PROXY = `node -e "let puts = 0
        http.createServer((q, s) => {
          if (q.url.endsWith('put') && ++puts === 20) return s.end('{}')
          const to = { port: 23799, path: q.url, method: q.method }
          q.pipe(http.request(to, (a) => a.pipe(s.writeHead(a.statusCode))).on('error', () => s.destroy()))
        }).listen(23790)" &
      rpc=http://127.0.0.1:23799`

/** Planted losses: each is a text of `examples/etcd/chain.yaml`, and what takes its place. */
export const ETCD_BUGS = {
  drops: [NODE, `if [ $INDEX = 0 ]; then ${DROPPING_PROXY}; fi\n      ${NODE}`],
  forgets: [NODE, `rm -rf "$DIR/data"\n      ${NODE}`],
} as const
