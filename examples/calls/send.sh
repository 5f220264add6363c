# send.sh
# Sends one token from chain 0 to chain 1 without waiting, and prints the transaction's hash.
nonce=$(cast nonce $ME --block pending -r $URL/evm/0)
cast send $TOKEN 'sendTo(uint256,address,uint256)' $ID1 $ME 1 \
  -r $URL/evm/0 --private-key $KEY --async --nonce $nonce
