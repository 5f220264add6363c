// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Ownable} from "@openzeppelin/contracts/access/Ownable.sol";
import {CrosschainLinked} from "@openzeppelin/contracts/crosschain/CrosschainLinked.sol";
import {InteroperableAddress} from "@openzeppelin/contracts/utils/draft-InteroperableAddress.sol";
import {Gateway} from "./gateway.sol";

/// @notice A contract with a copy on each chain. It accepts calls only from the copies that its
/// owner has linked.
abstract contract Linked is Ownable, CrosschainLinked {
    address private constant GATEWAY = 0x7786000000000000000000000000000000000000;

    /// @notice This contract has no link to a copy on the chain with this id.
    error NotLinked(uint256 chainId);

    constructor() CrosschainLinked(new Link[](0)) Ownable(msg.sender) {}

    /// @notice Trusts the copy of this contract on another chain. A link cannot be changed. It
    /// reverts with the gateway's `UnknownChain` if no other chain has this id.
    function link(uint256 chainId, address copy) external onlyOwner {
        (uint32 window,,,,) = Gateway(GATEWAY).pairs(chainId);
        require(window != 0, Gateway.UnknownChain(chainId));
        _setLink(GATEWAY, InteroperableAddress.formatEvmV1(chainId, copy), false);
    }

    /// @dev Calls `_processMessage` of the copy on a chain. The gas for it is burned here.
    function _send(uint256 chainId, bytes memory payload, uint256 value, uint256 gas) internal {
        bytes memory copy = _requireLink(chainId);
        bytes[] memory attributes = new bytes[](1);
        attributes[0] = abi.encodeWithSignature("gasLimit(uint256)", gas);
        Gateway(GATEWAY).sendMessage{value: value}(copy, payload, attributes);
    }

    /// @dev Returns the copy on a chain as an address of ERC-7930, or reverts with `NotLinked`.
    function _requireLink(uint256 chainId) internal view returns (bytes memory copy) {
        (, copy) = getLink(InteroperableAddress.formatEvmV1(chainId));
        require(copy.length > 0, NotLinked(chainId));
    }
}
