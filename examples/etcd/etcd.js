// A driver for etcd, by its JSON gateway. Every transaction writes its id to one key, so each
// revision of the store is a block with one transaction.

const key = btoa('shardnet')

async function post(url, path, body, signal) {
  const request = { method: 'POST', body: JSON.stringify(body), signal }
  const response = await fetch(`${url}/v3/kv/${path}`, request)
  if (!response.ok) throw new Error(await response.text())
  return response.json()
}

/** @type {import('shardnet/driver').Driver} */
export default ({ run }) => ({
  next: (n) => ({ id: `${run}/${n}` }),
  submit: (url, { id }, signal) => post(url, 'put', { key, value: btoa(id) }, signal),
  // A serializable read is answered from the node's own copy, without asking the leader.
  async head(url, signal) {
    const { header } = await post(url, 'range', { key, serializable: true }, signal)
    return Number(header.revision)
  },
  async block(url, revision, signal) {
    const { kvs = [] } = await post(url, 'range', { key, revision, serializable: true }, signal)
    const written = kvs.filter((each) => Number(each.mod_revision) === revision)
    return { ids: written.map(({ value }) => atob(value)) }
  },
})
