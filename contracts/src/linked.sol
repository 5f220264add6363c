// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Ownable} from "@openzeppelin/contracts/access/Ownable.sol";
import {CrosschainLinked} from "@openzeppelin/contracts/crosschain/CrosschainLinked.sol";
import {IERC7786GatewaySource} from "@openzeppelin/contracts/interfaces/draft-IERC7786.sol";
import {InteroperableAddress} from "@openzeppelin/contracts/utils/draft-InteroperableAddress.sol";

/// @notice A contract with a copy on each chain. It accepts calls only from the copies that its
/// owner has linked.
abstract contract Linked is Ownable, CrosschainLinked {
    address private constant GATEWAY = 0x7786000000000000000000000000000000000000;

    constructor() CrosschainLinked(new Link[](0)) Ownable(msg.sender) {}

    /// @notice Trusts the copy of this contract on another chain. A link cannot be changed.
    function link(uint256 chainId, address copy) external onlyOwner {
        _setLink(GATEWAY, InteroperableAddress.formatEvmV1(chainId, copy), false);
    }

    /// @dev Calls `_processMessage` of the copy on a chain. The gas for it is burned here.
    function _send(uint256 chainId, bytes memory payload, uint256 value, uint256 gas) internal {
        (address gateway, bytes memory copy) = getLink(InteroperableAddress.formatEvmV1(chainId));
        bytes[] memory attributes = new bytes[](1);
        attributes[0] = abi.encodeWithSignature("gasLimit(uint256)", gas);
        IERC7786GatewaySource(gateway).sendMessage{value: value}(copy, payload, attributes);
    }
}
