"""Compares a model with measured.json.

Only the load, the fault and the change of each scenario are set. A scenario is *healthy* if every
request type was at least 90 % available in every repeat and the load is below 90 % of the capacity:
its p50 and p95 are compared. It is *overloaded* if availability fell below 70 % or p50 rose above
five times the calm one, in every repeat: the model must show that, too. Other scenarios, and the
outcome of loads within 10 % of the capacity, are only printed.
"""

import statistics

from .model import Json, Model

Prediction = dict[str, list[float | None]]
"""The p50, p95 and availability of each type of request."""


def mean(values: list[float | None]) -> float:
    """Zero if no repeat has a value."""
    return statistics.fmean([value for value in values if value is not None] or [0])


def is_overloaded(availability: float, p50: float | None, calm_p50: float) -> bool:
    return availability < 0.7 or p50 is None or p50 > 5 * calm_p50


def observed(scenario: Json, repeats: slice = slice(None)) -> Prediction:
    keys = ("p50_ms", "p95_ms", "availability")
    requests = scenario["requests"]
    return {name: [mean(each[key][repeats]) for key in keys] for name, each in requests.items()}


def judge(prediction: Prediction, scenario: Json, measured: Json) -> tuple[list[float], bool]:
    """Returns the relative errors of latencies, and whether the outcome is wrong."""
    requests, load = scenario["requests"], scenario["rate"] / measured["capacity"]
    is_healthy = load < 0.9 and all(min(r["availability"]) >= 0.9 for r in requests.values())
    errors: list[float] = []
    is_real = is_simulated = False
    for name, (p50, p95, availability) in prediction.items():
        real = requests[name]
        calm_p50 = mean(measured["scenarios"][0]["requests"][name]["p50_ms"])
        repeats = zip(real["availability"], real["p50_ms"], strict=True)
        is_over = all(is_overloaded(share, median, calm_p50) for share, median in repeats)
        is_real |= is_over
        is_simulated |= is_overloaded(availability or 0, p50, calm_p50)
        if is_healthy and not is_over:
            for key, predicted in (("p50_ms", p50 or 0), ("p95_ms", p95 or 0)):
                errors.append(abs(predicted / mean(real[key]) - 1))
    is_wrong = not is_simulated if is_real else is_healthy and is_simulated
    return errors, is_wrong and abs(load - 1) > 0.1


def show(prediction: Prediction, scenario: Json) -> None:
    for name, (p50, p95, availability) in prediction.items():
        real = scenario["requests"][name]
        line = f"{scenario['name']:<12} {name[:26]:<26}"
        for key, predicted in (("p50", p50 or 0), ("p95", p95 or 0)):
            line += f"  {key} {mean(real[f'{key}_ms']):7.0f} →{predicted:7.0f} ms"
        shares = f"{100 * mean(real['availability']):5.1f} →{100 * (availability or 0):6.1f}"
        print(f"{line}  available {shares} %")


def effect(before: Prediction, after: Prediction) -> str:
    """Five points of the lowest availability decide, or else a third of the highest p95."""
    old, new = (min(figures[2] or 0 for figures in each.values()) for each in (before, after))
    if abs(new - old) > 0.05:
        return "better" if new > old else "worse"
    old, new = (max(figures[1] or 0 for figures in each.values()) for each in (before, after))
    return "worse" if new > old * 4 / 3 else "better" if old > new * 4 / 3 else "the same"


def measured_effect(before: Json, after: Json) -> str:
    """Of each repeat, since the processor's speed may differ between them."""
    repeats = [slice(index, index + 1) for index in range(len(after["sent_rate"]))]
    effects = [effect(observed(before, each), observed(after, each)) for each in repeats]
    return effects[0] if len(set(effects)) == 1 else f"unclear ({', then '.join(effects)})"


def spreads_of(scenario: Json) -> list[float]:
    """The range of each p50 and p95 over the repeats, as a share of its mean."""
    each = (it[key] for it in scenario["requests"].values() for key in ("p50_ms", "p95_ms"))
    return [(max(values) - min(values)) / mean(values) for values in each if all(values)]


def is_plain(scenario: Json) -> bool:
    return not any(scenario.get(key) for key in ("change", "slow", "crash"))


