#!/usr/bin/env bash
# Measures how soon a secured member is back after a fault, and the longest silence of an IPC client whose member is
# killed. Two scenarios play these situations, and print their times.
. "$(dirname "$0")/../lib/common.bash"
needs root curl ip iptables

for name in security-faults ipc-kills; do
    CHECKOUT=$tree "$trials/scenarios/$name.sh" > "$name.log" 2>&1 || bad "$name: $(tail -n 5 "$name.log")"
done
sed -nE 's/^good: back ([0-9]+ ms) (after .*)/measured: back \2: \1/p' security-faults.log | grep . ||
    bad "security-faults has printed no times"
sed -nE 's/.*the longest silence was ([0-9]+ ms).*/measured: longest silence on IPC: \1/p' ipc-kills.log | grep . ||
    bad "ipc-kills has printed no time"
