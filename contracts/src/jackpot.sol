// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {InteroperableAddress} from "@openzeppelin/contracts/utils/draft-InteroperableAddress.sol";
import {Credits} from "./credits.sol";
import {Linked} from "./linked.sol";

/// @notice A game like Fomo3D: each bid restarts a timer, and the last bidder takes the pot. The copy
/// on the home chain runs the game. The other copies pass bids to it, and take its payments.
contract Jackpot is Linked, Credits {
    uint256 public constant PRICE = 1000 wei;
    /// @dev The delivery of a late bid has to pay for the call that returns it.
    uint256 private constant BID_GAS = 350_000;
    uint256 private constant PAYMENT_GAS = 80_000;

    uint256 public immutable home;
    /// @notice The seconds for which a bid must stay the last one.
    uint256 public immutable timer;
    /// @notice The seconds after its first bid at which a round ends, whatever the timer says.
    uint256 public immutable roundMax;

    uint64 public round;
    uint64 public startedAt;
    uint64 public endsAt;
    uint256 public pot;
    address public leader;
    uint256 public leaderChain;
    /// @notice The wei for players on other chains that the gateway has not taken yet.
    mapping(uint256 chainId => mapping(address player => uint256)) public unsent;

    event Placed(uint256 round, address player);
    event Accepted(uint256 round, uint256 chainId, address player);
    event Late(uint256 round, uint256 chainId, address player);
    event Won(uint256 round, uint256 chainId, address player, uint256 prize);

    error WrongPrice();
    error RoundNotOver();
    error NothingOwed();

    constructor(uint256 home_, uint32 timer_, uint32 roundMax_) {
        (home, timer, roundMax) = (home_, timer_, roundMax_);
    }

    /// @notice Bids in a round, from any chain. A bid that arrives too late is credited back.
    function bid(uint256 inRound) external payable {
        require(msg.value == PRICE, WrongPrice());
        emit Placed(inRound, msg.sender);
        if (block.chainid == home) _take(inRound, home, msg.sender);
        else _send(home, abi.encode(msg.sender, inRound), PRICE, BID_GAS);
    }

    /// @notice Pays the winner of a round that has ended, and opens the next. Anybody may call it.
    function close() external {
        require(_isOver(), RoundNotOver());
        uint256 prize = pot;
        emit Won(round++, leaderChain, leader, prize);
        pot = 0;
        _pay(leaderChain, leader, prize);
    }

    /// @notice Sends a player on another chain what it is owed. Anybody may call it.
    function sendOwed(uint256 chainId, address player) external {
        uint256 amount = unsent[chainId][player];
        require(amount > 0, NothingOwed());
        unsent[chainId][player] = 0;
        _send(chainId, abi.encode(player, 0), amount, PAYMENT_GAS);
    }

    /// @dev The home chain receives bids, and the other chains receive payments.
    function _processMessage(address, bytes32, bytes calldata sender, bytes calldata payload) internal override {
        (uint256 source,) = InteroperableAddress.parseEvmV1Calldata(sender);
        (address player, uint256 inRound) = abi.decode(payload, (address, uint256));
        if (block.chainid == home) _take(inRound, source, player);
        else credits[player] += msg.value;
    }

    /// @dev A late bid must not revert. The gateway would refund the other copy, not the player.
    function _take(uint256 inRound, uint256 chainId, address player) private {
        if (inRound != round || _isOver()) {
            emit Late(inRound, chainId, player);
            return _pay(chainId, player, PRICE);
        }
        if (pot == 0) startedAt = uint64(block.timestamp);
        endsAt = uint64(Math.min(block.timestamp + timer, startedAt + roundMax));
        pot += PRICE;
        (leaderChain, leader) = (chainId, player);
        emit Accepted(round, chainId, player);
    }

    /// @dev If the window to the player's chain is full, the amount stays in `unsent`.
    function _pay(uint256 chainId, address player, uint256 amount) private {
        if (chainId == home) {
            credits[player] += amount;
        } else {
            unsent[chainId][player] += amount;
            try this.sendOwed(chainId, player) {} catch {}
        }
    }

    function _isOver() private view returns (bool) {
        return pot > 0 && block.timestamp >= endsAt;
    }
}
