#!/usr/bin/env bash
# CometBFT's mempool does not always keep the order in which the application accepted transactions. When several peers deliver the same
# transactions at once, as after a partition, one that was checked later can be listed, and so proposed, before one that was checked
# earlier. An application with sequence numbers, such as the Cosmos SDK, then fails transactions in a block although each of them was
# valid and every peer sent them in order.
#
# Seen with v0.38.26, built by Go 1.26, on two cores: "accepted in order, reaped out of order". It is a race, so this repeats up to 500 times.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
printf 'module probe\n\ngo 1.27.0\n\nrequire github.com/cometbft/cometbft v0.38.26\n' >go.mod
cat >main.go <<'GO'
package main

import (
	"context"
	"fmt"
	"strconv"
	"sync"

	client "github.com/cometbft/cometbft/abci/client"
	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/mempool"
	"github.com/cometbft/cometbft/proxy"
)

// Accepts only the next number. The local client calls it under a lock.
type sequence struct {
	abci.BaseApplication
	next int
}

func (app *sequence) CheckTx(_ context.Context, request *abci.RequestCheckTx) (*abci.ResponseCheckTx, error) {
	if string(request.Tx) != strconv.Itoa(app.next) {
		return &abci.ResponseCheckTx{Code: 1}, nil
	}
	app.next++
	return &abci.ResponseCheckTx{}, nil
}

func main() {
	for range 500 {
		connection := proxy.NewAppConnMempool(client.NewLocalClient(nil, &sequence{}), proxy.NopMetrics())
		pool := mempool.NewCListMempool(config.DefaultMempoolConfig(), connection, 0)
		var peers sync.WaitGroup
		for peer := range uint16(3) {
			peers.Go(func() {
				for number := range 2000 {
					pool.CheckTx([]byte(strconv.Itoa(number)), nil, mempool.TxInfo{SenderID: peer + 1})
				}
			})
		}
		peers.Wait()
		for place, transaction := range pool.ReapMaxTxs(-1) {
			if string(transaction) != strconv.Itoa(place) {
				fmt.Println("accepted in order, reaped out of order")
				return
			}
		}
	}
	fmt.Println("always in order")
}
GO
go mod tidy 2>/dev/null
seen=$(CGO_ENABLED=0 go run -trimpath .)
echo "$seen"
expected='accepted in order, reaped out of order'
[[ "$seen" == "$expected" ]] || { echo "changed: expected $expected"; exit 1; }