def summarize(predictions: dict[str, Prediction], measured: Json) -> tuple[str, str]:
    """The errors in healthy scenarios, and in plain ones up to 80 % of the capacity."""
    errors, wrong = [], []
    moderate: tuple[list[float], list[float]] = [], []
    for scenario in measured["scenarios"]:
        if not (prediction := predictions.get(scenario["name"])):
            continue
        new_errors, is_wrong = judge(prediction, scenario, measured)
        errors += new_errors
        if is_wrong:
            wrong.append(scenario["name"])
        if is_moderate(scenario, measured):
            for request, figures in observed(scenario).items():
                for index, each in enumerate(moderate):
                    if latency := figures[index]:
                        each.append(abs((prediction[request][index] or 0) / latency - 1))
    p50, p95, both = (100 * statistics.median(e) for e in (*moderate, moderate[0] + moderate[1]))
    healthy = (
        f"median error {100 * statistics.median(errors):.0f} %, worst {100 * max(errors):.0f} %; "
        f"outcome wrong in: {', '.join(wrong) or 'none'}"
    )
    return healthy, f"median error {both:.0f} % (p50 {p50:.0f} %, p95 {p95:.0f} %)"


def is_moderate(scenario: Json, measured: Json) -> bool:
    """Rates are rounded."""
    return is_plain(scenario) and scenario["rate"] <= 0.8 * measured["capacity"] + 1.5


def score_scenarios(model: Model, measured: Json) -> None:
    scenarios = {scenario["name"]: scenario for scenario in measured["scenarios"]}
    predictions: dict[str, Prediction] = {}
    changes = []
    for workload in dict.fromkeys(model.workloads.values()):
        if len(routes := [it for it in model.workloads if model.workloads[it] == workload]) > 1:
            print(f"the one workload {workload} is compared with each of {', '.join(routes)}")
    for name, scenario in scenarios.items():
        if not (
            is_plain(scenario) or model.takes(model.settings(scenario), scenario["duration_s"])
        ):
            changes.append(f"change {name}: cannot be applied")
            continue
        prediction = predictions[name] = model.predict(scenario)
        show(prediction, scenario)
        if baseline := scenario.get("baseline"):
            real = measured_effect(scenarios[baseline], scenario)
            simulated = effect(predictions[baseline], prediction)
            changes.append(f"change {name}: predicted {simulated}; measured {real}")
    for line in changes:
        print(line)
    healthy, moderate = summarize(predictions, measured)
    guess = summarize(dict.fromkeys(predictions, observed(measured["scenarios"][0])), measured)
    spreads = [s for it in scenarios.values() if is_moderate(it, measured) for s in spreads_of(it)]
    print(f"latency of healthy scenarios: {healthy}\n  if nothing changed from calm: {guess[0]}")
    print(
        f"latency up to 80 % of the capacity: {moderate}; the measurement's repeats differ by "
        f"{100 * statistics.median(spreads):.0f} %\n  if nothing changed from calm: {guess[1]}"
    )


def score_capacity(model: Model, measured: Json) -> None:
    """The range spans the confidence interval, and what the assumed values allow."""
    answer = model.ask("capacity", [])
    case, share = answer["cases"][0], model.of_users(answer)
    if case["capacity"] is None:
        print(f"capacity: none found ({case['outcome']}); measured {measured['capacity']}/s")
        return
    figures = (answer.get("assumptions") or {}).get("figures", [])
    ranges = [case, *(figure for figure in figures if figure["metric"] == "capacity")]
    ends = [share * each[end] for each in ranges for end in ("low", "high") if each.get(end)]
    capacity, has_range = share * case["capacity"], len(set(ends)) > 1
    line = f"capacity: {capacity:.1f}/s"
    if has_range:
        line += f" (range {min(ends):.1f} to {max(ends):.1f})"
    if share < 1:
        line += f" of users, {case['capacity']:.1f}/s with the model's other workloads"
    print(line)
    for key, label in (("capacity", "measured"), ("sustained", "sustained at random")):
        if real := measured.get(key):
            line = f"  {label} {real}/s: error {100 * (capacity / real - 1):+.0f} %"
            if has_range:
                line += f", {'inside' if min(ends) <= real <= max(ends) else 'outside'} the range"
            print(line)
