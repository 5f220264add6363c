// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Address} from "@openzeppelin/contracts/utils/Address.sol";

/// @notice Holds ether for accounts until they withdraw it. A contract that paid them directly
/// could be blocked or reentered by a recipient.
abstract contract Credits {
    /// @notice The wei that each account can withdraw.
    mapping(address account => uint256) public credits;

    event Withdrawn(address indexed account, uint256 amount);

    /// @notice Pays the caller all of its credit.
    function withdraw() external {
        uint256 amount = credits[msg.sender];
        credits[msg.sender] = 0;
        emit Withdrawn(msg.sender, amount);
        Address.sendValue(payable(msg.sender), amount);
    }
}
