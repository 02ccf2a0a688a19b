#!/usr/bin/env bash
# dpkg upgrades the Debian package of the last release, which speaks another protocol. It must refuse that while the
# member runs, and start nothing afterwards. An upgrade within one protocol restarts the member.
# The trial changes only its own copies of /etc, /usr and /var, and a script stands in for systemctl.
. "$(dirname "$0")/../lib/common.bash"
needs root dpkg adduser curl ip
use_last_release
packages=("$old"/src/packages/target/ukehi_*_all.deb "$tree"/src/packages/target/ukehi_*_all.deb)
[[ ${#packages[@]} = 2 && -f ${packages[0]} && -f ${packages[1]} ]] ||
    lacks "the packages: run ./mvnw -DskipTests package in $tree and in $old"
! dpkg -s ukehi > /dev/null 2>&1 || lacks "a machine without the package ukehi"
# The package looks for members among all processes, so it must see only those of the trial.
export OLD=$old
mounts "$0" --net --pid --fork --kill-child --mount-proc
ip link set lo up

mkdir layers bin
mount -t tmpfs tmpfs layers && mount -t tmpfs tmpfs /run || lacks "tmpfs"
for name in etc usr var; do
    mkdir layers/$name{,.work}
    mount -t overlay -o "lowerdir=/$name,upperdir=$work/layers/$name,workdir=$work/layers/$name.work" overlay /$name ||
        lacks "overlayfs"
done
mkdir -p /run/systemd/system
# The file "state" has the state of the service, and "starts" gets a line for each start.
cat > bin/systemctl << END
#!/bin/sh
state=\$(cat "$work/state")
case \$1 in
    is-active) echo "\$state"; [ "\$state" = active ] ;;
    try-restart) case \$state in active | activating) echo "\$1" >> "$work/starts" ;; esac ;;
    start | restart) echo "\$1" >> "$work/starts" ;;
esac
END
chmod +x bin/systemctl
export PATH=$work/bin:$PATH:/usr/sbin:/sbin JAVA_HOME=$jdk

# Runs dpkg while the service has a state: install PACKAGE STATE
install()
{
    echo "$2" > state
    : > starts
    dpkg -i "$1" > dpkg.txt 2>&1
}
is_installed()
{
    [ "$(dpkg-query -W -f '${Status} ${Version}' ukehi)" = "install ok installed $(dpkg-deb -f "$1" Version)" ] &&
        ! dpkg --verify ukehi | grep -qv /usr/share/doc/
}
begin()
{
    dpkg --purge ukehi > /dev/null 2>&1
    install "${packages[0]}" inactive || { bad "the last release does not install: $(cat dpkg.txt)"; exit; }
}

# Good if the last release stays whole, and the message has a reason and the steps: is_refused STATE REASON
is_refused()
{
    if ! install "${packages[1]}" "$1" && grep -q "because $2" dpkg.txt && grep -q 'Stop the member on every' dpkg.txt &&
        is_installed "${packages[0]}" && [ ! -s starts ]
    then
        good "the upgrade is refused, because $2"
    else
        bad "expected a refusal, because $2: $(cat dpkg.txt starts)"
    fi
}
# Good if the new package is installed with so many starts: is_upgraded STATE STARTS WHAT-IS-GOOD
is_upgraded()
{
    if install "${packages[1]}" "$1" && is_installed "${packages[1]}" && [ "$(wc -l < starts)" = "$2" ]; then
        good "$3"
    else
        bad "expected that $3: $(cat dpkg.txt starts)"
    fi
}

echo inactive > state
begin
for state in active activating deactivating; do is_refused $state "the state of ukehi.service is $state"; done
is_refused '' "the state of ukehi.service is unknown"
is_upgraded inactive 0 "a stopped member is upgraded, and stays stopped"
is_upgraded active 1 "an upgrade within one protocol restarts the member"
begin
is_upgraded failed 0 "a member that has failed is upgraded, and stays stopped"

rm -r /run/systemd
begin
tree=/usr/bin start 1 "$(members 1)"
await 40 is_back 1 || { bad "the member does not start: $(tail -n 5 1.log)"; exit; }
is_refused '' "a member runs as process ${pids[1]}"
stop 1
is_upgraded '' 0 "a host without systemd is upgraded once its member has stopped"
