// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {ERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";
import {ERC20Crosschain} from "@openzeppelin/contracts/token/ERC20/extensions/ERC20Crosschain.sol";
import {InteroperableAddress} from "@openzeppelin/contracts/utils/draft-InteroperableAddress.sol";
import {Linked} from "./linked.sol";

/// @notice A token that moves between chains: it is burned on one, and minted on the other. Deploy
/// it on each chain, and link every copy to the others.
contract Token is ERC20Crosschain, Linked {
    constructor(uint256 supply) ERC20("Token", "TOK") {
        _mint(msg.sender, supply);
    }

    /// @notice Like `crosschainTransfer`, with the recipient as a chain id and an address.
    function sendTo(uint256 chainId, address to, uint256 amount) external {
        _requireLink(chainId);
        _crosschainTransfer(msg.sender, InteroperableAddress.formatEvmV1(chainId, to), amount);
    }
}
