// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Gateway} from "./gateway.sol";

/// @dev The cheat codes of Foundry that `ChainsTest` uses, so that it needs no forge-std.
interface ChainsVm {
    struct Log {
        bytes32[] topics;
        bytes data;
        address emitter;
    }

    function chainId(uint256 id) external;
    function deal(address account, uint256 balance) external;
    function etch(address account, bytes calldata code) external;
    function getRecordedLogs() external returns (Log[] memory);
    function load(address account, bytes32 slot) external view returns (bytes32);
    function prank(address sender, address origin) external;
    function recordLogs() external;
    function store(address account, bytes32 slot, bytes32 value) external;
}

/// @notice The base of a `forge test` with calls between chains. It runs the real gateway, and
/// carries its messages as the shards of a testnet do.
/// @dev All chains share one state, in which only the chain id and the gateway's counters are
/// exchanged. So each copy of a contract has its own address, and an account has one balance.
/// Messages are read from the recorded logs, which a test must therefore leave to this contract.
abstract contract ChainsTest {
    enum Status {
        Delivered,
        OutOfGas,
        Reverted
    }

    /// @notice The first attempt of a call. `source` and `destination` are indexes of chains.
    struct Delivery {
        bytes32 id;
        uint256 source;
        uint256 destination;
        bytes message;
        Status status;
        /// The recipient's error, if it reverted with one.
        bytes revertData;
    }

    Gateway internal constant GATEWAY = Gateway(0x7786000000000000000000000000000000000000);
    address private constant SYSTEM_SENDER = 0x7786000000000000000000000000000000000001;
    ChainsVm private constant VM = ChainsVm(address(uint160(uint256(keccak256("hevm cheat code")))));
    uint256 private constant FIRST_CHAIN_ID = 7_786_000;
    /// @dev The fragments that one chain may have under way to all chains together.
    uint256 private constant WINDOWS = 8192;
    /// @dev With this much more gas, a call that failed without an error shows whether it lacked gas.
    uint256 private constant MORE_GAS = 1_000_000;

    uint256 private chainCount;
    uint256 private current;
    /// @dev The gateway's `pairs` of each chain but the current one.
    mapping(uint256 chain => mapping(uint256 other => bytes32)) private pairs;
    mapping(uint256 chain => mapping(uint256 other => uint256)) private collected;
    /// @dev Calls, refunds and credits in the order of their posting, and how many were carried.
    Delivery[] private queue;
    uint256 private carried;

    error NoSuchChain(uint256 index, uint256 count);
    /// @notice The test has called `vm.recordLogs` or `vm.getRecordedLogs`, and a call was lost.
    error LogsWereTaken();

    /// @notice Creates the chains with the indexes 0 to `count` - 1, and selects chain 0.
    function createChains(uint256 count) internal {
        chainCount = count;
        VM.etch(address(GATEWAY), type(Gateway).runtimeCode);
        VM.deal(address(GATEWAY), 2 ** 192);
        for (uint256 chain; chain < count; chain++) {
            for (uint256 other; other < count; other++) {
                if (other != chain) pairs[chain][other] = bytes32(WINDOWS / count);
            }
        }
        enter(0);
        VM.recordLogs();
    }

    /// @notice The id of the chain with this index. As on a testnet, the two differ.
    function chainIdOf(uint256 chain) internal view returns (uint256) {
        require(chain < chainCount, NoSuchChain(chain, chainCount));
        return FIRST_CHAIN_ID + chain;
    }

    /// @notice Runs what follows on the chain with this index.
    function selectChain(uint256 chain) internal {
        collect();
        for (uint256 other; other < chainCount; other++) {
            pairs[current][other] = VM.load(address(GATEWAY), slotOf(other));
        }
        enter(chain);
    }

    /// @notice Delivers all that is under way, with the refunds and further calls that follow from
    /// it, and returns the calls in that order. The selected chain stays.
    function deliverAll() internal returns (Delivery[] memory calls) {
        (uint256 selected, uint256 first, uint256 count) = (current, carried, 0);
        collect();
        for (; carried < queue.length; carried++) {
            carry(queue[carried]);
            if (isCall(queue[carried].message)) count++;
        }
        selectChain(selected);
        calls = new Delivery[](count);
        for (uint256 i = carried; i > first; i--) {
            if (isCall(queue[i - 1].message)) calls[--count] = queue[i - 1];
        }
    }

    /// @notice Attempts a failed call again, and pays its value from this contract.
    /// @return isDelivered Whether the recipient has accepted it now.
    /// @return revertData Otherwise the error of the recipient or the gateway.
    function retry(Delivery memory call) internal returns (bool isDelivered, bytes memory revertData) {
        uint256 selected = current;
        selectChain(call.destination);
        bytes memory input = abi.encodeCall(GATEWAY.retry, (chainIdOf(call.source), call.message));
        (isDelivered, revertData) = address(GATEWAY).call{value: fieldOf(call.message, 52, 16)}(input);
        selectChain(selected);
    }

    /// @dev Calls the recipient as the gateway does, and reverts with the result, to leave no trace.
    function rehearseDelivery(Delivery calldata call, uint256 gas) external {
        bytes memory input = abi.encodeCall(GATEWAY.forward, (call.id, chainIdOf(call.source), call.message));
        VM.prank(address(GATEWAY), SYSTEM_SENDER);
        uint256 before = gasleft();
        (bool hasReturned, bytes memory output) = address(GATEWAY).call{gas: gas}(input);
        bytes memory result = abi.encode(hasReturned, output, before - gasleft());
        assembly ("memory-safe") {
            revert(add(result, 32), mload(result))
        }
    }

    function enter(uint256 chain) private {
        VM.chainId(chainIdOf(chain));
        current = chain;
        for (uint256 other; other < chainCount; other++) {
            VM.store(address(GATEWAY), slotOf(other), pairs[chain][other]);
        }
    }

    function carry(Delivery storage call) private {
        selectChain(call.destination);
        VM.prank(SYSTEM_SENDER, SYSTEM_SENDER);
        GATEWAY.deliver(chainIdOf(call.source), call.message, Gateway.Attempt.Call);
        collect();
        if (!isCall(call.message) || GATEWAY.failed(call.id) == 0) return;
        // The gateway keeps no error, so the call is made again.
        uint256 gas = fieldOf(call.message, 1, 4);
        (, bytes memory output, uint256 used) = rehearse(call, gas);
        (call.status, call.revertData) = (Status.Reverted, output);
        if (output.length > 0) return;
        (bool hasReturned, bytes memory later, uint256 usedLater) = rehearse(call, gas + MORE_GAS);
        if (hasReturned || later.length > 0 || usedLater > used) call.status = Status.OutOfGas;
    }

    function rehearse(Delivery memory call, uint256 gas) private returns (bool, bytes memory, uint256) {
        (, bytes memory result) = address(this).call(abi.encodeCall(this.rehearseDelivery, (call, gas)));
        return abi.decode(result, (bool, bytes, uint256));
    }

    /// @dev Queues what the current chain has posted since the last time.
    function collect() private {
        ChainsVm.Log[] memory logs = VM.getRecordedLogs();
        for (uint256 i; i < logs.length; i++) {
            if (!isPost(logs[i])) continue;
            uint256 destination = uint256(logs[i].topics[1]) - FIRST_CHAIN_ID;
            bytes memory message = abi.decode(logs[i].data, (bytes));
            if (isCall(message)) {
                // Foundry also records the logs of what reverted, whose number the next call takes.
                if (fieldOf(message, 5, 7) >= sentTo(destination) || isPostedAgain(logs, i)) continue;
                collected[current][destination]++;
            }
            queue.push(Delivery(logs[i].topics[2], current, destination, message, Status.Delivered, ""));
        }
        for (uint256 other; other < chainCount; other++) {
            require(collected[current][other] == sentTo(other), LogsWereTaken());
        }
    }

    function isPostedAgain(ChainsVm.Log[] memory logs, uint256 index) private pure returns (bool) {
        for (uint256 i = index + 1; i < logs.length; i++) {
            if (isPost(logs[i]) && logs[i].topics[2] == logs[index].topics[2]) return true;
        }
        return false;
    }

    function isPost(ChainsVm.Log memory log) private pure returns (bool) {
        return log.emitter == address(GATEWAY) && log.topics[0] == Gateway.Posted.selector;
    }

    function isCall(bytes memory message) private pure returns (bool) {
        return uint8(message[0]) == uint8(Gateway.Kind.Call);
    }

    function sentTo(uint256 chain) private view returns (uint56 sent) {
        (,,, sent,) = GATEWAY.pairs(chainIdOf(chain));
    }

    /// @dev The place of an entry of the gateway's `pairs`, which is its first variable.
    function slotOf(uint256 chain) private view returns (bytes32) {
        return keccak256(abi.encode(chainIdOf(chain), 0));
    }

    function fieldOf(bytes memory message, uint256 offset, uint256 length) private pure returns (uint256 value) {
        for (uint256 i; i < length; i++) {
            value = (value << 8) | uint8(message[offset + i]);
        }
    }
}
