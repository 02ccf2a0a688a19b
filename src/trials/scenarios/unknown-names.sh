#!/usr/bin/env bash
# The name of member 3 is known only a while after the members have started, as when machines start together.
. "$(dirname "$0")/../lib/common.bash"
needs root ip
mounts "$0" --net
ip link set lo up
echo "127.0.0.1 localhost host1 host2" > hosts
: > resolv.conf
mount --bind hosts /etc/hosts
mount --bind resolv.conf /etc/resolv.conf
export UKEHI_BOOTSTRAP_TIMEOUT=60s
all=$(for i in 1 2 3; do echo -n "$i=host$i:$((PORT + i)):$((PORT + 100 + i)),"; done)
for i in 1 2 3; do start $i "${all%,}"; done
sleep 20
lines=$(grep -c host3 1.log)
if [ "$lines" -le 3 ]; then
    good "member 1 says $lines times that it does not know host3"
else
    bad "member 1 prints $lines lines about host3 in 20 s"
fi
if kill -0 "${pids[3]}" 2> /dev/null; then
    good "member 3 waits: $(tail -n 1 3.log)"
else
    bad "member 3 has ended: $(tail -n 1 3.log)"
fi
echo "127.0.0.1 host3" >> hosts
has_leader() { grep -q 'follower, term\|leader, term' 3.log; }
if await 30 has_leader; then
    good "member 3 takes part once its name is known"
else
    bad "member 3 does not take part"
fi
