// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.0;

import {Token} from "../contracts/Token.sol";

interface Vm {
    function startBroadcast() external;
}

/// Forty transactions: a deployment by CREATE2, a mint, and 38 transfers of one token each.
contract Forty {
    function run(address payee, uint256 salt) external {
        Vm(address(uint160(uint256(keccak256("hevm cheat code"))))).startBroadcast();
        Token token = new Token{salt: bytes32(salt)}();
        token.mint();
        for (uint256 i = 0; i < 38; i++) token.transfer(payee, 1);
    }
}
