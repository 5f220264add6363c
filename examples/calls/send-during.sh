# send-during.sh
# Runs a command and sends tokens until it ends. Then it prints the hash of the last one.
"$@" &
while kill -0 $! 2>/dev/null; do hash=$(sh send.sh); sleep 0.3; done
wait $! && echo "$hash"
