package main

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"math"
	"math/rand/v2"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"
)

// The 99th percentile of the standard normal distribution.
const z99 = 2.3263

// A server has the settings of one instance. A limit of 0 is none.
type server struct {
	caller
	Name                  string
	Port                  int
	P50, P99              float64
	Unavailable, Internal float64
	Slots, Pool           int
	Streams               uint32
}

// work sleeps for a lognormal time, unless the call is cancelled.
func (s server) work(ctx context.Context) error {
	select {
	case <-time.After(seconds(s.P50 / 1000 * math.Pow(s.P99/s.P50, rand.NormFloat64()/z99))):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// A sleeper is a driver for database/sql whose statements are the server's work.
type sleeper struct {
	driver.Conn
	server server
}

func (s sleeper) Open(string) (driver.Conn, error) { return s, nil }
func (s sleeper) Close() error                     { return nil }
func (s sleeper) ExecContext(ctx context.Context, _ string, _ []driver.NamedValue) (driver.Result, error) {
	return driver.RowsAffected(1), s.server.work(ctx)
}

// handler takes a slot, works, may fail, and returns the status of its own call.
func (s server) handler() func(context.Context) error {
	work := s.work
	if s.Pool > 0 {
		sql.Register("sleeper", sleeper{server: s})
		db := must(sql.Open("sleeper", ""))
		db.SetMaxOpenConns(s.Pool)
		work = func(ctx context.Context) error {
			_, err := db.ExecContext(ctx, "")
			return err
		}
	}
	var next *grpc.ClientConn
	if s.Callee != "" {
		next = s.dial()
	}
	slots := make(chan struct{}, s.Slots)
	return func(ctx context.Context) error {
		if s.Slots > 0 {
			select {
			case slots <- struct{}{}:
				defer func() { <-slots }()
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		switch err, draw := work(ctx), rand.Float64(); {
		case err != nil:
			return err
		case draw < s.Unavailable:
			return status.Error(codes.Unavailable, "")
		case draw < s.Unavailable+s.Internal:
			return status.Error(codes.Internal, "")
		case next != nil:
			return s.call(ctx, next)
		}
		return nil
	}
}

func (s server) serve() {
	handle := s.handler()
	get := func(_ any, ctx context.Context, read func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
		if err := read(&emptypb.Empty{}); err != nil {
			return nil, err
		}
		return &emptypb.Empty{}, handle(ctx)
	}
	instance := grpc.NewServer(
		grpc.MaxConcurrentStreams(s.Streams),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: time.Second}))
	methods := []grpc.MethodDesc{{MethodName: "Get", Handler: get}}
	instance.RegisterService(&grpc.ServiceDesc{ServiceName: fullName(s.Name), Methods: methods}, nil)
	panic(instance.Serve(must(net.Listen("tcp", loopback(s.Port)))))
}
