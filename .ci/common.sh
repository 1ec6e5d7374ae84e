# shellcheck shell=bash
# Sourced by .ci/check and .ci/run. Installs what the tests need, on a Debian-like machine with
# JDK 25 and Maven, and defines how a part of .ci/tests.tsv runs.
exec </dev/null
export CI=true DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8

say() { printf '\n==> %s\n' "$1"; }

# ---- the programs of the build

packages=()
need() { # need PACKAGE COMMAND...: the package is missing if the command fails
  local package=$1; shift
  "$@" >/dev/null 2>&1 || packages+=("$package")
}
install_missing() {
  [ ${#packages[@]} -gt 0 ] || return 0
  say "installing ${packages[*]}"
  sudo=''
  [ "$(id -u)" -eq 0 ] || sudo='sudo -n'
  $sudo apt-get update -q
  # Some of them are services. Nobody starts those: the tests run what they need, and end it.
  policy=/usr/sbin/policy-rc.d
  ours=''
  if [ ! -e $policy ]; then
    ours=$policy
    printf '#!/bin/sh\nexit 101\n' | $sudo tee $policy >/dev/null
    $sudo chmod +x $policy
  fi
  installed=0
  $sudo apt-get install -q -y --no-install-recommends "${packages[@]}" || installed=$?
  [ -z "$ours" ] || $sudo rm "$ours"
  [ $installed -eq 0 ] || exit $installed
  packages=()
}

need git git --version
need shellcheck shellcheck --version
install_missing

# ---- a JDK 25, and Maven on it. Debian's Maven is too old; the build checks the version

is_jdk_25() { [ -x "$1/bin/javac" ] && grep -q '^JAVA_VERSION="25' "$1/release" 2>/dev/null; }
jdk=''
for candidate in "${JAVA_HOME:-}" /usr/lib/jvm/* /opt/java/* /opt/*jdk*; do
  if is_jdk_25 "$candidate"; then jdk=$candidate; break; fi
done
if [ -z "$jdk" ]; then
  echo "no JDK 25 in JAVA_HOME, /usr/lib/jvm, /opt/java or /opt; install one, e.g. Temurin 25" >&2
  exit 1
fi
export JAVA_HOME=$jdk PATH=$jdk/bin:$PATH
command -v mvn >/dev/null || { echo "no mvn on the PATH; install Maven 3.10 or newer" >&2; exit 1; }

export MAVEN_OPTS="-XX:+UseSerialGC -XX:TieredStopAtLevel=1 ${MAVEN_OPTS-}"

# ---- programs that acceptance tests run

tools=${XDG_CACHE_HOME:-$HOME/.cache}/millrace-ci
PATH=$tools/compose/bin:$PATH:$tools/kubernetes/bin:$tools/actionlint/bin:/usr/sbin

need_conda() { # need_conda FOLDER PROGRAM PACKAGE...: for programs that Debian lacks
  [ ! -x "$tools/$1/bin/$2" ] || return 0
  say "installing ${*:3} with micromamba"
  micromamba create -q -y -p "$tools/$1" -c conda-forge "${@:3}"
}

if ! node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null; then
  need_conda node node nodejs=26
  PATH=$tools/node/bin:$PATH
fi

has_tests() { # has_tests PARTS REGEX
  grep -qE "^(${1//,/|})[[:space:]].*$2" .ci/tests.tsv
}

install_test_programs() { # install_test_programs PARTS
  need kcat kcat -V
  need gcc cc --version
  need libc6-dev test -f /usr/include/dlfcn.h
  need python3 /usr/bin/python3 --version
  need python3-confluent-kafka /usr/bin/python3 -c 'import confluent_kafka'
  need golang-go test -x /usr/bin/go
  need golang-github-confluentinc-confluent-kafka-go-dev test -d /usr/share/gocode/src/github.com/confluentinc
  need chromium test -x /usr/bin/chromium
  # The Java client 2.8 signs in on a Java before 23 only. A release of Debian has one of these two.
  need '^openjdk-(17|21)-jre-headless$' grep -qsE '^JAVA_VERSION="(17|18|19|20|21|22)\b' /usr/lib/jvm/*/release
  need krb5-kdc test -x /usr/sbin/krb5kdc
  need krb5-admin-server test -x /usr/sbin/kadmin.local
  need krb5-user sh -c 'command -v kinit'
  need libsasl2-modules-gssapi-mit sh -c 'ls /usr/lib/*/sasl2/libgssapiv2.so*'
  need prometheus sh -c 'command -v prometheus && command -v promtool'
  # shellcheck disable=SC2016 # expanded by sh
  need postgresql sh -c 'test -x "$(pg_config --bindir)/initdb"'
  need mariadb-server sh -c 'command -v mariadb-install-db && command -v mariadb'
  need iproute2 ip -V
  need procps ps --version
  need util-linux setsid --version
  need mount mount --version
  need e2fsprogs mkfs.ext4 -V
  need xfsprogs xfs_io -V
  need curl curl --version
  need openssl openssl version
  if has_tests "$1" OnAnOlderProcessor; then need qemu-user-static qemu-x86_64-static --version; fi
  if has_tests "$1" "$container_tests"; then
    need podman podman --version
    need runc test -x /usr/sbin/runc
    need netavark test -x /usr/lib/podman/netavark
    need aardvark-dns test -x /usr/lib/podman/aardvark-dns
    need iptables test -x /usr/sbin/iptables
    need catatonit sh -c 'command -v catatonit'
    need mmdebstrap sh -c 'command -v mmdebstrap'
    need_conda compose docker-compose docker-compose=5
  fi
  if has_tests "$1" '(Chart|Helm|ChartValues)Test'; then
    need_conda kubernetes kube-apiserver kubernetes-server=1.34 kubernetes-helm=4 etcd
  fi
  install_missing
}

# ---- the tests

container_tests='deploy[.](Compose|Helm|Image|Systemd|Walkthrough)Test'

# Each submission advances the counter, which selects the slice and the new seeds.
counter=$(<.ci/slice)
[[ $counter =~ ^[1-9][0-9]*$ ]] || { echo ".ci/slice must hold a positive number" >&2; exit 2; }

# The README's test command, with the acceptance tests on. The lint is a step of its own.
verify() { # verify PARTS [OPTION...]
  local release status=0 options=(-Dacceptance=true "-Dtests.parts=$1" -Dacceptance.reruns=1 '-P!lint' "${@:2}")
  if [ "$(id -u)" -ne 0 ]; then
    say "not root: the tests under podman and the power cuts are left out"
    options+=("-Dacceptance.excluded=podman,power")
    incomplete=true
  elif has_tests "$1" "$container_tests"; then
    # The container tests run last and alone. If this fails, they repeat it and report the cause.
    mkdir -p testing/acceptance/target
    nice -n 10 bash testing/acceptance/src/test/resources/deploy/base-image \
      testing/acceptance/target/base-image.tar "$jdk" >/dev/null 2>&1 &
  fi
  for release in testing/acceptance/src/test/resources/releases/*/; do
    if ! git cat-file -e "$(basename "$release")^{commit}" 2>/dev/null; then
      say "the history lacks $(basename "$release"): the tests that build that release are skipped"
      incomplete=true
    fi
  done
  say "mvn verify ${options[*]}"
  timeout --kill-after=30 3600 mvn -B -ntp verify "${options[@]}" || status=$?
  [ $status -ne 0 ] || return 0
  say "failed tests"
  find . -path '*/target/surefire-reports/*.txt' -exec grep -l -E 'FAILURE!|ERROR!' {} + || true
  [ $status -ne 124 ] || echo "stopped after an hour"
  say "FAILED ($status) after $((SECONDS / 60)) min"
  exit 1
}

lint_except() { # lint_except REGEX: the format check, Error Prone and NullAway, in the one compilation
  rm -rf ./*/*/target/{classes,test-classes} # Maven does not recompile for other options.
  mvn -B -ntp -q -T1C -Plint,concurrency test-compile "-Dlint.excluded=$1"
}

lint_all() {
  say "format, compile and lint all files"
  lint_except '.*/generated-.*'
}

# ./release requires a file in this folder for the check and for each slice.
clean_tree() { [ -n "$(git status --porcelain)" ] || git rev-parse 'HEAD^{tree}'; }
tree=$(clean_tree)
passed=$(git rev-parse --git-common-dir)/millrace-passed/$tree
incomplete=false

record_pass() { # record_pass PART
  if [ -n "$tree" ] && [ "$tree" = "$(clean_tree)" ] && ! $incomplete; then
    mkdir -p "$passed"
    touch "$passed/$1"
  fi
}
