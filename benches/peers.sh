#!/usr/bin/env bash
# Compares stormglass with other simulation engines, and writes the table in docs/performance.md.
#
#   benches/peers.sh [ROUNDS]                                # 7 unless stated otherwise
#   STORMGLASS=target/dist/stormglass benches/peers.sh       # with a program that is built already
#
# Every program simulates the same two workloads, those of models/mm1.yaml and models/three_tier.yaml. They run in turns,
# so that all of them meet the same machine, and CPU time is measured. For stormglass that is the whole command, for the
# others only their event loop. The table has their time divided by that of stormglass. The script stops if a mean latency
# is further than 3 % from the exact one, which is more than twice the standard error of the shortest runs.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
rounds=${1:-7}
say() { printf '%s\n' "$*" >&2; }

say "building the other engines"
cargo build --release --quiet --manifest-path benches/peers/Cargo.toml
peers=benches/peers/target/release/stormglass-peers
if [ -z "${STORMGLASS:-}" ]; then
    say "building stormglass"
    cargo build --release --quiet
    STORMGLASS=target/release/stormglass
fi

# Requests of a run: few for the slow engines, so that a round takes some ten seconds.
requests() {
    case "$1 $2" in
    nexosim* | simu*) echo 500000 ;;
    *mm1) echo 4000000 ;;
    *) echo 1000000 ;;
    esac
}

# WORKLOAD: nanoseconds for each request, the mean, the exact mean.
ours() {
    local model=$1 seconds rate metric exact cpu json
    case $model in
    mm1) seconds=5001 rate=800 metric=customers exact=5 ;;
    three_tier) seconds=181 rate=5600 metric=clients exact=5.88121 ;;
    esac
    json=$(mktemp)
    TIMEFORMAT='%U %S'
    cpu=$({ time "$STORMGLASS" run "models/$model.yaml" --set "run.duration=${seconds}s" --format json \
        >"$json" 2>/dev/null; } 2>&1)
    awk -v cpu="$cpu" -v requests="$((seconds * rate))" -v exact="$exact" -v metric="\"$metric.latency.mean\"" '
        index($0, metric) { found = 1 }
        found && match($0, /"mean": *[0-9.]+/) {
            split(cpu, part, " ")
            mean = substr($0, RSTART, RLENGTH)
            sub(/.*: */, "", mean)
            printf "%.1f %s %s\n", (part[1] + part[2]) * 1e9 / requests, mean, exact
            exit
        }' "$json"
    rm "$json"
}

results=$(mktemp)
trap 'rm -f "$results"' EXIT
mapfile -t engines < <("$peers")
for ((round = 1; round <= rounds; round++)); do
    for workload in mm1 three_tier; do
        say "round $round of $rounds: $workload"
        echo "$workload stormglass $(ours "$workload")" >>"$results"
        for engine in "${engines[@]}"; do
            echo "$workload $engine $("$peers" "$engine" "$workload" "$(requests "$engine" "$workload")")" >>"$results"
        done
    done
done

# WORKLOAD ENGINE NANOSECONDS MEAN EXACT
table=$(sort -k2,2 -k1,1 -k3,3g "$results" | awk '
    NF != 5 || $4 > $5 * 1.03 || $4 < $5 * 0.97 {
        print "a wrong mean, or none: " $0 > "/dev/stderr"
        wrong = 1
        exit 1
    }
    {
        if (!($2 in seen)) engines[++n] = $2
        seen[$2] = 1
        value[$1, $2, ++count[$1, $2]] = $3
    }
    function median(workload, engine) {
        return value[workload, engine, int((count[workload, engine] + 1) / 2)]
    }
    function cell(workload, engine) {
        printf "%s %s: %.0f ns/request\n", workload, engine, median(workload, engine) > "/dev/stderr"
        return sprintf("%.2f", median(workload, engine) / median(workload, "stormglass"))
    }
    END {
        if (wrong) exit 1
        print "| engine | `mm1` | `three_tier` |"
        print "| --- | ---: | ---: |"
        for (i = 1; i <= n; i++) {
            printf "| %s | %s | %s |\n", engines[i], cell("mm1", engines[i]), cell("three_tier", engines[i])
        }
    }')
echo "$table"

page=$(TABLE=$table awk '
    /^\| engine \|/ { print ENVIRON["TABLE"]; old = 1 }
    !/^\|/ { old = 0 }
    !old' docs/performance.md)
printf '%s\n' "$page" >docs/performance.md
