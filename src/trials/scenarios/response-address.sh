#!/usr/bin/env bash
# A client on another machine says at which address members reach it: once rightly, once wrongly. Needs root.
. "$(dirname "$0")/../lib/common.bash"
needs root ip
mounts "$0" --net
mkdir -p /run/netns
mount -t tmpfs tmpfs /run/netns
ip link set lo up
ip netns add other
ip link add here type veth peer name there netns other
ip addr add 10.77.0.1/24 dev here
ip link set here up
ip -n other addr add 10.77.0.2/24 dev there
ip -n other addr add 10.88.0.2/24 dev lo
ip -n other link set there up
ip -n other link set lo up

UKEHI_SECURITY_DIR=off start 1 "1=10.77.0.1:$((PORT + 1)):$((PORT + 101))"
await_leader "1=10.77.0.1:$((PORT + 101))"
put()
{
    UKEHI_CLIENT_RESPONSE_CHANNEL=$1 ip netns exec other "$tree/ukehi" put a 1 \
        -e "1=10.77.0.1:$((PORT + 101))" --timeout 10 > put.txt 2>&1
}
if put 10.77.0.2; then
    good "a plain address will do"
else
    bad "$(tail -n 1 put.txt)"
fi
if put 10.88.0.2; then
    bad "an answer came to an address that no member reaches"
elif grep -q 10.88.0.2 put.txt && ! grep -q 'settings\? .* wrong' put.txt; then
    good "$(tail -n 1 put.txt)"
else
    bad "the message does not name the address: $(tail -n 1 put.txt)"
fi
