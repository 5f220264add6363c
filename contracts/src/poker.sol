// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Credits} from "./credits.sol";

/// @notice One-card poker for two players, with commit and reveal. Each commits to a seed, they bet,
/// and the two seeds together deal the cards. A player who stays silent forfeits the pot, so it does
/// not pay to withhold a losing seed. A chip is one wei.
contract Poker is Credits {
    /// @dev What a table waits for. The first player bets and reveals first; the second calls.
    enum Stage {
        Open,
        Join,
        Bet,
        Call,
        FirstSeed,
        SecondSeed
    }

    struct Table {
        Stage stage;
        uint64 deadline;
        address[2] players;
        bytes32[2] commitments;
        bytes32 firstSeed;
        uint256 bet;
        uint256 pot;
    }

    uint256 public constant ANTE = 100 wei;
    uint256 public constant BET_MAX = 1000 wei;
    /// @notice The seconds that a player has for a move.
    uint256 public immutable patience;
    mapping(uint256 id => Table) public tables;

    /// @notice A player has moved and paid `chips`. `word` is its commitment, its seed or zero.
    event Moved(uint256 indexed id, Stage stage, address player, uint256 chips, bytes32 word);
    event Ended(uint256 indexed id, address winner, uint256 pot, bool isTimeout);

    error NotYourTurn();
    error WrongAmount();
    error WrongSeed();
    error NoTimeout();

    constructor(uint32 patience_) {
        patience = patience_;
    }

    /// @notice Takes a free seat for the ante. The commitment is `keccak256(abi.encode(player, seed))`:
    /// the address in it keeps the opponent from copying it. A seed must be secret, and used once.
    function sit(uint256 id, bytes32 commitment) external payable {
        Table storage table = tables[id];
        require(table.stage <= Stage.Join, NotYourTurn());
        require(msg.value == ANTE, WrongAmount());
        table.players[_seat(table)] = msg.sender;
        table.commitments[_seat(table)] = commitment;
        _move(id, commitment);
    }

    /// @notice The first player bets the transaction's value, and the second calls with the same.
    function bet(uint256 id) external payable {
        Table storage table = _turn(id, Stage.Bet, Stage.Call);
        if (table.stage == Stage.Bet) table.bet = msg.value;
        require(msg.value == table.bet && msg.value <= BET_MAX, WrongAmount());
        _move(id, 0);
    }

    /// @notice Opens a commitment. The second seed deals two different cards, and the higher one wins.
    function reveal(uint256 id, bytes32 seed) external {
        Table storage table = _turn(id, Stage.FirstSeed, Stage.SecondSeed);
        require(keccak256(abi.encode(msg.sender, seed)) == table.commitments[_seat(table)], WrongSeed());
        if (table.stage == Stage.FirstSeed) {
            table.firstSeed = seed;
            return _move(id, seed);
        }
        emit Moved(id, Stage.SecondSeed, msg.sender, 0, seed);
        uint256 deal = uint256(keccak256(abi.encode(table.firstSeed, seed)));
        uint256 first = deal % 52;
        uint256 second = (first + 1 + (deal / 52) % 51) % 52;
        _end(id, table.players[first > second ? 0 : 1], false);
    }

    /// @notice Gives the pot to the player who has waited past the deadline. Anybody may call it.
    /// Until then, a late move still counts.
    function timeOut(uint256 id) external {
        Table storage table = tables[id];
        require(table.stage != Stage.Open && block.timestamp > table.deadline, NoTimeout());
        _end(id, table.players[1 - _seat(table)], true);
    }

    function _move(uint256 id, bytes32 word) private {
        Table storage table = tables[id];
        emit Moved(id, table.stage, msg.sender, msg.value, word);
        table.stage = Stage(uint8(table.stage) + 1);
        table.deadline = uint64(block.timestamp + patience);
        table.pot += msg.value;
    }

    function _end(uint256 id, address winner, bool isTimeout) private {
        Table storage table = tables[id];
        emit Ended(id, winner, table.pot, isTimeout);
        credits[winner] += table.pot;
        (table.stage, table.pot) = (Stage.Open, 0);
    }

    function _turn(uint256 id, Stage one, Stage other) private view returns (Table storage table) {
        table = tables[id];
        require(table.stage == one || table.stage == other, NotYourTurn());
        require(msg.sender == table.players[_seat(table)], NotYourTurn());
    }

    /// @dev The seat whose turn it is.
    function _seat(Table storage table) private view returns (uint256) {
        return uint8(table.stage) % 2;
    }
}
