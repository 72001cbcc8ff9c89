# Sourced by .ci/run and .ci/release: runs steps beside each other, and lists their times at the end.
source "$(dirname "${BASH_SOURCE[0]}")/steps.sh"

scratch=$(mktemp -d)
trap 'for job in $(jobs -p); do kill -- "-$job" 2>/dev/null || true; done; rm -rf "$scratch"' EXIT
exec 2> >(tee "$scratch/times" >&2)
PATH=$PATH:$built/tools/bin:$built/tools/usr/bin:$built/go/bin

# Starts a function beside the following steps, at this niceness. Job control makes it a process group.
start() {
    set -m
    { renice -n "$2" "$BASHPID" >/dev/null && "$1"; } </dev/null >"$scratch/$1" &
    echo $! >"$scratch/$1.pid"
    set +m
}

# Waits for such a function, and prints its output.
finish() {
    local status=0
    wait "$(<"$scratch/$1.pid")" || status=$?
    cat "$scratch/$1"
    return "$status"
}

rust_tests() {
    cargo test --workspace --no-fail-fast "$@" >"$scratch/tests" 2>&1 || { cat "$scratch/tests"; return 1; }
    awk '/^test result: ok/ { passed += $4; ignored += $8 }
         END { printf "%d passed, 0 failed, %d skipped\n", passed, ignored }' "$scratch/tests"
}

# The toolchains of the example plugins.
provide_plugins() {
    provide 'command -v npm && command -v javac && command -v mvn' debian default-jdk-headless maven &&
        provide 'command -v go' micromamba create -q -y -p "$built/go" -c conda-forge go-nocgo
}

list_times() {
    say "Passed in $SECONDS s. The steps, some of which ran at the same time:"
    sed -n 's/^== took //p' "$scratch/times" | sort -rn
}
