#!/usr/bin/env bash
# Measures how loading, memory and the cost of an event grow with the number of services and of instances, for the
# figures in docs/performance.md. Needs GNU time.
#
#   benches/services.sh [PROGRAM]                            # target/release/stormglass unless stated otherwise
set -euo pipefail
program=$(realpath "${1:-$(dirname "${BASH_SOURCE[0]}")/../target/release/stormglass}")
cd "$(mktemp -d)"
trap 'rm -r "$PWD"' EXIT

# CPU seconds and peak KiB of a command, whose output goes to `out`.
measured() {
    /usr/bin/time -o time -f '%U %S %M' "$@" >out 2>err || { cat err >&2; exit 1; }
    awk '{ print $1 + $2, $3 }' time
}

# The median of three by CPU time: the peak hardly differs.
median() {
    for _ in 1 2 3; do measured "$@"; done | sort -g | sed -n 2p
}

events() { awk -F '[:,]' '/^  "events"/ { print $2 + 0 }' out; }

# MODEL: nanoseconds for an event, and the peak memory in MiB. The difference of two lengths leaves out what is done once.
run() {
    read -r short memory < <(median "$program" run "$1" --duration 30s --replications 1 --format json)
    few=$(events)
    read -r long _ < <(median "$program" run "$1" --duration 300s --replications 1 --format json)
    echo "$short $memory $few $long $(events)" | awk '{ printf "%.0f %.0f\n", ($4 - $1) / ($5 - $3) * 1e9, $2 / 1024 }'
}

echo "| services | model file | \`check\` | ns/event | peak memory of \`run\` |"
echo "| ---: | ---: | ---: | ---: | ---: |"
for services in 10 100 1000 10000; do
    "$program" new --like alibaba --services "$services" >/dev/null
    model=alibaba-$services/model.yaml
    read -r check _ < <(median "$program" check "$model")
    read -r ns memory < <(run "$model")
    printf '| %d | %.0f KiB | %.2f s | %d | %d MiB |\n' \
        "$services" "$(stat -c %s "$model" | awk '{ print $1 / 1024 }')" "$check" "$ns" "$memory"
done

# Two cells of the largest one, with two replications.
echo
echo "| \`metrics\` of a sweep | CPU time | peak memory | stored cells |"
echo "| --- | ---: | ---: | ---: |"
for metrics in users.availability,users.latency.p99,services.gateway.utilization ""; do
    printf 'model: %s\nvary: {run.seed: [1, 2]}\nreplications: 2\n%s\n' "$model" "${metrics:+metrics: [$metrics]}" >sweep.yaml
    read -r seconds memory < <(measured "$program" sweep sweep.yaml --threads 1 --out swept)
    printf '| %s | %.1f s | %d MiB | %d KiB |\n' \
        "${metrics:-all}" "$seconds" $((memory / 1024)) $(($(cat swept/cells/* | wc -c) / 1024))
    rm -r swept
done

# Ten services in a row.
echo
echo "| instances | ns/event | peak memory of \`run\` |"
echo "| ---: | ---: | ---: |"
for instances in 10 100 1000 10000 100000; do
    {
        echo "workloads: {clients: {target: s0.get, arrivals: {poisson: {rate: 1000/s}}}}"
        echo "services:"
        for service in {0..9}; do
            call=", {call: s$((service + 1)).get}"
            ((service < 9)) || call=
            echo "  s$service: {instances: $((instances / 10)), workers: 8, endpoints: {get: [{compute: 1ms}$call]}}"
        done
    } >row.yaml
    read -r ns memory < <(run row.yaml)
    printf '| %d | %d | %d MiB |\n' "$instances" "$ns" "$memory"
done
