// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

address constant GATEWAY = 0x7786000000000000000000000000000000000000;

/// @notice Attacks the gateway as a sender and as a recipient. A payload is a call to this contract.
contract Attacker {
    bytes private retry;

    function receiveMessage(bytes32, bytes calldata, bytes calldata payload) external payable returns (bytes4) {
        (bool isOk,) = address(this).call(payload);
        require(isOk);
        return this.receiveMessage.selector;
    }

    /// @notice Calls the gateway at most `times` times, until it refuses.
    function repeat(uint256 times, uint256 value, bytes calldata data) external payable {
        for (bool isOk = true; isOk && times > 0; times--) (isOk,) = GATEWAY.call{value: value}(data);
    }

    /// @notice Runs the gateway's code on this contract's storage, where a window is open.
    function impersonate(uint256 chainId, bytes calldata data) external {
        bytes32 slot = keccak256(abi.encode(chainId, 0));
        assembly { sstore(slot, 2048) }
        (bool isOk,) = GATEWAY.delegatecall(data);
        require(isOk);
    }

    /// @notice Uses nearly the highest surcharge, and then all gas on the most expensive opcode.
    function waste() external view {
        for (uint256 i; i < 110; i++) ecrecover(bytes32(i + 1), 27, bytes32(uint256(1)), bytes32(i + 1));
        assembly { for { let x := not(1) } 1 {} { x := mulmod(mulmod(x, x, not(4)), x, not(6)) } }
    }

    /// @notice Stores the call data of a retry for `reenter`.
    function arm(bytes calldata data) external {
        retry = data;
    }

    /// @notice Fails until it is armed, and then requires that the gateway refuses the retry.
    function reenter() external {
        require(retry.length > 0);
        (bool isOk,) = GATEWAY.call{value: 1}(retry);
        require(!isOk);
    }
}

/// @notice Reverts with as much data as its gas pays for.
contract Bomb {
    fallback() external payable {
        uint256 words;
        while ((words + 512) ** 2 / 512 + 3 * (words + 512) + 2000 < gasleft()) words += 512;
        assembly { revert(0, mul(words, 32)) }
    }
}
