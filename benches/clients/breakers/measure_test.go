// Measures go-zero's breaker and Kratos' circuit breaker middleware on a simulated clock, without
// sockets. It is a test because only tests can use that clock.
//
//	go test -cases gozero-outage,kratos-outage -out measured.json
package breakers

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"os"
	"strings"
	"testing"
	"testing/synctest"
)

// A caller has recovered once a smaller share of its requests fails.
const maxRecoveredFailureShare = 0.05

var (
	caseNames  = flag.String("cases", "", "the cases of cases.json to run, as LIBRARY-NAME, separated by commas")
	outputPath = flag.String("out", "", "the JSON file to write")
)

// A measurement has the attempts per request and the share that fails, for each repeat.
type measurement struct {
	Attempts        []float64 `json:"attempts"`
	Failed          []float64 `json:"failed"`
	RecoverySeconds *int      `json:"recovery_s"`
}

func TestMeasure(t *testing.T) {
	if *caseNames == "" || *outputPath == "" {
		t.Fatal("usage: go test -cases LIBRARY-NAME,... -out FILE")
	}
	scenarios := readScenarios(t)
	var rows []string
	for name := range strings.SplitSeq(*caseNames, ",") {
		s, found := scenarios[name]
		if !found {
			t.Fatalf("cases.json has no case %q", name)
		}
		figures, err := json.Marshal(measure(t, s))
		if err != nil {
			t.Fatal(err)
		}
		rows = append(rows, fmt.Sprintf(" %q: %s", name, figures))
	}
	text := "{\n" + strings.Join(rows, ",\n") + "\n}\n"
	if err := os.WriteFile(*outputPath, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func readScenarios(t *testing.T) map[string]scenario {
	text, err := os.ReadFile("cases.json")
	if err != nil {
		t.Fatal(err)
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	var rows []scenario
	if err := decoder.Decode(&rows); err != nil {
		t.Fatalf("cases.json: %v", err)
	}
	byName := map[string]scenario{}
	for _, row := range rows {
		if libraries[row.Library] == nil {
			t.Fatalf("cases.json: the library %q is neither gozero nor kratos", row.Library)
		}
		byName[row.Library+"-"+row.Name] = row
	}
	return byName
}

func measure(t *testing.T, s scenario) measurement {
	var result measurement
	var runs []*run
	for seed := range uint64(s.Repeats) {
		synctest.Test(t, func(*testing.T) { runs = append(runs, simulate(s, seed)) })
	}
	for _, r := range runs {
		result.Attempts = append(result.Attempts, roundedRatio(r.attempts, r.total.requests))
		result.Failed = append(result.Failed, roundedRatio(r.total.failures, r.total.requests))
	}
	result.RecoverySeconds = recoverySeconds(s, runs)
	return result
}

// recoverySeconds is the time from the fault's end to the first second in which few requests of
// all repeats together fail. It is nil if there is no such second.
func recoverySeconds(s scenario, runs []*run) *int {
	for elapsed := range s.DurationSeconds - s.FaultUntilSeconds {
		var pooled tally
		for _, r := range runs {
			pooled.add(r.bySecond[s.FaultUntilSeconds+elapsed])
		}
		if float64(pooled.failures) < maxRecoveredFailureShare*float64(pooled.requests) {
			return &elapsed
		}
	}
	return nil
}

func roundedRatio(count, total int) float64 {
	return math.Round(1e4*float64(count)/float64(total)) / 1e4
}
