// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Ownable} from "@openzeppelin/contracts/access/Ownable.sol";
import {CrosschainLinked} from "@openzeppelin/contracts/crosschain/CrosschainLinked.sol";
import {ERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";
import {ERC20Crosschain} from "@openzeppelin/contracts/token/ERC20/extensions/ERC20Crosschain.sol";
import {InteroperableAddress} from "@openzeppelin/contracts/utils/draft-InteroperableAddress.sol";

/// @notice A token that moves between chains: it is burned on one, and minted on the other. Deploy
/// it on each chain, and link every copy to the others.
contract Token is ERC20Crosschain, Ownable {
    address private constant GATEWAY = 0x7786000000000000000000000000000000000000;

    constructor(uint256 supply) ERC20("Token", "TOK") CrosschainLinked(new Link[](0)) Ownable(msg.sender) {
        _mint(msg.sender, supply);
    }

    /// @notice Trusts the copy of this token on another chain. A link cannot be changed.
    function link(uint256 chainId, address token) external onlyOwner {
        _setLink(GATEWAY, InteroperableAddress.formatEvmV1(chainId, token), false);
    }

    /// @notice Like `crosschainTransfer`, with the recipient as a chain id and an address.
    function sendTo(uint256 chainId, address to, uint256 amount) external {
        _crosschainTransfer(msg.sender, InteroperableAddress.formatEvmV1(chainId, to), amount);
    }
}
