package breakers

import (
	"math/rand/v2"
	"sync"
	"time"
)

// The clock of synctest begins in 2000, but go-zero measures times from about a year before the
// real start of the process, and needs them to be positive.
var firstStart = time.Date(2100, time.January, 1, 0, 0, 0, 0, time.UTC)

// A scenario is a row of cases.json.
type scenario struct {
	Library           string  `json:"library"`
	Name              string  `json:"name"`
	Repeats           int     `json:"repeats"`
	RequestsPerSecond float64 `json:"rate"`
	DurationSeconds   int     `json:"duration_s"`
	ServiceMillis     int     `json:"service_ms"`
	FaultFromSeconds  int     `json:"fault_from_s"`
	FaultUntilSeconds int     `json:"fault_until_s"`
	ErrorRatio        float64 `json:"error_ratio"`
}

// A tally counts the requests that have ended.
type tally struct{ requests, failures int }

func (t *tally) add(other tally) {
	t.requests += other.requests
	t.failures += other.failures
}

// A run is one repeat of a scenario, with one caller and a server that has unlimited workers.
type run struct {
	scenario
	start time.Time

	mutex    sync.Mutex // guards the fields below
	faults   *rand.Rand
	attempts int
	total    tally
	bySecond map[int]tally
}

// simulate sends requests at Poisson times, and waits for all of them. It needs synctest's clock.
func simulate(s scenario, seed uint64) *run {
	// Kratos seeds its generator with the time, so each repeat starts at another one.
	time.Sleep(time.Until(firstStart.Add(time.Duration(seed) * time.Hour)))
	r := &run{
		scenario: s,
		start:    time.Now(),
		faults:   rand.New(rand.NewPCG(seed, 1)),
		bySecond: map[int]tally{},
	}
	send := libraries[s.Library](r.serve)
	arrivals := rand.New(rand.NewPCG(seed, 2))
	var inFlight sync.WaitGroup
	for {
		gapSeconds := arrivals.ExpFloat64() / s.RequestsPerSecond
		time.Sleep(time.Duration(gapSeconds * float64(time.Second)))
		if r.second() >= s.DurationSeconds {
			inFlight.Wait()
			return r
		}
		inFlight.Go(func() { r.record(send()) })
	}
}

// second is the number of whole seconds since the start.
func (r *run) second() int {
	return int(time.Since(r.start) / time.Second)
}

// serve handles an attempt. One that fails takes as long as one that succeeds.
func (r *run) serve() error {
	time.Sleep(time.Duration(r.ServiceMillis) * time.Millisecond)
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.attempts++
	hasFault := r.FaultFromSeconds <= r.second() && r.second() < r.FaultUntilSeconds
	if hasFault && r.faults.Float64() < r.ErrorRatio {
		return errInternal
	}
	return nil
}

func (r *run) record(err error) {
	outcome := tally{requests: 1}
	if err != nil {
		outcome.failures = 1
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.total.add(outcome)
	current := r.bySecond[r.second()]
	current.add(outcome)
	r.bySecond[r.second()] = current
}
