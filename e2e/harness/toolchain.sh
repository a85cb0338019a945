#!/usr/bin/env bash
# Usage: toolchain.sh go|rust|java|maven|python
# Prints the version that the programs of the suites require. Fails if the PATH has an older one or none, and then names
# both on standard error. It is a shell script because .ci/install needs it before anything is built.
set -u
root=$(dirname "$0")/../..
programs=$root/e2e/programs

# Debian's Maven prints colour codes even in batch mode.
first_version() { sed $'s/\e\\[[0-9;]*m//g' | grep -oE '[0-9]+(\.[0-9]+)*' | head -n 1; }
enforced() { grep -A 1 "<$1>" "$programs/java/pom.xml"; }

case "${1:-}" in
  go)
    name=Go
    declared=$(grep '^go ' "$programs/go/go.mod")
    probe=(go version)
    ;;
  rust)
    name=Rust
    declared=$(grep '^rust-version ' "$programs/rust/Cargo.toml")
    probe=(cargo --version)
    ;;
  java)
    name=JDK
    declared=$(enforced requireJavaVersion)
    probe=(javac --version)
    ;;
  maven)
    name=Maven
    declared=$(enforced requireMavenVersion)
    probe=(env -u JAVA_HOME mvn --batch-mode --version)
    ;;
  python)
    name='Python with venv'
    declared=$(cat "$root/.python-version")
    # Debian packages ensurepip apart from Python, and venv needs it.
    probe=(python3 -c 'import ensurepip, sys; print(sys.version)')
    ;;
  *)
    echo "expected go, rust, java, maven or python, found '${1:-}'" >&2
    exit 2
    ;;
esac

required=$(first_version <<<"$declared")
found=$("${probe[@]}" 2>/dev/null | first_version)
echo "$required"
if ! printf '%s\n' "$required" "$found" | sort --check=quiet --version-sort; then
  echo "$name in version $required or later (found ${found:-none} on the PATH)" >&2
  exit 1
fi
