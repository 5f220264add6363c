// src/Tally.sol
pragma solidity ^0.8.28;

import {Linked} from "shardnet/contracts/src/linked.sol";

contract Tally is Linked {
    uint256 public total;

    function addOn(uint256 chainId, uint256 amount) external {
        _send({chainId: chainId, payload: abi.encode(amount), value: 0, gas: 100_000});
    }

    function _processMessage(address, bytes32, bytes calldata, bytes calldata payload) internal override {
        total += abi.decode(payload, (uint256));
    }
}
