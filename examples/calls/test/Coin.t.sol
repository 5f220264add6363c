// test/Coin.t.sol
pragma solidity ^0.8.28;

import {ChainsTest} from "shardnet/contracts/src/chains-test.sol";
import {Coin} from "../src/Coin.sol";

contract CoinTest is ChainsTest {
    function testArrivesAtARetry() public {
        createChains(2);
        Coin here = new Coin(5000);
        selectChain(1);
        Coin there = new Coin(0);

        selectChain(0);
        here.link(chainIdOf(1), address(there));
        here.sendTo(chainIdOf(1), address(this), 1);
        Delivery[] memory calls = deliverAll();
        require(calls[0].status == Status.Reverted, "only a linked copy is trusted");

        selectChain(1);
        there.link(chainIdOf(0), address(here));
        (bool isDelivered,) = retry(calls[0]);
        require(isDelivered && there.balanceOf(address(this)) == 1);
    }
}
