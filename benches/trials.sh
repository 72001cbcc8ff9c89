#!/usr/bin/env bash
# Measures the share of CPU time outside the event loop in commands that make many short runs, for
# docs/performance.md. Needs perf.
#
#   benches/trials.sh [PROGRAM]                              # target/release/stormglass unless stated otherwise
#
# A sample is inside if its stack has `World::run`, and no observer is called below that. A trial also reads its model,
# builds and drops its world, and records and sums up. The whole search adds verdicts, and the choice of what to try next.
# What a command does once is left out: hashing the program, and drawing and saving the result.
set -euo pipefail
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")
program=$(realpath "${1:-$root/target/release/stormglass}")
cd "$(mktemp -d)"
trap 'rm -r "$PWD"' EXIT
cp -r "$root/models" "$root/experiments" .

# Samples a second.
rate=1000

# NAME ARGUMENTS: a row. Exit code 3 is a verdict.
row() {
    perf record -q -m 16M -o samples -e cpu-clock -F $rate --call-graph dwarf,32768 \
        "$program" "${@:2}" --threads 1 >out 2>err || (($? == 3)) || { cat err >&2; exit 1; }
    perf script -i samples --no-inline -F ip,sym | awk -v RS= -v name="$1" -v rate=$rate '
        /stormglass_(report|paint|cli::program|study::store::output)/ { next }
        { all++; loop = index($0, "World>::run\n") }
        loop && substr($0, 1, loop) !~ /stormglass_study|call_observer/ { inside++; next }
        /stormglass_(model|cluster|study::(trials::(simulator|trial|variant)|measure::(recorder|observed)))/ { trials++ }
        END {
            printf "| `%s` | %.1f s | %.1f %% | %.1f %% |\n", name, all / rate,
                100 * trials / (trials + inside), 100 * (all - inside) / all
        }'
}

# The 32 s of `checkout_policies`.
checkout=(models/checkout.yaml --set run.duration=32s --set run.warmup=2s --set slo.availability=80%
    --set faults.0.at=5s --set faults.0.for=8s --set faults.1.at=22s --set faults.1.for=6s)
sed '/^vary:/,/^replications:/{/^  /{/charge.timeout\|open_for/!d}}' experiments/checkout_policies.yaml >experiments/some.yaml

echo "| command | CPU time | outside the loop, of the trials | of the whole search |"
echo "| --- | ---: | ---: | ---: |"
row tune tune experiments/checkout_policies.yaml --maximize shoppers.availability --format json
row size size "${checkout[@]}" --load 2x --format json
row capacity capacity "${checkout[@]}" --format json
row weakest weakest models/checkout.yaml --max-faults 2 --format json
row "compare --under-faults" compare models/checkout.yaml --with policies.charge.retry.attempts=1 --under-faults --format json
row review review models/checkout.yaml --effort 0.3 --format json
row sweep sweep experiments/some.yaml
