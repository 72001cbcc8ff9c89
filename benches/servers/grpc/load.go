package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/stats"
	"google.golang.org/grpc/status"
)

// A load has the settings of the clients. Start is in seconds since 1970.
type load struct {
	caller
	Rate, Start, Length float64
	Channels            int
}

// An attemptCounter counts in the value that a call's context has for it.
type attemptCounter struct{}

func (attemptCounter) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context   { return ctx }
func (attemptCounter) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }
func (attemptCounter) HandleConn(context.Context, stats.ConnStats)                       {}
func (attemptCounter) HandleRPC(ctx context.Context, event stats.RPCStats) {
	if _, begins := event.(*stats.Begin); begins {
		ctx.Value(attemptCounter{}).(*atomic.Int32).Add(1)
	}
}

// send starts calls at random times, each on a random channel. For each that ends in time, it prints
// the start, the latency, the status code, the attempts, the server's port and the channel.
func (l load) send() {
	channels := make([]*grpc.ClientConn, l.Channels)
	for i := range channels {
		channels[i] = l.dial(grpc.WithStatsHandler(attemptCounter{}))
	}
	start := time.Unix(0, 0).Add(seconds(l.Start))
	for at := 0.0; at < l.Length; at += rand.ExpFloat64() / l.Rate {
		time.Sleep(time.Until(start.Add(seconds(at))))
		go func() {
			var attempts atomic.Int32
			ctx := context.WithValue(context.Background(), attemptCounter{}, &attempts)
			server, channel := peer.Peer{Addr: &net.TCPAddr{}}, rand.IntN(len(channels))
			began := time.Now()
			code := status.Code(l.call(ctx, channels[channel], grpc.Peer(&server)))
			fmt.Println(at, time.Since(began).Seconds(), int(code), attempts.Load(), server.Addr.(*net.TCPAddr).Port, channel)
		}()
	}
	time.Sleep(time.Until(start.Add(seconds(l.Length))))
}
