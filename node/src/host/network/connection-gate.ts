import type { ConnectionGater, MessageStream, MultiaddrConnection, PeerId } from '@libp2p/interface'
import { ownerOf, Places } from '../shares/places.ts'
import type { CommitteeDirectory } from './committee-directory.ts'

/** Inbound connections whose other end has not authenticated yet. */
export const HANDSHAKES_MAX = 512

/**
 * Admits connections of the committees' validators only. Connections that have not authenticated
 * yet never keep a validator out: a newcomer displaces one of the host that has most of them.
 * @param onStranger hears of each whose key has no seat.
 */
export function createGate(directory: CommitteeDirectory, onStranger: () => void): ConnectionGater {
  const handshakes = new Places<MultiaddrConnection>(HANDSHAKES_MAX, (connection) =>
    connection.abort(new Error('others wait to be heard')),
  )
  const denyStranger = (peerId: PeerId): boolean => {
    if (directory.seatOf(peerId) !== null) return false
    onStranger()
    return true
  }
  return {
    denyDialPeer: (peerId) => directory.seatOf(peerId) === null,
    denyDialMultiaddr: () => false,
    denyInboundConnection: (connection) => {
      handshakes.take(connection, ownerOf(hostOf(connection)))
      connection.addEventListener('close', () => handshakes.leave(connection), { once: true })
      return false
    },
    denyInboundEncryptedConnection: (peerId, connection) => {
      handshakes.leave(connection)
      return denyStranger(peerId)
    },
    denyOutboundEncryptedConnection: denyStranger,
  }
}

/** Address of the other end's host; undefined where a connection has none. */
export function hostOf(connection: MessageStream | MultiaddrConnection): string | undefined {
  return 'remoteAddr' in connection ? connection.remoteAddr.getComponents()[0]?.value : undefined
}
