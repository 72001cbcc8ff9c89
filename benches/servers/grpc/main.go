// One process of a scenario: a server or the load generator, as the JSON in its argument says.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
	"google.golang.org/protobuf/types/known/emptypb"
)

// A caller has the settings of the channel to the next service.
type caller struct {
	Callee        string
	Ports         []int
	ServiceConfig string
	Keepalive     bool
}

func (c caller) dial(options ...grpc.DialOption) *grpc.ClientConn {
	var state resolver.State
	for _, port := range c.Ports {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: loopback(port)})
	}
	addresses := manual.NewBuilderWithScheme("fixed")
	addresses.InitialState(state)
	options = append(options,
		grpc.WithResolvers(addresses),
		grpc.WithNoProxy(),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultServiceConfig(c.ServiceConfig))
	if c.Keepalive {
		// gRPC-Go allows no shorter time.
		pings := keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 2 * time.Second}
		options = append(options, grpc.WithKeepaliveParams(pings))
	}
	return must(grpc.NewClient("fixed:///"+c.Callee, options...))
}

func (c caller) call(ctx context.Context, channel *grpc.ClientConn, options ...grpc.CallOption) error {
	return channel.Invoke(ctx, "/"+fullName(c.Callee)+"/Get", &emptypb.Empty{}, &emptypb.Empty{}, options...)
}

// fullName is what a service config calls a service: shop.Stock for stock.
func fullName(service string) string { return "shop." + strings.ToUpper(service[:1]) + service[1:] }

func loopback(port int) string { return fmt.Sprint("127.0.0.1:", port) }

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func settings[T any]() (value T) {
	err := json.Unmarshal([]byte(os.Args[2]), &value)
	return must(value, err)
}

func main() {
	runtime.GOMAXPROCS(1) // Many of these processes share the machine.
	if os.Args[1] == "serve" {
		settings[server]().serve()
	} else {
		settings[load]().send()
	}
}
