// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Linked} from "./linked.sol";

/// @notice A map whose tiles tell their four neighbours of each change. Each chain holds a square of
/// tiles, numbered row by row. The squares form a ring from west to east, so only updates at a
/// square's western and eastern borders cross chains. The top row borders on the bottom row.
contract Map is Linked {
    enum Side {
        North,
        East,
        South,
        West
    }

    /// @notice What a tile knows of one neighbour.
    struct Neighbour {
        uint64 messages;
        uint64 version;
        uint128 value;
    }

    uint256 public constant WIDTH = 4;
    uint256 private constant TILES = WIDTH * WIDTH;
    uint256 private constant MESSAGE_GAS = 100_000;

    uint256 public immutable westChain;
    uint256 public immutable eastChain;
    uint64[TILES] public versions;
    mapping(uint256 tile => mapping(Side => Neighbour)) public neighbours;

    event Updated(uint256 indexed tile, uint64 version, uint128 value);
    event Heard(uint256 indexed tile, Side from, uint64 version, uint128 value);

    constructor(uint256 westChain_, uint256 eastChain_) {
        (westChain, eastChain) = (westChain_, eastChain_);
    }

    /// @notice Gives a tile a new value, and sends it to the neighbours. Anybody may call it.
    function update(uint256 tile, uint128 value) external {
        uint64 version = ++versions[tile];
        emit Updated(tile, version, value);
        _hear((tile + WIDTH) % TILES, Side.North, version, value);
        _hear((tile + TILES - WIDTH) % TILES, Side.South, version, value);
        if (tile % WIDTH > 0) _hear(tile - 1, Side.East, version, value);
        else _tell(westChain, tile + WIDTH - 1, Side.East, version, value);
        if (tile % WIDTH < WIDTH - 1) _hear(tile + 1, Side.West, version, value);
        else _tell(eastChain, tile + 1 - WIDTH, Side.West, version, value);
    }

    function _tell(uint256 chainId, uint256 tile, Side from, uint64 version, uint128 value) private {
        if (chainId == block.chainid) _hear(tile, from, version, value);
        else _send(chainId, abi.encode(tile, from, version, value), 0, MESSAGE_GAS);
    }

    function _processMessage(address, bytes32, bytes calldata, bytes calldata payload) internal override {
        (uint256 tile, Side from, uint64 version, uint128 value) =
            abi.decode(payload, (uint256, Side, uint64, uint128));
        _hear(tile, from, version, value);
    }

    /// @dev First attempts arrive in order, but the retry of a failed call must not undo a newer value.
    function _hear(uint256 tile, Side from, uint64 version, uint128 value) private {
        Neighbour storage neighbour = neighbours[tile][from];
        neighbour.messages++;
        if (version > neighbour.version) (neighbour.version, neighbour.value) = (version, value);
        emit Heard(tile, from, version, value);
    }
}
