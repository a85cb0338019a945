#!/bin/bash
# Machines with a real systemd, made of this machine's /usr. Runs only in a Sandbox, whose end removes their processes,
# mounts and network. The sandbox's directory has the distribution in `dist`, and Node.js in `local/bin`.
#   create                the network and the disks of the machines 1, 2 and 3
#   boot MACHINE CGROUP   returns when the machine has shut down
#   run MACHINE SCRIPT    as root in the running machine
set -euo pipefail
umask 022

fail() {
  echo "$0: $1" >&2
  exit 125
}

create() {
  # This also hides the sockets of the real machine's systemd from every command in the sandbox.
  mount -t tmpfs tmpfs /run
  ip link add lan up type bridge
  ip addr add 10.0.0.254/24 dev lan
  mkdir machines
  mount -t tmpfs -o size=1m tmpfs machines
  for machine in 1 2 3; do
    create_network $machine
    create_disk $machine
  done
}

create_network() {
  ip netns add "machine-$1"
  ip link add "to-$1" master lan up type veth peer name eth0 netns "machine-$1"
  ip -n "machine-$1" addr add "10.0.0.$1/24" dev eth0
  ip -n "machine-$1" link set eth0 up
  ip -n "machine-$1" link set lo up
}

create_disk() (
  root=machines/$1/root
  mkdir -p "$root"
  mount -t tmpfs -o size=1g,mode=755 tmpfs "$root"
  cd "$root"
  mkdir -p usr/lib etc/{pam.d,systemd/system} opt home var/{tmp,log/journal}
  mkdir -m 700 root
  ln -s usr/{bin,sbin,lib,lib64} .
  if [ -d /etc/alternatives ]; then cp -a /etc/alternatives etc; fi
  echo ID=test >etc/os-release
  # Without an id, systemd would take this for a first boot, and enable every service that is installed in /usr.
  tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
  echo root:x:0:0::/root:/bin/sh >etc/passwd
  echo root:x:0: >etc/group
  echo "127.0.0.1 localhost machine-$1" >etc/hosts
  printf 'auth sufficient pam_rootok.so\nsession required pam_unix.so\n' >etc/pam.d/runuser
  for unit in getty.target systemd-logind.service dbus.service dbus.socket timers.target; do
    ln -s /dev/null "etc/systemd/system/$unit"
  done
)

boot() {
  echo $$ >"machines/$1/pid"
  echo $$ >"$2/cgroup.procs"
  # The machine sees only its own cgroup, also where the real one uses cgroup v1.
  local mounts='mount -t tmpfs tmpfs /run; mount -t sysfs sysfs /sys; mount -t cgroup2 none /sys/fs/cgroup'
  SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 exec nsenter "--net=/run/netns/machine-$1" \
    unshare --mount --cgroup --pid --fork --kill-child --mount-proc sh -ec "$mounts; exec \"\$@\"" sh \
    systemd-nspawn --quiet --register=no --keep-unit --link-journal=no --resolv-conf=off --timezone=off \
    --console=passive --drop-capability=CAP_SYS_BOOT --rlimit=RLIMIT_DATA=2G \
    --machine "machine-$1" --directory "machines/$1/root" \
    --bind-ro=/usr "--bind-ro=$PWD/local:/usr/local" "--bind-ro=$PWD/dist:/dist" \
    --boot systemd.unit=multi-user.target
}

# Scripts call `systemctl reboot`, so they must never run anywhere but in the machine.
run() {
  local nspawn init id
  nspawn=$(pgrep --parent "$(cat "machines/$1/pid")") || fail "machine $1 is not running"
  init=$(pgrep --exact --parent "$nspawn" systemd) || fail "machine $1 is not running"
  [[ $init =~ ^[0-9]+$ && $init -gt 1 ]] || fail "expected the process id of machine $1, found '$init'"
  id=$(cat "machines/$1/root/etc/machine-id")
  local guard="
    [ \"\$(readlink /proc/self/ns/pid)\" != '$(readlink /proc/self/ns/pid)' ] && [ \"\$(cat /etc/machine-id)\" = '$id' ] ||
      { echo 'this is not machine $1' >&2; exit 125; }"
  exec nsenter --target "$init" --mount --uts --ipc --net --pid --root --wd \
    env -i HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin sh -ec "$guard; cd; $2"
}

# The first process of a sandbox is a shell.
[ "$(cat /proc/1/comm)" = sh ] && [ "$PWD" = "$HOME" ] && [ -d dist ] || fail 'expected to run in a sandbox'
"$@"
