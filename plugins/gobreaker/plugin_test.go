// A stormglass plugin for gobreaker. It is a test binary, because only testing/synctest gives a Go library simulated time.
package plugin

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sony/gobreaker/v2"
)

var states = map[gobreaker.State]string{
	gobreaker.StateClosed: " closed", gobreaker.StateOpen: " open", gobreaker.StateHalfOpen: " half_open",
}

// configure reads gobreaker's own settings. ConsecutiveFailures, TotalFailures or FailureRatio stands for a ReadyToTrip
// that opens the breaker at that value, with at least MinRequests requests. IsExcluded lists outcomes.
func configure(words []string) (gobreaker.Settings, error) {
	var settings gobreaker.Settings
	durations := map[string]*time.Duration{
		"Interval": &settings.Interval, "BucketPeriod": &settings.BucketPeriod, "Timeout": &settings.Timeout,
	}
	numbers, excluded := map[string]float64{}, map[string]bool{}
	for _, word := range words {
		path, value, _ := strings.Cut(word, "=")
		var err error
		switch key, _, _ := strings.Cut(path, "."); key {
		case "Interval", "BucketPeriod", "Timeout":
			*durations[key], err = time.ParseDuration(value)
		case "MaxRequests", "MinRequests", "ConsecutiveFailures", "TotalFailures", "FailureRatio":
			numbers[key], err = strconv.ParseFloat(value, 64)
		case "IsExcluded":
			excluded[value] = true
		default:
			err = errors.New("there is no such setting")
		}
		if err != nil {
			return settings, fmt.Errorf("`%s`: %w", path, err)
		}
	}
	settings.MaxRequests = uint32(numbers["MaxRequests"])
	settings.IsExcluded = func(err error) bool { return err != nil && excluded[err.Error()] }
	reaches := func(key string, value float64) bool { return numbers[key] > 0 && value >= numbers[key] }
	if numbers["ConsecutiveFailures"]+numbers["TotalFailures"]+numbers["FailureRatio"] == 0 {
		numbers["ConsecutiveFailures"] = 6
	}
	settings.ReadyToTrip = func(counts gobreaker.Counts) bool {
		requests, failures := float64(counts.Requests), float64(counts.TotalFailures)
		return requests >= numbers["MinRequests"] && (reaches("TotalFailures", failures) ||
			reaches("FailureRatio", failures/requests) || reaches("ConsecutiveFailures", float64(counts.ConsecutiveFailures)))
	}
	return settings, nil
}

// serve decides for one object. It runs in a bubble of its own, in which a sleep moves the clock and returns at once.
func serve(settings gobreaker.Settings, requests <-chan []string, responses chan<- string) {
	start, breaker := time.Now(), gobreaker.NewTwoStepCircuitBreaker[any](settings)
	calls := map[string]func(error){}
	for words := range requests {
		now, _ := strconv.ParseInt(words[3], 10, 64)
		time.Sleep(time.Duration(now) - time.Since(start))
		call, decision := words[2], "done"
		if words[0] == "end" {
			var failure error
			if outcome := words[5]; outcome != "success" && outcome != "degraded" {
				failure = errors.New(outcome)
			}
			calls[call](failure)
			delete(calls, call)
		} else if done, refusal := breaker.Allow(); refusal == nil {
			calls[call], decision = done, "pass"
		} else {
			decision = "reject"
		}
		responses <- decision + states[breaker.State()]
	}
}

func TestPlugin(t *testing.T) {
	fmt.Println("stormglass-plugin 1", flag.Arg(0))
	objects, responses := map[string]chan []string{}, make(chan string)
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		switch words := strings.Fields(input.Text()); words[0] {
		case "new":
			settings, err := configure(words[2:])
			if err != nil {
				fmt.Println("error", err)
				continue
			}
			requests := make(chan []string)
			objects[words[1]] = requests
			go synctest.Test(t, func(*testing.T) { serve(settings, requests, responses) })
			fmt.Println("ok closed")
		case "drop":
			close(objects[words[1]])
			delete(objects, words[1])
		default:
			objects[words[1]] <- words
			fmt.Println(<-responses)
		}
	}
}
