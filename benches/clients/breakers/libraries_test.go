package breakers

import (
	"context"

	"github.com/go-kratos/kratos/v2/errors"
	"github.com/go-kratos/kratos/v2/middleware/circuitbreaker"
	"github.com/go-kratos/kratos/v2/transport"
	"github.com/zeromicro/go-zero/core/breaker"
	"github.com/zeromicro/go-zero/core/logx"
	"github.com/zeromicro/go-zero/core/stat"
)

// A call sends one request and waits for its response.
type call func() error

// Each function puts a new breaker, with the library's defaults, in front of a call.
var libraries = map[string]func(call) call{
	"gozero": withGoZero,
	"kratos": withKratos,
}

// Both libraries count this error as a failure.
var errInternal = errors.InternalServer("FAULT", "the server has a fault")

func init() {
	// go-zero would report that its breaker is open.
	logx.Disable()
	stat.SetReporter(nil)
}

func withGoZero(send call) call {
	guard := breaker.NewBreaker()
	return func() error { return guard.Do(send) }
}

func withKratos(send call) call {
	handler := circuitbreaker.Client()(func(context.Context, any) (any, error) {
		return nil, send()
	})
	client := transport.NewClientContext(context.Background(), singleOperation{})
	return func() error {
		_, err := handler(client, nil)
		return err
	}
}

// Kratos keeps a breaker for each operation, and asks the transport for nothing but its name.
type singleOperation struct{ transport.Transporter }

func (singleOperation) Operation() string { return "s.e" }
