// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {ERC721} from "@openzeppelin/contracts/token/ERC721/ERC721.sol";
import {ERC721Crosschain} from "@openzeppelin/contracts/token/ERC721/extensions/ERC721Crosschain.sol";
import {InteroperableAddress} from "@openzeppelin/contracts/utils/draft-InteroperableAddress.sol";
import {Credits} from "./credits.sol";
import {Linked} from "./linked.sol";

/// @notice Collectible kitties that breed, are sold at auction, and move between chains. A kitty's
/// id holds its chain of birth, its number there and, in the lowest 128 bits, its genes. So the id
/// is unique among all chains, and a move needs to carry nothing else.
contract Kitties is ERC721Crosschain, Linked, Credits {
    struct Auction {
        address seller;
        uint64 endsAt;
        /// The highest bidder so far, or the seller while nobody has bid.
        address bidder;
        uint256 price;
    }

    uint64 public births;
    mapping(uint256 kitty => Auction) public auctions;

    /// @notice A kitty is born. The parents of an adopted one are zero.
    event Born(uint256 indexed kitty, uint256 mother, uint256 father);
    event Offered(uint256 indexed kitty, address seller, uint256 endsAt);
    event Bid(uint256 indexed kitty, address bidder, uint256 price);
    event Settled(uint256 indexed kitty, address buyer, uint256 price);

    error NotYourPair();
    error AuctionClosed();
    error BidTooLow(uint256 highest);
    error NothingToSettle();

    constructor() ERC721("Kitties", "KIT") {}

    /// @notice Gives the caller a new kitty with random genes.
    function adopt() external {
        _bear(_random(), 0, 0);
    }

    /// @notice Gives the owner of two kitties their child, which has each gene from one of them.
    function breed(uint256 mother, uint256 father) external {
        require(mother != father && ownerOf(mother) == msg.sender && ownerOf(father) == msg.sender, NotYourPair());
        uint128 mask = _random();
        _bear((uint128(mother) & mask) | (uint128(father) & ~mask), mother, father);
    }

    /// @notice Like `crosschainTransferFrom`, with the recipient as a chain id and an address.
    function moveTo(uint256 chainId, address to, uint256 kitty) external {
        _requireLink(chainId);
        crosschainTransferFrom(msg.sender, InteroperableAddress.formatEvmV1(chainId, to), kitty);
    }

    /// @notice Opens an auction for so many seconds. The contract holds the kitty until it is settled.
    function offer(uint256 kitty, uint32 duration) external {
        _transfer(msg.sender, address(this), kitty);
        auctions[kitty] = Auction(msg.sender, uint64(block.timestamp + duration), msg.sender, 0);
        emit Offered(kitty, msg.sender, block.timestamp + duration);
    }

    /// @notice Bids the transaction's value. The bid that it beats is credited to its bidder.
    function bid(uint256 kitty) external payable {
        Auction storage auction = auctions[kitty];
        require(block.timestamp < auction.endsAt, AuctionClosed());
        require(msg.value > auction.price, BidTooLow(auction.price));
        credits[auction.bidder] += auction.price;
        (auction.bidder, auction.price) = (msg.sender, msg.value);
        emit Bid(kitty, msg.sender, msg.value);
    }

    /// @notice Hands the kitty to the highest bidder once the auction has ended. Anybody may call it.
    function settle(uint256 kitty) external {
        Auction memory auction = auctions[kitty];
        require(auction.endsAt != 0 && block.timestamp >= auction.endsAt, NothingToSettle());
        delete auctions[kitty];
        credits[auction.seller] += auction.price;
        _transfer(address(this), auction.bidder, kitty);
        emit Settled(kitty, auction.bidder, auction.price);
    }

    function _bear(uint128 genes, uint256 mother, uint256 father) private {
        uint256 kitty = (block.chainid << 192) | (uint256(++births) << 128) | genes;
        _mint(msg.sender, kitty);
        emit Born(kitty, mother, father);
    }

    /// @dev A proposer can bias this, and a calling contract can revert until it likes the result.
    function _random() private view returns (uint128) {
        return uint128(uint256(keccak256(abi.encode(block.prevrandao, births))));
    }
}
