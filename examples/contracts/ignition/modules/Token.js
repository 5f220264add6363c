// ignition/modules/Token.js
import { buildModule } from '@nomicfoundation/hardhat-ignition/modules'

export default buildModule('Token', (m) => {
  const token = m.contract('Token')
  m.call(token, 'mint')
  return { token }
})
