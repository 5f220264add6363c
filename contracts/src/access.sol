// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

/// @notice Lets owners share their data, and logs every attempt to read it. The data is off chain:
/// its keeper serves a reader only for a `Read` event that says it was allowed.
contract Access {
    mapping(address owner => mapping(address reader => bool)) public mayRead;

    event Granted(address indexed owner, address indexed reader);
    event Revoked(address indexed owner, address indexed reader);
    event Read(address indexed owner, address indexed reader, bool isAllowed);

    /// @notice Lets a reader read the caller's data.
    function grant(address reader) external {
        mayRead[msg.sender][reader] = true;
        emit Granted(msg.sender, reader);
    }

    /// @notice Refuses all later reads of that reader, until the next grant.
    function revoke(address reader) external {
        mayRead[msg.sender][reader] = false;
        emit Revoked(msg.sender, reader);
    }

    /// @notice Asks to read an owner's data. A refusal does not revert, so that it is logged too.
    function read(address owner) external returns (bool isAllowed) {
        isAllowed = mayRead[owner][msg.sender];
        emit Read(owner, msg.sender, isAllowed);
    }
}
