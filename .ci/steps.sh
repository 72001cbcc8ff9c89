# Sourced by the scripts of CI: runs their steps from the root of the repository, and times each.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
export CARGO_INCREMENTAL=0
mkdir -p "${CARGO_TARGET_DIR:-target}"
built=$(realpath "${CARGO_TARGET_DIR:-target}")

say() { printf '\n== %s\n' "$*"; }

# Runs a command, then prints its time. Its own messages go to standard output, and the time to standard error.
run() {
    say "$*"
    local TIMEFORMAT="== took %0R s (CPU %0U + %0S s): ${*//%/%%}"
    time "$@" 2>&1
}

# Whether a check succeeds. With CI=true, the command that follows it installs what it lacks, and it must succeed then.
provide() {
    local check=$1
    shift
    if ! eval "$check" >/dev/null 2>&1 && [ "${CI:-}" = true ]; then
        run "$@"
        eval "$check" >/dev/null || { say "FAILED: $check"; exit 1; }
    fi
    eval "$check" >/dev/null 2>&1 || { say "SKIPPED: the steps that need \`$check\`"; return 1; }
}

debian() { apt-get update -qq && apt-get install -y -qq --no-install-recommends "$@" >/dev/null; }
