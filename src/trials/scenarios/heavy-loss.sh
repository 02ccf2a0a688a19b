#!/usr/bin/env bash
# A network drops 5 % of all datagrams, and one follower is down. So each command and each heartbeat needs the other one.
# The members have default settings. They get 1,000 commands a second for half of the time, and are idle afterwards.
#   heavy-loss.sh [SECONDS]   300 by default, and at most 500. Needs root and nft.
. "$(dirname "$0")/../lib/common.bash"
needs root ip nft
mounts "$0" --net
unset UKEHI_DRIVER_MODE UKEHI_IDLE_STRATEGY UKEHI_ELECTION_TIMEOUT_MIN UKEHI_ELECTION_TIMEOUT_MAX
seconds=${1:-300}
[[ $seconds =~ ^[1-9][0-9]*$ ]] && [ "$seconds" -le 500 ] || { echo "SECONDS must be a number from 1 to 500" >&2; exit 2; }
export UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3)

ip link set lo mtu 1500 up
nft 'add table inet loss; add chain inet loss in { type filter hook input priority 0; }' || exit 2
for id in 1 2 3; do start $id "$(members 1 2 3)"; done
await_leader "$UKEHI_CLIENT_ENDPOINTS"
begin_load steady 1000
stop "$(ukehi status | awk '$2 == "follower" { print $1; exit }')" -KILL
term=$(last_term)

nft 'add rule inet loss in meta l4proto udp numgen random mod 100 < 5 counter drop'
sleep $((seconds / 2))
end_load steady
sleep $((seconds / 2))
lost=$(nft list chain inet loss in | grep -oE 'packets [0-9]+' | tr -dc 0-9)
nft flush chain inet loss in
[ "$lost" -ge "$seconds" ] && good "the network has dropped $lost datagrams" || bad "only $lost datagrams were dropped"
no_election "$term"
