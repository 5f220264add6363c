// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Linked} from "shardnet/contracts/src/linked.sol";

/// @notice Sends calls that end in every way. It runs under `forge test` and on a testnet.
contract Scenario is Linked {
    enum Action {
        Add,
        Cap,
        Require,
        Divide,
        Spin,
        Silent,
        Relay
    }

    uint256 public total;
    bool private isOpen;

    error OverCap(uint256 total, uint256 cap);

    function open() external {
        isOpen = true;
    }

    /// @notice The copy on `stranger` has no link back.
    function play(uint256 near, uint256 far, uint256 stranger) external payable {
        send(near, Action.Add, 500, 100_000);
        // Its error depends on the call before it, which a testnet delivers in the same block.
        send(near, Action.Cap, 5, 100_000);
        try this.sendAndRevert(near) {} catch {}
        _send(near, abi.encode(Action.Require, 7), msg.value, 100_000);
        send(far, Action.Divide, 0, 100_000);
        send(far, Action.Spin, 0, 100_000);
        _send(far, abi.encode(Action.Silent, 0, new bytes(6000)), 0, 60_000);
        send(far, Action.Add, 1, 30_000);
        send(stranger, Action.Add, 1, 100_000);
        send(near, Action.Relay, far, 400_000);
        try this.sendAndRevert(far) {} catch {}
    }

    function sendAndRevert(uint256 chainId) external {
        send(chainId, Action.Add, 1000, 100_000);
        revert();
    }

    function send(uint256 chainId, Action action, uint256 amount, uint256 gas) public {
        _send(chainId, abi.encode(action, amount), 0, gas);
    }

    function _processMessage(address, bytes32, bytes calldata, bytes calldata payload) internal override {
        (Action action, uint256 amount) = abi.decode(payload, (Action, uint256));
        if (action == Action.Cap) revert OverCap(total + amount, 100);
        if (action == Action.Require) require(isOpen, "closed");
        if (action == Action.Divide) total /= amount;
        if (action == Action.Silent) revert();
        while (action == Action.Spin) {}
        if (action == Action.Relay) send(amount, Action.Add, 3, 100_000);
        else total += amount;
    }
}
