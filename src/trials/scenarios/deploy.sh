#!/usr/bin/env bash
# An operator follows deploy.md with the Debian package: members on host1 to host3, and a Java program on host4. The
# commands, the settings and the program come from the page. Each host has its own network and its own copies of /etc,
# /usr, /var and /root, and scripts stand in for ssh, scp and systemd.
. "$(dirname "$0")/../lib/common.bash"
needs root dpkg adduser runuser nsenter curl ip
package=("$tree"/src/packages/target/ukehi_*_all.deb)
[[ ${#package[@]} = 1 && -f ${package[0]} ]] || lacks "the package: run ./mvnw -DskipTests package in $tree"
! dpkg -s ukehi > /dev/null 2>&1 || lacks "a machine without the package ukehi"
hosts "$0" --pid --fork --kill-child --mount-proc
unset UKEHI_NO_BUILD UKEHI_DRIVER_MODE UKEHI_IDLE_STRATEGY
chmod 755 "$work"
mkdir layers bin
mount -t tmpfs tmpfs layers || lacks "tmpfs"

cat > bin/ssh << END
#!/bin/sh
host=\${1#*@}
shift
exec nsenter --target "\$(cat "$work/\$host.pid")" --mount --net sh -c "cd /root || exit; \$*"
END
cat > bin/scp << 'END'
#!/bin/sh
tar -c -C "${2%/*}" "${2##*/}" | ssh "${3%:}" tar -x
END
cat > bin/systemctl << END
#!/bin/sh
[ "\$*" = "enable --now ukehi" ] || exit 1
setting() { sed -n "s/^\$1=//p" /usr/lib/systemd/system/ukehi.service; }
cd / && install -d -m "\$(setting StateDirectoryMode)" -o ukehi -g ukehi "/var/lib/\$(setting StateDirectory)" || exit
runuser -u "\$(setting User)" -- \$(setting ExecStart) >> "$work/\$(cat /etc/hostname).log" 2>&1 &
END
printf '#!/bin/sh\n' > bin/journalctl
chmod +x bin/*
export PATH=$work/bin:$jdk/bin:$PATH:/usr/sbin:/sbin JAVA_HOME=$jdk no_proxy='*'

# Runs commands on a host, and ends the trial if one fails: on ID COMMANDS
on()
{
    printf 'set -e -o pipefail\n%s\n' "$2" > commands
    timeout 150 ssh "host$1" bash "$work/commands" > said.txt 2>&1 ||
        { bad "on host$1: $2: $(tail -n 8 said.txt)"; exit; }
}
# Prints the first block of a kind in the page that contains a text: block KIND TEXT
block()
{
    awk -v start="\`\`\`$1" -v text="$2" '
        $0 == start { block = ""; inside = 1; next }
        inside && /^```/ { inside = 0; if (index(block, text)) { printf "%s", block; found = 1; exit } }
        inside { block = block $0 "\n" }
        END { if (!found) print "echo the page has no such block; false" }' "$tree/src/site/markdown/deploy.md"
}

for id in 1 2 3 4; do
    # The fourth host has the trial's own network.
    enter=(ip netns exec "host$id")
    [ $id != 4 ] || enter=()
    "${enter[@]}" unshare --mount sh -c "echo \$\$ > host$id.pid; exec sleep infinity" &
    pids[host$id]=$!
    await 10 test -s "host$id.pid" || { bad "there is no host$id"; exit; }
    for name in etc usr var root; do
        mkdir -p "layers/$id/$name"{,.work}
        ssh "host$id" mount -t overlay overlay "/$name" \
            -o "lowerdir=/$name,upperdir=$work/layers/$id/$name,workdir=$work/layers/$id/$name.work" || lacks "overlayfs"
    done
    on $id "mount -t tmpfs tmpfs /run; mount -t tmpfs -o size=512m tmpfs /dev/shm; echo host$id > /etc/hostname
        printf '%s\n' '127.0.0.1 localhost' '10.77.0.'{'1 host1','2 host2','3 host3','9 host4'} > /etc/hosts"
    on $id "dpkg -i '${package[0]}'"
done

# The installed settings name the members of the page, but there is no certificate yet.
if ! ssh host1 timeout 60 runuser -u ukehi -- ukehi node --config /etc/ukehi/node.properties > said.txt 2>&1 &&
    grep -q '"ukehi certificates pki cluster:member"' said.txt
then
    good "a member without a certificate does not start, and names the command"
else
    bad "a member without a certificate: $(cat said.txt)"
fi

on 1 "$(block bash 'ukehi certificates')"
on 2 'stat -c "%a %U:%G" /etc/ukehi/security'
if grep -qx '750 root:ukehi' said.txt; then
    good "other users cannot enter the directory of the key"
else
    bad "the directory of the key: $(cat said.txt)"
fi
for id in 1 2 3; do
    block properties ukehi.members | sed "s/^ukehi.member.id=1/ukehi.member.id=$id/" |
        ssh "host$id" 'cat > /etc/ukehi/node.properties'
    on $id "$(block bash 'ukehi doctor')"
done
for id in 1 2 3; do on $id "$(block bash systemctl)"; done

on 1 "$(block bash 'ukehi status')"
if grep -q 'voters up to date: 3 of 3' said.txt && grep -q '^ukehi_certificate_expiry_timestamp_seconds' said.txt; then
    good "three members are up to date, and another host reads the metrics"
else
    bad "the status or the metrics: $(head -n 20 said.txt)"
fi
on 1 'ukehi backup --check /var/backups/first.backup'
good "$(cat said.txt)"

on 1 "$(block bash scp)"
block java 'class Greet' | ssh host4 'cat > Greet.java'
on 4 "$(block bash Greet.java)"
if grep -qx hello said.txt; then good "the Java program reads the value"; else bad "the program: $(cat said.txt)"; fi

if ssh host4 'ukehi get greeting -e 1=host1:9101,2=host2:9101,3=host3:9101 --timeout 3' > said.txt 2>&1; then
    bad "a command without a certificate reads: $(cat said.txt)"
else
    good "a command without a certificate gets nothing: $(tail -n 1 said.txt)"
fi
