// src/Coin.sol
pragma solidity ^0.8.28;

import {Token} from "shardnet/contracts/src/token.sol";

contract Coin is Token {
    constructor(uint256 supply) Token(supply) {}
}
