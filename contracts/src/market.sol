// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Credits} from "./credits.sol";

/// @notice A market for counting queries under differential privacy. A data set has a budget of
/// epsilon, and each query buys a part of it. The contract keeps the account; the provider holds the
/// data and adds the noise off chain. Epsilon is in thousandths, and answers are in millionths.
contract Market is Credits {
    struct DataSet {
        /// A provider's data sets are numbered from 1, and only the newest is for sale.
        uint32 number;
        uint32 budget;
        uint32 spent;
        /// The number of queries so far, and of those that wait for their answer.
        uint32 asked;
        uint32 open;
        /// The wei for a thousandth of epsilon.
        uint96 price;
    }

    struct Query {
        address buyer;
        uint64 deadline;
        uint256 paid;
    }

    uint256 private constant ANSWER_TIME = 1 hours;

    mapping(address provider => DataSet) public dataSets;
    /// @notice The open queries. Each data set numbers its own from 0, so the storage is reused.
    mapping(address provider => mapping(uint256 query => Query)) public queries;

    event Listed(address indexed provider, uint32 number, uint32 budget, uint256 price);
    /// @notice A buyer asks how many records are below a threshold.
    event Asked(address indexed provider, uint32 query, address buyer, uint32 epsilon, uint32 threshold, uint256 paid);
    event Answered(address indexed provider, uint32 query, int256 count);
    event Cancelled(address indexed provider, uint32 query);

    error NotForSale();
    error BudgetExceeded(uint256 left);
    error WrongPayment();
    error AnswerPending();
    error NoSuchQuery();

    /// @notice Offers a new data set in place of the caller's last one. The privacy loss of a person
    /// who is in both is bounded only by the sum of their budgets.
    function list(uint32 budget, uint96 price) external {
        require(dataSets[msg.sender].open == 0, AnswerPending());
        uint32 number = dataSets[msg.sender].number + 1;
        dataSets[msg.sender] = DataSet({number: number, budget: budget, spent: 0, asked: 0, open: 0, price: price});
        emit Listed(msg.sender, number, budget, price);
    }

    /// @notice Buys an answer with Laplace noise of scale 1 / epsilon, if the budget still allows it.
    function ask(address provider, uint32 number, uint32 epsilon, uint32 threshold) external payable {
        DataSet storage data = dataSets[provider];
        require(number == data.number && epsilon > 0, NotForSale());
        require(data.spent + epsilon <= data.budget, BudgetExceeded(data.budget - data.spent));
        require(msg.value == uint256(epsilon) * data.price, WrongPayment());
        data.spent += epsilon;
        data.open++;
        queries[provider][data.asked] = Query(msg.sender, uint64(block.timestamp + ANSWER_TIME), msg.value);
        emit Asked(provider, data.asked++, msg.sender, epsilon, threshold, msg.value);
    }

    /// @notice Publishes the noisy count, and credits the payment to the provider.
    function answer(uint32 query, int256 count) external {
        _close(msg.sender, query, msg.sender);
        emit Answered(msg.sender, query, count);
    }

    /// @notice Credits the buyer of a query that was not answered in time. Its epsilon stays spent,
    /// because the buyer may have seen an answer that was still waiting for a block.
    function cancel(address provider, uint32 query) external {
        require(block.timestamp > queries[provider][query].deadline, AnswerPending());
        _close(provider, query, queries[provider][query].buyer);
        emit Cancelled(provider, query);
    }

    function _close(address provider, uint32 query, address payee) private {
        require(queries[provider][query].buyer != address(0), NoSuchQuery());
        credits[payee] += queries[provider][query].paid;
        delete queries[provider][query];
        dataSets[provider].open--;
    }
}
